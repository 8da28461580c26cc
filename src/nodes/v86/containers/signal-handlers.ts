// Waits for a newly started process to install a handler for its stop signal.
// The kernel drops signals that PID 1 does not handle. Installing the handler takes milliseconds on real hardware but
// seconds under emulation, so a container stopped early would miss the signal and use up its grace period.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { monotonic, since } from '../../../base/lib/async/date-steps.ts';
import type { Agent } from '../../machine/agent.ts';

/** A process that has no handler at this age (ms) is assumed never to install one. */
const startupMs = 8000;
const pollIntervalMs = 250;
const SIGKILL = 9;
const SIGTERM = 15;
const pidOneInNamespace = /^NSpid:.*\s1$/m;

const signals: Record<string, number> = {
  HUP: 1,
  INT: 2,
  QUIT: 3,
  ABRT: 6,
  KILL: 9,
  USR1: 10,
  USR2: 12,
  PIPE: 13,
  ALRM: 14,
  TERM: 15,
  CONT: 18,
  STOP: 19,
  WINCH: 28,
};

/** Converts "SIGQUIT", "QUIT" or "3" to a number. Defaults to SIGTERM. */
export function signalNumber(name: string | undefined): number {
  const shortName = (name ?? '').toUpperCase().replace(/^SIG/, '');
  return signals[shortName] ?? (Number(shortName) || SIGTERM);
}

/**
 * Whether the signal would be dropped, given /proc/PID/status. A blocked signal stays pending, which is how init
 * programs wait for it.
 */
export function wouldIgnoreSignal(status: string, signal: number): boolean {
  const has = (mask: string) => {
    const bits = new RegExp(`^${mask}:\\s+(\\w+)$`, 'm').exec(status)?.[1] ?? '0';
    return ((BigInt(`0x${bits}`) >> BigInt(signal - 1)) & 1n) === 1n;
  };
  return pidOneInNamespace.test(status) && signal !== SIGKILL && !has('SigCgt') && !has('SigBlk');
}

/** Resolves when the process can receive the signal, has exited or is past startup, and after `timeoutMs` regardless. */
export async function waitForSignalHandler(
  { agent, clock }: { agent: Agent; clock: Clock },
  { pid, startedAt }: { pid?: number; startedAt: number },
  signal: number,
  timeoutMs: number,
): Promise<void> {
  const end = monotonic(clock) + Math.min(startupMs - since(clock, startedAt), timeoutMs);
  while (monotonic(clock) < end) {
    const [status] = await agent.read([`/proc/${pid}/status`]).catch(() => []); // the machine has stopped
    if (!status || !wouldIgnoreSignal(new TextDecoder().decode(status), signal)) return;
    await sleep(clock, pollIntervalMs);
  }
}
