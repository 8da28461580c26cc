// Delays the end of this process by a signal until short clean-up tasks have run.

import { realClock } from '../../../base/env/scaled-clock.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const timeoutMs = 10_000;
const tasks = new Set<() => Promise<unknown>>();

/** Returns a function that unregisters the task. The task must be idempotent. */
export function beforeExit(task: () => Promise<unknown>): () => void {
  if (tasks.size === 0) for (const signal of signals) process.on(signal, onSignal);
  tasks.add(task);
  return () => {
    tasks.delete(task);
    if (tasks.size === 0) stopListening();
  };
}

async function runExitTasks(): Promise<void> {
  const done = Promise.allSettled([...tasks].map((task) => task()));
  await new Promise<void>((resolve) => {
    const cancel = realClock.after(timeoutMs, resolve);
    void done.then(cancel).then(resolve);
  });
}

function stopListening(): void {
  for (const signal of signals) process.off(signal, onSignal);
}

/** A repeated signal waits too: npm passes on the Ctrl-C that the terminal has already sent. */
async function onSignal(signal: NodeJS.Signals): Promise<void> {
  const isHandledElsewhere = process.listenerCount(signal) > 1;
  if (isHandledElsewhere) return;
  await runExitTasks();
  stopListening();
  process.kill(process.pid, signal);
}
