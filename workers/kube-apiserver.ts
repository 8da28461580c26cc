// The worker of one kube-apiserver process.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { apiServerProcess } from '../src/cluster/processes/kube-apiserver.ts';
import { createRequestFaults } from '../src/cluster/processes/request-faults.ts';

runProcess(apiServerProcess(), { faults: createRequestFaults() });
