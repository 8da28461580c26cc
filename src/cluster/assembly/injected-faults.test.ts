import { expect, onTestFinished, test } from 'vitest';
import { createMemoryDisks } from '../../env/simulated/memory-disk.ts';
import { startInProcessCluster } from '../in-process/in-process-cluster.ts';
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
    faults.setTrouble?.('etcd-3', trouble);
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
