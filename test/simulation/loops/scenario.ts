// The type of a controller scenario, and shared helpers.

import type { Random } from '../../../src/base/env/random.ts';
import type { Simulation } from '../../../src/base/env/simulated/simulation.ts';
import type { Mirror } from '../../../src/cluster/in-process/mirror.ts';
import type { Pod, PodSpec } from '../../../src/kubernetes/api/generated/types.ts';
import { type KubernetesObject, pods, type Resource, type RestClient } from '../../../src/kubernetes/client/index.ts';
import { isPodReady } from '../../../src/kubernetes/controllers/shared/pods.ts';

export interface Stage {
  simulation: Simulation;
  random: Random;
  client: RestClient;
  mirror: Mirror;
  /**
   * Split brain: two managers are active. While their caches differ they undo each other's work, as upstream's do, so
   * only counts and the final state are checked.
   */
  splitBrain: boolean;
  /** Aborts when the run is over. */
  ended: AbortSignal;
  addNode(name: string): Promise<void>;
  pause(ms: number): Promise<void>;
  /** Waits a random time of up to `most` ms. */
  wait(most: number): Promise<void>;
  /** Resolves at the first revision at which it holds. */
  until(condition: () => unknown): Promise<void>;
  /** Reports an invariant violation. */
  violation(text: string): void;
}

/** Instantiated once per seed. */
export type Scenario = (stage: Stage) => {
  controllers: string[];
  /** About how many writes its controllers make: a kill may fall on any of them. */
  writes: number;
  user(): Promise<void>;
  /** Whether a run-to-completion pod succeeds. */
  succeeds?(pod: Pod): boolean;
  state(): unknown;
  /** The explicitly specified final state, with or without faults. */
  expected: unknown;
};

export const inDefault = (name: string) => ({ name, namespace: 'default' });
export const selector = { matchLabels: { app: 'it' } };

export const template = (image: string, spec: Partial<PodSpec> = {}) => ({
  metadata: { name: '', labels: selector.matchLabels },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'main', image }], ...spec },
});

/** Changes the spec of the scenario's object, which is called "it". */
export const change = <T extends KubernetesObject>({ client }: Stage, of: Resource<T>, spec: object) =>
  client.patch(of, inDefault('it'), 'application/merge-patch+json', { spec });
export const newImage = { template: { spec: { containers: [{ name: 'main', image: 'new' }] } } };

export const isServing = (pod: Pod) => isPodReady(pod) && !pod.metadata.deletionTimestamp;
export const serving = ({ mirror }: Stage) => mirror.all(pods).filter(isServing);

/** A short description of each pod. */
export const describePods = ({ mirror }: Stage, who: (pod: Pod) => string | undefined = () => 'pod') =>
  mirror
    .all(pods)
    .map((pod) => `${who(pod)} ${pod.spec.containers[0]?.image} ${isServing(pod) ? 'ready' : 'not ready'}`)
    .sort();

export const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));
