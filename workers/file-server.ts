// The worker of the file server for shared volumes.

import { runProcess } from '../src/cluster/browser/worker-process.ts';
import { startFileServer } from '../src/machine/file-server/server.ts';

runProcess(async (env) => startFileServer(env));
