// Takes a backup of a running cluster's etcd, and restores one to the disks of its members. Backups serve forks, an
// external etcd and earlier file formats. A copy of a sandbox has the disks instead (sandbox-file/process-disks.ts).

import type { Disk } from '../../../base/env/disk.ts';
import { linesOf } from '../../../base/lib/async/lines.ts';
import type { MemberInspection } from '../../../kubernetes/etcd/server/inspect.ts';
import type { Cluster } from '../../cluster.ts';
import { type ClusterConfig, nodeOfProcess, processes, withoutExternalHosts } from '../../config/config.ts';
import { filesBlob, installedBlob, parseInstalled } from '../../static-control-plane/installed.ts';
import type { EtcdAccess } from './migrate-etcd.ts';

/** The contents of each node's own disk, by node name and blob. */
type NodeBlobs = Record<string, Record<string, string>>;

/** A blob on the node of an etcd member. */
const nodeBlob = (config: ClusterConfig, nodes: NodeBlobs | undefined, member: string, blob: string) =>
  nodes?.[nodeOfProcess(config, member)?.name ?? '']?.[blob];

/** The built-in members, whether or not an external etcd is in use, except those that kubeadm has not set up. */
const memberNames = (config: ClusterConfig, nodes: NodeBlobs = {}): string[] =>
  processes(withoutExternalHosts(config)).flatMap(({ name, role }) => {
    const installed = parseInstalled(config, nodeBlob(config, nodes, name, installedBlob));
    const isSetUp = installed === undefined || installed.includes('etcd');
    return role === 'etcd' && isSetUp ? [name] : [];
  });

const runningMembers = (cluster: Cluster) =>
  cluster.processes().flatMap(({ name, role, state }) => (role === 'etcd' && state === 'running' ? [name] : []));

async function fetchMember(cluster: Cluster, url: string, init?: RequestInit): Promise<Response> {
  if (!cluster.fetchEtcd) throw new Error("this tab has no access to the cluster's etcd");
  const { hostname, pathname } = new URL(url);
  return cluster.fetchEtcd(hostname, pathname, init);
}

export function etcdAccessOf(cluster: Cluster): EtcdAccess {
  const endpoints = runningMembers(cluster).map((name) => `http://${name}:2379`);
  if (endpoints.length === 0) throw new Error('no etcd member is running');
  return { endpoints, fetch: (url, init) => fetchMember(cluster, url, init) };
}

/**
 * A member that has applied `revision`. Within a cluster, all of those have the same history up to it. The voters tell
 * apart clusters that share an ID, as after --force-new-cluster.
 */
async function memberWithRevision(cluster: Cluster, revision: number): Promise<string> {
  const inspect = async (name: string) => ({ ...((await cluster.inspect(name)) as Partial<MemberInspection>), name });
  const members = await Promise.all(runningMembers(cluster).map(inspect));
  const candidates = members.filter((member) => (member.revision ?? 0) >= revision);
  const clusters = new Set(candidates.map(({ clusterId, voters = [] }) => `${clusterId} ${voters.toSorted()}`));
  if (clusters.size > 1)
    throw new Error(`several etcd clusters have a revision ${revision}. Duplicate the sandbox instead`);
  if (!candidates[0]) throw new Error(`no running etcd member has revision ${revision}`);
  return candidates[0].name;
}

/** The state at `revision`, with its history unless etcd is external. Rejects if the snapshot is incomplete. */
export async function backupAtRevision(cluster: Cluster, revision: number): Promise<string> {
  if (cluster.config.etcd) return backupOfExternal(cluster, revision);
  const { backupAt } = await import('../../../kubernetes/etcd/server/backup.ts');
  const member = await memberWithRevision(cluster, revision);
  const response = await fetchMember(cluster, `http://${member}:2379/v3/maintenance/snapshot`, { method: 'POST' });
  if (!response.ok || !response.body) throw new Error(`${member} did not return a snapshot: ${response.status}`);
  let backup = '';
  for await (const line of linesOf(response.body)) {
    const { result } = JSON.parse(line) as { result?: { blob: string } };
    backup += atob(result?.blob ?? '');
  }
  return backupAt(backup, revision);
}

/** The present state of a cluster whose disks are not in this browser. */
export async function backupOfPresent(cluster: Cluster): Promise<string> {
  const inspections = await Promise.all(runningMembers(cluster).map((name) => cluster.inspect(name)));
  const revisions = inspections.map((member) => (member as Partial<MemberInspection> | undefined)?.revision ?? 0);
  return backupAtRevision(cluster, Math.max(1, ...revisions));
}

/** The objects in a running cluster's external etcd: the current ones, or those at `revision`. */
export async function backupOfExternal(cluster: Cluster, revision?: number): Promise<string> {
  const { backupFrom } = await import('./migrate-etcd.ts');
  return backupFrom(etcdAccessOf(cluster), revision);
}

/** Fills the empty disks of the built-in members. */
export async function restoreMembers(
  backup: string,
  config: ClusterConfig,
  openDisk: (member: string) => Disk,
  nodes?: NodeBlobs,
): Promise<void> {
  const { markRemoved, membersIn, restoreBackup } = await import('../../../kubernetes/etcd/server/backup.ts');
  const all = memberNames(config, nodes).map((name) => ({ name, client: `${name}:2379` }));
  // A machine that keeps its files may have no static pod to run etcd. Any other gets the original manifest.
  const keepsFiles = (name: string) => nodeBlob(config, nodes, name, filesBlob);
  const members = all.filter((each) => !keepsFiles(each.name) || membersIn(backup, all).includes(each));
  for (const member of all)
    if (members.includes(member)) await restoreBackup(openDisk(member.name), backup, { name: member.name, members });
    else await markRemoved(openDisk(member.name));
}
