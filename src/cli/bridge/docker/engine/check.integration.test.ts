// Conflicts and a full disk on a real engine.

import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../../base/lib/testing/skip.ts';
import { followProgress } from '../../../../nodes/docker/client/progress.ts';
import { createDockerNode } from '../../../../nodes/docker/index.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../../../nodes/docker/testing/engine.ts';
import { tarOf } from '../../../../nodes/image-store/testing/oci-layout.ts';
import { checkEngine } from './check.ts';

skipIf(noEngine).describe('an engine with a small disk', { timeout: 120_000 }, () => {
  let engine: TestEngine;
  const podSubnet = '10.244.0.0/16';
  const check = (cluster: string, nodeName: string) =>
    checkEngine(engine.socketPath, { nodeNames: [nodeName], cluster, podSubnet });
  const newNode = (nodeName: string) => {
    const node = createDockerNode(new ScaledClock(), { socketPath: engine.socketPath, nodeName, cluster: 'mine' });
    const network = { nodeName, nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: podSubnet, routes: [] };
    return { ...node, start: () => node.os.configureNetwork(network) };
  };

  beforeAll(async () => {
    engine = await startTestEngine({ diskMebibytes: 40 });
  }, 120_000);
  afterAll(() => engine?.stop(), 60_000);

  test('a node is in the way of other clusters only', async () => {
    const node = newNode('node-1');
    await node.start();
    expect((await check('mine', 'node-1')).description).toMatch(/^Docker \d+\..* GiB of memory$/);
    await expect(check('theirs', 'node-1')).rejects.toThrow('belongs to another Drydock cluster');
    await expect(check('theirs', 'node-2')).rejects.toThrow('"drydock-node-1" (10.244.1.0/24) overlaps');
    await expect(newNode('node-2').start()).rejects.toThrow(/^another Docker network uses this subnet.*Pool overlaps/);
    await node.clear();
    await check('theirs', 'node-1');
  });

  test('a full disk is reported with a remedy', async () => {
    const { docker, enter } = engine;
    const { DockerRootDir } = await docker.json<{ DockerRootDir: string }>('GET', '/info');
    spawnSync('nsenter', [...enter, 'cp', '/dev/zero', `${DockerRootDir}/filler`]);
    const fullDisk = /^the Docker engine's disk is full: free some space.*no space left on device/;
    const body = await tarOf({ file: 'content' });
    const importImage = docker.open('POST', '/images/create', { query: { fromSrc: '-' }, body }).then(followProgress);
    await expect(importImage).rejects.toThrow(fullDisk);
    const container = { Image: 'busybox', Cmd: ['true'] };
    await expect(docker.json('POST', '/containers/create', { body: container })).rejects.toThrow(fullDisk);
    // A volume needs space only once the engine's database has to grow.
    const createVolumes = async () => {
      for (let i = 0; i < 1000; i++) await docker.json('POST', '/volumes/create', { body: { Name: `volume-${i}` } });
    };
    await expect(createVolumes()).rejects.toThrow(fullDisk);
  });
});
