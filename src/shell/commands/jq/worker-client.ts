// Runs jq in a worker that Ctrl-C terminates, so an infinite filter cannot block the page. Under Node.js it runs in the
// calling thread.

import { retainWorker } from '../../../base/env/worker/retain-worker.ts';
import type { JqRequest, JqResult } from './evaluate.ts';

/** Workers that have finished a request and can be reused. */
const idle: Worker[] = [];

const makeWorker = () =>
  retainWorker(new Worker(new URL('../../../../workers/jq.ts', import.meta.url), { type: 'module', name: 'jq' }));

/** Resolves with undefined if it was stopped. */
export async function runJq(request: JqRequest, signal: AbortSignal | undefined): Promise<JqResult | undefined> {
  if (typeof Worker === 'undefined') return (await import('./evaluate.ts')).evaluate(request);
  if (signal?.aborted) return undefined;
  const worker = idle.pop() ?? makeWorker();
  return new Promise((resolve, reject) => {
    const stop = () => {
      worker.terminate();
      resolve(undefined);
    };
    signal?.addEventListener('abort', stop, { once: true });
    worker.onmessage = ({ data }: MessageEvent<JqResult>) => {
      signal?.removeEventListener('abort', stop);
      idle.push(worker);
      resolve(data);
    };
    worker.onerror = (event) => {
      signal?.removeEventListener('abort', stop);
      worker.terminate();
      reject(new Error(`jq could not be run: ${event.message || 'its program could not be loaded'}`));
    };
    worker.postMessage(request);
  });
}
