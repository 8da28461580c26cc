import { expect, test } from 'vitest';
import { portabilityInterval, portabilityReason } from '../../api/portability.ts';
import { events, pods, secrets } from '../../client/resources.ts';
import { boundPod } from '../testing/node-world.ts';
import { running, worldWithNode } from '../testing/shared-node.ts';
import { specWarnings } from './portability.ts';

interface Options {
  PGDATA?: string;
  envs?: { key: string; value: string }[];
  args?: string[];
  volumes?: string[];
  local?: boolean;
  native?: boolean;
  base?: { name: string; env: string[] };
  imagePullPolicy?: string;
}

function check(image: string, paths: string[], { PGDATA, envs = [], args = [], imagePullPolicy, ...status }: Options) {
  const container = {
    name: 'main',
    imagePullPolicy,
    volumeMounts: paths.map((mountPath) => ({ name: 'd', mountPath })),
  };
  const volumes = [{ name: 'd', persistentVolumeClaim: { claimName: 'd' } }];
  return specWarnings({
    pod: { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec: { containers: [container], volumes } },
    container,
    config: { image, command: [], args, envs: PGDATA ? [{ key: 'PGDATA', value: PGDATA }] : envs },
    image: status,
  });
}

const home = '/var/lib/postgresql';

test.each<[string, string[], Options, string]>([
  ['postgres:16', [`${home}/`], {}, `Set mountPath to ${home}/data,`],
  ['postgres:9.6-alpine', [home], { PGDATA: `${home}/data/pg` }, 'VOLUME'],
  ['postgres:18', ['/var/lib'], {}, `Set mountPath to ${home},`],
  ['postgres', [`${home}/data`], {}, 'PostgreSQL 18'],
  ['public.ecr.aws/docker/library/mysql:8', ['/var/lib'], {}, 'VOLUME'],
  ['wordpress', ['/var/www'], {}, 'VOLUME'],
  ['mongo', ['/data'], {}, 'VOLUME'],
  ['own:1', ['/app'], { volumes: ['/app/data'], local: true }, 'VOLUME'],
  ['own', [], { local: true, imagePullPolicy: 'Always' }, 'ErrImagePull'],
  ['db:1', [home], { local: true, base: { name: 'postgres:16', env: [`PGDATA=${home}/data`] } }, 'VOLUME'],
  ['mongo', ['/data'], { args: ['sh', '-c', 'exec mongod --auth'] }, 'VOLUME'],
  ['postgres:16', [home], { args: ['postgres', '-c', 'fsync=off'] }, 'VOLUME'],
  ['postgres:16', [home], { args: ['sleep', '3000'] }, 'VOLUME'],
  ['nginx', ['/'], {}, 'root file system'],
])('warns about %s with mounts %j and %j', (image, paths, options, words) => {
  expect(check(image, paths, options)).toEqual([expect.stringContaining(words)]);
});

test.each<[string, string[], Options]>([
  ['postgres:17', [`${home}/data`], {}],
  ['postgres:17', [home, `${home}/data`], {}],
  ['postgres:17', [home], { PGDATA: `${home}/pgdata` }],
  ['postgres:17', [home, `${home}/data/pg`], { PGDATA: `${home}/data/pg` }],
  ['postgres:17', ['/var/lib/postgres'], {}],
  ['postgres', [home], {}],
  ['postgres:18', [`${home}/data`], { native: true }],
  ['postgres:17', [], { native: true, envs: [{ key: 'POSTGRES_USER', value: 'app\n' }] }],
  ['postgres', [`${home}/data`], { PGDATA: `${home}/data/pg` }],
  ['postgres:16', [home], { local: true }],
  ['db:1', [home], { local: true, base: { name: 'postgres:16', env: [`PGDATA=${home}/pgdata`] } }],
  ['mongo', ['/data'], { args: ['mongodump', '--host', 'mongod', '--out', '/data/dump'] }],
  ['postgres:16', [home], { args: ['pg_dump', '-U', 'postgres', '-f', `${home}/dump.sql`] }],
  ['bitnami/mysql', ['/var/lib'], {}],
  ['mongo', ['/data'], { args: ['--dbpath', '/data'] }],
  ['own', [], { local: true, imagePullPolicy: 'Never' }],
  ['nginx', [], { imagePullPolicy: 'Always' }],
])('accepts %s with mounts %j and %j', (image, paths, options) => {
  expect(check(image, paths, options)).toEqual([]);
});

test('the warning about a hidden volume says that a Docker node loses the data too', () => {
  expect(check('postgres:16', [home], {}).join()).toContain('On a real cluster, containerd mounts');
  expect(check('postgres:16', [home], { native: true }).join()).toContain('Docker mounts an anonymous volume');
});

test('the pod runs, and its warning is renewed before the Event expires', async () => {
  const { world } = await worldWithNode();
  const volumes = [{ name: 'd', emptyDir: {} }];
  const pod = boundPod('blog', { image: 'nginx', volumeMounts: [{ name: 'd', mountPath: '/' }] }, { volumes });
  await world.create(pods, pod);
  await world.until('blog', running);
  await world.simulation.run(portabilityInterval + 5000);
  const { items } = await world.call(world.client.list(events, 'default'));
  expect(items.filter(({ reason }) => reason === portabilityReason)).toMatchObject([{ type: 'Warning', count: 2 }]);
});

test('a pod that pulls with an Opaque Secret runs, with a warning', async () => {
  const { world } = await worldWithNode();
  const config = JSON.stringify({ auths: { 'docker.io': { username: 'alice', password: 's3cret' } } });
  const metadata = { name: 'regcred', namespace: 'default' };
  await world.create(secrets, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    data: { '.dockerconfigjson': btoa(config) },
  });
  await world.create(pods, boundPod('shop', { image: 'acme/shop' }, { imagePullSecrets: [{ name: 'regcred' }] }));
  await world.until('shop', running);
  await world.simulation.run(5000);
  const { items } = await world.call(world.client.list(events, 'default'));
  expect(
    items.filter(({ reason, involvedObject }) => reason === portabilityReason && involvedObject.name === 'shop'),
  ).toMatchObject([{ message: expect.stringContaining('"regcred" has the type Opaque') }]);
});

test.each<[string, string, string[], boolean]>([
  ['postgres:16', 'POSTGRES_USER', [], true],
  ['mysql:8', 'MYSQL_ROOT_PASSWORD', [], true],
  ['mariadb', 'MARIADB_DATABASE', [], true],
  ['postgres:16', 'POSTGRES_PASSWORD', [], false],
  ['postgres:16', 'POSTGRES_USER', ['pg_dump'], false],
  ['nginx', 'POSTGRES_USER', [], false],
])('%s with a newline after %s and args %j warns: %s', (image, key, args, warns) => {
  const messages = (value: string) => check(image, [], { args, envs: [{ key, value }] });
  expect(messages('hunter2\n')).toEqual(warns ? [expect.stringContaining(`newline at the end of ${key}`)] : []);
  expect(messages('hunter2\n').join()).not.toContain('hunter2');
  expect(messages('hunter2')).toEqual([]);
});
