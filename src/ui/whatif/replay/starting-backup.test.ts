import { expect, test } from 'vitest';
import { rackAnnotation } from '../../../cluster/config/config.ts';
import { node } from '../../../experiments/whatif/testing/scenarios.ts';
import { readBackup } from '../../../kubernetes/etcd/server/backup.ts';
import { loadSnapshot } from '../../../kubernetes/etcd/server/snapshot.ts';
import { State } from '../../../kubernetes/etcd/server/state.ts';
import { startingBackup } from './starting-backup.ts';

const then = '2020-01-01T00:00:00Z';
const now = '2030-06-01T12:00:00Z';

/** The objects that etcd has after a restore, by key. */
function restored(objects: Record<string, object>) {
  const entries = Object.entries(objects).map(([key, value]) => ({ key, value: JSON.stringify(value) }));
  const plan = { state: { now: Date.parse(then), entries }, nodes: [node('node-1', { rack: 'rack-a' })] };
  const { head, chunks } = readBackup(startingBackup(plan, Date.parse(now)));
  const state = new State();
  loadSnapshot(state, head, chunks);
  return Object.fromEntries(state.store.read('\0', '\0').kvs.map(({ key, value }) => [key, JSON.parse(value)]));
}

test("moves the cluster's timestamps to the present, but not the user's", () => {
  const own = { startTime: then };
  const configMap = { kind: 'ConfigMap', metadata: { creationTimestamp: then, annotations: own }, data: own };
  expect(restored({ '/registry/configmaps/default/a': configMap })).toEqual({
    '/registry/configmaps/default/a': { ...configMap, metadata: { creationTimestamp: now, annotations: own } },
  });
});

test("leaves out Events and the experiment's Leases, and records a node's rack", () => {
  const objects = restored({
    '/registry/minions/node-1': { kind: 'Node', metadata: { name: 'node-1' } },
    '/registry/events/default/a': { kind: 'Event' },
    '/registry/leases/kube-system/kube-scheduler': { kind: 'Lease' },
  });
  expect(Object.values(objects)).toEqual([
    { kind: 'Node', metadata: { name: 'node-1', annotations: { [rackAnnotation]: 'rack-a' } } },
  ]);
});

test('a pod that has failed stays failed', () => {
  const pod = { kind: 'Pod', spec: { nodeName: 'node-1' }, status: { phase: 'Failed', reason: 'OutOfcpu' } };
  expect(Object.values(restored({ '/registry/pods/default/a': pod }))).toEqual([pod]);
});
