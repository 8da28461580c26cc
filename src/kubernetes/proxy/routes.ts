// Computes a node's route for each Service port: the mode-independent input of kube-proxy's backends.

import type { EndpointSlice, Service } from '../api/generated/types.ts';
import { addressOf, chooseEndpoints, endpointsByPort, type ProxyEndpoint, portKey } from './endpoints.ts';
import { type ServicePort, servicePorts } from './service-ports.ts';

export interface ProxyNode {
  nodeName: string;
  nodeIp: string;
  /** "10.244.0.0/16": sources outside it are masqueraded when they use a ClusterIP. Empty: none are. */
  clusterCidr: string;
  /** "10.96.0.0/16". If set, traffic to its unallocated addresses is dropped. */
  serviceCidr?: string;
  zone?: string;
}

export interface Route extends ServicePort {
  /** "default/web:http". */
  title: string;
  /** External IPs and load balancer IPs. */
  outerIps: string[];
  /** It has such an address, or a node port. */
  exposed: boolean;
  /** Endpoints for the Cluster and Local traffic policies; empty if the policy is unused. */
  cluster: ProxyEndpoint[];
  local: ProxyEndpoint[];
  /** All usable endpoints, regardless of traffic policy. */
  anywhere: ProxyEndpoint[];
  /** The union of `cluster` and `local`. */
  endpoints: ProxyEndpoint[];
  /** The endpoints for ClusterIP traffic, and for external traffic. */
  internal: ProxyEndpoint[];
  external: ProxyEndpoint[];
  /**
   * Some node has an endpoint. Traffic that this node cannot serve is then dropped, not rejected, so that the client
   * retries elsewhere.
   */
  served: boolean;
}

/** The result does not depend on the order of the input. */
export function routesOf(services: readonly Service[], slices: readonly EndpointSlice[], node: ProxyNode): Route[] {
  const all = endpointsByPort(slices, node);
  return servicePorts(services).map((port) => {
    const choice = chooseEndpoints(all.get(portKey(port)) ?? [], port, node);
    const outerIps = [...port.externalIps, ...port.loadBalancerIps];
    const exposed = outerIps.length > 0 || port.nodePort > 0;
    // Traffic from pods or the node to an external IP always uses the Cluster policy.
    const usesCluster = !port.internalLocal || exposed;
    const usesLocal = port.internalLocal || (exposed && port.externalLocal);
    const cluster = usesCluster ? choice.cluster : [];
    const local = usesLocal ? choice.local : [];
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
