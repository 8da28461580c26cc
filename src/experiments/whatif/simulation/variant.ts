// Changes a scenario's assumptions as a variant asks.

import { clone } from '../../../tools/kubectl/object.ts';
import { annotateTiming } from '../input/timing.ts';
import { objectKey, templateOf } from '../input/workloads.ts';
import type { Variant } from '../report.ts';
import { keyOf, type Scenario, type ScenarioWorkload } from '../scenario.ts';

/** The workloads with the timing that the variant gives them. */
export function workloadsIn(workloads: readonly ScenarioWorkload[], { isSlowStart }: Variant): ScenarioWorkload[] {
  return workloads.map(({ slowStartupMs, ...workload }) => {
    if (!isSlowStart || !slowStartupMs) return workload;
    return { ...workload, timing: { ...workload.timing, startupMs: slowStartupMs }, timingSource: 'default' };
  });
}

export function variedScenario(scenario: Scenario, variant: Variant): Scenario {
  if (!variant.isSlowStart) return scenario;
  const workloads = workloadsIn(scenario.workloads, variant);
  const timings = new Map(workloads.map((workload) => [keyOf(workload), workload.timing]));
  const objects = scenario.objects.map(clone);
  for (const object of objects) {
    const timing = timings.get(objectKey(object));
    if (timing) annotateTiming(templateOf(object), timing);
  }
  return { ...scenario, objects, workloads };
}
