import { expect, test } from 'vitest';
import type { Intent } from '../env/intent.ts';
import type { UnplacedEvent } from './event.ts';
import { stopsAt } from './stops.ts';
import { event as unplaced } from './testing/event.ts';

const event = (component: string, gate: UnplacedEvent['gate'], kind: string, name: string, ...intents: Intent[]) =>
  unplaced({ component, gate, subject: { kind, name }, intents });

const created = event('kube-apiserver-1', 'write', 'Pod', 'web-1', { type: 'write', verb: 'create' });
const noOp = event('kube-controller-manager-1', 'reconcile', 'ReplicaSet', 'web');
const scaled = event('kube-controller-manager-1', 'reconcile', 'ReplicaSet', 'web', { type: 'createPods', count: 1 });

test('matches by component, kind and name; an omitted field matches everything', () => {
  expect(stopsAt({ component: 'kube-controller-manager' }, scaled)).toBe(true);
  expect(stopsAt({ component: 'kube-scheduler' }, scaled)).toBe(false);
  expect(stopsAt({ kind: 'pod' }, created)).toBe(true);
  expect(stopsAt({ kind: 'Pod', name: 'web' }, created)).toBe(true);
  expect(stopsAt({ kind: 'Pod', name: 'db' }, created)).toBe(false);
  expect(stopsAt({ writes: true }, created)).toBe(true);
  expect(stopsAt({ writes: true }, scaled)).toBe(false);
});

test('does not pause at a no-op reconcile or a heartbeat', () => {
  expect(stopsAt({ component: 'kube-controller-manager' }, noOp)).toBe(false);
  const health = event('kube-apiserver-1', 'write', 'Node', 'node-1', {
    type: 'write',
    verb: 'patch',
    subresource: 'status',
  });
  const lease = event('kube-apiserver-1', 'write', 'Lease', 'node-1', { type: 'write', verb: 'update' });
  expect(stopsAt({ writes: true }, health)).toBe(false);
  expect(stopsAt({ writes: true }, lease)).toBe(false);
  expect(stopsAt({ kind: 'Lease' }, lease)).toBe(true);
});
