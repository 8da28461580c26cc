// An entry of the causal log: a trace record (env/trace.ts) with its component and time.

import type { TraceRecord } from '../env/trace.ts';

export interface TraceEvent extends TraceRecord {
  /** Position in the log: 1, 2, 3, ... in the order of arrival. */
  seq: number;
  /** Cluster milliseconds at the component. */
  time: number;
  /** The process: "kube-scheduler-1". */
  component: string;
  traceId: string;
  spanId: string;
}

/** An event as a process sends it, before the log assigns its sequence number. */
export type UnplacedEvent = Omit<TraceEvent, 'seq'>;

/** Whether the user made this change: by Apply, kubectl or a button of the page. */
export const isYours = ({ gate, detail }: UnplacedEvent): boolean =>
  gate === 'committed' && (detail as { user?: string } | undefined)?.user === 'kubernetes-admin';
