// Publishes the node's CSI driver and volume limit. Upstream: pkg/volume/csi/nodeinfomanager.

import type { Node } from '../../api/generated/types.ts';
import { diskDriver, disksPerNode, ignoreAlreadyExists } from '../../client/index.ts';
import { csiNodes } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { NodeInfo } from '../../cri/node-os.ts';

/** Creates the CSINode of a registered node, if it does not exist. */
export async function registerDriver(client: RestClient, { metadata }: Node, { disks }: NodeInfo): Promise<void> {
  const { name, uid = '' } = metadata;
  const driver = { name: diskDriver, nodeID: name, allocatable: { count: disks ?? disksPerNode } };
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid }];
  await client
    .create(csiNodes, { metadata: { name, ownerReferences }, spec: { drivers: [driver] } })
    .catch(ignoreAlreadyExists);
}
