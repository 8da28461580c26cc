import { expect, test } from 'vitest';
import type { Pod } from '../../api/generated/types.ts';
import { newForbidden } from '../../api/status.ts';
import { type Draft, Expectations, type KubernetesObject, type RestClient } from '../../client/index.ts';
import { createExpected } from './expected-pods.ts';

const owner = { metadata: { namespace: 'shop', name: 'web', uid: '1' } } as KubernetesObject;
const draft = { metadata: { generateName: 'web-' }, spec: { containers: [] } } as Draft<Pod>;

/** Tries to create 100 pods while every request is rejected with this cause. */
async function refused(reason: string) {
  let attempts = 0;
  const create = async () => {
    attempts++;
    const error = newForbidden({ group: '', resource: 'pods' }, 'web-1', 'no');
    error.status.details = { ...error.status.details, causes: [{ reason, message: 'no' }] };
    throw error;
  };
  const expectations = new Expectations({ now: () => 0 } as never, { lastSyncResourceVersion: '1' });
  expectations.expectCreations(owner, 100);
  const control = {
    client: { create } as unknown as RestClient,
    recorder: { event() {} } as never,
    trace: {} as never,
  };
  const error = await createExpected(control, owner, expectations, 100, () => draft);
  return { attempts, error, retries: expectations.satisfied(owner) };
}

test('NamespaceTerminating stops creation after one request, without a retry', async () => {
  expect(await refused('NamespaceTerminating')).toEqual({ attempts: 1, error: undefined, retries: false });
});

test('any other rejection is an error and is retried', async () => {
  const { attempts, error, retries } = await refused('Quota');
  expect([attempts, retries]).toEqual([1, true]);
  expect(String(error)).toContain('forbidden');
});
