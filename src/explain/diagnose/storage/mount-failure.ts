// Diagnoses a volume mount failure from the kubelet's Event.

import type { ConfigMap, CoreV1Event, Pod } from '../../../kubernetes/api/generated/types.ts';
import { fileServerHost } from '../../../nodes/machine/file-server/address.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { eventObservation } from '../../observation.ts';
import { claimCauses } from './claim-causes.ts';

/** Whether the pod's ConfigMaps and Secrets have every key that its volumes require. */
export async function hasAllItems(reader: ClusterReader, { metadata: { namespace }, spec }: Pod): Promise<boolean> {
  const sources = (spec.volumes ?? []).flatMap(({ configMap, secret, projected }) => [
    { configMap, secret: secret && { ...secret, name: secret.secretName } },
    ...(projected?.sources ?? []),
  ]);
  for (const { configMap, secret } of sources) {
    const { name = '', items = [], optional } = configMap ?? secret ?? {};
    if (optional || items.length === 0) continue;
    const source = await find<ConfigMap>(reader, { kind: secret ? 'Secret' : 'ConfigMap', namespace, name });
    if (!items.every(({ key }) => Object.hasOwn({ ...source?.data, ...source?.binaryData }, key))) return false;
  }
  return true;
}

const runtimeSocket = /hostPath type check failed: (?<path>\S*\/(?:docker|containerd|crio)\.sock) /;
const missingDriver = /driver name (?<driver>\S+) not found in the list of registered CSI drivers/;

/** Undefined if the Event is not about a known mount failure. */
export function mountFailure({ spec }: Pod, event: CoreV1Event): Cause | undefined {
  const { message = '' } = event;
  const common = { node: spec.nodeName ?? '', evidence: [eventObservation(event)] };
  const path = runtimeSocket.exec(message)?.groups?.path;
  if (path) return claimCauses.runtimeSocketMissing({ ...common, path });
  const driver = missingDriver.exec(message)?.groups?.driver;
  if (driver || message.includes('no volume plugin matched'))
    return claimCauses.volumeDriverMissing({ ...common, driver });
  const hasTimedOut = message.includes(`${fileServerHost}: connection timed out`);
  return hasTimedOut ? claimCauses.fileServerUnreachable(common) : undefined;
}
