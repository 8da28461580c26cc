// Where a program runs. Each command has a worker to itself, so that ending a busy one affects no other.
// Simulations must be deterministic, so there it runs in the calling thread and stops only at a system call.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { isCryptoOrdered } from '../../base/env/crypto.ts';
import { retainWorker } from '../../base/env/worker/retain-worker.ts';
import { startNodeThread } from './node-thread.ts';
import type { Kernel, Launch, Thread } from './protocol.ts';
import { startInstance } from './thread/instance.ts';

const maxIdleWorkers = 6;
/** A worker that has used more is not reused, because an idle one may not collect its garbage. */
const maxIdleMemory = 32 * 2 ** 20;
const callsPerSlice = 512;
/**
 * These run scripts or patterns, and may compute indefinitely. Under Node.js, the others do without a worker, which is
 * faster.
 */
const unboundedPrograms = /^(g?awk|bc|csplit|diff|expr|find|[ef]?grep|nl|sed|tac|tar)$/;
const idle: Thread[] = [];

function startThread(): Thread {
  if (typeof Worker === 'undefined') return startNodeThread();
  return retainWorker(
    new Worker(new URL('../../../workers/utility.ts', import.meta.url), { type: 'module', name: 'utility' }),
  );
}

function startInWorker(launch: Launch, kernel: Kernel): () => void {
  const worker = idle.pop() ?? startThread();
  /** The number of processes that are not waiting for a reply. */
  let runningProcesses = 1;
  let isLarge = false;
  let isReleased = false;
  worker.onmessage = async ({ data }) => {
    runningProcesses--;
    worker.keepAlive?.(runningProcesses > 0);
    isLarge ||= data.memory > maxIdleMemory;
    const reply = await kernel(data);
    if (isReleased) return;
    if (!reply.ended) {
      // The reply resumes the caller. After a fork, its child runs in this worker too.
      runningProcesses++;
      const hasForked = data.name === 'fork' && !reply.error;
      if (hasForked) runningProcesses++;
    }
    worker.keepAlive?.(runningProcesses > 0);
    worker.postMessage(reply);
  };
  worker.onerror = ({ message }) =>
    kernel({ pid: launch.pid, name: 'crash', args: [message || 'its worker could not be loaded'], memory: 0 });
  worker.keepAlive?.(true);
  worker.postMessage(launch);
  return () => {
    isReleased = true;
    worker.onmessage = worker.onerror = null;
    if (runningProcesses > 0 || isLarge || idle.length >= maxIdleWorkers) return worker.terminate();
    worker.postMessage('reset');
    idle.push(worker);
  };
}

/** Returns a function that releases the thread, to call when all the program's processes have ended. */
export function startProgram(launch: Launch, kernel: Kernel, clock: Clock): () => void {
  const needsWorker = typeof Worker !== 'undefined' || unboundedPrograms.test(launch.argv[0]!);
  // Only a simulation serializes Web Crypto calls.
  const isSimulation = isCryptoOrdered();
  if (needsWorker && !isSimulation) return startInWorker(launch, kernel);

  let calls = 0;
  startInstance(launch, async (call) => {
    calls++;
    // Not 0 ms, so that virtual time passes and `timeout` expires.
    if (calls % callsPerSlice === 0) await sleep(clock, 1);
    return kernel(call);
  });
  return () => {};
}
