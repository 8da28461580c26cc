// Implements Cluster.restoreControlPlane. The node's half is in control-plane-node.ts.

import { encodeValue } from '../../cri/wire/calls.ts';
import { type Clock, sleep } from '../../env/clock.ts';
import type { MemberInspection } from '../../etcd/server/inspect.ts';
import type { Cluster, ProcessStatus } from '../cluster.ts';
import { controlPlaneNodes, nodeOfProcess, processesOn } from '../config/config.ts';
import { defaultDataDir, forcePrefix, idFile, rejoinPrefix } from './data-directory.ts';

type Restorable = Required<
  Pick<Cluster, 'clock' | 'config' | 'conductor' | 'faults' | 'processes' | 'fetchNode' | 'inspect'>
>;

const timeout = 180_000;
const pollInterval = 100;
const builtByUser =
  'You built it with kubeadm, so it has no original configuration. To rewrite its manifests, run kubeadm init phase control-plane all with the flags or --config that you gave to init.';
/** How long etcd's members get to form a cluster of all control-plane nodes by themselves. */
const settleTimeout = 20_000;

/** A kubelet restarts its static pods, but nothing restarts a node or repairs damaged data. */
const cannotStart = ({ role, state, damage }: ProcessStatus) =>
  role === 'node' ? state !== 'starting' : damage?.state === 'no quorum';

const notStarted = ({ name, message, state }: ProcessStatus) =>
  new Error(`${name} did not start: ${message ?? `its state is "${state}"`}`);

/** `clock` must not follow a fast-forward, which does not make a node boot sooner. */
export async function restoreControlPlane(cluster: Restorable, clock: Clock): Promise<void> {
  const { config, conductor, faults } = cluster;
  if (config.kubeadm?.bare) throw new Error(builtByUser);
  let nodes = controlPlaneNodes(config).map(({ name }) => name);
  let all = nodes.flatMap((node) => [node, ...processesOn(config, node)]);

  async function waitUntilRunning(names: string[]): Promise<void> {
    for (let waited = 0; ; waited += cluster.clock.paused ? 0 : pollInterval) {
      const down = cluster.processes().filter(({ name, state }) => names.includes(name) && state !== 'running');
      if (down.length === 0) return;
      const failed = waited > timeout ? down[0] : down.find(cannotStart);
      if (failed) throw notStarted(failed);
      await sleep(clock, pollInterval);
    }
  }

  async function reboot(names = nodes): Promise<void> {
    for (const node of names) faults.kill(node);
    for (const node of names) faults.start(node);
    await waitUntilRunning(nodes);
  }

  async function post(node: string, path: string, body: string | null = null): Promise<string> {
    const response = await cluster.fetchNode(node, path, { method: 'POST', body });
    const text = await response.text();
    if (!response.ok) throw new Error(`${node} could not be restored: ${text}`);
    return text;
  }

  let members = nodes.map((_, i) => `etcd-${i + 1}`);
  const statuses = () => cluster.processes().filter(({ name }) => members.includes(name));
  const formerVoters = statuses()[0]?.membership?.voters ?? members;

  /** The members of the cluster that most voters belong to, the most up-to-date first. Waits until it is complete. */
  async function inspectEtcd(maxWait: number): Promise<MemberInspection[]> {
    const unstarted = new Set(members);
    for (let waited = 0, left = maxWait; ; await sleep(clock, pollInterval)) {
      const inspections = await Promise.all(members.map((name) => cluster.inspect(name)));
      const joined = (inspections as unknown as (MemberInspection | undefined)[]).flatMap((each) =>
        each?.id ? each : [],
      );
      for (const { name, state } of statuses()) if (state === 'running' || state === 'failed') unstarted.delete(name);
      if (!cluster.clock.paused) waited += pollInterval;
      if (!cluster.clock.paused && unstarted.size === 0) left -= pollInterval;
      const isComplete = joined.length === members.length && new Set(joined.map((each) => each.clusterId)).size === 1;
      if (left > 0 && waited < timeout && !(isComplete && joined.some(leadsAll))) continue;
      const failed = statuses().find((each) => unstarted.has(each.name) || cannotStart(each) || joined.length === 0);
      if (failed) throw notStarted(failed);
      const votes = ({ clusterId }: MemberInspection) =>
        joined.filter((each) => each.clusterId === clusterId && formerVoters.includes(each.name)).length;
      const lastTerm = ({ log }: MemberInspection) => log.at(-1)?.term ?? 0;
      joined.sort((a, b) => votes(b) - votes(a) || lastTerm(b) - lastTerm(a) || b.lastIndex - a.lastIndex);
      return joined.filter(({ clusterId }) => clusterId === joined[0]?.clusterId);
    }
  }

  const leadsAll = ({ role, voters, learners }: MemberInspection) =>
    role === 'leader' && voters.toSorted().join() === members.join() && learners.length === 0;

  /** Makes every node a voter. If the membership was changed, the most up-to-date member first removes the others. */
  async function restoreMembers(): Promise<void> {
    const found = await inspectEtcd(settleTimeout);
    const isIntact = found.some(leadsAll);
    // Even with the right membership, a member that missed a snapshot restore is in another cluster.
    const changed = members.filter((member) => !isIntact || !found.some(({ name }) => name === member));
    if (changed.length === 0) return;
    const nodeOf = (member: string) => nodeOfProcess(config, member)?.name as string;
    for (const member of changed) {
      const id = `${member === found[0]?.name ? forcePrefix : rejoinPrefix}${cluster.clock.now()}\n`;
      await post(nodeOf(member), '/files/remove', encodeValue([`${defaultDataDir}/member/snap`]));
      await post(nodeOf(member), '/files/write', encodeValue([`${defaultDataDir}/${idFile}`, id, 0o600]));
    }
    await reboot(changed.map(nodeOf));
    if (!(await inspectEtcd(timeout)).some(leadsAll)) throw new Error("etcd's members did not form a cluster");
    // At boot, a node may have decrypted the data of a cluster that has now been discarded.
    for (const node of nodes) await post(node, '/kubeadm/decrypt');
  }

  conductor.resume();
  for (const { a, b } of [...faults.cuts]) if (all.includes(a) || all.includes(b)) faults.heal(a, b);
  for (const name of all) if (faults.troubles?.has(name)) faults.setTrouble?.(name, {});
  const off = nodes.filter((node) =>
    cluster.processes().some(({ name, state }) => name === node && state !== 'running'),
  );
  await reboot(off);
  const installed = await Promise.all(nodes.map(async (node) => JSON.parse(await post(node, '/kubeadm/installed'))));
  // A node that the user reset and set up again is left as it is.
  if (installed.some((each) => each?.length) && !installed.includes(null)) throw new Error(builtByUser);
  members = members.filter((_, i) => !installed[i]?.length || installed[i].includes('etcd'));
  nodes = nodes.filter((_, i) => !installed[i]?.length);
  all = nodes.flatMap((node) => [node, ...processesOn(config, node)]);
  // The first reboot repairs whatever was done to the operating system, and the second clears the restart backoff.
  await reboot(nodes.filter((node) => !off.includes(node)));
  for (const path of ['/kubeadm/restore', '/units/restore']) await Promise.all(nodes.map((node) => post(node, path)));
  await reboot();
  await restoreMembers();
  await waitUntilRunning(all);
}
