// Fixtures for plugin tests: node and pod builders, and a profile that runs single cycles against a real cache.

import { Simulation } from '../../../base/env/simulated/simulation.ts';
import type {
  CSINode,
  DeviceClass,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  PodSpec,
  ResourceSlice,
  ResourceV1ResourceClaim,
  StorageClass,
} from '../../api/generated/types.ts';
import { type Selector, selectorFromSet } from '../../api/selection/labels.ts';
import { asConsumer, type KubernetesObject, keyOf } from '../../client/index.ts';
import { SchedulerCache } from '../cache/cache.ts';
import { defaultConfiguration, type Profile, type SchedulerConfiguration } from '../config/configuration.ts';
import { classOffering } from '../framework/devices.ts';
import { fitErrorMessage } from '../framework/fit-error.ts';
import type { Framework } from '../framework/framework.ts';
import { CycleState, type Handle, type PostFilterResult } from '../framework/types.ts';
import type { Assumable } from '../framework/volumes.ts';
import { newFramework, type ProfileActions } from '../registry.ts';
import { Algorithm, type Decision } from '../scheduling/algorithm.ts';
import { type FindImageOrigin, ImagePlacement } from '../scheduling/image-placement.ts';

export interface NodeDraft {
  labels?: Record<string, string>;
  allocatable?: Record<string, string>;
  taints?: { key: string; value?: string; effect: string }[];
  unschedulable?: boolean;
  images?: { names: string[]; sizeBytes: number }[];
  /** "crun" or "docker". */
  runtime?: string;
}

export function node(name: string, draft: NodeDraft = {}): Node {
  return {
    metadata: { name, labels: { 'kubernetes.io/hostname': name, ...draft.labels } },
    spec: { taints: draft.taints, unschedulable: draft.unschedulable },
    status: {
      allocatable: { cpu: '4', memory: '8Gi', pods: '110', ...draft.allocatable },
      images: draft.images,
      nodeInfo: draft.runtime && { containerRuntimeVersion: `${draft.runtime}://1` },
    },
  } as unknown as Node;
}

export interface PodDraft extends Partial<Omit<PodSpec, 'containers'>> {
  labels?: Record<string, string>;
  namespace?: string;
  requests?: Record<string, string>;
  image?: string;
  hostPort?: number;
  startTime?: string;
}

export function pod(name: string, draft: PodDraft = {}): Pod {
  const { labels, namespace = 'default', requests, image = 'x', hostPort, startTime, ...spec } = draft;
  const ports = hostPort ? [{ containerPort: hostPort, hostPort }] : undefined;
  return {
    metadata: { name, namespace, uid: `uid-${name}`, labels },
    spec: { ...spec, containers: [{ name: 'main', image, resources: { requests }, ports }] },
    status: { startTime },
  } as unknown as Pod;
}

export interface SchedulerFixture {
  cache: SchedulerCache;
  framework: Framework;
  algorithm: Algorithm;
  images: ImagePlacement | undefined;
  evicted: string[];
  /** Names of deallocated ResourceClaims. */
  deallocated: string[];
  /** ResourceClaims with an in-flight allocation. */
  inFlight(): ResourceV1ResourceClaim[];
  decide(pod: Pod, state?: CycleState): Decision;
  /** Returns the chosen node, or the FailedScheduling message. */
  place(pod: Pod): string;
  /** Scores by node, of one plugin or in total. */
  scores(pod: Pod, plugin?: string): Record<string, number>;
  /** Runs PostFilter for an unschedulable pod. */
  preempt(pod: Pod): Promise<PostFilterResult>;
}

export interface FixtureOptions {
  nodes: Node[];
  /** Bound pods, by node. */
  pods?: Record<string, Pod[]>;
  namespaces?: Namespace[];
  budgets?: PodDisruptionBudget[];
  claims?: PersistentVolumeClaim[];
  volumes?: PersistentVolume[];
  classes?: StorageClass[];
  csiNodes?: CSINode[];
  resourceClaims?: ResourceV1ResourceClaim[];
  deviceClasses?: DeviceClass[];
  slices?: ResourceSlice[];
  /** Stubs the selectors of a pod's Services and controller. */
  defaultSelector?: (pod: Pod) => Selector;
  nominated?: Record<string, Pod[]>;
  consultExtenders?: ProfileActions['consultExtenders'];
  /** Only the first profile is used. */
  configuration?: SchedulerConfiguration;
  findImageOrigin?: FindImageOrigin;
}

const none: readonly Pod[] = [];

export function newFixture(options: FixtureOptions): SchedulerFixture {
  const env = new Simulation({ seed: 1 }).env('scheduler');
  const cache = new SchedulerCache(env.clock);
  const evicted: string[] = [];
  const deallocated: string[] = [];
  for (const each of options.nodes) cache.setNode(each);
  for (const [nodeName, pods] of Object.entries(options.pods ?? {}))
    for (const each of pods) cache.setPod({ ...each, spec: { ...each.spec, nodeName } });
  const byName = <T extends KubernetesObject>(objects: readonly T[] | undefined, name: string) =>
    objects?.find(({ metadata }) => metadata.name === name);
  const handle: Handle = {
    clock: env.clock,
    random: env.random,
    volumes: {
      claims: assumable(options.claims),
      volumes: assumable(options.volumes),
      storageClass: (name) => byName(options.classes, name),
      csiNode: (name) => byName(options.csiNodes, name),
      onClaimChange: () => () => {},
    },
    devices: {
      claims: assumable(options.resourceClaims),
      inFlight: new Map(),
      deviceClass: (name) => byName(options.deviceClasses, name),
      classFor: (resource) => classOffering(options.deviceClasses ?? [], resource),
      slices: () => options.slices ?? [],
      onClaimChange: () => () => {},
    },
    nodes: () => cache.nodes(),
    node: (name) => cache.node(name),
    nodesWithImage: (name) => cache.nodesWithImage(name),
    journal: cache.journal,
    namespaceLabels: (name) =>
      options.namespaces?.find(({ metadata }) => metadata.name === name)?.metadata.labels ?? {},
    defaultSelector: options.defaultSelector ?? (() => selectorFromSet({})),
    disruptionBudgets: (namespace) =>
      (options.budgets ?? []).filter(({ metadata }) => !namespace || metadata.namespace === namespace),
    nominatedPods: (name) => options.nominated?.[name] ?? none,
  };
  const [profile] = (options.configuration ?? defaultConfiguration).profiles as [Profile];
  const framework = newFramework(profile, handle, {
    bind: async () => {},
    updateVolume: async (volume) => volume,
    updateClaim: async (claim) => claim,
    reserveClaim: async (claim, each, allocation) => {
      const status = { allocation, reservedFor: [asConsumer(each)], ...claim.status };
      return { ...claim, status } as ResourceV1ResourceClaim;
    },
    makeClaim: async (claim) => claim,
    dropClaim: async () => {},
    unreserveClaim: async () => {},
    deallocateClaim: async ({ metadata }) => {
      deallocated.push(metadata.name);
    },
    recordBindingConditions: () => {},
    evict: async (victim) => {
      evicted.push(victim.metadata.name ?? '');
    },
    withdraw: async () => {},
    consultExtenders: options.consultExtenders,
    onFailure: (_pod, error) => {
      throw error;
    },
  });
  const images = options.findImageOrigin && new ImagePlacement(handle.nodes, options.findImageOrigin);
  const algorithm = new Algorithm(framework, handle, env.random, profile.percentageOfNodesToScore, images);
  const decide = (each: Pod, state = new CycleState()) => algorithm.decide(state, each);
  return {
    cache,
    framework,
    algorithm,
    images,
    evicted,
    deallocated,
    inFlight: () => [...handle.devices.inFlight.values()],
    decide,
    place(each) {
      const decision = decide(each);
      if ('nodeName' in decision) return decision.nodeName;
      return fitErrorMessage(cache.nodes().length, decision.diagnosis);
    },
    scores(each, plugin) {
      const decision = decide(each);
      if (!('nodeName' in decision)) throw new Error('it fits nowhere');
      const { nodes, totals, parts } = decision.scored;
      const scores = plugin ? parts.get(plugin) : totals;
      return Object.fromEntries(nodes.map(({ name }, i) => [name, scores?.[i] ?? 0]));
    },
    async preempt(each) {
      const state = new CycleState();
      const decision = algorithm.decide(state, each);
      if ('nodeName' in decision) throw new Error('it fits without preemption');
      return framework.postFilter(state, each, decision.diagnosis.rejected);
    },
  };
}

function assumable<T extends KubernetesObject>(objects: readonly T[] = []): Assumable<T> {
  const real = new Map(objects.map((object) => [keyOf(object), object]));
  const assumed = new Map<string, T>();
  return {
    get: (key) => assumed.get(key) ?? real.get(key),
    list: () => [...real].map(([key, object]) => assumed.get(key) ?? object),
    assume: (object) => assumed.set(keyOf(object), object),
    restore: (key) => assumed.delete(key),
  };
}
