import { expect, test } from 'vitest';
import { rfc3339 } from '../../../base/env/clock.ts';
import type { KubeObject } from '../object.ts';
import { startHarness } from '../testing/harness.ts';
import { planDeletion } from './deletion.ts';
import type { Strategy } from './strategy.ts';

const began = Date.parse('2026-11-22T10:00:00Z');
const pods: Strategy = { gracePeriod: (_, requested) => requested ?? 30 };
/** A terminating pod with a 30-second grace period. */
const leaving = (finalizers: string[] = []): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'p',
    deletionTimestamp: rfc3339(began + 30_000),
    deletionGracePeriodSeconds: 30,
    ...(finalizers.length > 0 && { finalizers }),
  },
});

test.each<[string, KubeObject, object, number, string, object]>([
  ['again', leaving(), {}, 5, 'keep', {}],
  ['with a longer grace period', leaving(), { gracePeriodSeconds: 60 }, 5, 'keep', {}],
  ['with another propagationPolicy', leaving(), { propagationPolicy: 'Foreground' }, 5, 'keep', {}],
  ['with a shorter grace period', leaving(), { gracePeriodSeconds: 10 }, 5, 'mark', { ends: 10, grace: 10 }],
  [
    'with a grace period that has already elapsed',
    leaving(),
    { gracePeriodSeconds: 10 },
    20,
    'mark',
    { ends: 20, grace: 1 },
  ],
  ['with a zero grace period', leaving(), { gracePeriodSeconds: 0 }, 5, 'remove', {}],
  [
    'with a zero grace period and a finalizer',
    leaving(['a/b']),
    { gracePeriodSeconds: 0 },
    5,
    'mark',
    { ends: 5, grace: 0 },
  ],
])('a terminating pod is deleted %s', (_, object, options, seconds, action, left) => {
  const plan = planDeletion(pods, object, options, began + seconds * 1000);
  expect(plan.action).toBe(action);
  if (plan.action !== 'mark') return;
  const { deletionTimestamp, deletionGracePeriodSeconds: grace } = plan.object.metadata;
  expect({ ends: (Date.parse(deletionTimestamp as string) - began) / 1000, grace }).toEqual(left);
});

test('a force deletion that races with another succeeds, and spares a new pod of the same name', async () => {
  const api = await startHarness();
  const pods = '/api/v1/namespaces/default/pods';
  const make = () =>
    api.call('POST', pods, { metadata: { name: 'p' }, spec: { containers: [{ name: 'c', image: 'nginx' }] } });
  const { txn } = api.etcd.client;
  /** Runs `work` after the next deletion marks the pod and before it removes it. */
  const between = (work: () => Promise<unknown>) => {
    api.etcd.client.txn = async (request) => {
      if (request.success[0]?.type === 'delete') {
        api.etcd.client.txn = txn;
        await work();
      }
      return txn.call(api.etcd.client, request);
    };
  };
  const remove = () => api.call('DELETE', `${pods}/p?gracePeriodSeconds=0`);

  const first = (await make()).body.metadata.uid;
  between(remove);
  const { code, body } = await remove();
  expect([code, body.metadata.uid]).toEqual([200, first]);

  await make();
  let successor: unknown;
  between(async () => {
    await remove();
    successor = (await make()).body.metadata.uid;
  });
  expect((await remove()).code).toBe(200);
  expect((await api.call('GET', `${pods}/p`)).body.metadata.uid).toBe(successor);
});
