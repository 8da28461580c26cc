// Where a hostPath is on a node that stands for the engine's host. A folder of the test stands for the host's files.

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { createDockerNode, type DockerNode } from '../index.ts';
import type { DockerSettings } from '../settings.ts';
import { noEngine, startTestEngine, type TestEngine } from '../testing/engine.ts';

skipIf(noEngine).describe('hostPath volumes of a Docker node', { timeout: 120_000 }, () => {
  const settings: DockerSettings = { nodeIsHost: true };
  let engine: TestEngine;
  let node: DockerNode;
  let onHost = '';

  beforeAll(async () => {
    onHost = mkdtempSync(join(tmpdir(), 'drydock-host-'));
    engine = await startTestEngine();
    const nodeName = 'node-1';
    node = createDockerNode(new ScaledClock(), { socketPath: engine.socketPath, nodeName, settings });
    const addresses = { nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16' };
    await node.os.configureNetwork({ nodeName, ...addresses, routes: [] });
  }, 120_000);
  afterAll(async () => {
    node?.close();
    await engine?.stop();
    rmSync(onHost, { recursive: true });
  }, 60_000);

  test("with host access, a new path on the host never hides a directory of the node's folder", async () => {
    const locate = (path: string) => node.os.hostPath(join(onHost, path), 'DirectoryOrCreate');
    const data = await locate('data');
    settings.hostAccess = 'allowed';
    expect(await locate('data/new/cache')).toBe(`${data}/new/cache`);
    expect(await locate('data')).toBe(data);
    expect(await locate('other/cache')).toBe(join(onHost, 'other/cache'));
    expect(readdirSync(onHost)).toEqual(['other']);
  });
});
