import { expect, test } from 'vitest';
import { slowStartCondition } from '../../../kubernetes/api/slow-start.ts';
import { whyNotListening } from './not-listening.ts';
import type { Route, RoutingContext } from './route.ts';

const pod = (name: string, app: string, isSlow: 'True' | 'False') => ({
  metadata: { namespace: 'shop', name, labels: { app } },
  status: { conditions: [{ type: slowStartCondition, status: isSlow }] },
});
const service = (name: string, selector?: object) => ({ metadata: { namespace: 'shop', name }, spec: { selector } });

const lists: Record<string, object[]> = {
  '/api/v1/pods': [pod('web-1', 'web', 'True'), pod('db-1', 'db', 'False')],
  '/api/v1/services': [service('web', { app: 'web' }), service('db', { app: 'db' }), service('external')],
};
const io = { watchedList: (path: string) => lists[path] } as unknown as RoutingContext;

test.each([
  ['Pod', 'shop', 'web-1', true],
  ['Service', 'shop', 'web', true],
  ['Pod', 'shop', 'db-1', false],
  ['Service', 'shop', 'db', false],
  ['Service', 'shop', 'external', false],
  ['Service', 'other', 'web', false],
])('the %s %s/%s leads to a pod that is starting slowly: %s', async (kind, namespace, name, isStarting) => {
  const route: Route = { path: '/', name, peer: { kind, namespace, name } };
  const expected = isStarting ? expect.stringMatching(/^The pod web-1 is starting slowly/) : undefined;
  expect(await whyNotListening(route, io)).toEqual(expected);
});
