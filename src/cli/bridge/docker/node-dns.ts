// The cluster DNS that a node of `drydock serve --docker` serves to its own pods, so that no add-on is needed.

import { startCoreDns } from '../../../addons/coredns/index.ts';
import type { Env } from '../../../base/env/env.ts';
import { apiServerUrl } from '../../../cluster/config/plan.ts';
import type { NodePorts } from '../../../nodes/docker/network/node-services.ts';

/** 127.0.0.11 is Docker's embedded DNS server, which forwards to the host's resolvers. */
const corefile = `.:53 {
    kubernetes cluster.local in-addr.arpa {
       pods insecure
       ttl 30
    }
    forward . 127.0.0.11
}
`;

/** `token` is that of a user who may list namespaces, Services and EndpointSlices. */
export function serveNodeDns(env: Env, ports: NodePorts, token: string): void {
  const files = new Map([
    ['Corefile', corefile],
    ['token', token],
  ]);
  const read = async (path: string) => files.get(path.slice(path.lastIndexOf('/') + 1));
  void startCoreDns(env, { ...ports, command: ['coredns'], read, kill: () => {}, log: () => {} }, apiServerUrl);
}
