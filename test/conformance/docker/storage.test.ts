// Volumes on two Docker nodes of one engine. The tests build on each other.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { missing, patiently } from './kubectl.ts';
import { pod, podSpec, RestartableCluster } from './restartable-cluster.ts';

const settings = { hostAccess: 'denied' } as const;

const claimSpec = (spec: object = {}) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
  ...spec,
});
const claim = (name: string, spec?: object) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: claimSpec(spec),
});
const volume = (name: string, source: object) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name },
  spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, storageClassName: name, ...source },
});
const mounts = (mount: object = {}) => ({ volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }] });
const user = (name: string, claimName: string, spec: object = {}, mount?: object) =>
  pod(name, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }], ...spec }, mounts(mount));
const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });

skipIf(missing).describe('volumes on Docker nodes', { timeout: 400_000 }, () => {
  let cluster: RestartableCluster;
  let first = '';
  let second = '';

  beforeAll(async () => {
    cluster = await RestartableCluster.open(settings);
    [first = '', second = ''] = (await cluster.kubectl('get nodes -o jsonpath={.items[*].metadata.name}')).split(' ');
  }, 400_000);
  afterAll(() => cluster?.close(), 120_000);

  const volumeOf = (claimName: string) => cluster.kubectl(`get pvc ${claimName} -o jsonpath={.spec.volumeName}`);
  const nodeOf = (name: string) => cluster.kubectl(`get pod ${name} -o jsonpath={.spec.nodeName}`);
  async function dockerVolumeOf(volumeName: string): Promise<string | undefined> {
    const { Volumes } = await cluster.engine.docker.json<{ Volumes: { Name: string }[] }>('GET', '/volumes');
    return Volumes.find(({ Name }) => Name.endsWith(volumeName))?.Name;
  }

  test('a StatefulSet keeps its disk, with fsGroup, when a drain moves it', async () => {
    const labels = { app: 'db' };
    const securityContext = { runAsUser: 1000, fsGroup: 2000 };
    await cluster.apply({
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'db' },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: podSpec({ securityContext }, mounts()) },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec() }],
      },
    });
    await cluster.running('db-0');
    expect(await cluster.sh('db-0', 'echo rows >/data/table; stat -c %u:%g /data/table')).toBe('1000:2000\n');
    const before = await nodeOf('db-0');
    await cluster.kubectl(`drain ${before} --ignore-daemonsets --pod-selector=app=db`);
    await cluster.running('db-0');
    await cluster.kubectl(`uncordon ${before}`);
    expect(await nodeOf('db-0')).not.toBe(before);
    expect(await cluster.sh('db-0', 'cat /data/table')).toBe('rows\n');
  });

  test('a shared volume is used on both nodes, with subPath and readOnly', async () => {
    await cluster.apply(
      claim('files', { storageClassName: 'shared', accessModes: ['ReadWriteMany'] }),
      user('writer', 'files', { nodeName: first }),
      user('reader', 'files', on(second), { subPath: 'site/html', readOnly: true }),
    );
    await cluster.running('writer', 'reader');
    await cluster.sh('writer', 'echo hello >/data/site/html/index');
    expect(await cluster.sh('reader', 'cat /data/index; touch /data/new')).toMatch(/^hello\n.*Read-only file system/);
  });

  test("local-path, hostPath and local volumes are in their node's folder", async () => {
    const hostname = { key: 'kubernetes.io/hostname', operator: 'In', values: [first] };
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [hostname] }] } };
    await cluster.apply(
      claim('local-path', { storageClassName: 'local-path' }),
      user('local-path', 'local-path'),
      volume('manual', { hostPath: { path: '/mnt/data' } }),
      claim('manual', { storageClassName: 'manual' }),
      user('manual', 'manual', on(first)),
      user('manual-elsewhere', 'manual', on(second)),
    );
    await cluster.running('local-path', 'manual', 'manual-elsewhere');
    await cluster.apply(
      volume('local', { local: { path: '/mnt/data' }, nodeAffinity }),
      claim('local', { storageClassName: 'local' }),
      user('local', 'local'),
    );
    await cluster.running('local');
    for (const name of ['local-path', 'manual']) await cluster.sh(name, `echo ${name} >/data/file`);
    expect(await cluster.sh('local', 'cat /data/file')).toBe('manual\n');
    expect(await cluster.sh('manual-elsewhere', 'ls /data')).toBe('');
    await cluster.kubectl('delete pod manual-elsewhere local');
  });

  test('a PVC is expanded', async () => {
    await cluster.kubectl('patch pvc data-db-0 -p {"spec":{"resources":{"requests":{"storage":"2Gi"}}}}');
    await cluster.eventually('get pvc data-db-0 -o jsonpath={.status.capacity.storage}', /2Gi/);
  });

  test('snapshots, clones and block volumes are refused with the reason', async () => {
    const devices = { volumeDevices: [{ name: 'data', devicePath: '/dev/data' }] };
    await cluster.apply(
      claim('clone', { dataSource: { kind: 'PersistentVolumeClaim', name: 'files' }, storageClassName: 'shared' }),
      claim('block', { volumeMode: 'Block' }),
      pod('block', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'block' } }] }, devices),
      {
        apiVersion: 'snapshot.storage.k8s.io/v1',
        kind: 'VolumeSnapshot',
        metadata: { name: 'backup' },
        spec: { source: { persistentVolumeClaimName: 'data-db-0' } },
      },
    );
    await cluster.eventually('describe pvc clone', /on a Docker engine, where it cannot be cloned/);
    await cluster.eventually('describe pod block', /cannot use volumeMode Block, which Docker nodes lack/);
    await cluster.eventually('describe volumesnapshot backup', /on a Docker engine, which cannot take snapshots/);
  });

  const expectData = async () => {
    await cluster.eventually('exec db-0 -- cat /data/table', /^rows\n$/);
    await cluster.eventually('exec reader -- cat /data/index', /^hello\n$/);
    for (const name of ['local-path', 'manual'])
      await cluster.eventually(`exec ${name} -- cat /data/file`, new RegExp(`^${name}\n$`));
  };

  test('a restarted Drydock adopts the pods, and reports their disks as in use', async () => {
    await cluster.restart(settings);
    await expectData();
    const inUse = `get node ${await nodeOf('db-0')} -o jsonpath={.status.volumesInUse}`;
    await cluster.eventually(inUse, new RegExp(await volumeOf('data-db-0')));
    expect(await cluster.kubectl('get pod db-0')).toMatch(/1\/1 +Running +0 /);
  });

  test('data survives a restart of the engine', async () => {
    await cluster.engine.kill();
    await cluster.engine.start();
    await cluster.eventually('get pod db-0', /1\/1 +Running +[1-9]/);
    await expectData();
  });

  test("a generic ephemeral volume's Docker volume is removed with its pod", async () => {
    const ephemeral = { volumeClaimTemplate: { spec: claimSpec() } };
    await cluster.apply(pod('scratch', { volumes: [{ name: 'data', ephemeral }] }, mounts()));
    await cluster.running('scratch');
    const name = await volumeOf('scratch-data');
    expect(await dockerVolumeOf(name)).toBeDefined();
    await cluster.kubectl('delete pod scratch');
    await cluster.eventually(`get pv ${name}`, /NotFound/);
    expect(await dockerVolumeOf(name)).toBeUndefined();
  });

  test('Retain keeps the Docker volume after its PV is deleted', async () => {
    const name = await volumeOf('files');
    await cluster.kubectl(`patch pv ${name} -p {"spec":{"persistentVolumeReclaimPolicy":"Retain"}}`);
    await cluster.kubectl(`delete pod/writer pod/reader pvc/files pv/${name}`);
    expect(await cluster.kubectl(`get pv ${name}`)).toMatch(/NotFound/);
    expect(await dockerVolumeOf(name)).toBeDefined();
  });

  test('a local-path directory is removed with its PVC', async () => {
    const [name, node] = [await volumeOf('local-path'), await nodeOf('local-path')];
    await cluster.kubectl('delete pod/local-path pvc/local-path');
    await cluster.eventually(`get pv ${name}`, /NotFound/);
    const volumes = [{ name: 'data', hostPath: { path: '/opt/local-path-provisioner' } }];
    await cluster.apply(pod('inspect', { nodeName: node, volumes }, mounts()));
    await cluster.running('inspect');
    expect(await cluster.sh('inspect', 'ls /data')).toBe('');
  });

  test('a lost Docker volume is reported, and replaced only on request', async () => {
    const name = await volumeOf('data-db-0');
    await cluster.engine.docker.json('DELETE', `/volumes/${await dockerVolumeOf(name)}`);
    await cluster.kubectl('delete pod db-0');
    await cluster.eventually('describe pod db-0', /the Docker volume \S+ with its data no longer exists/);
    expect(await dockerVolumeOf(name)).toBeUndefined();
    await cluster.kubectl(`label pv ${name} topology.drydock.dev/storage=unassigned --overwrite`);
    await expect.poll(() => dockerVolumeOf(name), patiently).toBeDefined();
    await cluster.running('db-0');
  });
});
