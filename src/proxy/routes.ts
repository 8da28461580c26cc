// Where the traffic to each port of a Service goes from one node: what all modes of kube-proxy agree on, before each words it in its own rules.

import type { EndpointSlice, Service } from '../api/generated/types.ts';
import { addressOf, chooseEndpoints, endpointsByPort, type ProxyEndpoint, portKey } from './endpoints.ts';
import { type ServicePort, servicePorts } from './service-ports.ts';

export interface ProxyNode {
  nodeName: string;
  nodeIp: string;
  /** "10.244.0.0/16": sources outside it are masqueraded when they use a ClusterIP. Empty: none are. */
  clusterCidr: string;
  /** "10.96.0.0/16": traffic to addresses in it that no service has is dropped. Empty: it is not. */
  serviceCidr?: string;
  zone?: string;
}

export interface Route extends ServicePort {
  /** "default/web:http". */
  title: string;
  /** External and load balancers' addresses. */
  outerIps: string[];
  /** It has such an address, or a node port. */
  exposed: boolean;
  /** Endpoints for the traffic policy Cluster, and for Local; empty where no traffic goes by that policy. */
  cluster: ProxyEndpoint[];
  local: ProxyEndpoint[];
  /** All that could take traffic, whatever the policies say. */
  anywhere: ProxyEndpoint[];
  /** Those of both policies, each once. */
  endpoints: ProxyEndpoint[];
  /** Who gets what is sent to the cluster IP, and what comes from outside. */
  internal: ProxyEndpoint[];
  external: ProxyEndpoint[];
  /** Some node has an endpoint: what this one cannot serve is dropped, so that the sender tries elsewhere, and not refused. */
  served: boolean;
}

/** The same input gives the same routes, whatever the order of its parts. */
export function routesOf(services: readonly Service[], slices: readonly EndpointSlice[], node: ProxyNode): Route[] {
  const all = endpointsByPort(slices, node);
  return servicePorts(services).map((port) => {
    const choice = chooseEndpoints(all.get(portKey(port)) ?? [], port, node);
    const outerIps = [...port.externalIps, ...port.loadBalancerIps];
    const exposed = outerIps.length > 0 || port.nodePort > 0;
    // what pods and the node itself send to an outer address goes by the policy Cluster, whatever the Service says
    const cluster = !port.internalLocal || exposed ? choice.cluster : [];
    const local = port.internalLocal || (exposed && port.externalLocal) ? choice.local : [];
    return {
      ...port,
      title: `${port.namespace}/${port.name}${port.port ? `:${port.port}` : ''}`,
      outerIps,
      exposed,
      cluster,
      local,
      anywhere: choice.cluster,
      endpoints: [...new Map([...cluster, ...local].map((each) => [addressOf(each), each])).values()],
      internal: port.internalLocal ? local : cluster,
      external: port.externalLocal ? local : cluster,
      served: choice.any,
    };
  });
}
