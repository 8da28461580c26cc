// The worker of the file server for shared volumes.

import { openProcessDisk } from '../src/base/env/worker/process-disk.ts';
import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { startFileServer } from '../src/nodes/machine/file-server/server.ts';

runProcess(async (env) => startFileServer(env), { openDisk: openProcessDisk });
