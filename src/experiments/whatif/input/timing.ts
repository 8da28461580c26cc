// Chooses the timing of a workload's simulated pods, and writes it into their template.
// Precedence: a flag, the annotations that the template already has, what was observed, the default.

import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import { timingAnnotations } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import type { PodTiming, ScenarioWorkload } from '../scenario.ts';
import { gatingProbes, longestReadinessDelay, longestSafeStartup } from './probes.ts';
import type { PodTemplate } from './workloads.ts';

export interface TimingFlags {
  startupMs?: number | undefined;
  shutdownMs?: number | undefined;
}

export interface ObservedTiming {
  launchMs?: number | undefined;
  startupMs?: number;
  /**
   * The part of the start-up that `startupMs` cannot hold. A real program can pass its liveness probe before it is
   * ready. A simulated one cannot, and is launched this much later instead.
   */
  remainderMs?: number;
}

const defaultLaunchMs = 1000;
const defaultStartupMs = 5000;
/** As a JVM or a large framework needs. */
const longStartupMs = 30_000;

const fields = Object.keys(timingAnnotations) as (keyof PodTiming)[];

function annotatedTiming({ metadata }: PodTemplate): Partial<PodTiming> {
  const timing: Partial<PodTiming> = {};
  for (const field of fields) {
    const duration = parseDuration(metadata?.annotations?.[timingAnnotations[field]] ?? '');
    if (duration !== undefined && duration >= 0) timing[field] = duration;
  }
  return timing;
}

/** An assumed time must not invent a failure, so it is one that the pod's probes hide and tolerate. */
const assumedStartup = ({ spec }: PodTemplate): number =>
  gatingProbes(spec).length === 0 ? 0 : Math.min(defaultStartupMs, longestSafeStartup(spec));

/**
 * A start-up time that the manifest does not rule out, and that could change a verdict: one that no probe hides, or
 * one that the readiness probe expects and the liveness probe does not allow.
 */
function slowStartup({ spec }: PodTemplate, isObserved: boolean): number {
  const longestSafe = longestSafeStartup(spec);
  if (gatingProbes(spec).length === 0) return Math.min(longStartupMs, longestSafe);
  const expected = longestReadinessDelay(spec);
  return !isObserved && expected > longestSafe ? expected : 0;
}

export function chooseTiming(
  template: PodTemplate,
  flags: TimingFlags,
  observed: ObservedTiming = {},
): Pick<ScenarioWorkload, 'timing' | 'timingSource' | 'slowStartupMs'> {
  const annotated = annotatedTiming(template);
  const givenStartupMs = flags.startupMs ?? annotated.startupMs;
  const remainderMs = givenStartupMs === undefined ? (observed.remainderMs ?? 0) : 0;
  const timing = {
    launchMs: annotated.launchMs ?? (observed.launchMs ?? defaultLaunchMs) + remainderMs,
    startupMs: givenStartupMs ?? observed.startupMs ?? assumedStartup(template),
    shutdownMs: flags.shutdownMs ?? annotated.shutdownMs ?? 0,
  };
  if (givenStartupMs !== undefined) return { timing, timingSource: 'flag' };
  const isObserved = observed.startupMs !== undefined;
  const slowStartupMs = slowStartup(template, isObserved);
  return {
    timing,
    timingSource: isObserved ? 'observed' : 'default',
    ...(slowStartupMs > timing.startupMs && { slowStartupMs }),
  };
}

export function annotateTiming(template: PodTemplate, timing: PodTiming): void {
  const annotations = { ...template.metadata?.annotations };
  for (const field of fields) annotations[timingAnnotations[field]] = formatDuration(timing[field]);
  template.metadata = { ...template.metadata, annotations };
}
