// What fought with a workload's autoscaler: an apply, or another autoscaler.

import { keyOf, type Scenario } from '../scenario.ts';
import type { Cause } from './cause.ts';
import { remains, type Subject } from './subject.ts';

export function applyCause({ evidence, name, oldPods }: Subject): Cause | undefined {
  const isApplied = evidence.disruptions.some(({ type }) => type === 'applyAgain');
  const plan = evidence.scenario.workloads.find((each) => keyOf(each) === keyOf(name))?.autoscaling;
  if (!isApplied || !plan?.applied || oldPods.every(remains)) return undefined;
  const { replicas, lastReplicas } = plan.applied;
  const field = { object: name, field: 'spec.replicas', autoscaler: plan.autoscaler };
  if (replicas !== undefined) {
    return replicas < plan.peak ? { type: 'replicasBesideAutoscaler', ...field, value: replicas } : undefined;
  }
  return lastReplicas === undefined ? undefined : { type: 'replicasRemoved', ...field, lastReplicas };
}

/** For a workload that has one replica. */
export function missedTargetCause({ evidence, name: workload }: Subject): Cause | undefined {
  for (const { object, reason } of evidence.scenario.notModelled) {
    if (reason.type !== 'autoscaler' || !reason.missingTarget || !reason.intended) continue;
    if (keyOf(reason.intended) !== keyOf(workload)) continue;
    const target = reason.missingTarget;
    const value = `${target.kind}/${target.name}`;
    return { type: 'autoscalerMissesTarget', workload, object, field: 'spec.scaleTargetRef', value };
  }
  return undefined;
}

/** For a simulation that has used up its budget. */
export function autoscalerConflicts({ assumptions }: Scenario): Cause[] {
  return assumptions.flatMap((assumption): Cause[] => {
    if (assumption.type !== 'ambiguousAutoscalers' || !assumption.conflict) return [];
    const { higher, minReplicas, lower, maxReplicas } = assumption.conflict;
    const field = { object: higher, field: 'spec.minReplicas', value: minReplicas };
    return [{ type: 'conflictingAutoscalers', other: lower, maxReplicas, ...field }];
  });
}
