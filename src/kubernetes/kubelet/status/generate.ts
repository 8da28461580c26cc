// Generates Pod.status (phase, conditions, IP addresses) from runtime state. Upstream: generateAPIPodStatus and
// getPhase in kubelet_pods.go, status/generate.go.
// This is a pure function; the status manager decides what is sent to the API server.

import { rfc3339 } from '../../../base/env/clock.ts';
import { emulatedCondition, emulatedMessage } from '../../api/emulation.ts';
import type { Container, ContainerStatus, Pod, PodCondition, PodStatus } from '../../api/generated/types.ts';
import { allContainersCouldRestart, shouldRestart } from '../../api/validation/pods/restart-rules.ts';
import { qosClass } from '../containers/resources.ts';
import { allContainers, isRestartableInit } from '../pods/pod.ts';
import type { ResizeProblem } from '../pods/resize.ts';
import { containersToReset, restartingCondition, shouldRestartAll } from '../pods/restart-all.ts';
import { findContainer, readySandbox } from '../pods/runtime-pod.ts';
import { containerStatuses, lost, type StatusInputs } from './container-statuses.ts';
import { generateSlowStart } from './slow-start.ts';

/** Startup and readiness probe results for running containers. */
export interface Readiness {
  started(containerId: string, container: string): boolean;
  ready(containerId: string, container: string): boolean;
}

export interface PodStatusInputs extends StatusInputs {
  readiness: Readiness;
  /** The reason why a resize is blocked. */
  resizeProblem?: ResizeProblem | undefined;
  hostIp: string;
  /** Cluster ms. */
  now: number;
  /** The last generated status, or else the API server's. */
  previous: PodStatus;
  /** The pod is being terminated, so no container will restart. */
  terminal: boolean;
}

export function generatePodStatus(inputs: PodStatusInputs): PodStatus {
  const { pod, runtimePod, previous, now } = inputs;
  const spec = pod.spec;
  const restartsAll = !inputs.terminal && shouldRestartAll(pod, runtimePod, previous);
  const statusesOf = (kind: 'init' | 'container') =>
    containerStatuses(inputs, kind, restartsAll).map((status) => withProbeResults(inputs, status, kind));
  const init = statusesOf('init');
  const known = statusesOf('container');
  const initialized = known.some(hasStarted) || init.every(({ ready, started }) => ready || started);
  const regular = inputs.terminal && initialized ? known.map(terminatedOrLost) : known;
  const ephemeral = containerStatuses(inputs, 'ephemeral');

  let phase =
    previous.phase === 'Failed' || previous.phase === 'Succeeded'
      ? previous.phase
      : podPhase(pod, init, regular, inputs.terminal, restartsAll);
  if (previous.phase === undefined && phase === '') phase = 'Pending';
  // Finalizer owners wait for a terminal phase, even if the pod never started. Upstream: TerminatePod.
  if (inputs.terminal && phase !== 'Succeeded') phase = 'Failed';
  const status: PodStatus = {
    observedGeneration: pod.metadata.generation,
    phase,
    startTime: previous.startTime ?? rfc3339(now),
    qosClass: pod.status?.qosClass ?? qosClass(pod),
    hostIP: inputs.hostIp,
    hostIPs: [{ ip: inputs.hostIp }],
    containerStatuses: regular,
  };
  if (spec?.resources) status.resources = spec.resources;
  if (previous.reason) status.reason = previous.reason;
  if (previous.message) status.message = previous.message;
  if (init.length > 0) status.initContainerStatuses = init;
  if (ephemeral.length > 0) status.ephemeralContainerStatuses = ephemeral;
  const sandbox = readySandbox(runtimePod);
  const ip = spec?.hostNetwork ? inputs.hostIp : sandbox?.ip || previous.podIP;
  if (ip) {
    status.podIP = ip;
    status.podIPs = [{ ip }];
  }
  const sandboxReady = sandbox !== undefined && (sandbox.ip !== '' || spec?.hostNetwork === true);
  status.conditions = podConditions(inputs, status, init, regular, sandboxReady, restartsAll);
  return status;
}

function withProbeResults(
  inputs: PodStatusInputs,
  status: ContainerStatus,
  kind: 'init' | 'container',
): ContainerStatus {
  const { pod, readiness, runtimeName } = inputs;
  const spec = (kind === 'init' ? pod.spec?.initContainers : pod.spec?.containers)?.find((c) => c.name === status.name);
  if (kind === 'init' && spec && !isRestartableInit(spec)) {
    const terminated = status.state?.terminated;
    return { ...status, started: status.state?.running !== undefined, ready: terminated?.exitCode === 0 };
  }
  if (!status.state?.running) return { ...status, started: false, ready: false };
  const id = (status.containerID ?? '').slice(`${runtimeName}://`.length);
  const started = readiness.started(id, status.name);
  return { ...status, started, ready: started && readiness.ready(id, status.name) };
}

/** Once the pod has terminated, a container with no recorded exit counts as failed. */
function terminatedOrLost(status: ContainerStatus): ContainerStatus {
  return status.state?.terminated ? status : { ...status, state: { terminated: lost } };
}

const hasStarted = ({ state, lastState }: ContainerStatus): boolean =>
  Boolean(state?.running || state?.terminated || lastState?.terminated);

type Restarts = (container: Container, exitCode: number) => boolean;

/** An init container has failed only if it will not be restarted. */
function countInitContainers(pod: Pod, init: ContainerStatus[], restarts: Restarts) {
  let pendingInit = 0;
  let failedInit = 0;
  for (const container of pod.spec?.initContainers ?? []) {
    const status = init.find((s) => s.name === container.name);
    const state = status?.state;
    if (isRestartableInit(container)) {
      const started = state?.running
        ? !container.startupProbe || status?.started
        : state?.terminated || status?.lastState?.terminated;
      if (!started) pendingInit++;
      continue;
    }
    const exitCode = state?.terminated?.exitCode;
    if (exitCode === 0) continue;
    if (exitCode === undefined || restarts(container, exitCode)) pendingInit++;
    else failedInit++;
  }
  return { pendingInit, failedInit };
}

/** Upstream's getPhase. */
export function podPhase(
  pod: Pod,
  init: ContainerStatus[],
  regular: ContainerStatus[],
  terminal: boolean,
  restartsAll = false,
): string {
  const restarts: Restarts = (container, exitCode) => restartsAll || shouldRestart(container, pod.spec, exitCode);
  const { pendingInit, failedInit } = countInitContainers(pod, init, restarts);
  let running = 0;
  let waiting = 0;
  let stopped = 0;
  let succeeded = 0;
  let restarting = 0;
  let unknown = 0;
  for (const container of pod.spec?.containers ?? []) {
    const status = regular.find((s) => s.name === container.name);
    if (status?.state?.running) running++;
    else if (status?.state?.terminated) {
      stopped++;
      if (status.state.terminated.exitCode === 0) succeeded++;
      if (restarts(container, status.state.terminated.exitCode)) restarting++;
    } else if (status?.state?.waiting && status.lastState?.terminated) {
      stopped++;
      restarting++;
    } else if (status?.state?.waiting) waiting++;
    else unknown++;
  }
  if (failedInit > 0) return 'Failed';
  // Once regular containers have started, a restarting sidecar does not return the pod to Pending.
  const initialized = regular.some(hasStarted);
  if (!initialized && pendingInit > 0) return 'Pending';
  if (waiting > 0) return 'Pending';
  if (running > 0 && unknown === 0) return 'Running';
  if (running === 0 && stopped > 0 && unknown === 0) {
    if (restarting > 0 && !terminal) return 'Running';
    return stopped === succeeded ? 'Succeeded' : 'Failed';
  }
  return 'Pending';
}

function podConditions(
  inputs: PodStatusInputs,
  status: PodStatus,
  init: ContainerStatus[],
  regular: ContainerStatus[],
  sandboxReady: boolean,
  restartsAll: boolean,
): PodCondition[] {
  const { pod, previous, now } = inputs;
  const make = (type: string, ok: boolean, reason = '', message = ''): PodCondition => {
    const value = ok ? 'True' : 'False';
    const before = [...(previous.conditions ?? []), ...(pod.status?.conditions ?? [])].find((c) => c.type === type);
    return {
      type,
      status: value,
      observedGeneration: pod.metadata.generation,
      lastTransitionTime: before?.status === value ? (before.lastTransitionTime ?? rfc3339(now)) : rfc3339(now),
      ...(reason ? { reason } : {}),
      ...(message ? { message } : {}),
    };
  };
  const phase = status.phase ?? 'Pending';
  const containersReady = containersCondition(phase, init, regular, pod);
  const current = [...allContainers(pod)].flatMap(
    ({ container }) => findContainer(inputs.runtimePod, container.name) ?? [],
  );
  const emulated = current.flatMap(({ emulated, metadata }) => (emulated ? metadata.name : []));
  const slowStart = generateSlowStart(current, previous.conditions ?? [], now);
  return [
    make('PodReadyToStartContainers', sandboxReady),
    make('Initialized', ...initializedCondition(pod, phase, init, regular)),
    make('Ready', ...readyCondition(pod, containersReady)),
    make('ContainersReady', ...containersReady),
    make('PodScheduled', true),
    ...(allContainersCouldRestart(pod.spec)
      ? [make(restartingCondition, ...allContainersRestarting(inputs, phase, restartsAll))]
      : []),
    ...(inputs.resizeProblem
      ? [make(inputs.resizeProblem.type, true, inputs.resizeProblem.reason, inputs.resizeProblem.message)]
      : []),
    ...(emulated.length > 0 ? [make(emulatedCondition, true, 'Amd64', emulatedMessage(emulated))] : []),
    ...(slowStart ? [slowStart] : []),
  ];
}

type Verdict = [ok: boolean, reason?: string, message?: string];

function allContainersRestarting({ pod, runtimePod }: PodStatusInputs, phase: string, restartsAll: boolean): Verdict {
  if (phase === 'Succeeded') return [false, 'PodCompleted'];
  if (phase === 'Failed') return [false, 'PodFailed'];
  if (!restartsAll || containersToReset(pod, runtimePod).length === 0) return [false];
  return [true, 'RestartAllContainersStarted', 'container exited with restart policy rule'];
}

function initializedCondition(pod: Pod, phase: string, init: ContainerStatus[], regular: ContainerStatus[]): Verdict {
  if (init.length === 0) return [true];
  if (phase === 'Succeeded') return [true, 'PodCompleted'];
  if (regular.some(hasStarted)) return [true];
  const incomplete = init.filter((status) => {
    const spec = pod.spec?.initContainers?.find((container) => container.name === status.name);
    return spec && isRestartableInit(spec) ? !status.started : !status.ready;
  });
  if (incomplete.length === 0) return [true];
  return [
    false,
    'ContainersNotInitialized',
    `containers with incomplete status: [${incomplete.map((s) => s.name).join(' ')}]`,
  ];
}

function containersCondition(phase: string, init: ContainerStatus[], regular: ContainerStatus[], pod: Pod): Verdict {
  if (phase === 'Succeeded') return [false, 'PodCompleted'];
  if (phase === 'Failed') return [false, 'PodFailed'];
  const sidecars = init.filter((status) =>
    pod.spec?.initContainers?.some((container) => container.name === status.name && isRestartableInit(container)),
  );
  const unready = [...sidecars, ...regular].filter((status) => !status.ready);
  if (unready.length === 0) return [true];
  return [false, 'ContainersNotReady', `containers with unready status: [${unready.map((s) => s.name).join(' ')}]`];
}

function readyCondition(pod: Pod, containersReady: Verdict): Verdict {
  if (!containersReady[0]) return containersReady;
  const problems: string[] = [];
  for (const gate of pod.spec?.readinessGates ?? []) {
    const condition = pod.status?.conditions?.find((c) => c.type === gate.conditionType);
    if (!condition)
      problems.push(`corresponding condition of pod readiness gate "${gate.conditionType}" does not exist.`);
    else if (condition.status !== 'True')
      problems.push(`the status of pod readiness gate "${gate.conditionType}" is not "True", but ${condition.status}`);
  }
  return problems.length === 0 ? [true] : [false, 'ReadinessGatesNotReady', problems.join(', ')];
}
