import { describe, expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { diagnose, object, type PodOptions, pod } from '../../testing/fake-cluster.ts';
import type { Json } from '../../testing/stuck-state.ts';

interface Options extends PodOptions {
  mount?: Json;
  volume?: Json;
  node?: string;
  early?: string[];
  late?: string[];
  open?: string[];
  workingDirectory?: string;
  hasFiles?: boolean;
}

function user(name: string, mountPath: string, options: Options = {}) {
  const {
    mount,
    volume,
    node = 'node-1',
    early = [],
    late = [],
    open = [],
    workingDirectory,
    hasFiles,
    ...rest
  } = options;
  const written = [...early, ...late].map((path) => ({ path, afterMs: late.includes(path) ? 90_000 : 0 }));
  return pod(name, {
    container: { volumeMounts: [{ name: 'data', mountPath, ...mount }] },
    spec: {
      nodeName: node,
      volumes: [{ name: 'data', ...(volume ?? { persistentVolumeClaim: { claimName: 'store' } }) }],
    },
    storage: [{ name: 'main', written, open, workingDirectory, emptyMounts: hasFiles ? [] : [mountPath] }],
    ...rest,
  });
}

const claim = object('PersistentVolumeClaim', 'store', { spec: { volumeName: 'pv' }, status: { phase: 'Bound' } });
const redis = { open: ['/data/appendonlydir/appendonly.aof.1.incr.aof'] };
const hostPath = { volume: { hostPath: { path: '/srv' } } };
const pg = '/var/lib/postgresql/data';

describe('data outside volumes', () => {
  test.each([
    ['/var/data', /set the mountPath of `data` to \/var\/lib\/postgresql\/data[^`]*$/],
    [pg, /The cause is not known\.$/],
  ])('the advice for a missing table, with the volume at %s', async (path, expected) => {
    const db = user('db', path, { early: [`${pg}/PG_VERSION`], log: 'ERROR:  relation "a" does not exist' });
    expect(await diagnose([db, claim])).toMatch(expected);
  });

  test.each<[string, Options, string]>([
    ['/mnt/', redis, '/data'],
    ['/mnt', { workingDirectory: '/data' }, '/data'],
    ['/mnt', { early: ['/data/notes.txt'] }, '/data'],
    ['/data/redis', { early: ['/data/dump.rdb'] }, '/data'],
    ['/var/lib/postgres', { open: [`${pg}/pg_wal/0001`], early: [`${pg}/PG_VERSION`] }, pg],
    ['/uploads', { late: ['/app/uploads/a b.png', '/var/log/app'], ...hostPath }, '/app/uploads'],
  ])('an empty volume at %s beside %j', async (path, options, directory) => {
    expect(await diagnose([user('app', path, options)])).toMatch(
      new RegExp(
        `^warning: .* (writes to|directory) ${directory},? .* has no files.* mountPath of \`data\` to ${directory},`,
      ),
    );
  });

  test('is reported for the PVC too', async () => {
    expect(await diagnose([claim, user('app', '/mnt', redis)])).toMatch(/^warning: .* The pod app writes to \/data /);
  });

  test.each([
    '/run/nginx.pid',
    '/var/cache/nginx/proxy/1',
    '/usr/local/apache2/logs/access_log',
    '/app/server.log.1',
    '/root/.ash_history',
    '/var/lib/dpkg/status',
    '/usr/bin/curl',
    '/tmp/scratch.db',
    '/healthy',
    '/mnt/on-the-volume.db',
  ])('%s does not count', async (path) => {
    expect(await diagnose([user('app', '/mnt', { late: [path], open: [path] })])).toBe(
      'ok: It runs on node-1 and is ready.',
    );
  });

  test.each<[string, string, Options]>([
    ['files generated at start-up', '/mnt', { early: ['/usr/share/nginx/html/index.html'] }],
    ['an ordinary working directory', '/mnt', { workingDirectory: '/app' }],
    ['a volume in use', '/mnt', { ...redis, hasFiles: true }],
    ['an emptyDir', '/mnt', { ...redis, volume: { emptyDir: {} } }],
    ['a volume for logs', '/var/log/redis', redis],
    ['a volume inside an unpacked application', '/var/www/html/uploads', { late: ['/var/www/html/index.php'] }],
  ])('no warning for %s', async (_, path, options) => {
    expect(await diagnose([user('app', path, options)])).toMatch(/^ok:/);
  });
});

describe('shared storage', () => {
  const crashed = (log: string, more: Options = {}) =>
    user('new', '/data', { log, state: { terminated: { exitCode: 1 } }, ...more });
  const locked = 'err="opening storage failed: lock DB directory: resource temporarily unavailable"';

  test.each([
    locked,
    '[ERROR] InnoDB: Unable to lock ./ibdata1 error: 11',
    "[ERROR] mariadbd: Can't lock aria control file '/data/aria_log_control' for exclusive use",
    'FATAL:  lock file "postmaster.pid" already exists',
    'failed to obtain node locks, tried [[/data]]',
    'sqlite3.OperationalError: database is locked',
  ])('names the other user for %s', async (line) => {
    expect(await diagnose([crashed(line), user('old', '/db')])).toContain(
      'A file lock that it needs is taken, and the running pod old uses the same PVC `store`',
    );
  });

  test.each<[string, string, Options, Options]>([
    ['another error', 'failed to get block 7', {}, {}],
    ['a lock elsewhere', 'Could not get lock /var/lib/dpkg/lock', {}, {}],
    ['another subPath', locked, { mount: { subPath: 'a' } }, { mount: { subPath: 'b' } }],
    ['a reader', locked, {}, { mount: { readOnly: true } }],
    ['a stopped container', locked, {}, { state: { terminated: { exitCode: 0 } } }],
    ["another node's hostPath", locked, hostPath, { ...hostPath, node: 'node-2' }],
  ])('blames no pod for %s', async (_, line, own, other) => {
    expect(await diagnose([crashed(line, own), user('old', '/data', other)])).not.toContain('pod old uses');
  });

  test.each([
    [{}, /pod old .* previous revision.* strategy Recreate.* kubectl patch deployment app /],
    [{ replicas: 2 }, /All pods of the Deployment `app` use the same volume.* StatefulSet/],
    [{ strategy: { type: 'Recreate' } }, /That pod belongs to the Deployment `app`/],
  ])('a lock held by the previous revision of a Deployment with %j', async (spec, expected) => {
    const ownedBy = (kind: string, name: string) => ({
      ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }],
    });
    const template = { spec: { containers: [{ name: 'main', image: 'app' }] } };
    const replicaSet = (name: string) =>
      object('ReplicaSet', name, { spec: { template } }, ownedBy('Deployment', 'app'));
    const fixtures = [
      crashed(locked, { metadata: ownedBy('ReplicaSet', 'app-2') }),
      user('old', '/data', { metadata: ownedBy('ReplicaSet', 'app-1') }),
      ...['app-1', 'app-2'].map(replicaSet),
      object('Deployment', 'app', { spec: { template, ...spec } }),
    ];
    expect(await diagnose(fixtures)).toMatch(expected);
  });

  test('the PVC reports a pod that is locked out', async () => {
    const failing = crashed(locked) as Pod;
    failing.spec.restartPolicy = 'Never';
    expect(await diagnose([claim, user('old', '/data'), failing])).toMatch(
      /^warning: .* Pod `new`: .*A file lock that it needs is taken/,
    );
  });

  test('warns about two servers on one database, but not about other shared files', async () => {
    const both = (options: Options) => diagnose([claim, user('a', '/data', options), user('b', '/data', options)]);
    expect(await both(redis)).toMatch(/^warning: .* The pod a and the pod b both have `appendonlydir/);
    expect(await both({ open: ['/data/out.txt'] })).toMatch(/^ok:/);
  });

  test('says that a hostPath PersistentVolume differs between nodes', async () => {
    const volume = object('PersistentVolume', 'pv', {
      spec: { ...hostPath.volume, claimRef: { namespace: 'shop', name: 'store' } },
      status: { phase: 'Bound' },
    });
    expect(await diagnose([claim, volume, user('a', '/data'), user('b', '/data', { node: 'node-2' })])).toContain(
      'the pods on node-1 and node-2 see different files',
    );
  });
});
