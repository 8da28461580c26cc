// The worker of one node.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { startLinuxNode } from '../src/cluster/processes/linux-node.ts';
import { openProcessDisk } from '../src/env/worker/process-disk.ts';

runProcess(startLinuxNode, { openDisk: openProcessDisk });
