// Says why a command does not go on in a paused cluster, once per command.

import type { ConductorState, WaitingGate } from '../../base/trace/conductor.ts';
import { repeat } from '../state/page-time.ts';
import type { Command } from './command.ts';

const checkIntervalMs = 250;
/** Reads still work in a paused cluster, so a command gets this long to print. It is more than `watch` waits. */
const silenceMs = 2500;

const heldWriteNotice = 'The cluster is paused, so this change is waiting. Press Step to make it, or Resume.';
const silenceNotice = 'The cluster is paused. If this command is waiting for it, press Resume.';

const isUserWrite = ({ event }: WaitingGate) => event.gate === 'write' && event.detail.user === 'kubernetes-admin';

/** Watches a command that is about to run. Returns a function to call when it has ended. */
export function notifyOfPause(command: Command, conductor: () => ConductorState): () => void {
  const earlierGates = new Set(conductor().waiting.map(({ id }) => id));
  let silentMs = 0;
  let seenOutputs = command.outputCount;
  const stop = repeat(checkIntervalMs, () => {
    const { paused, waiting } = conductor();
    const isSilent = command.outputCount === seenOutputs;
    seenOutputs = command.outputCount;
    silentMs = paused && isSilent && !command.awaitsUser ? silentMs + checkIntervalMs : 0;
    const holdsWrite = silentMs > 0 && waiting.some((gate) => isUserWrite(gate) && !earlierGates.has(gate.id));
    if (!holdsWrite && silentMs < silenceMs) return;
    stop();
    command.notify(holdsWrite ? heldWriteNotice : silenceNotice);
  });
  return stop;
}
