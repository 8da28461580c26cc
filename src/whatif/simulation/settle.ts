// Decides when a scenario's workloads have come as far as they will.

import type { Container, Pod, Probe } from '../../api/generated/types.ts';
import {
  daemonSets,
  deployments,
  pods,
  replicaSets,
  replicationControllers,
  statefulSets,
} from '../../client/index.ts';
import { isPodReady } from '../../controllers/shared/pods.ts';
import { sleepTimeOf } from '../../cri/hollow/timing.ts';
import { at, type KubeObject } from '../../kubectl/object.ts';
import type { Scenario } from '../scenario.ts';
import { podSpecOf } from './objects.ts';
import type { World } from './world.ts';

const stepMs = 250;
/** Covers the scheduler's backoff, and the retries of kubelets and controllers. */
const retryMs = 20_000;
/** Whatever takes longer is judged as it is. */
const maxTimeoutMs = 3_600_000;

/** Runs until `isDone`, or until no more pods have been scheduled or become ready for as long as one can take. */
export async function settle(
  world: World,
  scenario: Scenario,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  const { simulation } = world;
  const timeoutMs = Math.min(longestStepMs(scenario), maxTimeoutMs);
  // Only a new maximum counts, so pods that keep crashing do not prolong it.
  let best = { progress: -1, at: 0 };
  let hasChanged = false;
  const unsubscribe = world.onChange(() => {
    hasChanged = true;
  });
  while (!(await isDone())) {
    const progress = progressOf(world);
    if (progress > best.progress) best = { progress, at: simulation.now() };
    const remainingMs = best.at + timeoutMs - simulation.now();
    if (remainingMs <= 0) break;
    await simulation.runUntil(() => hasChanged, remainingMs);
    hasChanged = false;
    await simulation.run(stepMs);
  }
  unsubscribe();
}

/** A container that its liveness probe has failed can still serve during its preStop hook, so this waits that long. */
export async function staysHealthy(world: World): Promise<boolean> {
  if (!isHealthy(world)) return false;
  const killMs = Math.min(Math.max(0, ...world.all(pods).map(livenessKillMs)), maxTimeoutMs);
  return !(await world.simulation.runUntil(() => !isHealthy(world), killMs));
}

/** The longest time from a failed liveness probe to SIGTERM. */
function livenessKillMs({ spec }: Pod): number {
  const delays = spec.containers.map((container) => {
    if (!container.livenessProbe) return 0;
    const graceSeconds = container.livenessProbe.terminationGracePeriodSeconds ?? spec.terminationGracePeriodSeconds;
    return Math.min(hookMs(container, 'preStop'), (graceSeconds ?? 0) * 1000);
  });
  return Math.max(...delays);
}

/** Whether each workload has all its pods, and they are available and serve. */
function isHealthy(world: World): boolean {
  const replicated = [
    ...world.all(deployments),
    ...world.all(replicaSets),
    ...world.all(replicationControllers),
    ...world.all(statefulSets),
  ];
  return (
    replicated.every(({ spec, status }) => (status?.availableReplicas ?? 0) === (spec.replicas ?? 1)) &&
    world.all(daemonSets).every(({ status }) => (status?.numberAvailable ?? 0) === status?.desiredNumberScheduled) &&
    world.all(pods).every((pod) => isWorking(world, pod))
  );
}

const isWorking = (world: World, pod: Pod) =>
  isPodReady(pod) && !pod.metadata.deletionTimestamp && world.isServing(pod.metadata.uid ?? '');

function progressOf(world: World): number {
  const live = world.all(pods).filter(({ status }) => status?.phase !== 'Failed');
  return live.filter(({ spec }) => spec.nodeName).length + live.filter((pod) => isWorking(world, pod)).length;
}

/** An upper bound of the time from one pod's progress to the next. */
function longestStepMs({ objects, workloads }: Scenario): number {
  const simulated = workloads.map(({ timing }) => timing.launchMs + timing.startupMs + timing.shutdownMs);
  return Math.max(0, ...simulated) + Math.max(0, ...objects.map(configuredDelayMs)) + retryMs;
}

function configuredDelayMs(object: KubeObject): number {
  const { initContainers = [], containers = [] } = podSpecOf(object) ?? {};
  const minReadySeconds = Number(at(object, 'spec', 'minReadySeconds') ?? 0);
  return [...initContainers, ...containers].reduce((sum, each) => sum + containerDelayMs(each), minReadySeconds * 1000);
}

/** The most that its probes and hooks can add. A preStop hook delays the pod that preempts or replaces this one. */
export function containerDelayMs(container: Container): number {
  const probesMs = probeDelayMs(container.startupProbe) + probeDelayMs(container.readinessProbe);
  return probesMs + hookMs(container, 'postStart') + hookMs(container, 'preStop');
}

function hookMs({ lifecycle, env = [] }: Container, name: 'postStart' | 'preStop'): number {
  const hook = lifecycle?.[name];
  const envs = env.map(({ name: key, value = '' }) => ({ key, value }));
  return (hook?.sleep?.seconds ?? 0) * 1000 + sleepTimeOf(hook?.exec?.command ?? [], envs);
}

function probeDelayMs(probe: Probe | undefined): number {
  if (!probe) return 0;
  const { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 } = probe;
  return (initialDelaySeconds + periodSeconds * successThreshold) * 1000;
}
