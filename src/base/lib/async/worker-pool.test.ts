import * as Comlink from 'comlink';
import { expect, onTestFinished, test } from 'vitest';
import { openWorkerPool } from './worker-pool.ts';

type Simulator = Record<'load' | 'experiment' | 'startingState', (input: { seed: number }) => Promise<unknown>>;

/** A pool over message channels. Its experiments never end, and its `load` fails. */
function openPool(size: number) {
  const workers: { isTerminated: boolean; fail: (error: Error) => void }[] = [];
  const simulator: Simulator = {
    load: () => Promise.reject(new Error('bad scenario')),
    experiment: () => new Promise(() => {}),
    startingState: async ({ seed }) => ({ now: seed, entries: [] }),
  };
  const pool = openWorkerPool<Simulator>(size, (fail) => {
    const { port1, port2 } = new MessageChannel();
    Comlink.expose(simulator, port2);
    const worker = { isTerminated: false, fail };
    workers.push(worker);
    const terminate = () => {
      worker.isTerminated = true;
      port1.close();
    };
    return { endpoint: port1, terminate };
  });
  onTestFinished(() => pool.close());
  return { pool, workers };
}

test('a worker starts with its first call, and survives a call that fails', async () => {
  const { pool, workers } = openPool(3);
  const [simulator] = pool.simulators;
  await expect(simulator!.load({ seed: 1 })).rejects.toThrow('bad scenario');
  expect(await simulator!.startingState({ seed: 7 })).toEqual({ now: 7, entries: [] });
  expect(workers).toMatchObject([{ isTerminated: false }]);
});

test('closing terminates the workers, and rejects pending and later calls', async () => {
  const { pool, workers } = openPool(2);
  const pending = pool.simulators[0]!.experiment({ seed: 1 });
  pool.close();
  await expect(pending).rejects.toMatchObject({ name: 'AbortError' });
  await expect(pool.simulators[1]!.startingState({ seed: 1 })).rejects.toMatchObject({ name: 'AbortError' });
  expect(workers).toMatchObject([{ isTerminated: true }]);
});

test("one worker's crash ends the calls of all", async () => {
  const { pool, workers } = openPool(2);
  const calls = Promise.allSettled(pool.simulators.map((simulator) => simulator.experiment({ seed: 1 })));
  const reason = new Error('out of memory');
  workers[1]!.fail(reason);
  expect(await calls).toEqual(Array(2).fill({ status: 'rejected', reason }));
  expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true, true]);
});
