// `drydock down --data-dir`: removes what a persistent cluster of `drydock serve` has on an engine.

import { join } from 'node:path';
import { realClock } from '../base/env/scaled-clock.ts';
import { pluralize } from '../base/lib/pluralize.ts';
import { DockerClient } from '../nodes/docker/client/client.ts';
import { openDockerLog } from './bridge/docker/docker-log.ts';
import { findEngine } from './bridge/docker/engine/find.ts';
import { lockDirectory } from './bridge/files/directory-lock.ts';
import { readClusterId } from './bridge/headless/cluster-id.ts';
import { takeInventory } from './bridge/up/inventory.ts';
import { removeFromEngine } from './bridge/up/remove.ts';

/** Leaves the directory's objects alone. Rejects if the cluster is running. */
export async function downDataDir(dataDir: string, withVolumes: boolean, socketPath = findEngine()): Promise<void> {
  const id = readClusterId(dataDir);
  if (!id) throw new Error(`${dataDir} is not a data directory of drydock serve`);
  const lock = await lockDirectory(dataDir);
  try {
    const docker = new DockerClient(socketPath, openDockerLog(join(dataDir, 'docker.log'), realClock)('down'));
    const found = await takeInventory(docker, [id], (each) => each);
    const { nodes, dataVolumes } = found;
    if (found.clusters.length === 0)
      return console.log(`Nothing to remove at unix://${socketPath}. To name another engine, use --docker.`);
    await removeFromEngine(docker, found, withVolumes);
    const volumes = pluralize(dataVolumes.length, 'data volume');
    if (nodes.length > 0) console.log(`Removed ${nodes.join(', ')}, with all pods.`);
    if (dataVolumes.length > 0)
      console.log(withVolumes ? `Removed ${volumes}.` : `Kept ${volumes}. To delete the data too, add --volumes.`);
    console.log(`The cluster's objects are still in ${dataDir}.`);
  } finally {
    await lock.release();
  }
}
