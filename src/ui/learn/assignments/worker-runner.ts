// Runs assignments in a Web Worker.

import { retainWorker } from '../../../base/env/worker/retain-worker.ts';
import { RemoteRunner, type WorkerHost } from '../../../lessons/assignment-grading/remote-runner.ts';
import { repeat } from '../../state/page-time.ts';

export { Cancelled } from '../../../lessons/assignment-grading/remote-runner.ts';

const launcher =
  (name: string): WorkerHost['start'] =>
  (onError) => {
    const worker = retainWorker(
      new Worker(new URL('../../../../workers/assignment.ts', import.meta.url), { type: 'module', name }),
    );
    worker.onerror = (event) => {
      event.preventDefault();
      onError(new Error(event.message || 'The test engine could not be loaded. Check your connection.'));
    };
    return { endpoint: worker, terminate: () => worker.terminate() };
  };

export class WorkerRunner extends RemoteRunner {
  constructor(name: 'assignment' | 'grading' = 'assignment') {
    super({ start: launcher(name), repeat });
  }
}
