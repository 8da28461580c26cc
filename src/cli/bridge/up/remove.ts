// Removes what clusters from `drydock up` have on an engine.

import { wrapError } from '../../../base/lib/errors.ts';
import type { DockerClient } from '../../../nodes/docker/client/client.ts';
import { removeNodeResources, removeVolume } from '../../../nodes/docker/host/node-resources.ts';
import { removeOwnImages } from '../../../nodes/docker/runtime/own-images.ts';
import { protectVolumes } from '../../../nodes/docker/storage/protected-volumes.ts';
import type { Inventory } from './inventory.ts';

export async function removeFromEngine(docker: DockerClient, found: Inventory, withVolumes: boolean): Promise<void> {
  // Only its nodes' containers keep a prune from removing the volumes of an earlier release.
  if (!withVolumes && found.dataVolumes.length > 0)
    await protectVolumes(docker, found.nodes[0] ?? '', ({ Name }) => found.dataVolumes.includes(Name));
  await Promise.all(
    found.nodes.map((name) => removeNodeResources(docker, name).catch(wrapError(`cannot remove ${name}`))),
  );
  for (const name of withVolumes ? found.dataVolumes : [])
    await removeVolume(docker, name).catch(wrapError(`cannot remove the volume ${name}`));
  // Another cluster's nodes may need the images at any time, even if no container uses them now.
  if (!found.hasOtherNodes) await removeOwnImages(docker);
}
