// Runs a user's source file against a live cluster, in the sandbox that also tests assignments.
//
// Invariant: once a program has failed, its unsent calls are dropped, and it prints nothing more.

import { type Clock, every } from '../../base/env/clock.ts';
import type { Env, Running } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { ApiError } from '../../kubernetes/api/status.ts';
import { libraryFor, type ProgramOptions, type Registration, startProgram } from './program.ts';
import { compile, loadEngine } from './sandbox/engine.ts';
import { failureOf, maxErrorLength, ProgramError } from './sandbox/errors.ts';
import type { Thrown } from './sandbox/protocol.ts';
import { Sandbox } from './sandbox/sandbox.ts';

export interface RunOptions extends Pick<ProgramOptions, 'server' | 'token' | 'print'> {
  /** A clock that runs while the cluster is paused. */
  hostClock: Clock;
  /** Called at most once, when the program has ended itself, also during its start. */
  onFailure(message: string): void;
}

/** A few seconds of work. A timer renews it, so only a program that blocks its thread can use it up. */
const computeBudget = 30_000;
const renewalMs = 250;

const withLine = (message: string, line: number | undefined) => (line ? `${message} (line ${line})` : message);

/** Every exception is retried. A conflict stays one, which a controller retries without a message. */
function toError(thrown: Thrown): Error {
  const { name = 'Error', reason } = thrown;
  const message = withLine(String(thrown.message).slice(0, maxErrorLength), failureOf(thrown).line);
  if (reason === 'Conflict') return new ApiError({ reason, message });
  return Object.assign(new Error(message), { name });
}

function describeFailure(error: unknown): string {
  if (!(error instanceof ProgramError) || !error.line) return messageOf(error);
  // The engine records its position only at calls, so a loop without one is reported at an earlier line.
  return `${error.kind === 'endless loop' ? 'near ' : ''}line ${error.line}: ${error.message}`;
}

/** Rejects only if the engine cannot be loaded. */
export async function runProgram(env: Env, source: string, options: RunOptions): Promise<Running> {
  const { server, token, hostClock, onFailure } = options;
  const engine = await loadModule(loadEngine);
  let running: Running | undefined;
  let hasEnded = false;
  const print = (text: string) => {
    if (!hasEnded) options.print(text);
  };
  const budget = { left: computeBudget };
  const cancelRenewal = every(hostClock, renewalMs, () => {
    budget.left = computeBudget;
  });
  const stop = async () => {
    hasEnded = true;
    cancelRenewal();
    sandbox.dispose();
    await running?.stop();
  };
  const fail = (error: unknown) => {
    if (hasEnded) return;
    void stop();
    onFailure(describeFailure(error));
  };
  // Date.now() is a whole number.
  const clock = { now: () => Math.floor(env.clock.now()), after: env.clock.after.bind(env.clock) };
  const sandbox = new Sandbox({ engine, env: { clock, random: env.random }, budget, print, toError, onFailure: fail });
  try {
    const registrations: Registration[] = [];
    sandbox.load(compile(source), libraryFor(registrations));
    running = startProgram(env, registrations, { server, token, print });
  } catch (error) {
    fail(error);
  }
  return { stop };
}
