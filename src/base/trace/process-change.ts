// What a `process` event means for the process that it is about.

import type { Intent, ProcessIntent } from '../env/intent.ts';
import type { UnplacedEvent } from './event.ts';

type ProcessChange = 'starts' | 'runs' | 'stops' | 'impaired' | 'recovers' | 'absent';

const changes: Readonly<Partial<Record<Intent['type'], ProcessChange>>> = {
  starting: 'starts',
  running: 'runs',
  absent: 'absent',
  killed: 'stops',
  failed: 'stops',
  cut: 'impaired',
  frozen: 'impaired',
  latency: 'impaired',
  loss: 'impaired',
  skew: 'impaired',
  diskFull: 'impaired',
  dataReplaced: 'impaired',
  routerFaults: 'impaired',
  requestFault: 'impaired',
  healed: 'recovers',
  reconnected: 'recovers',
} satisfies Record<ProcessIntent['type'], ProcessChange>;

/** Undefined for other events, and for free text. */
export const processChangeOf = ({ intents }: Pick<UnplacedEvent, 'intents'>): ProcessChange | undefined =>
  intents?.[0] && changes[intents[0].type];
