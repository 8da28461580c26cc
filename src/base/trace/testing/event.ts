import type { Gate } from '../../env/trace.ts';
import type { Payloads } from '../../env/trace-payloads/payloads.ts';
import type { UnplacedEvent } from '../event.ts';

/** The fields that a test cares about, also within `saw` and `detail`. */
export type PartialEvent = Partial<Omit<UnplacedEvent, 'gate' | 'saw' | 'detail'>> &
  { [G in Gate]: { gate?: G; saw?: Partial<Payloads[G]['saw']>; detail?: Partial<Payloads[G]['detail']> } }[Gate];

const defaults = {
  gate: 'reconcile',
  component: 'kube-controller-manager-1',
  time: 0,
  traceId: 't',
  spanId: 's',
} as const;

const withSaw: (Gate | undefined)[] = ['watch event', 'sync proxy', 'leader'];
const withDetail: (Gate | undefined)[] = [
  'request',
  'write',
  'committed',
  'raft send',
  'runtime',
  'container',
  'probe',
];

export const event = (change: PartialEvent) =>
  ({
    ...defaults,
    ...(withSaw.includes(change.gate) && { saw: {} }),
    ...(withDetail.includes(change.gate) && { detail: {} }),
    ...change,
  }) as UnplacedEvent;
