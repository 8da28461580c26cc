import { expect, test } from 'vitest';
import { controllerUidIndex, pods } from '../../client/index.ts';
import { TestCluster } from '../../client/testing/test-cluster.ts';
import { CurrentPods } from './current-pods.ts';
import { podsByController } from './owned-pods.ts';

const owner = { metadata: { name: 'web', namespace: 'default', uid: 'u' } };
const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }];

/** The informer runs in a separate process, so that it can be partitioned while the client stays connected. */
async function start() {
  const cluster = new TestCluster();
  const { simulation } = cluster;
  const { client, env } = cluster.process('manager');
  const { informers } = cluster.process('cache');
  const informer = informers.of(pods);
  informer.addIndex(podsByController, controllerUidIndex);
  informers.start(new AbortController().signal);
  await simulation.run(100);
  simulation.network.cut('cache', 'kube-apiserver');
  const current = new CurrentPods(client, informer);
  return {
    simulation,
    current,
    create: () =>
      client.create(pods, {
        metadata: { name: 'web-1', namespace: 'default', ownerReferences },
        spec: { containers: [] },
      }),
    count: async () => (await simulation.finish(current.of(owner, [], () => true, env.trace.span()))).length,
  };
}

test('reads pods from the API server until the cache reflects a tracked write', async () => {
  const { simulation, current, create, count } = await start();
  await simulation.finish(current.after(owner, create()));
  expect([await count(), current.recheckIn(owner)]).toEqual([1, 5000]);
  simulation.network.heal('cache', 'kube-apiserver');
  await simulation.run(100);
  expect([await count(), current.recheckIn(owner)]).toEqual([1, undefined]);
});

test('reads pods from the API server after a lost response or a call to doubt()', async () => {
  const { simulation, current, create, count } = await start();
  const lost = create().then(() => Promise.reject(new TypeError('connection lost')));
  await expect(simulation.finish(current.after(owner, lost))).rejects.toThrow('connection lost');
  expect(await count()).toBe(1);
  current.forget(owner);
  expect(await count()).toBe(0);
  current.doubt(owner);
  expect(await count()).toBe(1);
});
