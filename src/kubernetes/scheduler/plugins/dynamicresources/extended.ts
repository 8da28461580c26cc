// Extended resources backed by a DeviceClass (spec.extendedResourceName). If a node does not advertise the resource,
// the scheduler creates a ResourceClaim for the pod. Upstream: extendeddynamicresources.go (KEP-5004).

import type {
  Container,
  ContainerExtendedResourceRequest,
  Pod,
  ResourceV1ResourceClaim,
} from '../../../api/generated/types.ts';
import { quantityValue } from '../../../api/quantity.ts';
import type { DeviceView } from '../../framework/devices.ts';

export interface ExtendedRequest extends ContainerExtendedResourceRequest {
  deviceClassName: string;
  count: number;
}

/** The pod's requests for extended resources that a DeviceClass provides. */
export function extendedRequests(view: DeviceView, { spec }: Pod): ExtendedRequest[] {
  const containers: Container[] = [...(spec.initContainers ?? []), ...spec.containers];
  return containers.flatMap(({ name, resources }, i) =>
    Object.entries((resources?.requests ?? {}) as Record<string, string>)
      .filter(([resource]) => resource.includes('/'))
      .flatMap(([resourceName, amount], j) => {
        const deviceClassName = view.classFor(resourceName)?.metadata.name;
        const count = quantityValue(amount);
        if (deviceClassName === undefined || count === 0) return [];
        return [
          { containerName: name, resourceName, requestName: `container-${i}-request-${j}`, deviceClassName, count },
        ];
      }),
  );
}

/** The claim to create for these requests, with a placeholder name and UID. */
export function claimFor({ metadata }: Pod, requests: readonly ExtendedRequest[]): ResourceV1ResourceClaim {
  return {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { name: '<extended-resources>', namespace: metadata.namespace, uid: `extended ${metadata.uid}` },
    spec: {
      devices: {
        requests: requests.map(({ requestName, deviceClassName, count }) => ({
          name: requestName,
          exactly: { deviceClassName, allocationMode: 'ExactCount', count },
        })),
      },
    },
  };
}
