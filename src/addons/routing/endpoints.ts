// Finds the endpoints of an upstream cluster.

import type { EndpointSlice, ServicePort } from '../../kubernetes/api/generated/types.ts';
import type { Endpoint } from './model.ts';

/** The ready endpoints of one port, given the EndpointSlices of its Service. */
export const serviceEndpoints = (slices: readonly EndpointSlice[], { name = '' }: ServicePort): Endpoint[] =>
  slices.flatMap(({ metadata, addressType, ports, endpoints }) => {
    const port = ports?.find((each) => (each.name ?? '') === name)?.port;
    if (!port || addressType !== 'IPv4') return [];
    return (endpoints ?? []).flatMap(({ addresses: [ip], conditions, targetRef }) => {
      const pod = targetRef && `${targetRef.namespace ?? metadata.namespace}/${targetRef.name}`;
      return ip && conditions?.ready !== false ? { ip, port, pod } : [];
    });
  });
