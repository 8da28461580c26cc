// When the wait for a cluster's default objects ends.

import { expect, test } from 'vitest';
import { realClock, ScaledClock } from '../../../base/env/scaled-clock.ts';
import { addonStatePath } from '../../../kubernetes/api/addon-state.ts';
import { waitForDefaultObjects } from './default-objects.ts';

const never = new AbortController().signal;

/** An API server that has every object, and reports these statuses of the add-on in order. */
function apiWith(...statuses: object[]) {
  return {
    statuses,
    async fetch(path: string) {
      if (path !== addonStatePath) return Response.json({});
      return Response.json({ data: { 'ingress-nginx.status': JSON.stringify(statuses.shift() ?? {}) } });
    },
  };
}

test.each([{ completedGeneration: 1 }, { error: 'denied' }])('it ends when the add-on reports %j', async (status) => {
  const api = apiWith({}, { observedGeneration: 1 }, status);
  expect(await waitForDefaultObjects(api, realClock, never)).toBeUndefined();
  expect(api.statuses).toEqual([]);
});

test('it warns after its timeout, also if the API server is unreachable', async () => {
  const fastClock = new ScaledClock({ real: realClock.now(), cluster: 0, rate: 300 });
  const unreachable = { fetch: () => Promise.reject(new Error('the tab is closed')) };
  for (const api of [apiWith(), unreachable])
    expect(await waitForDefaultObjects(api, fastClock, never)).toMatch(/^Warning: the default StorageClass/);
});

test('it ends without a warning when interrupted', async () => {
  expect(await waitForDefaultObjects(apiWith(), realClock, AbortSignal.timeout(10))).toBeUndefined();
});
