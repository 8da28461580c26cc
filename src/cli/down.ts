// `drydock down`: stops the cluster of `drydock up`, and removes what it has created.

import { existsSync, rmSync } from 'node:fs';
import { realClock } from '../base/env/scaled-clock.ts';
import { messageOf } from '../base/lib/errors.ts';
import { pluralize } from '../base/lib/pluralize.ts';
import { DockerClient } from '../nodes/docker/client/client.ts';
import { openDockerLog } from './bridge/docker/docker-log.ts';
import { findEngine } from './bridge/docker/engine/find.ts';
import { lockEngine } from './bridge/docker/engine/lock.ts';
import { hasContext, removeContext, userKubeconfig } from './bridge/site/user-kubeconfig.ts';
import { stopRunning } from './bridge/up/background.ts';
import { commandLine } from './bridge/up/command-line.ts';
import { type Inventory, takeInventory } from './bridge/up/inventory.ts';
import { downSignal } from './bridge/up/lock.ts';
import { removeFromEngine } from './bridge/up/remove.ts';
import { type ClusterState, contextName, UpFiles } from './bridge/up/state.ts';
import type { Call } from './commands.ts';
import { downDataDir } from './serve-down.ts';
import { readDownFlags } from './up-flags.ts';
import { waitingForLock } from './up-messages.ts';

export async function down({ flags }: Call): Promise<void> {
  const { volumes, socketPath, dataDir } = readDownFlags(flags);
  if (dataDir !== undefined) return downDataDir(dataDir, volumes, socketPath);
  const files = new UpFiles();
  const release = await stopRunning(files, downSignal, {
    onWait: () => console.log(waitingForLock),
    onSignal: (pid) => console.log(`Stopping the control plane (process ${pid}).`),
  });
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
    release();
  }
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
  // The `up` of release 0.7 has only this lock.
  const engineLock = found.nodes.length > 0 ? await lockEngine(socketPath, 'node-1') : undefined;
  await removeFromEngine(new DockerClient(socketPath, log), found, withVolumes).finally(() => engineLock?.release());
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
  `Deleted the cluster's objects and settings. The next ${commandLine('up')} starts a new cluster.`;

function whatIsKept({ dataVolumes }: Inventory): string {
  const volumes = dataVolumes.length > 0 ? ` and ${pluralize(dataVolumes.length, 'data volume')}` : '';
  return `Kept the cluster's objects${volumes} for the next ${commandLine('up')}.
To start a new cluster instead, and delete the data: ${commandLine('down --volumes')}`;
}
