// The worker of a user program. The page generates its entry module: an import of this one, then the compiled file.
//
// Invariant: access to browser storage, other tabs and the network is removed before the program's first line runs.

import * as Comlink from 'comlink';
import type { Running } from '../../env/env.ts';
import { createMemoryDisks } from '../../env/simulated/memory-disk.ts';
import type { WorkerInit } from '../../env/worker/control.ts';
import { createWorkerEnv } from '../../env/worker/worker-env.ts';
import { messageOf } from '../../lib/errors.ts';
import { asText } from './context.ts';
import { libraryFor, type ProgramOptions, type Registration, startProgram } from './program.ts';

export interface UserCodeWorker {
  /** Rejects with the program's error. */
  start(
    workerInit: WorkerInit,
    options: Omit<ProgramOptions, 'print'>,
    control: MessagePort,
    print: (text: string) => void,
  ): Promise<void>;
  /** Responds unless the program blocks the thread. */
  ping(): void;
  stop(): Promise<void>;
}

const registrations: Registration[] = [];
const library = libraryFor(registrations);

/** What `import ... from 'drydock'` becomes. */
function requireModule(name: string): typeof library {
  if (name === 'drydock') return library;
  throw new Error(`there is no module "${name}" here: your code can import only from 'drydock'`);
}

const withheld = [
  'indexedDB',
  'caches',
  'fetch',
  'XMLHttpRequest',
  'WebSocket',
  'WebSocketStream',
  'WebTransport',
  'EventSource',
  'BroadcastChannel',
  'Worker',
  'importScripts',
];

let running: Running | undefined;
const api: UserCodeWorker = {
  async start(workerInit, options, control, print) {
    for (const level of ['log', 'info', 'warn', 'error'] as const)
      console[level] = (...words: unknown[]) => print(words.map(asText).join(' '));
    self.addEventListener('unhandledrejection', (event) => print(messageOf(event.reason)));
    running = startProgram(
      createWorkerEnv(workerInit, control, (name) => createMemoryDisks().open(name)),
      registrations,
      { ...options, print },
    );
  },
  ping() {},
  async stop() {
    await running?.stop();
  },
};

/** Called by the page's module, before user code. */
Object.assign(self, { require: requireModule });
for (const name of withheld) Reflect.deleteProperty(self, name);
for (const name of withheld)
  if (name in self) Object.defineProperty(self, name, { value: undefined, configurable: false, writable: false });
Comlink.expose(api);
