// The worker of one proxy for an external etcd.

import { openProcessDisk } from '../src/base/env/worker/process-disk.ts';
import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { startExternalEtcd } from '../src/cluster/processes/external-etcd.ts';

runProcess(startExternalEtcd, { openDisk: openProcessDisk });
