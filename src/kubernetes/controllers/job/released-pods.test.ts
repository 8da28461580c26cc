import { expect, test } from 'vitest';
import { pods } from '../../client/index.ts';
import { TestCluster } from '../../client/testing/test-cluster.ts';
import { trackingFinalizer } from './job-pods.ts';
import { ReleasedPods } from './released-pods.ts';

test('a finalizer removal is visible before the cache reflects it', async () => {
  const cluster = new TestCluster();
  const { simulation } = cluster;
  const { client, env, informers } = cluster.process('manager');
  const informer = informers.of(pods);
  const released = new ReleasedPods(client, informer);
  informers.start(new AbortController().signal);
  const finalizers = [trackingFinalizer, 'example.com/hold'];
  const metadata = { name: 'work-x', namespace: 'default', finalizers };
  await simulation.finish(client.create(pods, { metadata, spec: { containers: [] } }));
  await simulation.run(1000);
  const cached = informer.lister.get('default', 'work-x')!;
  expect(released.known()(cached)).toBe(cached);
  const releasing = released.release(cached, env.trace.span());
  expect(released.known()(cached).metadata.finalizers).toEqual(['example.com/hold']);
  await simulation.finish(releasing);
  await simulation.run(1000);
  const fresh = informer.lister.get('default', 'work-x')!;
  expect(released.known()(fresh)).toBe(fresh);
  expect(fresh.metadata.finalizers).toEqual(['example.com/hold']);
});
