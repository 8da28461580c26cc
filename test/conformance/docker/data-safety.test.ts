// What users do to Docker while a cluster has data there. The tests build on each other.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { prune } from '../../../src/nodes/docker/testing/prune.ts';
import { noImage, publicDirectory } from '../../../src/nodes/machine/testing/image.ts';
import { missing } from './kubectl.ts';
import { pod, RestartableCluster } from './restartable-cluster.ts';

const settings = { bundledImages: { directory: join(publicDirectory, 'images'), offline: true } };

const claim = (name: string, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
});
const ofClaim = (claimName: string) => ({ persistentVolumeClaim: { claimName } });

/** Mounts each volume at /NAME. */
function podOn(node: string, name: string, sources: Record<string, object>, spec: object = {}, container: object = {}) {
  const volumes = Object.entries(sources).map(([name, source]) => ({ name, ...source }));
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const nodeSelector = { 'kubernetes.io/hostname': node };
  return pod(name, { nodeSelector, volumes, ...spec }, { volumeMounts, ...container });
}

const lasting = {
  disk: ofClaim('disk'),
  many: ofClaim('many'),
  local: ofClaim('local'),
  folder: { hostPath: { path: '/mnt/data' } },
};
const inMemory = { secret: { secret: { secretName: 'password' } }, memory: { emptyDir: { medium: 'Memory' } } };
const tokenDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';

skipIf(missing ?? noImage).describe('data on Docker nodes', { timeout: 400_000 }, () => {
  let cluster: RestartableCluster;

  beforeAll(async () => {
    cluster = await RestartableCluster.open(settings);
  }, 400_000);
  afterAll(() => cluster?.close(), 120_000);

  /** Restarts the engine without the mounts that Drydock has made. */
  async function reboot(): Promise<void> {
    const { engine } = cluster;
    await engine.kill();
    const script = `grep -E '/memory/|-mounts/' /proc/self/mounts | cut -d ' ' -f 2 | xargs umount -l`;
    execFileSync('nsenter', [...engine.enter, 'sh', '-c', script]);
    await engine.start();
  }

  async function expectData(directories = [...Object.keys(lasting), 'scratch']): Promise<void> {
    const files = directories.map((name) => `/${name}/file`).join(' ');
    await cluster.eventually(`exec db -c main -- cat ${files}`, new RegExp(`^(rows\n){${directories.length}}$`));
    expect(await cluster.sh('db', `stat -f -c %T /secret /memory ${tokenDirectory}`)).toBe('tmpfs\n'.repeat(3));
    expect(await cluster.sh('db', `cat /secret/key ${tokenDirectory}/namespace`)).toBe('sesame default');
    await cluster.eventually('get deployment coredns --namespace=kube-system', / 2\/2 /);
  }

  test('a node reports its ephemeral storage as soon as it is Ready', async () => {
    const capacities = await cluster.ok('get nodes -o jsonpath={.items[*].status.allocatable.ephemeral-storage}');
    expect(capacities).toMatch(/^[1-9]\w+ [1-9]\w+$/);
  });

  test('a prune changes nothing for a running pod', async () => {
    const initContainers = [{ name: 'init', image: 'busybox:1.37', command: ['true'] }];
    await cluster.apply(
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'password' }, stringData: { key: 'sesame ' } },
      claim('disk'),
      claim('many', { accessModes: ['ReadWriteMany'] }),
      claim('local', { storageClassName: 'local-path' }),
      podOn('node-1', 'db', { ...lasting, ...inMemory, scratch: { emptyDir: {} } }, { initContainers }),
    );
    await cluster.running('db');
    await cluster.sh('db', 'for each in disk many local folder scratch; do echo rows >/$each/file; done');
    await prune(cluster.engine.docker);
    await expectData();
    await cluster.ok('label pod db pruned=yes');
    expect(await cluster.kubectl('get pod db')).toMatch(/1\/1 +Running +0 /);
  });

  test('a second node mounts the ReadWriteMany claim, but not the ReadWriteOnce one', async () => {
    await cluster.apply(
      podOn('node-2', 'reader', { many: lasting.many }),
      podOn('node-2', 'rival', { disk: lasting.disk }),
    );
    await cluster.eventually('exec reader -- cat /many/file', /^rows\n$/);
    await cluster.eventually('describe pod rival', /Multi-Attach error .* already used by pod\(s\) db/);
    expect(await cluster.kubectl('get pod rival')).toMatch(/ContainerCreating/);
    await cluster.ok('delete pod reader rival');
  });

  test('a pod that exceeds a limit of ephemeral storage is evicted', async () => {
    const resources = { limits: { 'ephemeral-storage': '1Mi' } };
    const writing = (path: string) => ({ command: ['sh', '-c', `seq 400000 >${path}; sleep 3600`] });
    await cluster.apply(
      podOn('node-2', 'layer', {}, {}, { resources, ...writing('/tmp/file') }),
      podOn('node-2', 'log', {}, {}, { resources, command: ['sh', '-c', 'seq 30000; sleep 3600'] }),
      podOn('node-2', 'volume', { cache: { emptyDir: { sizeLimit: '1Mi' } } }, {}, writing('/cache/file')),
      podOn('node-2', 'modest', { many: lasting.many }, {}, { resources, ...writing('/many/big') }),
    );
    const message = (name: string) => `get pod ${name} -o jsonpath={.status.reason}:{.status.message}`;
    for (const name of ['layer', 'log'])
      await cluster.eventually(message(name), /^Evicted:Pod ephemeral local storage usage exceeds the total limit/);
    await cluster.eventually(message('volume'), /^Evicted:Usage of EmptyDir volume "cache" exceeds the limit "1Mi"/);
    expect(await cluster.kubectl('get pod modest')).toMatch(/Running/);
    await cluster.ok('delete pod layer log volume modest');
  });

  test('a running cluster comes back after its engine has rebooted and was pruned', async () => {
    await reboot();
    await prune(cluster.engine.docker);
    await expectData();
  });

  test('so does a stopped one', async () => {
    await cluster.restart(settings, async () => {
      await reboot();
      await prune(cluster.engine.docker);
    });
    await expectData();
  });

  test('a prune after down leaves the PVs and hostPath files', async () => {
    await cluster.restart(settings, async () => {
      cluster.down();
      await prune(cluster.engine.docker);
    });
    await expectData(Object.keys(lasting));
  });

  test('a volume that is removed by its name is reported on its claims', async () => {
    const { docker } = cluster.engine;
    const { Volumes } = await docker.json<{ Volumes: { Name: string }[] }>('GET', '/volumes');
    const remove = (part: string) =>
      docker.json('DELETE', `/volumes/${Volumes.find(({ Name }) => Name.includes(part))?.Name}`);
    await remove('-volume-pvc-');
    await cluster.eventually('describe pvc disk', /Warning +VolumeConditionAbnormal .* no longer exists/);
    await remove('-files-node-1');
    await cluster.eventually('describe pvc local', /Warning +VolumeConditionAbnormal .* was removed/);
    await cluster.ok('delete pod db');
    await cluster.apply(podOn('node-1', 'db', { disk: lasting.disk }));
    await cluster.eventually('describe pod db', /FailedMount .* no longer exists: to start with an empty volume/);
  });

  test('down --volumes removes the rest', async () => {
    await cluster.stop();
    cluster.down('--volumes');
    expect(await cluster.engine.docker.json('GET', '/volumes')).toMatchObject({ Volumes: [] });
  });
});
