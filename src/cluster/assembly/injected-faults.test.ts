import { describe, expect, onTestFinished, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { intentOf } from '../../base/trace/intents.ts';
import type { Faults } from '../cluster.ts';
import { startInProcessCluster, startSimulatedCluster } from '../in-process/in-process-cluster.ts';
import { nodeHost } from '../in-process/node-host.ts';

test('a fault is traced only if it changes something', () => {
  const cluster = startInProcessCluster({ host: nodeHost({ openDisk: createMemoryDisks().open }) });
  onTestFinished(() => cluster.stop());
  const { faults, trace } = cluster;
  const before = trace.events().length;
  faults.cut('etcd-3', 'etcd-1');
  faults.cut('etcd-1', 'etcd-3');
  faults.heal('etcd-3', '*');
  faults.heal('etcd-3', 'etcd-1');
  for (const trouble of [{}, { frozen: false }, { delay: 250 }, { delay: 250 }, {}])
    faults.setTrouble('etcd-3', trouble);
  expect(
    trace
      .events()
      .slice(before)
      .flatMap(({ intents }) => intents),
  ).toEqual([
    { type: 'cut', peer: 'etcd-1' },
    { type: 'reconnected', peer: 'etcd-1' },
    { type: 'latency', ms: 250 },
    { type: 'healed' },
  ]);
});

describe('invalid input throws, names the cause and changes nothing', () => {
  // The calls are those of a script without types.
  test.each<[keyof Faults, unknown[], string]>([
    ['kill', ['etcd-9'], 'unknown process "etcd-9": choose from etcd-1, etcd-2'],
    ['start', ['*'], 'unknown process "*"'],
    ['cut', ['etcd-1', 'node-9'], 'unknown process "node-9"'],
    ['heal', ['etcd-1'], 'unknown process "undefined"'],
    ['setTrouble', ['scheduler', {}], 'unknown process "scheduler"'],
    ['setTrouble', ['etcd-1'], 'process faults must be an object'],
    ['setTrouble', ['etcd-1', { freeze: true }], 'unknown process fault "freeze": choose from frozen, delay'],
    ['setTrouble', ['etcd-1', { frozen: true, loss: 50 }], 'loss: must be a number from 0 to 1'],
    ['setTrouble', ['etcd-1', { delay: '1s' }], 'delay: must be a number from 0'],
    ['setTrouble', ['etcd-1', { skew: -1 }], 'skew: must be a number from 0'],
    ['setTrouble', ['etcd-1', { diskFull: 1 }], 'diskFull: must be true or false'],
    ['setRequests', [[{ fault: 'error' }]], 'the user must be a name'],
    ['setRequests', ['kube-scheduler-1', []], 'its requests are those of system:kube-scheduler'],
    ['setRequests', ['node-1', []], 'its kubelet is system:node:node-1'],
    ['setRequests', ['alice', { fault: 'error' }], 'the rules must be a list'],
    ['setRequests', ['alice', ['error']], 'a rule must be an object'],
    ['setRequests', ['alice', [{ fault: 'error' }, { fault: 'slow' }]], 'invalid fault "slow": choose from error, '],
    ['setRequests', ['alice', [{ fault: 'error', verb: 'get' }]], 'invalid error field "verb"'],
    ['setRequests', ['alice', [{ fault: 'stalledWatch', times: 1 }]], 'invalid stalledWatch field "times"'],
    ['setRequests', ['alice', [{ fault: 'error', verbs: 'get' }]], 'verbs must be a list'],
    ['setRequests', ['alice', [{ fault: 'error', verbs: ['PUT'] }]], 'invalid error verb "PUT": choose from get'],
    ['setRequests', ['alice', [{ fault: 'conflict', verbs: ['get'] }]], 'invalid conflict verb "get"'],
    ['setRequests', ['alice', [{ fault: 'error', resource: 'Pod' }]], 'invalid resource "Pod": use the lower-case'],
    ['setRequests', ['alice', [{ fault: 'error', times: 0 }]], 'invalid times 0'],
    ['setRequests', ['alice', [{ fault: 'error', code: 200 }]], 'invalid code 200: choose from 401'],
  ])('%s(%j)', async (method, args, message) => {
    const cluster = startSimulatedCluster({});
    onTestFinished(() => cluster.stop());
    const before = cluster.trace.events({ gates: ['process'] }).length;
    const call = async () => (cluster.faults[method] as (...args: unknown[]) => unknown)(...args);
    await expect(call()).rejects.toThrow(message);
    const later = cluster.trace.events({ gates: ['process'] }).slice(before);
    expect(later.filter((event) => !intentOf(event, 'running'))).toEqual([]);
  });
});
