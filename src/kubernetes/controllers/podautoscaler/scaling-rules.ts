// Applies an HPA's spec.behavior: stabilization windows and scaling policies. Upstream: the normalize functions of
// pkg/controller/podautoscaler/horizontal.go.
// Invariants: it scales down only to the highest recommendation in the window, and up only to the lowest. History is
// held in memory; after a restart it begins from the current replica count.

import type { V2HorizontalPodAutoscalerSpec, V2HPAScalingRules } from '../../api/generated/types.ts';

/** --horizontal-pod-autoscaler-downscale-stabilization */
const downscaleStabilizationSeconds = 300;
/** The maximum periodSeconds that validation allows. */
const longestPeriodSeconds = 1800;

export interface Verdict {
  reason: string;
  message: string;
}

export interface Limited {
  replicas: number;
  /** The verdict for the AbleToScale condition. */
  able: Verdict;
  /** For the ScalingLimited condition, which is True if `isLimited`. */
  limit: Verdict;
  isLimited: boolean;
}

type Bounded = Pick<Limited, 'replicas' | 'limit'>;

interface Sample {
  at: number;
  /** The recommended count or, for a scale event, the number of replicas added or removed. */
  replicas: number;
}

export interface Range {
  current: number;
  min: number;
  max: number;
}

const ready = { reason: 'ReadyForNewScale', message: 'recommended size matches current size' };
const inRange = { reason: 'DesiredWithinRange', message: 'the desired count is within the acceptable range' };
const stabilizedDown = {
  reason: 'ScaleDownStabilized',
  message: 'recent recommendations were higher than current one, applying the highest recent recommendation',
};
const stabilizedUp = {
  reason: 'ScaleUpStabilized',
  message: 'recent recommendations were lower than current one, applying the lowest recent recommendation',
};
const tooMany = {
  reason: 'TooManyReplicas',
  message: 'the desired replica count is more than the maximum replica count',
};
const tooFew = {
  reason: 'TooFewReplicas',
  message: 'the desired replica count is less than the minimum replica count',
};
const tooFastUp = {
  reason: 'ScaleUpLimit',
  message: 'the desired replica count is increasing faster than the maximum scale rate',
};
const tooFastDown = {
  reason: 'ScaleDownLimit',
  message: 'the desired replica count is decreasing faster than the maximum scale rate',
};

/** One HPA's recent recommendations and scale events. */
export class ScalingHistory {
  #recommendations: Sample[] = [];
  #ups: Sample[] = [];
  #downs: Sample[] = [];

  /** Seeds an empty history with the current replica count. */
  begin(current: number, now: number): void {
    if (this.#recommendations.length === 0) this.#recommendations.push({ at: now, replicas: current });
  }

  scaled(from: number, to: number, now: number): void {
    const recent = (samples: readonly Sample[]) => samples.filter(({ at }) => at > now - longestPeriodSeconds * 1000);
    this.#ups = recent(this.#ups);
    this.#downs = recent(this.#downs);
    if (to > from) this.#ups.push({ at: now, replicas: to - from });
    else this.#downs.push({ at: now, replicas: from - to });
  }

  /** Applies stabilization, scaling policies and replica bounds to a recommendation. */
  limit({ behavior }: V2HorizontalPodAutoscalerSpec, desired: number, range: Range, now: number): Limited {
    const up = behavior?.scaleUp;
    const down = behavior?.scaleDown;
    const upSeconds = up?.stabilizationWindowSeconds ?? 0;
    const downSeconds = down?.stabilizationWindowSeconds ?? downscaleStabilizationSeconds;
    const recent = (seconds: number) => this.#recommendations.filter(({ at }) => at > now - seconds * 1000);
    const lowest = Math.min(desired, ...recent(upSeconds).map(({ replicas }) => replicas));
    const highest = Math.max(desired, ...recent(downSeconds).map(({ replicas }) => replicas));
    // Without spec.behavior, there is only the scale-down window.
    const stable = behavior ? Math.min(Math.max(range.current, lowest), highest) : highest;
    this.#recommendations = [...recent(Math.max(upSeconds, downSeconds)), { at: now, replicas: desired }];
    const stabilizedVerdict = behavior && desired >= range.current ? stabilizedUp : stabilizedDown;
    const able = stable === desired ? ready : stabilizedVerdict;
    const { replicas, limit } = behavior ? this.#byRules(stable, range, up, down, now) : byDefault(stable, range);
    return { replicas, able, limit, isLimited: replicas !== stable };
  }

  #byRules(
    desired: number,
    { current, min, max }: Range,
    up: V2HPAScalingRules | undefined,
    down: V2HPAScalingRules | undefined,
    now: number,
  ): Bounded {
    if (desired > current) {
      const fastest = Math.max(current, this.#fastestUp(current, up, now));
      const most = Math.min(max, fastest);
      if (desired > most) return { replicas: most, limit: max > fastest ? tooFastUp : tooMany };
    } else if (desired < current) {
      const fastest = Math.min(current, this.#fastestDown(current, down, now));
      const least = Math.max(min, fastest);
      if (desired < least) return { replicas: least, limit: min < fastest ? tooFastDown : tooFew };
    }
    return { replicas: desired, limit: inRange };
  }

  #replicasAtPeriodStart(current: number, periodSeconds: number, now: number): number {
    const periodStart = now - periodSeconds * 1000;
    const sum = (samples: readonly Sample[]) =>
      samples.filter(({ at }) => at > periodStart).reduce((total, { replicas }) => total + replicas, 0);
    return current - sum(this.#ups) + sum(this.#downs);
  }

  #fastestUp(current: number, rules: V2HPAScalingRules | undefined, now: number): number {
    if (rules?.selectPolicy === 'Disabled') return current;
    const allowed = (rules?.policies ?? []).map(({ type, value, periodSeconds }) => {
      const before = this.#replicasAtPeriodStart(current, periodSeconds, now);
      // Rounded up, or a small set would never grow.
      return type === 'Pods' ? before + value : Math.ceil(before * (1 + value / 100));
    });
    return rules?.selectPolicy === 'Min' ? Math.min(...allowed) : Math.max(...allowed);
  }

  #fastestDown(current: number, rules: V2HPAScalingRules | undefined, now: number): number {
    if (rules?.selectPolicy === 'Disabled') return current;
    const allowed = (rules?.policies ?? []).map(({ type, value, periodSeconds }) => {
      const before = this.#replicasAtPeriodStart(current, periodSeconds, now);
      return type === 'Pods' ? before - value : Math.trunc(before * (1 - value / 100));
    });
    // Min selects the smallest change, which leaves the most replicas.
    return rules?.selectPolicy === 'Min' ? Math.max(...allowed) : Math.min(...allowed);
  }
}

/** Without spec.behavior, one step scales up to at most max(2 * current, 4). */
function byDefault(desired: number, { current, min, max }: Range): Bounded {
  const fastest = Math.max(2 * current, 4);
  const most = Math.min(max, fastest);
  if (desired < min) return { replicas: min, limit: tooFew };
  if (desired > most) return { replicas: most, limit: max > fastest ? tooFastUp : tooMany };
  return { replicas: desired, limit: inRange };
}
