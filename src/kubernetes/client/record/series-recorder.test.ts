import { expect, test } from 'vitest';
import { seriesEvents } from '../resources.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { newSeriesRecorder } from './series-recorder.ts';

const pod = (resourceVersion: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'shop', uid: 'u1', resourceVersion },
});

test('writes a series on its second occurrence, and with the final count when it ends', async () => {
  const cluster = new TestCluster();
  const { env, client } = cluster.process('kube-scheduler-1');
  const recorder = newSeriesRecorder(env, client, 'default-scheduler', new AbortController().signal);
  const counts = async () =>
    (await cluster.simulation.finish(client.list(seriesEvents))).items.map(({ series }) => series?.count);
  const fail = (of = pod('7')) => recorder.event(of, 'Warning', 'FailedScheduling', 'Scheduling', 'no room');
  fail();
  await cluster.simulation.run(1000);
  const [event] = (await cluster.simulation.finish(client.list(seriesEvents))).items;
  expect(event).toMatchObject({
    metadata: { namespace: 'shop' },
    regarding: { ...pod('7').metadata, apiVersion: 'v1', kind: 'Pod' },
    ...{ type: 'Warning', reason: 'FailedScheduling', action: 'Scheduling', note: 'no room' },
    ...{ reportingController: 'default-scheduler', reportingInstance: 'default-scheduler-kube-scheduler-1' },
  });
  for (let i = 0; i < 3; i++) fail();
  await cluster.simulation.run(1000);
  expect(await counts()).toEqual([2]);
  // A new revision of the object starts a new series.
  fail(pod('8'));
  await cluster.simulation.run(15 * 60_000);
  expect(await counts()).toEqual([4, undefined]);
  fail();
  await cluster.simulation.run(1000);
  expect(await counts()).toEqual([4, undefined, undefined]);
});

test('writes a new note about the same revision as an Event of its own', async () => {
  const cluster = new TestCluster();
  const { env, client } = cluster.process('kube-scheduler-1');
  const recorder = newSeriesRecorder(env, client, 'default-scheduler', new AbortController().signal);
  for (const note of ['unbound claim', 'no room'])
    recorder.event(pod('7'), 'Warning', 'FailedScheduling', 'Scheduling', note);
  await cluster.simulation.run(1000);
  const { items } = await cluster.simulation.finish(client.list(seriesEvents));
  expect(items.map(({ note }) => note)).toEqual(['unbound claim', 'no room']);
});
