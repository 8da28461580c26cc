// The downward API. Upstream: pkg/fieldpath, pkg/api/v1/resource (ExtractContainerResourceValue).

import type { Container, Pod, PodStatus, ResourceFieldSelector } from '../../api/generated/types.ts';
import { parseQuantity, quantityMilliValue, quantityValue } from '../../api/quantity.ts';

/** Such as metadata.labels['app']. */
const metadataMapEntry = /^metadata\.(?<map>\w+)\['(?<key>.*)'\]$/;

export interface FieldContext {
  pod: Pod;
  /** The kubelet's local status, which may be newer than the API server's. */
  status: PodStatus;
  nodeName: string;
  nodeIp: string;
}

/** "metadata.name", "metadata.labels['app']", "status.podIP"... Throws on a path that is not supported. */
export function fieldValue(context: FieldContext, path: string): string {
  const { pod, status, nodeName, nodeIp } = context;
  const { map, key = '' } = metadataMapEntry.exec(path)?.groups ?? {};
  if (map === 'labels' || map === 'annotations') return pod.metadata[map]?.[key] ?? '';
  switch (path) {
    case 'metadata.name':
      return pod.metadata.name;
    case 'metadata.namespace':
      return pod.metadata.namespace ?? '';
    case 'metadata.uid':
      return pod.metadata.uid ?? '';
    case 'metadata.labels':
      return formatMap(pod.metadata.labels);
    case 'metadata.annotations':
      return formatMap(pod.metadata.annotations);
    case 'spec.nodeName':
      return pod.spec?.nodeName ?? nodeName;
    case 'spec.serviceAccountName':
      return pod.spec?.serviceAccountName ?? '';
    case 'status.hostIP':
    case 'status.hostIPs':
      return nodeIp;
    case 'status.podIP':
    case 'status.podIPs':
      return status.podIP ?? '';
    default:
      throw new Error(`unsupported fieldPath: ${path}`);
  }
}

/** Sorted `key="value"` lines. */
function formatMap(map: Record<string, string> | undefined): string {
  return Object.keys(map ?? {})
    .sort()
    .map((key) => `${key}=${JSON.stringify(map?.[key])}`)
    .join('\n');
}

/** Resolves e.g. "limits.cpu" in divisor units, rounded up. Unset limits use the node's. Throws if unsupported. */
export function resourceValue(
  selector: ResourceFieldSelector,
  container: Container,
  node: { cpu: number; memoryBytes: number; ephemeralStorageBytes: number },
): string {
  const [list, ...nameParts] = selector.resource.split('.');
  const name = nameParts.join('.');
  const { limits = {}, requests = {} } = container.resources ?? {};
  const capacity: Record<string, string> = {
    cpu: String(node.cpu),
    memory: String(node.memoryBytes),
    'ephemeral-storage': String(node.ephemeralStorageBytes),
  };
  const known = name in capacity || name.startsWith('hugepages-');
  if (!known || (list !== 'limits' && list !== 'requests'))
    throw new Error(`unsupported container resource : ${selector.resource}`);
  const limit = limits[name] ?? capacity[name] ?? '0';
  const request = requests[name] ?? limits[name] ?? '0';
  const text = list === 'limits' ? limit : request;
  const divisor = !selector.divisor || selector.divisor === '0' ? '1' : selector.divisor;
  if (name === 'cpu') return String(Math.ceil(quantityMilliValue(text) / quantityMilliValue(divisor)));
  return String(Math.ceil(quantityValue(text) / quantityValue(parseQuantity(divisor))));
}
