// What becomes of a Docker volume whose PersistentVolume is deleted while the engine is still creating it.

import { expect, test } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { diskDriver, persistentVolumes, storageLabel, volumeAnnotations } from '../../../kubernetes/client/index.ts';
import { TestCluster } from '../../../kubernetes/client/testing/test-cluster.ts';
import { startVolumeDriver } from './volume-driver.ts';

const location = 'docker-1';
const creationMs = 5000;

test.each([
  { policy: 'Delete', fails: false, left: [] },
  { policy: 'Delete', fails: true, left: [] },
  { policy: 'Retain', fails: false, left: ['data'] },
] as const)('with the policy $policy, $left is left (the creation fails: $fails)', async ({ policy, fails, left }) => {
  const cluster = new TestCluster();
  const { simulation } = cluster;
  const { env, client } = cluster.process('node-1');
  const created: string[] = [];
  const onEngine = new Set<string>();
  const control = {
    async createDisk(name: string) {
      await sleep(env.clock, creationMs);
      created.push(name);
      onEngine.add(name);
      if (fails) throw new Error('the engine is not responding');
      return name;
    },
    removeDisk: async (name: string) => void onEngine.delete(name),
    listDataVolumes: async () => ({ names: [...onEngine], nodeFolder: { name: 'files', instance: undefined } }),
  };
  const driver = startVolumeDriver(env, { driver: client, node: client }, control, { nodeName: 'node-1', location });
  const metadata = {
    name: 'data',
    labels: { [storageLabel]: location },
    annotations: { [volumeAnnotations.provisionedBy]: diskDriver },
  };
  const spec = { persistentVolumeReclaimPolicy: policy, csi: { driver: diskDriver, volumeHandle: 'data' } };
  let volume = await simulation.finish(client.create(persistentVolumes, { metadata, spec }));
  for (const phase of ['Bound', 'Released'] as const) {
    volume = await simulation.finish(client.updateStatus(persistentVolumes, { ...volume, status: { phase } }));
    await simulation.run(1000);
  }
  await simulation.finish(client.delete(persistentVolumes, metadata));
  await simulation.run(2 * creationMs);
  await driver.stop();
  expect({ created, left: [...onEngine] }).toEqual({ created: ['data'], left });
});
