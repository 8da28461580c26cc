// The worker of the file server for shared volumes.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { openProcessDisk } from '../src/env/worker/process-disk.ts';
import { startFileServer } from '../src/machine/file-server/server.ts';

runProcess(async (env) => startFileServer(env), { openDisk: openProcessDisk });
