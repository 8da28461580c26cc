// The worker of a user program. Only the sandbox runs the program's code: the worker lets its host end it at any time.

import * as Comlink from 'comlink';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import type { WorkerInit } from '../../base/env/worker/control.ts';
import { createWorkerEnv } from '../../base/env/worker/worker-env.ts';
import { batchOutput } from './output.ts';
import { runProgram } from './run-program.ts';

export interface ProgramEvents {
  print(lines: string[]): void;
  fail(message: string): void;
}

const api = {
  async start(
    workerInit: WorkerInit,
    { source, server, token }: { source: string; server: string; token: string },
    control: MessagePort,
    events: ProgramEvents,
  ): Promise<void> {
    const env = createWorkerEnv(workerInit, control, (name) => createMemoryDisks().open(name));
    const { print, flush } = batchOutput(dilatedClock, (lines) => events.print(lines));
    const onFailure = (message: string) => {
      flush();
      events.fail(message);
    };
    await runProgram(env, source, { server, token, hostClock: dilatedClock, print, onFailure });
  },
  /** Responds unless the program blocks the thread. */
  ping() {},
};

export type UserCodeWorker = typeof api;

/** By default, on a Web Worker's own scope. */
export const exposeProgram = (endpoint?: Comlink.Endpoint): void => Comlink.expose(api, endpoint);
