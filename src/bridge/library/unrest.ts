// Says what keeps a cluster from settling.

import type { TraceLog } from '../../trace/log.ts';

const recentWrites = 200;
const maxListed = 3;

export function describeUnrest(trace: TraceLog, timeout: number): string {
  const counts = new Map<string, number>();
  for (const { subject } of trace.events({ gates: ['committed'] }).slice(-recentWrites)) {
    if (!subject || subject.kind === 'Lease' || subject.kind === 'Event') continue;
    const name = `${subject.kind} ${[subject.namespace, subject.name].filter(Boolean).join('/')}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const busiest = [...counts].toSorted(([, a], [, b]) => b - a).slice(0, maxListed);
  const writes = busiest.map(([name, count]) => `${name} (${count})`).join(', ');
  const advice = 'Something keeps writing, or keeps a timer within the horizon.';
  return `the cluster did not settle within ${timeout} ms. ${advice}${writes && ` Most of the last writes were to ${writes}.`}`;
}
