// Connects etcd's clients, such as etcdctl and kubeadm, to the cluster's members.

import { CliError } from '../base/command/errors.ts';
import type { EtcdctlIo } from '../kubernetes/etcdctl/io.ts';
import type { Cluster, ProcessStatus } from './cluster.ts';
import { connectNode } from './node-client.ts';
import { etcdListener, isLocalhost, memberAt, withNodeAddresses } from './static-control-plane/etcd-listener.ts';

const clientPort = 2379;

/**
 * The terminal reaches members by name and without TLS, as the views do. kubeadm-style nodes must use their IP
 * addresses.
 */
export function etcdNetwork(
  cluster: Cluster | undefined,
  from: string | undefined,
): Pick<EtcdctlIo, 'dial' | 'endpoints'> {
  const fetchEtcd = cluster?.fetchEtcd?.bind(cluster);
  if (!cluster || !fetchEtcd)
    return { dial: () => Promise.reject(new CliError('only the tab that runs a Drydock cluster can reach its etcd')) };
  const members = () => cluster.processes().filter(({ role, state }) => role === 'etcd' && state !== 'absent');
  const fetchFrom = (member: string) => (path: string, init: RequestInit) => fetchEtcd(member, path, init);
  const isDirect = !cluster.config.kubeadm || from === undefined;
  // Like a load balancer, the default prefers voters that are not partitioned.
  const cuts = (name: string) => cluster.faults.cuts.filter(({ a, b }) => a === name || b === name).length;
  const voterRank = ({ name, membership }: ProcessStatus) => (!membership || membership.voters.includes(name) ? 0 : 1);
  const preferred = () => members().sort((a, b) => voterRank(a) - voterRank(b) || cuts(a.name) - cuts(b.name));
  return {
    endpoints: isDirect ? preferred().map(({ name }) => `${name}:${clientPort}`) : undefined,
    async dial(host, port) {
      if (port !== clientPort) return undefined;
      if (isDirect) {
        const running = preferred().filter(({ state }) => state === 'running');
        const member = running.find(({ name }) => name === host || isLocalhost(host));
        if (member) return { fetch: fetchFrom(member.name) };
      }
      const target = memberAt(cluster.config, host, from);
      if (!target) return undefined;
      const node = connectNode(cluster, target.node);
      if (node.unreachable(from)) return undefined;
      return etcdListener(node.files, target.address, withNodeAddresses(cluster.config, fetchFrom(target.member)));
    },
  };
}
