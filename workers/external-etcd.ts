// The worker of one proxy for an external etcd.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { startExternalEtcd } from '../src/cluster/processes/external-etcd.ts';
import { openProcessDisk } from '../src/env/worker/process-disk.ts';

runProcess(startExternalEtcd, { openDisk: openProcessDisk });
