// An incarnation is one life of a user's program in a simulation, from a start to the next crash or stop. Each has its
// own interpreter, so the program loses its memory in a crash.

import type { QuickJSWASMModule } from 'quickjs-emscripten-core';
import type { Env, Running } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { libraryFor, type Registration, startProgram } from '../../../cluster/user-code/program.ts';
import { ProgramError } from '../../../cluster/user-code/sandbox/errors.ts';
import { Sandbox, type SandboxOptions } from '../../../cluster/user-code/sandbox/sandbox.ts';
import type { Call } from '../protocol.ts';
import type { Recording } from '../recording.ts';
import { url } from './server.ts';

export interface Program {
  engine: QuickJSWASMModule;
  code: string;
}

export interface IncarnationOptions extends Pick<SandboxOptions, 'budget' | 'toError' | 'onFailure'> {
  env: Env;
  recording: Recording | undefined;
  /** Further exports of the `drydock` module. */
  library: object | undefined;
  /** Sends a request of one of the program's calls, in a recorded run. All others go to the network of `env`. */
  fetchFor(call: Call | undefined, input: string, init?: RequestInit): Promise<Response>;
}

/**
 * Sorts keys, so that equal values give equal JSON, as from a real API server. Omits `managedFields`, which would be
 * half of every object.
 */
function canonical(key: string, value: unknown): unknown {
  if (key === 'managedFields') return undefined;
  if (!value || typeof value !== 'object' || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the function that ends it. */
export function startIncarnation({ engine, code }: Program, options: IncarnationOptions): () => void {
  const { env, recording, library, fetchFor, budget, toError, onFailure } = options;
  let isStopped = false;
  const print = (text: string) => {
    if (!isStopped) recording?.print(env.name, text);
  };
  const sandbox = new Sandbox({
    engine,
    env,
    budget,
    print,
    random: () => env.random.next(),
    replacer: canonical,
    toError,
    onFailure,
    traceCall: recording && ((lines, call) => recording.during(recording.newCall(lines), call)),
  });
  const fetchForCall = recording && (() => fetchFor.bind(undefined, recording.call));
  recording?.note(env.name, { type: 'running' });
  let running: Running | undefined;
  try {
    const registrations: Registration[] = [];
    sandbox.load(code, { ...libraryFor(registrations), ...library });
    running = startProgram(env, registrations, {
      server: url,
      token: 'program',
      leaderElect: false,
      print,
      fetchForCall,
    });
  } catch (error) {
    onFailure(new ProgramError('exception', messageOf(error)));
  }
  return () => {
    isStopped = true;
    sandbox.dispose();
    void running?.stop();
  };
}
