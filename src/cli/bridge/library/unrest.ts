// Says what keeps a cluster from settling.

import type { TraceLog } from '../../../base/trace/log.ts';

/** Heartbeats write these. */
const routineKinds = ['Lease', 'Event', 'Node'];
const maxListed = 3;

export function describeUnrest(trace: TraceLog, began: number, timeout: number): string {
  const counts = new Map<string, number>();
  // The first half may have been ordinary work.
  const writes = trace.events({ gates: ['committed'] }).filter(({ time }) => time > began + timeout / 2);
  for (const { subject } of writes) {
    if (!subject || routineKinds.includes(subject.kind)) continue;
    const name = `${subject.kind} ${[subject.namespace, subject.name].filter(Boolean).join('/')}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const busiest = [...counts].toSorted(([, a], [, b]) => b - a).slice(0, maxListed);
  const listed = busiest.map(([name, count]) => `${name} (${count})`).join(', ');
  const cause = listed
    ? `Most of the last writes were to ${listed}.`
    : 'Nothing is written, but a timer keeps falling due. If it is your own poll, pass a horizon below its period.';
  return `the cluster did not settle within ${timeout} ms. ${cause}`;
}
