import { expect, test } from 'vitest';
import { rfc3339 } from '../../../base/env/clock.ts';
import type { Taint, Toleration } from '../../api/generated/types.ts';
import { nodes, pods } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

async function start(taints: (now: number) => Taint[] = () => []) {
  const cluster = new ControllerCluster({ controllers: ['taint-eviction-controller'], pods: false });
  const spec = { taints: taints(cluster.simulation.now()) };
  await cluster.do(cluster.client.create(nodes, { metadata: { name: 'n' }, spec }));
  await cluster.run(1000);
  const place = async (name: string, tolerations: Toleration[]) => {
    const containers = [{ name: 'c', image: 'x' }];
    const metadata = { name, namespace: 'default' };
    await cluster.do(cluster.client.create(pods, { metadata, spec: { nodeName: 'n', containers, tolerations } }));
  };
  const taint = (...keys: string[]) =>
    cluster.change(nodes, 'n', ({ spec: of }) => {
      of!.taints = keys.map((key) => ({ key, effect: 'NoExecute' }));
    });
  const staying = async () =>
    (await cluster.list(pods)).filter((pod) => !pod.metadata.deletionTimestamp).map((pod) => pod.metadata.name);
  return { cluster, place, taint, staying };
}

const bears = (key: string, tolerationSeconds?: number): Toleration => ({
  key,
  operator: 'Exists',
  effect: 'NoExecute',
  ...(tolerationSeconds !== undefined && { tolerationSeconds }),
});

test('each taint is timed independently', async () => {
  const { cluster, place, taint, staying } = await start();
  await place('p', [bears('a', 300), bears('b', 50)]);
  await taint('a');
  await cluster.run(60_000);
  await taint('a', 'b');
  await cluster.run(45_000);
  expect(await staying()).toEqual(['p']);
  await cluster.run(10_000);
  expect(await staying()).toEqual([]);
});

test('a pod scheduled onto an already tainted node gets its full tolerationSeconds', async () => {
  const { cluster, place, staying } = await start((now) => [
    { key: 'a', effect: 'NoExecute', timeAdded: rfc3339(now - 3_600_000) },
  ]);
  await place('p', [bears('a', 30)]);
  await place('none', []);
  await cluster.run(25_000);
  expect(await staying()).toEqual(['p']);
  await cluster.run(10_000);
  expect(await staying()).toEqual([]);
});

test('the first matching toleration applies', async () => {
  const { cluster, place, taint, staying } = await start();
  await place('ever', [bears('a'), bears('a', 10)]);
  await place('brief', [bears('a', 10), bears('a')]);
  await taint('a');
  await cluster.run(60_000);
  expect(await staying()).toEqual(['ever']);
});
