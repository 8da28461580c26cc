// The methods of `Cluster` that are requests on the cluster's network.

import type { Network } from '../base/env/network.ts';
import { openChannelSession } from './channel-session.ts';
import type { Cluster } from './cluster.ts';
import { adminUser, apiServerUrl, type ClusterPlan, consoleTokenHeader, tokenOf } from './config/plan.ts';

export type Requests = Required<Pick<Cluster, 'fetch' | 'fetchEtcd' | 'fetchNode' | 'nodeShell'>>;

/** Requests without credentials are sent as the administrator. */
export function requestsTo(fetch: Network['fetch'], plan: ClusterPlan): Requests {
  const authorization = `Bearer ${tokenOf(plan, adminUser)}`;
  const fetchNode: Requests['fetchNode'] = (node, path, init = {}) => {
    const headers = new Headers(init.headers);
    headers.set(consoleTokenHeader, tokenOf(plan, adminUser));
    return fetch(`http://${node}:22${path}`, { ...init, headers });
  };
  return {
    fetchNode,
    fetch(path, init = {}) {
      const headers = new Headers(init.headers);
      if (!headers.has('authorization')) headers.set('authorization', authorization);
      return fetch(apiServerUrl + path, { ...init, headers });
    },
    fetchEtcd: (member, path, init) => fetch(`http://${member}:2379${path}`, init),
    nodeShell: nodeShellOver(fetchNode),
  };
}

export const nodeShellOver =
  (fetchNode: Requests['fetchNode']): Requests['nodeShell'] =>
  (node, { columns, rows }) =>
    openChannelSession((path, init) => fetchNode(node, path, init), `/shell?columns=${columns}&rows=${rows}`);
