// Turns a decision into a replica count, a ServerlessService mode and the Active condition. The last pod is removed in
// stages: the PodAutoscaler becomes inactive, the activator takes over, and the grace period passes.
// Upstream: pkg/reconciler/autoscaling/kpa.

import { dateAfter, type Instant } from '../../../base/lib/async/date-steps.ts';
import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import { slowStartDelay } from '../../../kubernetes/api/emulation.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { ScaleDownBlocker } from '../api/autoscaler-report.ts';
import { conditionOf, failed, pending, type State, satisfied } from '../api/conditions.ts';
import { annotationKeys } from '../api/names.ts';
import type { Condition, PodAutoscaler, ServerlessService } from '../api/types.ts';
import type { AutoscalingSettings } from './annotations.ts';
import type { Decision } from './decider.ts';

const defaultProgressDeadlineMs = 600_000;
/** Lets the Revision reconciler diagnose the failed pods before they are deleted. */
const activationTimeoutBufferMs = 30_000;

/** The cached state of a Revision. */
export interface ScaleTarget {
  pa: PodAutoscaler;
  sks: ServerlessService | undefined;
  settings: AutoscalingSettings;
  /** The replica count in the Deployment's spec. */
  replicas: number;
  /** IP addresses. */
  readyPods: string[];
  /** All of its pods, as they are now. */
  pods(): readonly Pod[];
}

export interface ScalePlan {
  desired: number;
  /** Differs from `desired` while the last pod is retained. */
  replicas: number;
  mode: 'Proxy' | 'Serve';
  active: State;
  initialized: boolean;
  /** The arithmetic, and the rule that overrode it. */
  explanation: string;
  adjustment?: string;
  blocker?: ScaleDownBlocker;
}

export const isReachable = (pa: PodAutoscaler) => pa.spec.reachability !== 'Unreachable';
export const isInitialized = (pa: PodAutoscaler) => conditionOf(pa, 'ScaleTargetInitialized')?.status === 'True';

const transitionOf = (condition: Condition | undefined, now: Instant) =>
  Date.parse(condition?.lastTransitionTime ?? '') || now.date;

/** @param restartedAt when this process took over a Revision that was already active */
export function planScale(
  target: ScaleTarget,
  decision: Decision | undefined,
  now: Instant,
  restartedAt = -Infinity,
): ScalePlan {
  const { pa, sks, settings, replicas, readyPods } = target;
  const { stableWindowMs, initialScale, maxScale } = settings;
  const active = conditionOf(pa, 'Active');
  const status = active?.status ?? 'Unknown';
  const minScale = isReachable(pa) ? settings.minScale : 0;
  const progressDeadlineMs =
    parseDuration(pa.metadata.annotations?.[annotationKeys.progressDeadline] ?? '') ?? defaultProgressDeadlineMs;
  const delay = status === 'Unknown' ? slowStartDelay(target.pods(), transitionOf(active, now), now) : 0;
  const deadline = dateAfter(transitionOf(active, now), progressDeadlineMs + delay + activationTimeoutBufferMs, now);
  const timedOut = status === 'Unknown' ? now.date >= deadline : active?.reason === 'TimedOut';

  let { pods: desired = 0, blocker, adjustment } = decision ?? {};
  const atLeast = (minimum: number, reason: ScaleDownBlocker['reason'], message: string, until?: number) => {
    // On a tie, a permanent rule is a better explanation than one that is about to end.
    const winsTie = minimum > 0 && minimum === desired && reason === 'MinScale';
    if (minimum > desired || winsTie) blocker = { reason, message, until };
    if (minimum <= desired) return;
    desired = minimum;
    adjustment = message;
  };
  atLeast(minScale, 'MinScale', `min-scale is ${minScale}`);
  if (!settings.enableScaleToZero)
    atLeast(1, 'ScaleToZeroDisabled', 'enable-scale-to-zero is false in config-autoscaler');
  if (!isInitialized(pa) && !timedOut)
    atLeast(initialScale, 'InitialScale', `it has not yet reached its initial-scale of ${initialScale}`, deadline);
  const observedAt = dateAfter(restartedAt, stableWindowMs, now);
  if (now.date < observedAt)
    atLeast(
      replicas,
      'AutoscalerRestarted',
      'the autoscaler restarted and has not yet observed a full stable window',
      observedAt,
    );
  if (!decision && status !== 'False') atLeast(replicas, 'NoMetrics', 'the autoscaler cannot scrape its pods');
  if (desired === 0 && status === 'Unknown' && !timedOut)
    atLeast(replicas, 'Activating', 'its pods are still starting', deadline);
  const activeUntil = dateAfter(transitionOf(active, now), stableWindowMs, now);
  if (status === 'True' && now.date < activeUntil)
    atLeast(
      1,
      'RecentlyActivated',
      `it has been active for less than the stable window of ${formatDuration(stableWindowMs)}`,
      activeUntil,
    );
  if (maxScale > 0 && desired > maxScale) {
    desired = maxScale;
    adjustment = `max-scale is ${maxScale}`;
  }
  if (desired === 0) blocker = replicas > 0 && !timedOut ? lastPodBlocker(target, now) : undefined;

  const minReady = Math.min(maxScale || Infinity, Math.max(minScale, isInitialized(pa) ? 1 : initialScale));
  const enoughPods = readyPods.length >= minReady;
  const keepsMode = !decision && sks;
  const lacksBurstCapacity = !decision || decision.excessBurstCapacity < 0;
  const proxy = keepsMode ? sks.spec.mode === 'Proxy' : lacksBurstCapacity;
  return {
    desired,
    replicas: desired === 0 && blocker ? replicas : desired,
    mode: desired === 0 || proxy ? 'Proxy' : 'Serve',
    active: activeState(desired, enoughPods, timedOut),
    initialized: isInitialized(pa) || (enoughPods && !!sks?.status?.serviceName),
    adjustment,
    explanation: [decision?.arithmetic, adjustment].filter(Boolean).join(', but ') || 'it is inactive',
    blocker,
  };
}

function activeState(desired: number, enoughPods: boolean, timedOut: boolean): State {
  if (desired > 0)
    return enoughPods
      ? satisfied
      : pending('Queued', 'Requests to the target are being buffered as resources are provisioned.');
  return timedOut
    ? failed('TimedOut', 'The target could not be activated.')
    : failed('NoTraffic', 'The target is not receiving traffic.');
}

function lastPodBlocker({ pa, sks, settings }: ScaleTarget, now: Instant): ScaleDownBlocker | undefined {
  const { retentionPeriodMs, gracePeriodMs } = settings;
  const active = conditionOf(pa, 'Active');
  const inactiveSince = active?.status === 'False' ? transitionOf(active, now) : now.date;
  const retainUntil = dateAfter(inactiveSince, retentionPeriodMs, now);
  if (isReachable(pa) && now.date < retainUntil) {
    const message = `scale-to-zero-pod-retention-period is ${formatDuration(retentionPeriodMs)}`;
    return { reason: 'RetentionPeriod', message, until: retainUntil };
  }
  const proxying = conditionOf(sks, 'ActivatorEndpointsPopulated');
  if (proxying?.status !== 'True')
    return { reason: 'ActivatorUnavailable', message: 'no activator has taken over its traffic' };
  const until = dateAfter(transitionOf(proxying, now), gracePeriodMs, now);
  if (now.date >= until) return undefined;
  return { reason: 'GracePeriod', message: `scale-to-zero-grace-period is ${formatDuration(gracePeriodMs)}`, until };
}
