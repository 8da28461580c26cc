// `drydock down`: removes what `drydock up` has created.

import { existsSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { openDockerLog } from '../bridge/docker/docker-log.ts';
import { findEngine } from '../bridge/docker/engine/find.ts';
import type { Lock } from '../bridge/files/directory-lock.ts';
import { hasContext, removeContext, userKubeconfig } from '../bridge/site/user-kubeconfig.ts';
import { commandLine } from '../bridge/up/command-line.ts';
import { type Inventory, takeInventory } from '../bridge/up/inventory.ts';
import { downSignal, lockUpFiles } from '../bridge/up/lock.ts';
import { removeFromEngine } from '../bridge/up/remove.ts';
import { type ClusterState, contextName, UpFiles } from '../bridge/up/state.ts';
import { DockerClient } from '../cri/docker/client/client.ts';
import { realClock } from '../env/scaled-clock.ts';
import { attempt, messageOf } from '../lib/errors.ts';
import { pluralize } from '../lib/pluralize.ts';
import type { Call } from './commands.ts';
import { downDataDir } from './serve-down.ts';
import { readDownFlags } from './up-flags.ts';

const pollMs = 100;
const stopTimeoutMs = 30_000;

export async function down({ flags }: Call): Promise<void> {
  const { volumes, socketPath, dataDir } = readDownFlags(flags);
  if (dataDir !== undefined) return downDataDir(dataDir, volumes, socketPath);
  const files = new UpFiles();
  const lock = await stopUp(files);
  try {
    const state = files.readCluster();
    const found = await cleanEngine(files, state, socketPath ?? state?.socketPath ?? findEngine(), volumes);
    const removed = [
      ...(found.nodes.length > 0 ? [`${found.nodes.join(', ')}, with all pods`] : []),
      ...(volumes && found.dataVolumes.length > 0 ? [pluralize(found.dataVolumes.length, 'data volume')] : []),
      ...removeKubeconfigs(files, state),
    ];
    if (volumes) rmSync(files.directory, { recursive: true, force: true });
    console.log(removed.length > 0 ? removed.map((each) => `Removed ${each}.`).join('\n') : 'Nothing to remove.');
    if (state || found.clusters.length > 0) console.log(volumes ? nextIsNew() : whatIsKept(found));
  } finally {
    await lock.release();
  }
}

/** Stops a running `drydock up`, and takes its lock. */
async function stopUp(files: UpFiles): Promise<Lock> {
  let signalled: number | undefined;
  for (let waited = 0; waited < stopTimeoutMs; waited += pollMs) {
    const lock = await lockUpFiles(files);
    if (lock) return lock;
    const pid = files.readRunning()?.pid;
    if (pid !== undefined && pid !== signalled) {
      console.log(`Stopping drydock up (process ${pid}).`);
      attempt(() => process.kill(pid, downSignal));
      signalled = pid;
    }
    await sleep(pollMs);
  }
  throw new Error('another drydock up or drydock down is still running: press Ctrl-C in its terminal, and try again');
}

/** Resolves with what the engine had. */
async function cleanEngine(
  files: UpFiles,
  state: ClusterState | undefined,
  socketPath: string,
  withVolumes: boolean,
): Promise<Inventory> {
  const idPrefixes = [files.owner, ...(state ? [state.id] : [])];
  const found = await takeInventory(new DockerClient(socketPath), idPrefixes).catch((error) => {
    const ifGone = state ? `\nIf that engine is gone for good, name another one with --docker=SOCKET.` : '';
    throw new Error(`nothing was removed: ${messageOf(error)}${ifGone}`);
  });
  const log = openDockerLog(files.dockerLog, realClock)('down');
  await removeFromEngine(new DockerClient(socketPath, log), found, withVolumes);
  return found;
}

/** Returns a description of each thing removed. */
function removeKubeconfigs(files: UpFiles, state: ClusterState | undefined): string[] {
  const removed = existsSync(files.kubeconfig) ? [files.kubeconfig] : [];
  rmSync(files.kubeconfig, { force: true });
  const userFile = state ? state.userKubeconfig : userKubeconfig(process.env, files.kubeconfig);
  if (!userFile || !hasContext(userFile, contextName)) return removed;
  try {
    removeContext(userFile, contextName);
    return [...removed, `the context ${contextName} from ${userFile}`];
  } catch (error) {
    console.log(`Warning: the context ${contextName} could not be removed from ${userFile}: ${messageOf(error)}`);
    return removed;
  }
}

const nextIsNew = () =>
  `The next ${commandLine('up')} starts a new cluster. The old one's sandbox stays in the browser's list until you delete it.`;

function whatIsKept({ dataVolumes }: Inventory): string {
  const volumes = dataVolumes.length > 0 ? ` and ${pluralize(dataVolumes.length, 'data volume')}` : '';
  return `Kept the cluster's objects (in the browser)${volumes} for the next ${commandLine('up')}.
To start a new cluster instead, and delete the data: ${commandLine('down --volumes')}`;
}
