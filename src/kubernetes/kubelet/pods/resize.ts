// In-place pod resize: allocates changed requests and limits once they fit. Upstream: pkg/kubelet/allocation.
// Invariant: a resize is all or nothing. A pending one is recorded in the pod's status, from which a restarted kubelet
// recovers the allocation.

import type { Container, Node, Pod, ResourceRequirements } from '../../api/generated/types.ts';
import { amountOf, milliCpu, podRequests } from '../containers/resources.ts';
import { jsonEqual } from '../status/json-equal.ts';
import { admitPod } from './admission.ts';
import { isRestartableInit } from './pod.ts';

/** The conditions of an incomplete resize. */
export const resizeConditions = ['PodResizePending', 'PodResizeInProgress'];

export interface ResizeProblem {
  type: 'PodResizePending' | 'PodResizeInProgress';
  /** Deferred: the resize does not fit yet. Error: memory usage exceeds the new limit. */
  reason: 'Infeasible' | 'Deferred' | 'Error';
  message: string;
}

/** A resize Event. */
export interface ResizeUpdate {
  type: 'Normal' | 'Warning';
  reason: 'ResizeStarted' | 'ResizeCompleted' | 'ResizeDeferred' | 'ResizeInfeasible' | 'ResizeError';
  message: string;
}

export interface ResizeContext {
  node: Node | undefined;
  /** The other admitted pods. */
  others(): Pod[];
  /** Bytes that the pod's containers use, by name. */
  memory(): Promise<ReadonlyMap<string, number>>;
}

/** The key for pod-level resources in maps keyed by container name. */
const podLevel = '';

type Resources = ReadonlyMap<string, ResourceRequirements | undefined>;

export class Allocations {
  /** The allocated resources, by pod uid, then by container. */
  readonly #allocated = new Map<string, Resources>();
  readonly #problems = new Map<string, ResizeProblem>();
  /** Pods whose resize is allocated but not yet applied to their containers. */
  readonly #started = new Set<string>();

  /** The pod with its allocated resources in place of the desired ones. */
  given(pod: Pod): Pod {
    const resources = this.#allocated.get(pod.metadata.uid ?? '') ?? allocationInStatus(pod);
    return resources && !hasAll(pod, resources) ? withResources(pod, resources) : pod;
  }

  /** The reason why the pod's resize is blocked, if any. */
  problem(uid: string): ResizeProblem | undefined {
    return this.#problems.get(uid);
  }

  /** Allocates the desired resources if possible. Resolves with the Event to record, if any. */
  async allocate(pod: Pod, { node, others, memory }: ResizeContext): Promise<ResizeUpdate | undefined> {
    const uid = pod.metadata.uid ?? '';
    const before = this.given(pod);
    const changed = before !== pod && !jsonEqual([...resourcesOf(pod)], [...resourcesOf(before)]);
    let problem: ResizeProblem | undefined;
    if (changed && node) {
      problem = findBlocker(pod, others(), node);
      problem ??= await checkMemoryUsage(pod, before, memory);
    }
    const known = this.#problems.get(uid);
    this.#allocated.set(uid, resourcesOf(problem ? before : pod));
    if (problem) {
      this.#problems.set(uid, problem);
      const { reason, message } = problem;
      if (jsonEqual(known, problem)) return undefined;
      return {
        type: 'Warning',
        reason: `Resize${reason}`,
        message: resizeMessage(pod, reason === 'Error' ? 'error' : reason, message),
      };
    }
    this.#problems.delete(uid);
    if (!changed) return undefined;
    this.#started.add(uid);
    return { type: 'Normal', reason: 'ResizeStarted', message: resizeMessage(pod, 'started') };
  }

  /** Records that the allocation has been applied to the containers. */
  complete(pod: Pod): ResizeUpdate | undefined {
    if (!this.#started.delete(pod.metadata.uid ?? '')) return undefined;
    return { type: 'Normal', reason: 'ResizeCompleted', message: resizeMessage(pod, 'completed') };
  }

  forget(uid: string): void {
    this.#allocated.delete(uid);
    this.#problems.delete(uid);
    this.#started.delete(uid);
  }
}

/** Upstream's Event message: the resize state and the desired resources. */
function resizeMessage({ metadata, spec }: Pod, what: string, error?: string): string {
  const summary = ({ name, resources: { limits, requests } = {} }: Container) => ({
    name,
    resources: { limits, requests },
  });
  const { initContainers, containers } = spec;
  const payload = {
    ...(initContainers?.length ? { initContainers: initContainers.map(summary) } : {}),
    containers: containers.map(summary),
    generation: metadata.generation,
    error,
  };
  return `Pod resize ${what}: ${JSON.stringify(payload)}`;
}

function findBlocker(pod: Pod, others: Pod[], node: Node): ResizeProblem | undefined {
  const { allocatable } = node.status ?? {};
  const wanted = podRequests(pod);
  const amounts = [
    { resource: 'memory', requested: wanted.memory, capacity: amountOf(allocatable, 'memory') },
    { resource: 'cpu', requested: wanted.milliCpu, capacity: milliCpu(allocatable) },
  ];
  const exceeded = amounts.find(({ requested, capacity }) => requested > capacity);
  if (exceeded) {
    const { resource, requested, capacity } = exceeded;
    const message = `Node didn't have enough capacity: ${resource}, requested: ${requested}, capacity: ${capacity}`;
    return { type: 'PodResizePending', reason: 'Infeasible', message };
  }
  const rejection = admitPod(pod, others, node);
  return rejection && { type: 'PodResizePending', reason: 'Deferred', message: rejection.message };
}

/** A memory limit below current usage would get the container OOM-killed. */
async function checkMemoryUsage(
  pod: Pod,
  before: Pod,
  memory: ResizeContext['memory'],
): Promise<ResizeProblem | undefined> {
  const limitOf = (container: Pick<Container, 'resources'> | undefined) =>
    amountOf(container?.resources?.limits, 'memory') || Infinity;
  const lowered = partsOf(pod).filter((container) => {
    const previous = partsOf(before).find(({ name }) => name === container.name);
    const restarts = container.resizePolicy?.some(
      (each) => each.resourceName === 'memory' && each.restartPolicy !== 'NotRequired',
    );
    return limitOf(container) < limitOf(previous) && !restarts;
  });
  if (lowered.length === 0) return undefined;
  const used = await memory();
  const podUsage = [...used.values()].reduce((sum, bytes) => sum + bytes, 0);
  const messages: string[] = [];
  for (const container of lowered) {
    const { name } = container;
    const usage = name === podLevel ? podUsage : (used.get(name) ?? 0);
    const limit = limitOf(container);
    if (usage < limit) continue;
    const subject = name === podLevel ? 'pod' : `container "${name}"`;
    messages.push(`attempting to set ${subject} memory limit (${limit}) below current usage (${usage})`);
  }
  if (messages.length === 0) return undefined;
  return { type: 'PodResizeInProgress', reason: 'Error', message: messages.join(', ') };
}

export const resizable = ({ spec }: Pod): Container[] => [
  ...(spec.initContainers ?? []).filter(isRestartableInit),
  ...spec.containers,
];

const partsOf = (pod: Pod): Pick<Container, 'name' | 'resources' | 'resizePolicy'>[] => [
  ...resizable(pod),
  { name: podLevel, resources: pod.spec.resources },
];

const resourcesOf = (pod: Pod): Resources => new Map(partsOf(pod).map(({ name, resources }) => [name, resources]));

/** Recovers the allocation from the status of a pod with an incomplete resize. */
function allocationInStatus(pod: Pod): Resources | undefined {
  const { status } = pod;
  if (!status?.conditions?.some(({ type }) => resizeConditions.includes(type))) return undefined;
  const known = [
    ...(status.initContainerStatuses ?? []),
    ...(status.containerStatuses ?? []),
    { name: podLevel, resources: status.resources },
  ];
  return new Map(partsOf(pod).map(({ name }) => [name, known.find((each) => each.name === name)?.resources]));
}

const hasAll = (pod: Pod, given: Resources): boolean =>
  partsOf(pod).every(({ name, resources }) => !given.has(name) || jsonEqual(resources, given.get(name)));

function withResources(pod: Pod, given: Resources): Pod {
  const take = (container: Container): Container => {
    if (!given.has(container.name)) return container;
    const { resources: _, ...rest } = container;
    const resources = given.get(container.name);
    return resources ? { ...rest, resources } : rest;
  };
  const { initContainers, containers, resources: _, ...spec } = pod.spec;
  const resources = given.get(podLevel);
  return {
    ...pod,
    spec: {
      ...spec,
      ...(resources ? { resources } : {}),
      ...(initContainers ? { initContainers: initContainers.map(take) } : {}),
      containers: containers.map(take),
    },
  };
}
