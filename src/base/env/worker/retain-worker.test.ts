import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { retainWorker } from './retain-worker.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

/** Waits for a new task, because deref() keeps its target alive until the current one ends. */
async function isAlive(worker: WeakRef<Worker>): Promise<boolean> {
  await new Promise((resolve) => setTimeout(resolve));
  collectGarbage();
  return worker.deref() !== undefined;
}

it('an unreferenced worker is retained until it is terminated', async () => {
  let ended = 0;
  const start = () => new WeakRef(retainWorker({ terminate: () => ended++ } as unknown as Worker));
  const worker = start();
  expect(await isAlive(worker)).toBe(true);
  await new Promise((resolve) => setTimeout(resolve));
  worker.deref()?.terminate();
  expect(ended).toBe(1);
  expect(await isAlive(worker)).toBe(false);
});
