// Implements Cluster.restoreControlPlane. The node's half is in control-plane-node.ts.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { encodeValue } from '../../kubernetes/cri/wire/calls.ts';
import type { MemberInspection } from '../../kubernetes/etcd/server/inspect.ts';
import type { Cluster, ProcessStatus } from '../cluster.ts';
import { type Component, controlPlaneNodes, nodeOfProcess, processesOn } from '../config/config.ts';
import { defaultDataDir, forcePrefix, idFile, rejoinPrefix } from './data-directory.ts';

type Restorable = Required<
  Pick<Cluster, 'clock' | 'config' | 'conductor' | 'faults' | 'processes' | 'fetchNode' | 'inspect'>
>;

const timeoutMs = 180_000;
const pollIntervalMs = 100;
const builtByUser =
  'You built it with kubeadm, so it has no original configuration. To rewrite its manifests, run kubeadm init phase control-plane all with the flags or --config that you gave to init.';
/** How long etcd's members get to form a cluster of all control-plane nodes by themselves. */
const settleTimeoutMs = 20_000;

/** A kubelet restarts its static pods, but nothing restarts a node or repairs damaged data. */
const cannotStart = ({ role, state, damage }: ProcessStatus) =>
  role === 'node' ? state !== 'starting' : damage?.state === 'no quorum';

function notStarted({ name, message, state }: ProcessStatus): Error {
  const reason = message ?? `its state is "${state}"`;
  return new Error(`${name} did not start: ${reason}`);
}

/** The members of the cluster that most former voters belong to, the most up-to-date first. */
function majorityCluster(members: MemberInspection[], formerVoters: readonly string[]): MemberInspection[] {
  const voters = members.filter(({ name }) => formerVoters.includes(name));
  const votes = ({ clusterId }: MemberInspection) => voters.filter((voter) => voter.clusterId === clusterId).length;
  const lastTerm = ({ log }: MemberInspection) => log.at(-1)?.term ?? 0;
  const ranked = members.toSorted(
    (a, b) => votes(b) - votes(a) || lastTerm(b) - lastTerm(a) || b.lastIndex - a.lastIndex,
  );
  return ranked.filter(({ clusterId }) => clusterId === ranked[0]?.clusterId);
}

/** `clock` must not follow a fast-forward, which does not make a node boot sooner. */
export async function restoreControlPlane(cluster: Restorable, clock: Clock): Promise<void> {
  if (cluster.config.kubeadm?.bare) throw new Error(builtByUser);
  await new Restore(cluster, clock).run();
}

class Restore {
  readonly #cluster: Restorable;
  readonly #clock: Clock;
  readonly #formerVoters: readonly string[];
  /** The nodes to restore. */
  #nodes: string[];
  /** The etcd members that must form a cluster. */
  #members: string[];

  constructor(cluster: Restorable, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#nodes = controlPlaneNodes(cluster.config).map(({ name }) => name);
    this.#members = this.#nodes.map((_, i) => `etcd-${i + 1}`);
    this.#formerVoters = this.#statuses(this.#members)[0]?.membership?.voters ?? this.#members;
  }

  async run(): Promise<void> {
    this.#cluster.conductor.resume();
    this.#clearFaults();
    const stopped = this.#nodes.filter((node) => this.#notRunning([node]).length > 0);
    await this.#reboot(stopped);
    await this.#excludeRebuiltNodes();

    // The first reboot repairs whatever was done to the operating system, and the second clears the restart backoff.
    await this.#reboot(this.#nodes.filter((node) => !stopped.includes(node)));
    await this.#postToAll('/kubeadm/restore');
    await this.#postToAll('/units/restore');
    await this.#reboot(this.#nodes);

    await this.#restoreMembers();
    await this.#waitUntilRunning(this.#nodesAndComponents());
  }

  #clearFaults(): void {
    const { faults } = this.#cluster;
    const names = this.#nodesAndComponents();
    for (const { a, b } of [...faults.cuts]) {
      if (names.includes(a) || names.includes(b)) faults.heal(a, b);
    }
    for (const name of names) {
      if (faults.troubles?.has(name)) faults.setTrouble(name, {});
    }
  }

  /** A node that the user reset and set up again is left as it is. */
  async #excludeRebuiltNodes(): Promise<void> {
    const responses = await this.#postToAll('/kubeadm/installed');
    // A node that Drydock set up responds with null.
    const installed: (Component[] | null)[] = responses.map((text) => JSON.parse(text));
    const isRebuilt = installed.map((components) => components !== null && components.length > 0);
    const hasOriginalNode = installed.includes(null);
    if (isRebuilt.includes(true) && !hasOriginalNode) throw new Error(builtByUser);
    this.#members = this.#members.filter((_, i) => !isRebuilt[i] || installed[i]?.includes('etcd'));
    this.#nodes = this.#nodes.filter((_, i) => !isRebuilt[i]);
  }

  /** Makes every node a voter. If the membership was changed, the most up-to-date member first removes the others. */
  async #restoreMembers(): Promise<void> {
    const found = await this.#inspectEtcd(settleTimeoutMs);
    // Even with the right membership, a member that missed a snapshot restore is in another cluster.
    const outsiders = this.#members.filter((member) => !found.some(({ name }) => name === member));
    const changed = this.#hasLeaderOfAll(found) ? outsiders : this.#members;
    if (changed.length === 0) return;

    const nodeOf = (member: string) => nodeOfProcess(this.#cluster.config, member)?.name as string;
    for (const member of changed) {
      const prefix = member === found[0]?.name ? forcePrefix : rejoinPrefix;
      const id = `${prefix}${this.#cluster.clock.now()}\n`;
      await this.#post(nodeOf(member), '/files/remove', encodeValue([`${defaultDataDir}/member/snap`]));
      await this.#post(nodeOf(member), '/files/write', encodeValue([`${defaultDataDir}/${idFile}`, id, 0o600]));
    }
    await this.#reboot(changed.map(nodeOf));

    const restored = await this.#inspectEtcd(timeoutMs);
    if (!this.#hasLeaderOfAll(restored)) throw new Error("etcd's members did not form a cluster");
    // At boot, a node may have decrypted the data of a cluster that has now been discarded.
    for (const node of this.#nodes) await this.#post(node, '/kubeadm/decrypt');
  }

  /** Waits until the members form one cluster, or for `maxWait` after all have started. Returns `majorityCluster`. */
  async #inspectEtcd(maxWait: number): Promise<MemberInspection[]> {
    const unstarted = new Set(this.#members);
    let waited = 0;
    let waitedSinceStart = 0;
    let joined: MemberInspection[];
    while (true) {
      joined = await this.#joinedMembers();
      for (const { name, state } of this.#statuses(this.#members)) {
        if (state === 'running' || state === 'failed') unstarted.delete(name);
      }
      if (!this.#cluster.clock.paused) {
        waited += pollIntervalMs;
        if (unstarted.size === 0) waitedSinceStart += pollIntervalMs;
      }
      const hasTimedOut = waitedSinceStart >= maxWait || waited >= timeoutMs;
      if (hasTimedOut || this.#formsOneCluster(joined)) break;
      await sleep(this.#clock, pollIntervalMs);
    }

    for (const status of this.#statuses(this.#members)) {
      if (unstarted.has(status.name) || cannotStart(status) || joined.length === 0) throw notStarted(status);
    }
    return majorityCluster(joined, this.#formerVoters);
  }

  async #joinedMembers(): Promise<MemberInspection[]> {
    const responses = await Promise.all(this.#members.map((name) => this.#cluster.inspect(name)));
    const inspections = responses as unknown as (MemberInspection | undefined)[];
    return inspections.filter((member): member is MemberInspection => Boolean(member?.id));
  }

  #formsOneCluster(joined: MemberInspection[]): boolean {
    const clusterIds = new Set(joined.map(({ clusterId }) => clusterId));
    return joined.length === this.#members.length && clusterIds.size === 1 && this.#hasLeaderOfAll(joined);
  }

  /** Whether there is a leader with exactly the expected voters, and no learners. */
  #hasLeaderOfAll(inspections: MemberInspection[]): boolean {
    const expected = this.#members.join();
    const leaders = inspections.filter(({ role }) => role === 'leader');
    return leaders.some(({ voters, learners }) => voters.toSorted().join() === expected && learners.length === 0);
  }

  async #reboot(nodes: string[]): Promise<void> {
    for (const node of nodes) this.#cluster.faults.kill(node);
    for (const node of nodes) this.#cluster.faults.start(node);
    await this.#waitUntilRunning(this.#nodes);
  }

  async #waitUntilRunning(names: string[]): Promise<void> {
    let waited = 0;
    while (true) {
      const down = this.#notRunning(names);
      if (down.length === 0) return;
      const failed = waited > timeoutMs ? down[0] : down.find(cannotStart);
      if (failed) throw notStarted(failed);
      await sleep(this.#clock, pollIntervalMs);
      if (!this.#cluster.clock.paused) waited += pollIntervalMs;
    }
  }

  #nodesAndComponents(): string[] {
    return this.#nodes.flatMap((node) => [node, ...processesOn(this.#cluster.config, node)]);
  }

  #statuses(names: string[]): ProcessStatus[] {
    return this.#cluster.processes().filter(({ name }) => names.includes(name));
  }

  #notRunning(names: string[]): ProcessStatus[] {
    return this.#statuses(names).filter(({ state }) => state !== 'running');
  }

  #postToAll(path: string): Promise<string[]> {
    return Promise.all(this.#nodes.map((node) => this.#post(node, path)));
  }

  async #post(node: string, path: string, body: string | null = null): Promise<string> {
    const response = await this.#cluster.fetchNode(node, path, { method: 'POST', body });
    const text = await response.text();
    if (!response.ok) throw new Error(`${node} could not be restored: ${text}`);
    return text;
  }
}
