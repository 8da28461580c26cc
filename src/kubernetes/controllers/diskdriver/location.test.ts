// The storage location of volumes: its assignment, and the deletion, cloning and snapshots of volumes on Docker.

import { expect, test } from 'vitest';
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import {
  dockerVolumeAnnotation,
  events,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
  storageLabel,
} from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const controllers = [
  'disk-driver-controller',
  'persistentvolume-binder-controller',
  'persistentvolume-protection-controller',
  'serviceaccount-controller',
];

async function start(hasDockerNodes: boolean) {
  const cluster = await ControllerCluster.served({ pods: false, controllers, hasDockerNodes });
  const { client } = cluster;
  const act = async (action: Promise<unknown>, ms = 2000) => {
    await cluster.do(action);
    await cluster.run(ms);
  };
  const addNode = (name: string, location?: string) =>
    act(client.create(nodes, { metadata: { name, labels: location ? { [storageLabel]: location } : {} }, spec: {} }));
  await addNode('linux');
  return {
    cluster,
    act,
    addNode,
    claim(name: string, spec: Partial<PersistentVolumeClaim['spec']> = {}) {
      const wanted = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec };
      return act(client.create(persistentVolumeClaims, { metadata: { name, namespace: 'default' }, spec: wanted }));
    },
    use(claimName: string, nodeName: string) {
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
      const spec = { nodeName, volumes, containers: [{ name: 'main', image: 'busybox' }] };
      return act(client.create(pods, { metadata: { name: `on-${nodeName}`, namespace: 'default' }, spec }));
    },
    /** As the driver on a Docker node does. */
    async setDockerVolume(name: string | null) {
      const [{ metadata }] = (await cluster.list(persistentVolumes)) as [PersistentVolume];
      const patch = { metadata: { annotations: { [dockerVolumeAnnotation]: name } } };
      await act(client.patch(persistentVolumes, metadata, 'application/merge-patch+json', patch));
    },
    locations: async () =>
      (await cluster.list(persistentVolumes)).map(({ metadata }) => metadata.labels?.[storageLabel]),
    warnings: async () =>
      (await cluster.list(events)).flatMap(({ type, message }) => (type === 'Warning' ? message : [])),
  };
}

async function withVolumeOnDocker() {
  const world = await start(true);
  await world.addNode('docker', 'docker-1');
  await world.claim('data');
  await world.use('data', 'docker');
  await world.setDockerVolume('drydock-data');
  return world;
}

test('volumes get no location until the cluster has a Docker node', async () => {
  const { cluster, claim, use, addNode, locations } = await start(false);
  await claim('data');
  await use('data', 'linux');
  await addNode('docker', 'docker-1');
  await use('data', 'docker');
  expect(await locations()).toEqual([undefined]);
  await claim('later');
  expect((await locations()).sort()).toEqual(['unassigned', undefined]);
  expect((await cluster.list(storageClasses)).map(({ metadata }) => metadata.name)).not.toContain('local-path');
});

test.each([
  ['linux', 'docker', 'browser'],
  ['docker', 'linux', 'docker-1'],
])('the first pod, on %s, decides the location', async (first, second, location) => {
  const { claim, use, addNode, locations } = await start(true);
  await claim('data');
  expect(await locations()).toEqual(['unassigned']);
  await addNode('docker', 'docker-1');
  await use('data', first);
  await use('data', second);
  expect(await locations()).toEqual([location]);
});

test('a deleted PV remains until a node has removed its Docker volume', async () => {
  const { cluster, act, setDockerVolume, locations, warnings } = await withVolumeOnDocker();
  await act(cluster.client.delete(persistentVolumeClaims, { namespace: 'default', name: 'data' }));
  await act(removeClaimFinalizers(cluster));
  expect(await locations()).toEqual(['docker-1']);
  expect(await warnings()).toEqual([expect.stringContaining('kubectl delete node docker')]);
  await setDockerVolume(null);
  expect(await locations()).toEqual([]);
});

test('a Docker volume is left on an engine that has no node', async () => {
  const { cluster, act, locations, warnings } = await withVolumeOnDocker();
  await act(cluster.client.delete(nodes, { name: 'docker' }));
  await act(cluster.client.delete(persistentVolumeClaims, { namespace: 'default', name: 'data' }));
  await act(removeClaimFinalizers(cluster));
  expect(await locations()).toEqual([]);
  expect(await warnings()).toEqual([expect.stringContaining('the Docker volume drydock-data is left on its engine')]);
});

test('a volume on Docker is not cloned', async () => {
  const { claim, locations, warnings } = await withVolumeOnDocker();
  await claim('copy', { dataSource: { kind: 'PersistentVolumeClaim', name: 'data' } });
  expect(await locations()).toHaveLength(1);
  expect(await warnings()).toEqual([expect.stringContaining('is on a Docker engine, where it cannot be cloned')]);
});

/** No kubelet ends the pod, which protects the PVC. */
function removeClaimFinalizers({ client }: ControllerCluster) {
  const key = { namespace: 'default', name: 'data' };
  return client.patch(persistentVolumeClaims, key, 'application/merge-patch+json', { metadata: { finalizers: null } });
}
