// Predefined fault scenarios. Each picks its current target and can be undone.

import type { FaultKind } from '../../explain/faults/fault-causes.ts';
import type { Deployment } from '../../kubernetes/api/generated/types.ts';
import type { Features } from '../state/features.ts';
import { rackScenarios } from './rack-scenarios.ts';
import { clearFault, injectedFaults } from './rows.ts';

export type Dependencies = Pick<
  Features,
  'commands' | 'connection' | 'diagnostics' | 'faults' | 'lists' | 'namespaceFilter'
>;

export interface FaultScenario {
  title: string;
  /** The button's label, followed by the target's name. */
  verb: string;
  icon: 'branch' | 'cut' | 'disk' | 'error' | 'forward' | 'pause' | 'power' | 'ship' | 'skull' | 'timeline';
  /** The expected effect. */
  watch: string;
  /** Returns undefined if no target is available. */
  target: (page: Dependencies) => string | undefined;
  play: (page: Dependencies, target: string) => unknown;
  /** Returns the undo action, or undefined if the fault is not active. */
  undo: (page: Dependencies) => (() => unknown) | undefined;
}

/** Faults cannot be injected into external etcd members. */
const etcdLeader = (page: Dependencies) => (page.connection.usesExternalEtcd ? undefined : page.connection.etcdLeader);

const follower = (page: Dependencies) =>
  etcdLeader(page) &&
  page.connection.processesNow.find(
    ({ name, role, state }) => role === 'etcd' && state === 'running' && name !== page.connection.etcdLeader,
  )?.name;

function busiestNode(page: Dependencies): string | undefined {
  const pods = (name: string) => page.lists.pods.allNow.filter(({ spec }) => spec.nodeName === name).length;
  return page.connection.processesNow
    .filter(({ role, state }) => role === 'node' && state === 'running')
    .map(({ name }) => ({ name, pods: pods(name) }))
    .sort((a, b) => b.pods - a.pods)[0]?.name;
}

/** Clears one kind of fault from all processes of a role, or of any. */
const fixes = (role: string | undefined, how: FaultKind) => (page: Dependencies) => {
  const affected = injectedFaults(page).filter((each) => each.role === (role ?? each.role) && each.how === how);
  return affected.length > 0 ? () => affected.map((each) => clearFault(page, each)) : undefined;
};

/** Partitions the etcd leader, the active controller manager and one node from the API server and the quorum. */
function split(page: Dependencies, leader: string): void {
  const names = page.connection.processesNow.map(({ name }) => name);
  const nodes = page.connection.processesNow.filter(({ role }) => role === 'node');
  const isolated = new Set([
    leader,
    page.lists.holderOf('kube-controller-manager'),
    nodes.length > 1 ? nodes.at(-1)?.name : undefined,
  ]);
  for (const a of names.filter((name) => isolated.has(name)))
    for (const b of names.filter((name) => !isolated.has(name))) page.connection.cluster?.faults.cut(a, b);
  page.faults.read();
}

const oneWayDelayMs = 250;
const clockSkewMs = 10 * 60_000;
const missingTag = 'does-not-exist';

const imagesOf = ({ spec }: Deployment) => (spec?.template.spec?.containers ?? []).map(({ image }) => image ?? '');

const deployments = (page: Dependencies) =>
  page.lists.deployments.allNow.filter(({ metadata }) => page.namespaceFilter.includes(metadata.namespace));

const kubectl = (page: Dependencies, verb: string[], { metadata }: Deployment, ...rest: string[]) =>
  page.commands.kubectl([...verb, `deployment/${metadata.name}`, '-n', metadata.namespace ?? 'default', ...rest]);

const basicScenarios: readonly FaultScenario[] = [
  {
    title: 'etcd leader failure',
    verb: 'Kill',
    icon: 'skull',
    watch: 'The remaining members elect a new leader. No committed write is lost.',
    target: etcdLeader,
    play: (page, name) => page.connection.cluster?.faults.kill(name),
    undo: fixes('etcd', 'off'),
  },
  {
    title: 'Node failure',
    verb: 'Power off',
    icon: 'power',
    watch: 'The node becomes NotReady after 50 seconds. Five minutes later its pods are evicted.',
    target: busiestNode,
    play: (page, name) => page.connection.cluster?.faults.kill(name),
    undo: fixes('node', 'off'),
  },
  {
    title: 'Network partition',
    verb: 'Isolate',
    icon: 'cut',
    watch: 'The cluster splits in two. Only the side with an etcd quorum can commit writes.',
    target: etcdLeader,
    play: split,
    undo: ({ faults }) => {
      // A cut with '*' disconnects one process from everything, and is not part of this scenario.
      const cuts = faults.cuts.filter(({ a, b }) => a !== '*' && b !== '*');
      return cuts.length > 1 ? () => faults.heal(cuts) : undefined;
    },
  },
  {
    title: 'Bad image rollout',
    verb: 'Break',
    icon: 'ship',
    watch: 'The image pull fails and the rolling update stalls. The old pods keep serving.',
    target: (page) => deployments(page)[0]?.metadata.name,
    play: (page, name) => {
      const deployment = deployments(page).find(({ metadata }) => metadata.name === name);
      if (!deployment) return undefined;
      const repository = imagesOf(deployment)[0]?.split(':')[0];
      return kubectl(page, ['set', 'image'], deployment, `*=${repository}:${missingTag}`);
    },
    undo: (page) => {
      const bad = deployments(page).find((each) => imagesOf(each).some((image) => image.endsWith(`:${missingTag}`)));
      return bad && (() => kubectl(page, ['rollout', 'undo'], bad));
    },
  },
];

/** The scenarios for hosts that can do more than kill processes and partition the network. */
const processFaultScenarios: readonly FaultScenario[] = [
  {
    title: 'Frozen etcd leader',
    verb: 'Freeze',
    icon: 'pause',
    watch: 'The others elect a new leader. When the old one resumes, it briefly acts as a stale leader.',
    target: etcdLeader,
    play: (page, name) => page.faults.update(name, { frozen: true }),
    undo: fixes('etcd', 'frozen'),
  },
  {
    title: 'Full disk',
    verb: 'Fill up',
    icon: 'disk',
    watch: 'An etcd member that cannot write its log falls behind. The others continue while they have a quorum.',
    target: follower,
    play: (page, name) => page.faults.update(name, { diskFull: true }),
    undo: fixes(undefined, 'full'),
  },
  {
    title: 'Network latency',
    verb: 'Slow down',
    icon: 'timeline',
    watch: 'Round trips to the etcd leader take 500 ms longer. Writes slow down, but the leader stays the same.',
    target: (page) => page.connection.etcdLeader,
    play: (page, name) => page.faults.update(name, { delay: oneWayDelayMs }),
    undo: fixes('etcd', 'slow'),
  },
  {
    title: 'Packet loss',
    verb: 'Disrupt',
    icon: 'branch',
    watch: 'A third of the messages between the etcd leader and its followers are dropped. Raft resends them.',
    target: etcdLeader,
    play: (page, name) => page.faults.update(name, { loss: 1 / 3 }),
    undo: fixes('etcd', 'lossy'),
  },
  {
    title: 'Clock skew',
    verb: 'Skew',
    icon: 'forward',
    watch: 'The active controller manager’s clock is ten minutes ahead. It starts CronJobs early and keeps its Lease.',
    target: (page) => page.lists.holderOf('kube-controller-manager'),
    play: (page, name) => page.faults.update(name, { skew: clockSkewMs }),
    undo: fixes('kube-controller-manager', 'skewed'),
  },
];

/** In the menu's order. */
export const allScenarios = [...rackScenarios, ...basicScenarios, ...processFaultScenarios];

export const scenariosFor = ({ connection, faults }: Dependencies): FaultScenario[] =>
  allScenarios.filter((scenario) => {
    if (rackScenarios.includes(scenario)) return connection.cluster?.config.racks;
    return faults.supportsProcessFaults || !processFaultScenarios.includes(scenario);
  });
