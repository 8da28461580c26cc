// The worker of one node.

import { openProcessDisk } from '../src/base/env/worker/process-disk.ts';
import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { startLinuxNode } from '../src/cluster/processes/linux-node.ts';

runProcess(startLinuxNode, { openDisk: openProcessDisk });
