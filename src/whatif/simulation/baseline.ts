// The settled state of a scenario for one seed, from which each of its experiments starts.

import { pods } from '../../client/index.ts';
import type { StartingState } from '../experiment/simulator.ts';
import type { Scenario } from '../scenario.ts';
import { clusterConfigOf } from './config.ts';
import { controllersFor, setUpControllers } from './controllers.ts';
import { completeNodes, createObjects } from './create-objects.ts';
import { emptySnapshot } from './empty-world.ts';
import { rewindFailingContainers } from './failing-containers.ts';
import { nodeRotation } from './node-rotation.ts';
import { Placer } from './placement.ts';
import { settle } from './settle.ts';
import { isApiObject, SimulatedWorld, type Snapshot } from './simulated-world.ts';
import type { World } from './world.ts';

export interface Baseline {
  /** A fresh copy. Copies share nothing that changes, and the same calls give the same run in each. */
  open(): Promise<World>;
  readonly state: StartingState;
}

const registrationMs = 500;
/** Half the interval between a node's heartbeats, so that its loss is noticed after the average time. */
const warmUpMs = 5000;

/** Also resolves if some pods never become ready. Rejects if the API server refuses an object. */
export async function prepareBaseline(scenario: Scenario, seed: number): Promise<Baseline> {
  const snapshot = await settledSnapshot(scenario, seed);
  const options = { config: clusterConfigOf(scenario), controllers: controllersFor(scenario.objects), seed, snapshot };
  // A cluster that starts from the state generates its own key for signing tokens.
  const entries = snapshot.contents.filter(isApiObject).map(({ key, value }) => ({ key, value }));
  return {
    state: { now: snapshot.now, entries },
    async open() {
      const world = new SimulatedWorld({ ...options, seedsTopics: true });
      await world.start('etcd', 'kube-apiserver', 'node', 'kube-controller-manager', 'kube-scheduler');
      await world.simulation.run(warmUpMs);
      return world;
    },
  };
}

async function settledSnapshot(scenario: Scenario, seed: number, rotates = true): Promise<Snapshot> {
  const world = new SimulatedWorld({
    config: clusterConfigOf(scenario),
    controllers: [...controllersFor(scenario.objects), ...setUpControllers],
    // An experiment's random numbers must not repeat these, or new objects would get the UIDs of existing ones.
    seed: -seed,
    snapshot: await emptySnapshot(),
  });
  try {
    if (rotates) world.selectNode = nodeRotation(world, scenario, seed);
    await deploy(world, scenario, seed);
    if (!world.selectNode || world.all(pods).every(({ spec }) => spec.nodeName)) {
      const snapshot = world.snapshot();
      rewindFailingContainers(snapshot);
      return snapshot;
    }
  } finally {
    await world.stop();
  }
  // The rotation may have taken the room of a later pod. Only the ordinary scheduler can show that a pod fits nowhere.
  return settledSnapshot(scenario, seed, false);
}

async function deploy(world: SimulatedWorld, scenario: Scenario, seed: number): Promise<void> {
  const { simulation } = world;
  await world.start('etcd', 'kube-apiserver', 'kube-controller-manager', 'node');
  await simulation.run(registrationMs);
  await completeNodes(world, scenario.nodes);

  const keepsPlacement = seed === 1 && scenario.workloads.some(({ placement }) => placement?.length);
  if (!keepsPlacement) await world.start('kube-scheduler');
  await createObjects(world, scenario, seed);
  if (keepsPlacement) {
    const placer = new Placer(world, scenario.workloads);
    await settle(world, () => simulation.finish(placer.bindPods()).then(() => placer.isDone));
    await world.start('kube-scheduler');
  }

  await settle(world);
}
