// The choices for predicting which component acts next.

import type { UnplacedEvent } from '../../base/trace/event.ts';
import { familyOf } from './components.ts';

/** Each actor with a description of its action. */
export const actors = {
  server: 'The API server stores a change',
  loop: 'A controller reconciles an object',
  scheduler: 'The scheduler chooses a node',
  kubelet: 'A kubelet syncs a pod',
  proxy: 'kube-proxy updates its rules',
} as const;

export type Actor = keyof typeof actors;

export function actorOf(event: Pick<UnplacedEvent, 'component' | 'pod' | 'gate'>): Actor {
  const family = familyOf(event);
  if (event.gate === 'sync proxy') return 'proxy';
  return family === 'server' || family === 'loop' || family === 'scheduler' ? family : 'kubelet';
}
