// Publishes the node's CSI drivers and volume limits. Upstream: pkg/volume/csi/nodeinfomanager.

import type { Node } from '../../api/generated/types.ts';
import { diskDriver, disksPerNode, fileDriver, ignoreAlreadyExists, isOnDocker } from '../../client/index.ts';
import { csiNodes } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';

/** Creates the CSINode of a registered node, if it does not exist. */
export async function registerDriver(client: RestClient, node: Node): Promise<void> {
  const { name, uid = '' } = node.metadata;
  const drivers = [
    { name: diskDriver, nodeID: name, allocatable: { count: disksPerNode } },
    { name: fileDriver, nodeID: name },
  ];
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid }];
  const create = () => client.create(csiNodes, { metadata: { name, ownerReferences }, spec: { drivers } });
  if ((await create().catch(ignoreAlreadyExists)) || !isOnDocker(node)) return;
  // Earlier releases gave Docker nodes a limit of 0, which is immutable.
  const { spec } = await client.get(csiNodes, { name });
  if (!spec.drivers.some(({ allocatable }) => allocatable?.count === 0)) return;
  await client.delete(csiNodes, { name });
  await create();
}
