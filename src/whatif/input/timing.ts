// Chooses the timing of a workload's simulated pods, and writes it into their template.
// Precedence: a flag, the annotations that the template already has, what was observed, the default.

import { timingAnnotations } from '../../api/helpers/simulated-timing.ts';
import { formatDuration, parseDuration } from '../../api/time.ts';
import type { PodTiming, ScenarioWorkload } from '../scenario.ts';
import { gatingProbes, longestSafeStartup } from './probes.ts';
import type { PodTemplate } from './workloads.ts';

export interface TimingFlags {
  startupMs?: number | undefined;
  shutdownMs?: number | undefined;
}

const defaultLaunchMs = 1000;
const defaultStartupMs = 5000;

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

export function chooseTiming(
  template: PodTemplate,
  flags: TimingFlags,
  observed: Partial<PodTiming> = {},
): Pick<ScenarioWorkload, 'timing' | 'timingSource'> {
  const known = { ...observed, ...annotatedTiming(template) };
  const timing = {
    launchMs: known.launchMs ?? defaultLaunchMs,
    startupMs: flags.startupMs ?? known.startupMs ?? assumedStartup(template),
    shutdownMs: flags.shutdownMs ?? known.shutdownMs ?? 0,
  };
  if (flags.startupMs !== undefined) return { timing, timingSource: 'flag' };
  return { timing, timingSource: known.startupMs === undefined ? 'default' : 'observed' };
}

export function annotateTiming(template: PodTemplate, timing: PodTiming): void {
  const annotations = { ...template.metadata?.annotations };
  for (const field of fields) annotations[timingAnnotations[field]] = formatDuration(timing[field]);
  template.metadata = { ...template.metadata, annotations };
}
