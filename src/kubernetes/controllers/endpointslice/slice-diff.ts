// Diffs existing slices against the desired endpoints, minimizing writes. Upstream: k8s.io/endpointslice reconciler.go
// reconcileByPortMapping.
// Invariants: a slice holds at most `max` endpoints; each desired endpoint is in exactly one slice; unchanged slices
// are not written; missing endpoints fill slices that already need an update before new slices are created.

import type { Endpoint, EndpointSlice } from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';

export interface SliceDiff {
  /** The endpoints of each slice to create. */
  create: Endpoint[][];
  update: { slice: EndpointSlice; endpoints: Endpoint[] }[];
  delete: EndpointSlice[];
}

/** Identifies an endpoint by its pod's UID, or else by its IP addresses. */
function identityOf(endpoint: Endpoint): string {
  return endpoint.targetRef?.uid ?? endpoint.addresses.join(',');
}

/** @param existing slices of one Service, address type and set of ports */
export function diffSlices(existing: readonly EndpointSlice[], wanted: readonly Endpoint[], max: number): SliceDiff {
  const missing = new Map(wanted.map((endpoint) => [identityOf(endpoint), endpoint]));
  const retained: { slice: EndpointSlice; endpoints: Endpoint[]; changed: boolean }[] = [];
  for (const slice of existing) {
    const endpoints: Endpoint[] = [];
    let changed = false;
    for (const endpoint of slice.endpoints ?? []) {
      const match = missing.get(identityOf(endpoint));
      if (!match) {
        changed = true;
        continue;
      }
      missing.delete(identityOf(endpoint));
      endpoints.push(match);
      if (!semanticEqual(match, endpoint)) changed = true;
    }
    retained.push({ slice, endpoints, changed });
  }
  const rest = [...missing.values()];
  // Fill already changed slices, fullest first. A remainder smaller than a slice goes into any slice with room.
  const writable = retained.filter(({ changed, endpoints }) => changed && endpoints.length > 0);
  for (const each of writable.sort((a, b) => b.endpoints.length - a.endpoints.length)) {
    each.endpoints.push(...rest.splice(0, max - each.endpoints.length));
  }
  const create: Endpoint[][] = [];
  while (rest.length >= max) create.push(rest.splice(0, max));
  if (rest.length > 0) {
    const roomy = retained
      .filter(({ endpoints }) => endpoints.length + rest.length <= max)
      .sort((a, b) => b.endpoints.length - a.endpoints.length)[0];
    if (roomy) {
      roomy.endpoints.push(...rest);
      roomy.changed = true;
    } else create.push(rest);
  }
  return {
    create,
    update: retained.filter(({ changed, endpoints }) => changed && endpoints.length > 0),
    delete: retained.filter(({ endpoints }) => endpoints.length === 0).map(({ slice }) => slice),
  };
}
