import type { UnplacedEvent } from '../event.ts';

export const event = (change: Partial<UnplacedEvent>): UnplacedEvent => ({
  gate: 'reconcile',
  component: 'kube-controller-manager-1',
  time: 0,
  traceId: 't',
  spanId: 's',
  ...change,
});
