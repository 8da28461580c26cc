import { expect, test } from 'vitest';
import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { startAddonCluster } from '../support/index.ts';
import { image, serverPod, testServers } from './programs.ts';

async function simulate(importMilliseconds: number) {
  const { programs } = testServers();
  const load = () => new Promise((resolve) => setTimeout(resolve, importMilliseconds)).then(programs.server!.load);
  const c = await startAddonCluster({ addons: [], programs: { server: { images: [image], load } } });
  try {
    const pods = '/api/v1/namespaces/default/pods';
    const body = JSON.stringify(serverPod('web', 'node-2'));
    await c.run(c.cluster.fetch(pods, { method: 'POST', headers: { 'content-type': 'application/json' }, body }));
    await c.sleep(5000);
    const pod = await c.get<Pod>(`${pods}/web`);
    return { pod, response: await c.request(pod.status!.podIP!, 8080), time: c.now() };
  } finally {
    await c.stop();
  }
}

test('a seeded run does not depend on how long its programs take to load', async () => {
  const first = await simulate(200);
  expect(first.response.body).toBe('web');
  expect(await simulate(0)).toEqual(first);
});
