// A scenario with an edit, and the trials in which it is compared with the original.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Edit } from '../../../explain/causes/edit.ts';
import { rowKey } from '../compare.ts';
import { planRows, trialsOf } from '../experiment/plan.ts';
import type { Trial } from '../experiment/trials.ts';
import { withinBounds } from '../input/autoscalers.ts';
import { objectKey, podCountOf, templateOf } from '../input/workloads.ts';
import { type Disruption, defaultOptions, type Report } from '../report.ts';
import { keyOf, type Scenario, type ScenarioWorkload } from '../scenario.ts';
import { applyEdit, findObject } from './edit.ts';

/** An autoscaled workload's `spec.replicas` in a scenario is not the manifest's, but what the autoscaler has set. */
function followAutoscaler(original: Scenario, edited: Scenario, workload: ScenarioWorkload): Scenario {
  const { autoscaling } = workload;
  const autoscaler = autoscaling && findObject(edited, autoscaling.autoscaler);
  if (!autoscaling || !autoscaler) return edited;
  const object = findObject(edited, workload)!;
  const bounded = (count: number) => withinBounds(autoscaler, count);
  const replicas = bounded(podCountOf(findObject(original, workload)!, 0));
  const plan = {
    ...autoscaling,
    minReplicas: bounded(1),
    maxReplicas: bounded(Number.POSITIVE_INFINITY),
    highest: bounded(autoscaling.highest),
    peak: bounded(autoscaling.peak),
    ...(object.spec?.['replicas'] === undefined && { applied: {} }),
  };
  const scaled = { ...object, spec: { ...object.spec, replicas } };
  return {
    ...edited,
    objects: edited.objects.map((each) => (objectKey(each) === keyOf(workload) ? scaled : each)),
    workloads: edited.workloads.map((each) => (each === workload ? { ...each, autoscaling: plan } : each)),
    assumptions: edited.assumptions.map((each) =>
      each.type === 'fixedReplicas' && keyOf(each.object) === keyOf(workload) ? { ...each, replicas } : each,
    ),
  };
}

/**
 * Every workload keeps its timing and its slow start-up, because an edit does not change the program. Otherwise a new
 * probe would pass merely by removing the assumption under which its cell failed.
 */
export function editedScenario(scenario: Scenario, edit: Edit): Scenario {
  const application = applyEdit(scenario, edit);
  const workloads = scenario.workloads.map((workload) => {
    const [before, after] = [scenario, application].map((each) => templateOf(findObject(each, workload)!));
    // A new template replaces the pods, so the scheduler places them again.
    const { placement: _, ...unplaced } = workload;
    return deepEqual(before, after) ? workload : unplaced;
  });
  const edited: Scenario = { ...scenario, ...application, workloads };
  return workloads.reduce((result, workload) => followAutoscaler(scenario, result, workload), edited);
}

/** Those of the report's rows, as the edited scenario has them: a zone may have another node, and a row may be gone. */
export function editedTrials(edited: Scenario, { rows, seeds }: Pick<Report, 'rows' | 'seeds'>): Trial[] {
  const original = rows.map(({ disruptions }) => disruptions);
  const known = new Set([[], ...original].map(rowKey));
  const singles = planRows(edited, { ...defaultOptions, faults: 1 }).rows.filter((row) => known.has(rowKey(row)));
  // The edit that helps in one of these rows also removes it from the plan, and would pass untested.
  const planned = new Set(singles.map(rowKey));
  const isForFlaw = ({ type }: Disruption) => type === 'release' || type === 'loseAllPods';
  const kept = original.filter((row) => row.length > 1 || (row.some(isForFlaw) && !planned.has(rowKey(row))));
  return trialsOf(edited, [...singles, ...kept], seeds);
}
