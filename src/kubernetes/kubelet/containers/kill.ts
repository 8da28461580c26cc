// Graceful termination: preStop, SIGTERM, then SIGKILL. Regular containers stop together, then sidecars in reverse
// order. Upstream: killContainer, killPodWithSyncResult, terminationOrdering in kuberuntime.
// Invariants: a pod has one grace period, which includes `waitForProxies` and the time that sidecars wait; a container
// gets at least 2 seconds after its preStop hook and any wait, unless the grace period is 0.

import type { Clock } from '../../../base/env/clock.ts';
import type { StopReason } from '../../../base/env/intent.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Container, LifecycleHandler, Pod } from '../../api/generated/types.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import type { KubeletOptions } from '../config.ts';
import { findSpecContainer, gracePeriodOf, isRestartableInit, podKey } from '../pods/pod.ts';
import { containerNameLabel, gracePeriodAnnotation, preStopAnnotation, type RuntimePod } from '../pods/runtime-pod.ts';
import type { CallContext, RuntimeService } from '../runtime-service.ts';
import { type HookContext, runHook } from './hooks.ts';
import type { ContainerEvents } from './start-error.ts';

export interface Killer {
  service: RuntimeService;
  hooks: HookContext;
  waitForProxies: KubeletOptions['waitForProxies'];
  log: KubeletOptions['log'];
  event(pod: Pod, container: string, type: 'Normal' | 'Warning', reason: string, message: string): void;
}

export interface KillOptions {
  /** Undefined for a pod that only the runtime knows. */
  pod: Pod | undefined;
  /** The Killing Event's message. Default: "Stopping container <name>". */
  message?: string;
  reason?: StopReason;
  /** Overrides the pod's grace period. */
  graceSeconds?: number;
  /** Resolves when the containers that must stop first have exited. */
  predecessors?: Promise<unknown>;
}

const defaultGraceSeconds = 30;
const minimumGraceSeconds = 2;
/** Limits the wait for the proxies, which never sync while the EndpointSlice controller is down. */
const proxySyncTimeoutSeconds = 10;

/** The seconds of `grace` that are left after a step that started at `began`. */
function remainingGrace(clock: Clock, grace: number, began: number): number {
  const elapsed = Math.floor((monotonic(clock) - began) / 1000);
  return Math.max(minimumGraceSeconds, grace - elapsed);
}

export async function killContainer(
  killer: Killer,
  context: CallContext,
  status: ContainerStatus,
  options: KillOptions,
): Promise<void> {
  const { pod } = options;
  const name = status.labels[containerNameLabel] ?? status.metadata.name;
  const container = pod && findSpecContainer(pod, name)?.container;
  let grace = options.graceSeconds ?? graceOf(pod, container, status, options.reason);
  const events: ContainerEvents = (...event) => {
    if (pod) killer.event(pod, name, ...event);
  };
  events('Normal', 'Killing', options.message || `Stopping container ${name}`);
  const handler = preStopOf(container, status);
  const clock = killer.hooks.os.clock ?? killer.hooks.env.clock;
  const isRunning = status.state === 'running';
  const canDrain = isRunning && !options.predecessors && grace > minimumGraceSeconds;
  if (handler && grace > 0 && isRunning) {
    const began = monotonic(clock);
    try {
      await runHook(killer.hooks, container ?? { name }, status.id, handler, grace, events);
    } catch (error) {
      // The hook's output may be secret, so only the journal has it.
      events('Warning', 'FailedPreStopHook', 'PreStopHook failed');
      const fields = { err: messageOf(error), ...(pod && { pod: podKey(pod) }), containerName: name };
      killer.log?.('E', 'kuberuntime_container.go', 'PreStop hook failed', fields);
    }
    grace = remainingGrace(clock, grace, began);
  } else if (canDrain && pod && mayBeServed(pod) && killer.waitForProxies) {
    const began = monotonic(clock);
    const waiting = new AbortController();
    const timeout = Math.min(proxySyncTimeoutSeconds, grace - minimumGraceSeconds);
    await within(clock, timeout * 1000, killer.waitForProxies(pod, waiting.signal));
    waiting.abort();
    grace = remainingGrace(clock, grace, began);
  }
  if (options.predecessors && grace > 0) {
    const began = monotonic(clock);
    await within(clock, grace * 1000, options.predecessors);
    grace = remainingGrace(clock, grace, began);
  }
  await killer.service.stopContainer(context, status.id, name, grace);
}

/** Waits for `event` or the timeout, whichever comes first. */
async function within(clock: Clock, milliseconds: number, event: Promise<unknown>): Promise<void> {
  let cancel = () => {};
  const timedOut = new Promise<void>((resolve) => {
    cancel = clock.after(milliseconds, resolve);
  });
  await Promise.race([event, timedOut]);
  cancel();
}

/** A deleted pod that may still be an endpoint of a Service: it was ready, and has labels to be selected by. */
function mayBeServed({ metadata, status }: Pod): boolean {
  const ready = status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True');
  return metadata.deletionTimestamp !== undefined && Object.keys(metadata.labels ?? {}).length > 0 && ready === true;
}

function failedProbe(container: Container | undefined, reason: KillOptions['reason']) {
  if (reason === 'LivenessProbe') return container?.livenessProbe;
  if (reason === 'StartupProbe') return container?.startupProbe;
  return undefined;
}

function graceOf(
  pod: Pod | undefined,
  container: Container | undefined,
  status: ContainerStatus,
  reason: KillOptions['reason'],
): number {
  if (reason === 'RestartAllContainers') return 0;
  if (pod?.metadata.deletionGracePeriodSeconds) return pod.metadata.deletionGracePeriodSeconds;
  const probe = failedProbe(container, reason);
  if (probe?.terminationGracePeriodSeconds !== undefined) return probe.terminationGracePeriodSeconds;
  return pod ? gracePeriodOf(pod) : Number(status.annotations[gracePeriodAnnotation] ?? defaultGraceSeconds);
}

function preStopOf(container: Container | undefined, status: ContainerStatus): LifecycleHandler | undefined {
  if (container) return container.lifecycle?.preStop;
  const text = status.annotations[preStopAnnotation];
  return text ? (JSON.parse(text) as LifecycleHandler) : undefined;
}

/** Stops a pod's running containers, sidecars last, and then its sandboxes. */
export async function killPod(
  killer: Killer,
  context: CallContext,
  runtimePod: RuntimePod,
  options: KillOptions,
): Promise<void> {
  const sidecars = (options.pod?.spec?.initContainers ?? [])
    .filter(isRestartableInit)
    .map((container) => container.name);
  const active = runtimePod.containers.filter(
    (status) => status.state === 'running' || status.state === 'unknown' || status.state === 'created',
  );
  const isSidecar = (status: ContainerStatus) => sidecars.includes(status.metadata.name);
  const kills = active
    .filter((status) => !isSidecar(status))
    .map((status) => killContainer(killer, context, status, options));
  for (const name of sidecars.toReversed()) {
    const predecessors = Promise.allSettled([...kills]);
    for (const status of active.filter(({ metadata }) => metadata.name === name)) {
      kills.push(killContainer(killer, context, status, { ...options, predecessors }));
    }
  }
  await Promise.all(kills);
  for (const sandbox of runtimePod.sandboxes)
    if (sandbox.state === 'ready') await killer.service.stopPodSandbox(context, sandbox.id);
}
