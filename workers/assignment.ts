// The worker that tests programming assignments (src/ui/learn/assignments/worker-runner.ts).

import * as Comlink from 'comlink';
import { createRunner } from '../src/assignments/runner.ts';

Comlink.expose(createRunner());
