// What pods may do to the engine's host, with each setting of the command line. The pods only use the test's folder.

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { missing } from './kubectl.ts';
import { pod, RestartableCluster } from './restartable-cluster.ts';

const flag = /is refused, because .* add --allow-host-access=default to /;
const mounts = (mount: object = {}) => ({ volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }] });
const withHostPath = (name: string, path: string, spec: object = {}, mount?: object) =>
  pod(name, { volumes: [{ name: 'data', hostPath: { path } }], ...spec }, mounts(mount));

skipIf(missing).describe('access to the Docker host', { timeout: 400_000 }, () => {
  let cluster: RestartableCluster;
  /** Folders of the test: one in a system directory, and one elsewhere. */
  let system = '';
  let ordinary = '';
  let node = '';
  const guarded = ['host-network', 'host-pid', 'host-ipc', 'capability', 'direct', 'through-pv', 'through-local'];

  beforeAll(async () => {
    system = mkdtempSync('/dev/shm/drydock-host-access-');
    ordinary = mkdtempSync(join(tmpdir(), 'drydock-host-access-'));
    for (const folder of [system, ordinary]) writeFileSync(join(folder, 'file'), 'of the host\n');
    mkdirSync(join(ordinary, 'empty'));
    cluster = await RestartableCluster.open({ hostAccess: 'denied' });
    node = await cluster.kubectl('get nodes -o jsonpath={.items[0].metadata.name}');
  }, 400_000);
  afterAll(async () => {
    await cluster?.close();
    for (const folder of [system, ordinary]) rmSync(folder, { recursive: true, force: true });
  }, 120_000);

  /** A privileged container cannot start where the test's engine lacks a capability itself. */
  const expectCreated = (name: string) => cluster.eventually(`describe pod ${name}`, /Container ID: +docker:/);

  test('each refusal is shown by kubectl describe, with the flag', async () => {
    const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'system' };
    const size = { storage: '1Gi' };
    const metadata = { name: 'system' };
    await cluster.apply(
      pod('privileged', {}, { securityContext: { privileged: true } }),
      pod('host-network', { hostNetwork: true }),
      pod('host-pid', { hostPID: true }),
      pod('host-ipc', { hostIPC: true }),
      pod('capability', {}, { securityContext: { capabilities: { add: ['SYS_ADMIN'] } } }),
      withHostPath('direct', system),
      {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata,
        spec: { ...storage, capacity: size, hostPath: { path: system } },
      },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata,
        spec: { ...storage, resources: { requests: size } },
      },
      pod('through-pv', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'system' } }] }, mounts()),
      ...localVolume(system, node),
    );
    for (const name of [...guarded, 'privileged']) await cluster.eventually(`describe pod ${name}`, flag);
  });

  test("another hostPath is in the node's folder, and confined capabilities are allowed", async () => {
    const securityContext = { capabilities: { add: ['NET_ADMIN'] } };
    const volumes = [{ name: 'data', hostPath: { path: ordinary } }];
    await cluster.apply(pod('linker', { nodeName: node, volumes }, { ...mounts(), securityContext }));
    await cluster.running('linker');
    expect(await cluster.sh('linker', 'ls /data')).toBe('');
  });

  test('an ephemeral container is refused too', async () => {
    await cluster.ok('debug linker --image=busybox:1.37 --profile=sysadmin --container=debugger -- true');
    await cluster.eventually('describe pod linker', flag);
  });

  test('a symlink in a volume does not lead to the host', async () => {
    await cluster.sh('linker', `ln -s ${ordinary}/empty /data/link`);
    await cluster.apply(
      withHostPath('linked-path', `${ordinary}/link/new`, { nodeName: node }),
      withHostPath('linked-subpath', ordinary, { nodeName: node }, { subPath: 'link/new' }),
    );
    await cluster.eventually('describe pod linked-path', /link\/new: it leads out of the volume/);
    await cluster.eventually('describe pod linked-subpath', /failed to prepare subPath/);
    expect(existsSync(join(ordinary, 'empty/new'))).toBe(false);
    await cluster.kubectl('delete pod linker linked-path linked-subpath');
  });

  test('an env file cannot be a symlink to a file of the host', async () => {
    writeFileSync(join(ordinary, 'env'), "KEY='of the host'\n");
    const toRoot = '../'.repeat(20);
    const link = { name: 'link', image: 'busybox:1.37', ...mounts() };
    const initContainers = [{ ...link, command: ['ln', '-s', `${toRoot}${ordinary}/env`, '/data/env'] }];
    const env = [{ name: 'KEY', valueFrom: { fileKeyRef: { volumeName: 'data', path: 'env', key: 'KEY' } } }];
    await cluster.apply(pod('env-file', { initContainers, volumes: [{ name: 'data', emptyDir: {} }] }, { env }));
    await cluster.eventually('describe pod env-file', /it leads out of the volume/);
    await cluster.kubectl('delete pod env-file');
  });

  test('the refused pods start once access is allowed', async () => {
    await cluster.restart({ hostAccess: 'allowed' });
    await cluster.running(...guarded);
    await expectCreated('privileged');
    for (const name of ['direct', 'through-pv', 'through-local'])
      expect(await cluster.sh(name, 'cat /data/file')).toBe('of the host\n');
    await cluster.kubectl('delete pods --all');
  });

  test('on a node that stands for the host, a hostPath stays where its data is', async () => {
    const absent = join(ordinary, 'absent');
    await cluster.restart({ nodeIsHost: true });
    await cluster.apply(
      withHostPath('existing', ordinary, { nodeName: node }),
      withHostPath('in-folder', absent, { nodeName: node }),
    );
    await cluster.eventually('describe pod existing', flag);
    await cluster.running('in-folder');
    await cluster.sh('in-folder', 'echo of the folder >/data/file');

    await cluster.restart({ nodeIsHost: true, hostAccess: 'allowed' });
    await cluster.apply(
      withHostPath('again', absent, { nodeName: node }),
      withHostPath('new', join(ordinary, 'new'), { nodeName: node }),
    );
    await cluster.running('existing', 'again', 'new');
    expect(await cluster.sh('existing', 'cat /data/file')).toBe('of the host\n');
    expect(await cluster.sh('again', 'cat /data/file')).toBe('of the folder\n');
    expect([existsSync(absent), existsSync(join(ordinary, 'new'))]).toEqual([false, true]);
  });
});

/** A local PV, its PVC and the pod `through-local`. */
function localVolume(path: string, node: string): object[] {
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'local' };
  const size = { storage: '1Gi' };
  const metadata = { name: 'local' };
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  return [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata,
      spec: { ...storage, capacity: size, local: { path }, nodeAffinity },
    },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: { ...storage, resources: { requests: size } } },
    pod('through-local', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'local' } }] }, mounts()),
  ];
}
