// Runs one target's seeds in a worker thread, which `supervise.ts` watches and can terminate.

import { parentPort, workerData } from 'node:worker_threads';
import { seededRandom } from '../../src/base/env/random.ts';
import type { FuzzTarget } from './target.ts';

export interface Job {
  /** The URL of the target's module. */
  target: string;
  from: number;
  /** Exclusive. */
  to: number;
}

export type Progress =
  | { type: 'generating' | 'running'; seed: number }
  | { type: 'accepted' | 'refused' }
  | { type: 'failed'; reason: string };

const faultNames = ['TypeError', 'RangeError', 'ReferenceError', 'URIError', 'AssertionError'];
/** Engine errors whose text a parser has copied into an error of its own. */
const faultMessages =
  /Maximum call stack|Invalid (string|array|typed array) length|Cannot read properties|is not (a function|iterable)/;

function isFault(error: unknown): boolean {
  if (!(error instanceof Error)) return true;
  if (faultNames.includes(error.name) || faultMessages.test(error.message)) return true;
  return error.cause instanceof Error && isFault(error.cause);
}

async function outcomeOf(target: FuzzTarget, input: unknown): Promise<Progress> {
  try {
    await target.run(input);
    return { type: 'accepted' };
  } catch (error) {
    if (!isFault(error)) return { type: 'refused' };
    return { type: 'failed', reason: (error instanceof Error && error.stack) || String(error) };
  }
}

const report = (progress: Progress) => parentPort?.postMessage(progress);
const job: Job = workerData;
const target: FuzzTarget = (await import(job.target)).default;

for (let seed = job.from; seed < job.to; seed++) {
  report({ type: 'generating', seed });
  const input = await target.generate(seededRandom(seed));
  report({ type: 'running', seed });
  report(await outcomeOf(target, input));
}
