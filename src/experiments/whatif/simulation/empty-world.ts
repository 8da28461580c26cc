// A simulated cluster without nodes, whose API server validates manifests.

import { clusterConfigOf } from './config.ts';
import { controllersFor, setUpControllers } from './controllers.ts';
import { SimulatedWorld, type Snapshot } from './simulated-world.ts';
import type { World } from './world.ts';

const setUpMs = 500;

/** It has the initial objects of a cluster, and gives each namespace its ServiceAccount. It creates no pods. */
export function openEmptyWorld(): Promise<World> {
  return openWorld();
}

async function openWorld(): Promise<SimulatedWorld> {
  const controllers = [...controllersFor({ objects: [] }), ...setUpControllers];
  const world = new SimulatedWorld({ config: clusterConfigOf({ nodes: [] }), controllers, seed: 1 });
  await world.start('etcd', 'kube-apiserver', 'kube-controller-manager');
  await world.simulation.run(setUpMs);
  return world;
}

let initial: Promise<Snapshot> | undefined;

/** The initial objects are the same for every scenario and seed, so they are written once. */
export function emptySnapshot(): Promise<Snapshot> {
  initial ??= openWorld().then(async (world) => {
    const snapshot = world.snapshot();
    await world.stop();
    return snapshot;
  });
  return initial;
}
