// Stands in for load. The real controller runs, but each autoscaler has the same minimum and maximum, so it restores
// that number whatever its metrics show, in an experiment and in a replay alike.

import { clone, type KubeObject, put } from '../../../tools/kubectl/object.ts';
import { lastApplied } from '../../../tools/kubectl/resource/helper.ts';
import { replicasManifest } from '../experiment/scaling.ts';
import { isTargetOf, withinBounds } from '../input/autoscalers.ts';
import { nameOf, objectKey, ofKind, podCountOf } from '../input/workloads.ts';
import type { Variant } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';

export function withPinnedAutoscalers(scenario: Scenario, { isAtPeak }: Variant): Scenario {
  if (ofKind(scenario.objects, 'HorizontalPodAutoscaler').length === 0) return scenario;
  const objects = scenario.objects.map(clone);
  const plans = new Map(scenario.workloads.map((workload) => [keyOf(workload), workload.autoscaling]));
  for (const autoscaler of ofKind(objects, 'HorizontalPodAutoscaler')) {
    const target = objects.find((each) => isTargetOf(autoscaler, each));
    if (!target || podCountOf(target, 0) === 0) continue;
    const plan = plans.get(objectKey(target));
    const replicas = withinBounds(autoscaler, isAtPeak && plan ? plan.peak : podCountOf(target, 0));
    Object.assign(autoscaler.spec!, { minReplicas: replicas, maxReplicas: replicas });
    target.spec!['replicas'] = replicas;
    if (plan?.applied) annotateLastApplied(target, plan.applied.lastReplicas);
  }
  return { ...scenario, objects };
}

function annotateLastApplied(workload: KubeObject, replicas: number | undefined): void {
  put(workload, ['metadata', 'annotations', lastApplied], JSON.stringify(replicasManifest(nameOf(workload), replicas)));
}
