// The worker of one user program (src/cluster/user-code/).

import { exposeProgram } from '../src/cluster/user-code/worker.ts';

exposeProgram();
