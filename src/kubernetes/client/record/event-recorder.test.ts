import { describe, expect, test } from 'vitest';
import type { CoreV1Event } from '../../api/generated/types.ts';
import { events } from '../resources.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { newEventRecorder } from './event-recorder.ts';

const web = { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name: 'web', namespace: 'default', uid: 'u1' } };

async function setup() {
  const cluster = new TestCluster();
  const { env, client } = cluster.process('manager');
  const recorder = newEventRecorder(env, client, { component: 'replicaset-controller' });
  const list = async (): Promise<CoreV1Event[]> => {
    await cluster.simulation.finish(recorder.flush());
    return (await cluster.simulation.finish(client.list(events))).items;
  };
  return { cluster, recorder, list };
}

describe('an event recorder', () => {
  test('writes an Event with its involved object and source', async () => {
    const { recorder, list } = await setup();
    recorder.event(web, 'Normal', 'SuccessfulCreate', 'Created pod: web-x');
    expect(await list()).toMatchObject([
      {
        involvedObject: { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', namespace: 'default', uid: 'u1' },
        type: 'Normal',
        reason: 'SuccessfulCreate',
        message: 'Created pod: web-x',
        source: { component: 'replicaset-controller' },
        count: 1,
      },
    ]);
  });

  test('loses no Event when two recorders report on one object in the same millisecond', async () => {
    const { cluster, recorder, list } = await setup();
    const { env, client } = cluster.process('other');
    newEventRecorder(env, client, { component: 'other' }).event(web, 'Normal', 'One', '');
    recorder.event(web, 'Normal', 'Two', '');
    await cluster.simulation.run(1000);
    expect((await list()).map(({ reason }) => reason).sort()).toEqual(['One', 'Two']);
  });

  test('counts repeats on one Event', async () => {
    const { cluster, recorder, list } = await setup();
    for (let i = 0; i < 4; i++) {
      recorder.event(web, 'Warning', 'FailedCreate', 'no quota');
      await cluster.simulation.run(10_000);
    }
    const [event, ...others] = await list();
    expect(others).toEqual([]);
    expect(event?.count).toBe(4);
    expect(Date.parse(event!.lastTimestamp!) - Date.parse(event!.firstTimestamp!)).toBe(30_000);
  });

  test('aggregates similar Events and drops spam', async () => {
    const { recorder, list } = await setup();
    for (let i = 0; i < 60; i++) recorder.event(web, 'Warning', 'FailedCreate', `attempt ${i}`);
    const all = await list();
    expect(all).toHaveLength(10);
    const combined = all.find((event) => event.message?.startsWith('(combined from similar events): '));
    // 25 at once pass the spam filter: 9 single ones, and 16 in the combined one
    expect(combined?.count).toBe(16);
  });

  test('writes an event that repeats every ten seconds once in five minutes, with the full count', async () => {
    const { cluster, recorder, list } = await setup();
    const counts: (number | undefined)[] = [];
    for (let i = 1; i <= 180; i++) {
      recorder.event(web, 'Warning', 'BackOff', 'Back-off restarting failed container');
      if (i % 60 === 0) counts.push((await list())[0]?.count);
      await cluster.simulation.run(10_000);
    }
    // After the burst of 25, one is written every five minutes. Its count includes the dropped ones.
    expect(counts).toEqual([31, 91, 151]);
  });

  test('writes Events about cluster-scoped objects to default, and recreates a deleted Event', async () => {
    const { cluster, recorder, list } = await setup();
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-1', uid: 'n1' } };
    recorder.event(node, 'Normal', 'NodeReady', 'ready');
    const [first] = await list();
    expect(first?.metadata.namespace).toBe('default');
    const { client } = cluster.process('user');
    await cluster.simulation.finish(client.delete(events, first!.metadata));
    recorder.event(node, 'Normal', 'NodeReady', 'ready');
    expect(await list()).toHaveLength(1);
  });

  test('an unavailable API server does not affect the caller', async () => {
    const { cluster, recorder, list } = await setup();
    cluster.simulation.kill('kube-apiserver');
    recorder.event(web, 'Normal', 'SuccessfulCreate', 'lost');
    await cluster.simulation.run(60_000);
    cluster.simulation.env('kube-apiserver').network.serve('kube-apiserver:6443', cluster.api.handle);
    recorder.event(web, 'Normal', 'SuccessfulCreate', 'kept');
    expect((await list()).map((event) => event.message)).toEqual(['kept']);
  });
});
