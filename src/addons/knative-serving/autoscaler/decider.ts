// Computes how many pods a Revision's load needs, in stable or panic mode. scale-plan.ts then applies the bounds and
// the rules for scaling to zero. Upstream: pkg/autoscaler/scaling/autoscaler.go.

import { formatDuration } from '../../../base/lib/go-duration.ts';
import type { ScaleDownBlocker } from '../api/autoscaler-report.ts';
import type { AutoscalingSettings } from './annotations.ts';
import { TimeWindow } from './time-window.ts';

export interface Decision {
  pods: number;
  stable: number;
  panic: number;
  panicking: boolean;
  /** If negative, the pods cannot absorb a burst and the activator stays in the request path. */
  excessBurstCapacity: number;
  /** "34 concurrent requests / target 7 = 5 pods" */
  arithmetic: string;
  /** Why `pods` differs from the result of the arithmetic. */
  adjustment?: string;
  blocker?: ScaleDownBlocker;
}

/** Rounds up, ignoring floating-point noise such as 3.0000000000000004. */
const roundUp = (value: number) => Math.ceil(Number(value.toPrecision(12)));

export class Decider {
  readonly #load = new TimeWindow();
  readonly #decisions = new TimeWindow();
  #panic: { until: number; pods: number } | undefined;

  record(now: number, value: number, settings: AutoscalingSettings): void {
    this.#load.record(now, value, settings.stableWindowMs);
  }

  /** Undefined if the stable window has no data. */
  decide(now: number, settings: AutoscalingSettings, readyPods: number, reachable: boolean): Decision | undefined {
    const { target, stableWindowMs, scaleDownDelayMs, targetBurstCapacity, exponential } = settings;
    const stable = this.#load.average(now, stableWindowMs, exponential);
    if (stable === undefined) return undefined;
    const panic = this.#load.average(now, settings.panicWindowMs, exponential) ?? stable;
    const ready = Math.max(1, readyPods);
    const podsFor = (load: number) => roundUp(load / target);

    if (podsFor(panic) / ready >= settings.panicThreshold)
      this.#panic = { until: now + stableWindowMs, pods: this.#panic?.pods ?? 0 };
    else if (this.#panic && now > this.#panic.until) this.#panic = undefined;

    const load = this.#panic ? Math.max(stable, panic) : stable;
    const needed = podsFor(load);
    const arithmetic = formatArithmetic(load, settings, needed);
    let pods = Math.min(needed, Math.ceil(ready * settings.maxScaleUpRate));
    let adjustment = pods < needed ? `max-scale-up-rate is ${settings.maxScaleUpRate}` : undefined;
    let blocker: ScaleDownBlocker | undefined;
    if (panic > 0) blocker = { reason: 'Traffic', message: `it is receiving requests: ${arithmetic}` };
    else if (stable > 0)
      blocker = {
        reason: 'StableWindow',
        message: `the stable window of ${formatDuration(stableWindowMs)} still contains requests`,
        until: this.#load.lastAbove(0) + stableWindowMs,
      };
    const atLeast = (minimum: number, reason: ScaleDownBlocker['reason'], message: string, until?: number) => {
      if (minimum <= pods) return;
      pods = minimum;
      adjustment = message;
      blocker = { reason, message, until };
    };

    const { maxScaleDownRate, activationScale } = settings;
    if (reachable)
      atLeast(Math.floor(ready / maxScaleDownRate), 'ScaleDownRate', `max-scale-down-rate is ${maxScaleDownRate}`);
    if (needed > 0) atLeast(activationScale, 'ActivationScale', `activation-scale is ${activationScale}`);
    if (this.#panic) {
      atLeast(this.#panic.pods, 'PanicMode', 'panic mode never scales down', this.#panic.until);
      this.#panic.pods = pods;
    }
    this.#decisions.record(now, pods, scaleDownDelayMs);
    if (reachable) {
      const highest = this.#decisions.max();
      const until = this.#decisions.lastAbove(highest - 1) + scaleDownDelayMs;
      atLeast(highest, 'ScaleDownDelay', `scale-down-delay is ${formatDuration(scaleDownDelayMs)}`, until);
    }

    const excessBurstCapacity =
      targetBurstCapacity > 0
        ? Math.floor(readyPods * settings.capacity - targetBurstCapacity - panic)
        : targetBurstCapacity;
    return { pods, stable, panic, panicking: !!this.#panic, excessBurstCapacity, arithmetic, adjustment, blocker };
  }
}

function formatArithmetic(load: number, { metric, target }: AutoscalingSettings, pods: number): string {
  // Rounded up, so that a load just above a multiple of the target does not appear to need one pod less.
  const shown = roundUp(load * 100) / 100;
  const requests = shown === 1 ? 'request' : 'requests';
  const unit = metric === 'rps' ? `${requests} per second` : `concurrent ${requests}`;
  return `${shown} ${unit} / target ${Number(target.toFixed(4))} = ${pods} ${pods === 1 ? 'pod' : 'pods'}`;
}
