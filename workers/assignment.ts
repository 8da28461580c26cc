// The worker that tests programming assignments (src/ui/learn/assignments/worker-runner.ts).

import * as Comlink from 'comlink';
import { createRunner } from '../src/experiments/assignments/runner.ts';

// A grade table lists no faults, so it need not wait for their reduction.
Comlink.expose(createRunner({ reduceFaults: self.name !== 'grading' }));
