import type { UnplacedEvent } from '../event.ts';

const defaults = {
  gate: 'reconcile',
  component: 'kube-controller-manager-1',
  time: 0,
  traceId: 't',
  spanId: 's',
} as const;

export const event = (change: Partial<UnplacedEvent>): UnplacedEvent => Object.assign({}, defaults, change);
