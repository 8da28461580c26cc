// Publishes the node's CSI drivers and volume limits. Upstream: pkg/volume/csi/nodeinfomanager.

import type { Node } from '../../api/generated/types.ts';
import { diskDriver, disksPerNode, fileDriver, ignoreAlreadyExists } from '../../client/index.ts';
import { csiNodes } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { NodeInfo } from '../../cri/node-os.ts';

/** Creates the CSINode of a registered node, if it does not exist. */
export async function registerDriver(client: RestClient, { metadata }: Node, { disks }: NodeInfo): Promise<void> {
  const { name, uid = '' } = metadata;
  const allocatable = { count: disks ?? disksPerNode };
  const drivers = [
    { name: diskDriver, nodeID: name, allocatable },
    // A node that cannot attach disks cannot mount shared volumes either.
    { name: fileDriver, nodeID: name, ...(disks === 0 && { allocatable }) },
  ];
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid }];
  await client.create(csiNodes, { metadata: { name, ownerReferences }, spec: { drivers } }).catch(ignoreAlreadyExists);
}
