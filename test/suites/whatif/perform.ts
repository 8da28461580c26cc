// Performs one trial in a cluster that runs its applications, and measures its cells.

import type { AddonCluster } from '../../integration/support/index.ts';
import { disrupt } from './disrupt.ts';
import { measureService, measureWorkload } from './measure.ts';
import { listWorkloads, nameOf } from './objects.ts';
import { observe } from './observe.ts';
import type { Column, Outcome } from './outcome.ts';
import type { Trial } from './trials.ts';

const baselineMs = 5000;

interface Measurement {
  column: Column;
  outcome: Outcome;
}

export async function perform(cluster: AddonCluster, trial: Trial, targets: string[]): Promise<Measurement[]> {
  const columns = trial.cells.map(({ column }) => column);
  const services = columns.filter((column) => column.startsWith('Service/')).map(nameOf);
  const stop = await observe(cluster, services);
  await cluster.sleep(baselineMs);

  const start = cluster.cluster.clock.now() / 1000;
  await Promise.all([disrupt(cluster, trial, targets), cluster.sleep(trial.seconds * 1000)]);
  const recording = await stop();
  const workloads = await listWorkloads(cluster);

  for (const [name, sent] of recording.requests)
    console.log(`Service ${name}: ${sent.filter(({ ok }) => !ok).length} of ${sent.length} requests failed`);
  console.log(await cluster.ok('kubectl get pods -o wide'));

  return columns.map((column) => {
    const workload = workloads.find((each) => each.column === column);
    if (workload) return { column, outcome: measureWorkload(workload, trial, recording, start) };
    return { column, outcome: measureService(nameOf(column), recording) };
  });
}
