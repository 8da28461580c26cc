// Takes a backup of a running cluster's etcd, and restores one to the disks of its members.

import type { Disk } from '../../../env/disk.ts';
import type { MemberInspection } from '../../../etcd/server/inspect.ts';
import { linesOf } from '../../../lib/async/lines.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import { type ClusterConfig, nodeOfProcess, processes, withoutExternalHosts } from '../../config/config.ts';
import { filesBlob, installedBlob, parseInstalled } from '../../kubeadm/installed.ts';
import type { EtcdAccess } from './migrate-etcd.ts';

/** The contents of each node's own disk, by node name and blob. */
type NodeBlobs = Record<string, Record<string, string>>;

/** The built-in members, whether or not an external etcd is in use, except those that kubeadm has not set up. */
export const memberNames = (config: ClusterConfig, nodes: NodeBlobs = {}): string[] =>
  processes(withoutExternalHosts(config)).flatMap(({ name, role }) => {
    const installed = parseInstalled(config, nodes[nodeOfProcess(config, name)?.name ?? '']?.[installedBlob]);
    return role === 'etcd' && installed?.includes(role) !== false ? [name] : [];
  });

const runningMembers = (cluster: WorkerCluster) =>
  cluster.processes().flatMap(({ name, role, state }) => (role === 'etcd' && state === 'running' ? [name] : []));

export function etcdAccessOf(cluster: WorkerCluster): EtcdAccess {
  const endpoints = runningMembers(cluster).map((name) => `http://${name}:2379`);
  if (endpoints.length === 0) throw new Error('no etcd member is running');
  return { endpoints, fetch: (url, init) => cluster.ask(url, init) };
}

/** The leader of the latest term or, without one, the member with the highest revision. */
async function mostRecentMember(cluster: WorkerCluster): Promise<string> {
  const members = await Promise.all(
    runningMembers(cluster).map(async (name) => {
      const { role, term = 0, revision = 0 } = ((await cluster.inspect(name)) ?? {}) as Partial<MemberInspection>;
      return { name, role, term, revision };
    }),
  );
  const latestTerm = Math.max(...members.map(({ term }) => term));
  const member =
    members.find(({ role, term }) => role === 'leader' && term === latestTerm) ??
    members.sort((a, b) => b.revision - a.revision)[0];
  if (!member) throw new Error('no etcd member is running: start one, then save');
  return member.name;
}

/** The current state, or that at `revision`. An external etcd's has no history. Rejects if it is incomplete. */
export async function backupOfCluster(cluster: WorkerCluster, revision?: number): Promise<string> {
  if (cluster.config.etcd) return (await import('./migrate-etcd.ts')).backupFrom(etcdAccessOf(cluster), revision);
  const { backupAt, readBackup } = await import('../../../etcd/server/backup.ts');
  const member = await mostRecentMember(cluster);
  const response = await cluster.ask(`http://${member}:2379/v3/maintenance/snapshot`, { method: 'POST' });
  if (!response.ok || !response.body) throw new Error(`${member} did not return a snapshot: ${response.status}`);
  let backup = '';
  for await (const line of linesOf(response.body))
    backup += atob((JSON.parse(line) as { result?: { blob: string } }).result?.blob ?? '');
  if (revision !== undefined) return backupAt(backup, revision);
  readBackup(backup);
  return backup;
}

/** Fills the empty disks of the built-in members. */
export async function restoreMembers(
  backup: string,
  config: ClusterConfig,
  openDisk: (member: string) => Disk,
  nodes?: NodeBlobs,
): Promise<void> {
  const { markRemoved, membersIn, restoreBackup } = await import('../../../etcd/server/backup.ts');
  const all = memberNames(config, nodes).map((name) => ({ name, client: `${name}:2379` }));
  // A machine that keeps its files may have no static pod to run etcd. Any other gets the original manifest.
  const keepsFiles = (name: string) => nodes?.[nodeOfProcess(config, name)?.name ?? '']?.[filesBlob];
  const members = all.filter((each) => !keepsFiles(each.name) || membersIn(backup, all).includes(each));
  for (const member of all)
    if (members.includes(member)) await restoreBackup(openDisk(member.name), backup, { name: member.name, members });
    else await markRemoved(openDisk(member.name));
}
