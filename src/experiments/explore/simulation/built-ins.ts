// The rest of the cluster around the program. It has no faults. A controller starts only once it has something to do,
// because its informers would cost more than the rest of a short run.

import { seededRandom } from '../../../base/env/random.ts';
import { qualifiedName } from '../../../cluster/in-process/mirror.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { pods } from '../../../kubernetes/client/index.ts';
import { controllersByKind } from '../../../kubernetes/controllers/by-kind.ts';
import { type ControllerManagerOptions, startControllerManager } from '../../../kubernetes/controllers/index.ts';
import { playNodes } from '../../assignments/simulation/nodes.ts';
import { requestOf, url } from '../../assignments/simulation/server.ts';
import type { World } from '../../assignments/simulation/world.ts';

const byKind: typeof controllersByKind = {
  ...controllersByKind,
  // Without metrics, an autoscaler would only report that it has none.
  HorizontalPodAutoscaler: [],
  Job: ['job-controller', 'ttl-after-finished-controller'],
  Namespace: ['namespace-controller', 'serviceaccount-controller'],
};
const garbageCollector = 'garbage-collector-controller';
const collectorFinalizers = ['foregroundDeletion', 'orphan'];
/** The nodes take this share of their usual longest time for each step. */
const nodeSpeed = 0.1;

/** Returns the function that stops it. */
function startManager(world: World, name: string, options: Partial<ControllerManagerOptions>): () => void {
  const env = world.env(name, (input, init) => world.handle(requestOf(input, init)));
  const running = startControllerManager(env, { server: url, token: 'builtIn', leaderElect: false, ...options });
  return () => {
    world.simulation.kill(name);
    void running.then(({ stop }) => stop());
  };
}

function runControllers(world: World, enabled: ReadonlySet<string>): void {
  const started = new Set<string>();
  world.on('all', ({ object: { kind = '' } }) => {
    const controllers = (byKind[kind] ?? []).filter((name) => enabled.has(name) && !started.has(name));
    if (controllers.length === 0) return;
    for (const name of controllers) started.add(name);
    const stop = startManager(world, `kube-controller-manager-${started.size}`, { controllers });
    world.ended.addEventListener('abort', stop);
  });
}

/** It starts with the first garbage, watches only the kinds that have or are owners, and restarts for a further one. */
function runGarbageCollector(world: World): void {
  const live = new Set<string | undefined>();
  const owners = new Set<string | undefined>();
  const kinds = new Set<string>();
  let running: { kinds: number; stop(): void } | undefined;

  function isGarbage({ kind = '', metadata }: KubernetesObject, gone: boolean): boolean {
    const { uid, ownerReferences = [], finalizers = [] } = metadata;
    if (gone) live.delete(uid);
    else live.add(uid);
    for (const owner of ownerReferences) {
      owners.add(owner.uid);
      kinds.add(kind).add(owner.kind);
    }
    const isWaiting = finalizers.some((name) => collectorFinalizers.includes(name));
    if (isWaiting) kinds.add(kind);
    return isWaiting || (gone ? owners.has(uid) : ownerReferences.some((owner) => !live.has(owner.uid)));
  }

  world.on('all', ({ object, gone }) => {
    const isNeeded = isGarbage(object, gone) || running !== undefined;
    if (!isNeeded || running?.kinds === kinds.size) return;
    running?.stop();
    const stop = startManager(world, 'kube-controller-manager', {
      controllers: [garbageCollector],
      gcKinds: [...kinds],
    });
    running = { kinds: kinds.size, stop };
  });
  world.ended.addEventListener('abort', () => running?.stop());
}

function runNodes(world: World): void {
  const { simulation, mirror } = world;
  const until = (holds: () => unknown) => world.until(holds);
  playNodes(
    {
      simulation,
      mirror,
      until,
      client: world.clientFor('kubelet'),
      scheduler: world.clientFor('scheduler'),
      random: seededRandom(1),
      wait: (max) => world.sleep(max * nodeSpeed),
      violation: (text) => world.recording?.print('kubelet', text),
    },
    {
      succeeds: () => true,
      hold({ metadata, spec }) {
        if (spec.schedulerName === 'default-scheduler') return undefined;
        return until(() => mirror.get(pods, qualifiedName(metadata))?.spec.nodeName);
      },
    },
  );
}

export function runBuiltIns(world: World, enabled: ReadonlySet<string>): void {
  runNodes(world);
  runControllers(world, enabled);
  if (enabled.has(garbageCollector)) runGarbageCollector(world);
}
