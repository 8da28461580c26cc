// An entry of the causal log: a trace record (env/trace.ts) with its component and time.

import type { StampedRecord } from '../env/process-trace.ts';
import type { Gate } from '../env/trace.ts';

/** An event as a process sends it, before the log assigns its sequence number. */
export type UnplacedEvent = StampedRecord;

export type TraceEvent = UnplacedEvent & {
  /** Position in the log: 1, 2, 3, ... in the order of arrival. */
  seq: number;
};

/** An event at one of the given gates. */
export type EventAt<G extends Gate> = TraceEvent & { gate: G };

/** Whether the user made this change: by Apply, kubectl or a button of the page. */
export const isYours = ({ gate, detail }: UnplacedEvent): boolean =>
  gate === 'committed' && detail.user === 'kubernetes-admin';
