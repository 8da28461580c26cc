// The worker of one etcd process.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { etcdProcess } from '../src/cluster/processes/etcd.ts';
import { openProcessDisk } from '../src/env/worker/process-disk.ts';

runProcess(etcdProcess(), { openDisk: openProcessDisk });
