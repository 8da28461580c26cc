// Short forms of the routing model for tests.

import { at } from '../../../base/lib/http/testing/test-network.ts';
import type { Listener, Route, UpstreamCluster } from '../model.ts';

const source = {
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'HTTPRoute',
  namespace: 'default',
  name: 'web',
  fieldPath: 'spec.rules[0]',
};

/** One route, by default to the cluster "web". */
export const listener = (port: number, route: Partial<Route> = {}): Listener => ({
  port,
  virtualHosts: [{ domains: ['*'], routes: [{ source, backends: [{ cluster: 'web', weight: 1 }], ...route }] }],
});

export const cluster = (name: string, ...ports: number[]): UpstreamCluster => ({
  name,
  endpoints: ports.map(at),
  balancer: 'round-robin',
});
