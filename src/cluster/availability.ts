// What the statuses of the control plane's processes imply for API clients.

import type { Cluster, ProcessStatus } from './cluster.ts';

const isAlive = ({ state }: ProcessStatus) => state === 'starting' || state === 'running';

/** Whether kubeadm has yet to set up an API server. */
export const awaitsInit = (processes: readonly ProcessStatus[]): boolean =>
  processes.every(({ role, state }) => role !== 'kube-apiserver' || state === 'absent') &&
  processes.some(({ state }) => state === 'absent');

export const hasApiServer = (processes: readonly ProcessStatus[]): boolean =>
  processes.some((process) => process.role === 'kube-apiserver' && isAlive(process));

/** Whether the API is served, or will be without a repair: an API server and enough of etcd are running or starting. */
export function canServe(cluster: Pick<Cluster, 'config' | 'processes'>): boolean {
  const processes = cluster.processes();
  const members = processes.filter(({ role, state }) => role === 'etcd' && state !== 'absent');
  const voters = members[0]?.membership?.voters ?? members.map(({ name }) => name);
  const isUndamaged = ({ damage }: ProcessStatus) => !damage || damage.state === 'rejoined';
  const intact = members.filter((member) => voters.includes(member.name) && isAlive(member) && isUndamaged(member));
  // One endpoint of an external etcd is enough. Its proxy has a message while it is unreachable.
  const hasEtcd = cluster.config.etcd ? intact.some(({ message }) => !message) : intact.length * 2 > voters.length;
  return hasEtcd && hasApiServer(processes);
}
