// The settled state of a scenario for one variant, from which each of its experiments starts.

import { pods } from '../../../kubernetes/client/index.ts';
import type { StartingState } from '../experiment/simulator.ts';
import type { Variant } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { clusterConfigOf } from './config.ts';
import { controllersFor, setUpControllers } from './controllers.ts';
import { completeAdmission, completeNodes, createObjects } from './create-objects.ts';
import { emptySnapshot } from './empty-world.ts';
import { rewindFailingContainers } from './failing-containers.ts';
import { nodeRotation } from './node-rotation.ts';
import { withPinnedAutoscalers } from './pinned-autoscalers.ts';
import { Placer, workloadOf } from './placement.ts';
import type { RefusedRequest } from './refusals.ts';
import { settle } from './settle.ts';
import { isApiObject, SimulatedWorld, type Snapshot } from './simulated-world.ts';
import { startTasks } from './task-runs.ts';
import { variedScenario } from './variant.ts';
import type { World } from './world.ts';
import { packByRollout, packOnto } from './worst-placement.ts';

export interface Baseline {
  /** With the variant's assumptions. */
  readonly scenario: Scenario;
  /** A fresh copy. Copies share nothing that changes, and the same calls give the same run in each. */
  open(): Promise<World>;
  readonly state: StartingState;
  /** The requests to create its objects that a policy refused. */
  readonly refused: readonly RefusedRequest[];
}

const registrationMs = 500;
/** Above the seed of any experiment, whose UIDs must differ. */
const taskSeedOffset = 1_000_000;
/** Half the interval between a node's heartbeats, so that its loss is noticed after the average time. */
const warmUpMs = 5000;

/** Also resolves if some pods never become ready. Rejects if an object is refused, other than by a policy. */
export async function prepareBaseline(given: Scenario, variant: Variant): Promise<Baseline> {
  const { seed } = variant;
  const scenario = withPinnedAutoscalers(variedScenario(given, variant), variant);
  const { snapshot: settled, refused } = await settledSnapshot(scenario, variant);
  const snapshot = await withTasks(settled, scenario, variant);
  const options = { config: clusterConfigOf(scenario), controllers: controllersFor(scenario), seed, snapshot };
  // A cluster that starts from the state generates its own key for signing tokens.
  const entries = snapshot.contents.filter(isApiObject).map(({ key, value }) => ({ key, value }));
  return {
    scenario,
    refused,
    state: { now: snapshot.now, entries },
    async open() {
      const world = new SimulatedWorld({ ...options, seedsTopics: true });
      await world.start('etcd', 'kube-apiserver', 'node', 'kube-controller-manager', 'kube-scheduler');
      await world.simulation.runUntil(() => world.overrun !== undefined, warmUpMs);
      return world;
    },
  };
}

interface Settled {
  snapshot: Snapshot;
  refused: RefusedRequest[];
  /** The key of the workload of each pod that has no node, in order. */
  unplaced: string[];
}

/** With `choosesNodes`, it falls back on the ordinary scheduler if the choices did harm. */
async function settledSnapshot(scenario: Scenario, variant: Variant, choosesNodes = true): Promise<Settled> {
  const { seed, packing } = variant;
  const world = new SimulatedWorld({
    config: clusterConfigOf(scenario),
    controllers: [...controllersFor(scenario), ...setUpControllers],
    // An experiment's random numbers must not repeat these, or new objects would get the UIDs of existing ones.
    seed: -seed,
    snapshot: await emptySnapshot(),
  });
  let packed: Settled | undefined;
  try {
    if (choosesNodes) world.selectNode = packing ? packOnto(world, packing) : nodeRotation(world, scenario, seed);
    await deploy(world, scenario, variant);
    const unplaced = unplacedOf(world);
    const isFinal = !world.selectNode || world.overrun || (unplaced.length === 0 && !isChosenAgain(world));
    if (isFinal || (packing && !isChosenAgain(world))) {
      const deployed = world.snapshot();
      const snapshot = packing && (await packByRollout(world, packing)) ? world.snapshot() : deployed;
      rewindFailingContainers(snapshot);
      const refused = world.refusals().filter(({ isFromAdmin, operation }) => isFromAdmin && operation === 'CREATE');
      if (isFinal) return { snapshot, refused, unplaced };
      packed = { snapshot, refused, unplaced };
    }
  } finally {
    await world.stop();
  }
  // A chosen node may have taken the room of a later pod. Only the ordinary scheduler can show that it fits nowhere.
  const ordinary = await settledSnapshot(scenario, variant, false);
  return packed?.unplaced.join() === ordinary.unplaced.join() ? packed : ordinary;
}

/** Tasks come to an application that is already running, and the ordinary scheduler places them. */
async function withTasks(snapshot: Snapshot, scenario: Scenario, { seed }: Variant): Promise<Snapshot> {
  if (!scenario.tasks) return snapshot;
  const options = { config: clusterConfigOf(scenario), controllers: controllersFor(scenario), snapshot };
  const world = new SimulatedWorld({ ...options, seed: taskSeedOffset + seed });
  try {
    await world.start('etcd', 'kube-apiserver', 'node', 'kube-controller-manager', 'kube-scheduler');
    await startTasks(world, scenario.tasks);
    const started = world.snapshot();
    rewindFailingContainers(started);
    return started;
  } finally {
    await world.stop();
  }
}

/** A chosen node may evict each pod that it gets. Only the ordinary scheduler can show that the pod keeps returning. */
const isChosenAgain = (world: World): boolean =>
  world.cycles.running().some(({ pod, bypassedScheduler }) => pod.spec.nodeName && !bypassedScheduler);

const unplacedOf = (world: World): string[] =>
  world
    .all(pods)
    .flatMap((pod) => (pod.spec.nodeName ? [] : keyOf(workloadOf(world, pod))))
    .sort();

async function deploy(world: SimulatedWorld, scenario: Scenario, variant: Variant): Promise<void> {
  const { simulation } = world;
  await world.start('etcd', 'kube-apiserver', 'kube-controller-manager', 'node');
  await simulation.run(registrationMs);
  await completeNodes(world, scenario.nodes);

  const keepsPlacement =
    variant.seed === 1 && !variant.packing && scenario.workloads.some(({ placement }) => placement?.length);
  if (!keepsPlacement) await world.start('kube-scheduler');
  await createObjects(world, scenario, variant);
  if (keepsPlacement) {
    const placer = new Placer(world, scenario.workloads);
    await settle(world, () => simulation.finish(placer.bindPods()).then(() => placer.isDone));
    await world.start('kube-scheduler');
  }

  await settle(world);
  if (await completeAdmission(world, scenario)) await settle(world);
}
