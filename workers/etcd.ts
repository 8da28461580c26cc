// The worker of one etcd process.

import { openProcessDisk } from '../src/base/env/worker/process-disk.ts';
import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { etcdProcess } from '../src/cluster/processes/etcd.ts';

runProcess(etcdProcess(), { openDisk: openProcessDisk });
