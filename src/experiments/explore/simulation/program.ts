// A program of the `drydock` library as the subject of an exploration.

import { compile, loadEngine } from '../../../cluster/user-code/sandbox/engine.ts';
import { failureOf, maxErrorLength, ProgramError } from '../../../cluster/user-code/sandbox/errors.ts';
import { startIncarnation } from '../../assignments/simulation/incarnation.ts';
import type { Replica, Subject, SubjectHost } from './subject.ts';

/** Opens a service outside the cluster for one run. Its result gives each replica further exports of the module. */
export type OpenLibrary = (host: SubjectHost) => (replica: Replica) => object;

/** For one run. A unit is 10,000 jumps and calls. */
const computeBudget = 20_000;

export const withLine = (message: string, line: number | undefined): string =>
  line ? `line ${line}: ${message}` : message;

function compiled(source: string): string {
  try {
    return compile(source);
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    throw new Error(`the program does not compile: ${withLine(error.message, error.line)}`);
  }
}

/** Throws if the source does not compile. */
export function programSubject(source: string, openLibrary?: OpenLibrary): Subject {
  const code = compiled(source);
  return {
    async open(host) {
      const program = { engine: await loadEngine(), code };
      const budget = { left: computeBudget };
      const libraryOf = openLibrary?.(host);
      return {
        start: (replica) =>
          startIncarnation(program, {
            env: replica.env,
            recording: host.world.recording,
            budget,
            library: libraryOf?.(replica),
            fetchFor: (call, input, init) => replica.fetch(input, init, call),
            onFailure: host.onFailure,
            // As under Run, every exception is retried.
            toError(thrown) {
              const message = String(thrown.message).slice(0, maxErrorLength);
              host.onError(message, failureOf(thrown).line);
              return new Error(message);
            },
          }),
      };
    },
  };
}
