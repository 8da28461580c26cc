// Why a workload never settles: the steps of its cycle, and the two fields that work against each other.

import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf, nodes, replicaSets, tolerates } from '../../../kubernetes/client/index.ts';
import { at } from '../../../tools/kubectl/object.ts';
import { Owners } from '../experiment/owners.ts';
import { keyOf } from '../scenario.ts';
import type { Cycle } from '../simulation/cycles.ts';
import type { Cause, DecidingField } from './cause.ts';
import type { Evidence } from './evidence.ts';
import { nodeSelectionField } from './placement-causes.ts';
import { hostPortField, largestRequest } from './scheduling-causes.ts';
import { fieldOf, podField, type Subject, subjectOf, workloadField } from './subject.ts';
import type { CycleStep } from './types/cycles.ts';

type Fields = [first: DecidingField, second: DecidingField | undefined];

function stepsOf({ pod, end, bypassedScheduler, hasBeenReady }: Cycle): CycleStep[] {
  const controller = getControllerOf(pod.metadata)!.kind;
  const steps: CycleStep[] = [{ actor: controller, action: 'create' }];
  const node = pod.spec.nodeName;
  if (node && end !== 'released')
    steps.push({ actor: bypassedScheduler ? 'nodeName' : 'scheduler', action: 'bind', node });
  if (hasBeenReady) steps.push({ actor: 'kubelet', action: 'run' });
  const reason = pod.status?.reason;
  const endings: Record<Cycle['end'], CycleStep> = {
    taint: { actor: 'taint-eviction-controller', action: 'delete' },
    preempted: { actor: 'scheduler', action: 'preempt' },
    rejected: { actor: 'kubelet', action: 'reject', ...(reason && { reason }) },
    failed: { actor: 'kubelet', action: 'stop', ...(reason && { reason }) },
    released: { actor: controller, action: 'release' },
    deleted: { actor: controller, action: 'delete' },
  };
  return [...steps, endings[end]];
}

function taintFields(subject: Subject, { pod, bypassedScheduler }: Cycle, node: Node | undefined): Fields {
  const taints = node?.spec?.taints ?? [];
  const tolerations = pod.spec.tolerations ?? [];
  const index = taints.findIndex((taint) => {
    const toleration = tolerations.find((each) => tolerates(each, taint));
    return taint.effect === 'NoExecute' && (!toleration || toleration.tolerationSeconds !== undefined);
  });
  const taint = taints[index];
  if (!node || !taint) return [podField(subject, bypassedScheduler ? 'nodeName' : 'tolerations'), undefined];
  // The time at which it was added is particular to one experiment.
  const { timeAdded: _, ...value } = taint;
  const taintField = { object: { kind: 'Node', name: node.metadata.name }, field: `spec.taints[${index}]`, value };
  if (bypassedScheduler) return [podField(subject, 'nodeName'), taintField];
  const own = subject.podSpec.tolerations?.findIndex((each) => tolerates(each, taint)) ?? -1;
  return [podField(subject, own < 0 ? 'tolerations' : `tolerations[${own}].tolerationSeconds`), taintField];
}

/** By the kubelet's reason, as upstream names them. */
function rejectedField(subject: Subject, reason: string, node: Node | undefined): DecidingField | undefined {
  if (reason === 'NodePorts') return hostPortField(subject);
  if (reason === 'NodeAffinity') return node && nodeSelectionField(subject, node);
  if (reason === 'PodOSNotSupported') return podField(subject, 'os.name');
  if (reason === 'SysctlForbidden') return podField(subject, 'securityContext.sysctls');
  if (reason === 'OutOfpods')
    return node && fieldOf({ kind: 'Node', name: node.metadata.name }, node, 'status.allocatable.pods');
  return reason.startsWith('OutOf') ? largestRequest(subject, reason.slice('OutOf'.length)) : undefined;
}

/** The mutation that names a label in which the pod differs from its template, or else the only one. */
function mutationField({ evidence, podLabels }: Subject, { pod }: Cycle): DecidingField | undefined {
  const policies = evidence.scenario.objects.filter(({ kind }) => kind === 'MutatingAdmissionPolicy');
  const mutations = policies.flatMap((policy) => {
    const name = { kind: policy.kind, name: policy.metadata.name ?? '' };
    const list = (at(policy, 'spec', 'mutations') ?? []) as unknown[];
    return list.map((_, index) => fieldOf(name, policy, `spec.mutations[${index}]`));
  });
  if (mutations.length === 1) return mutations[0];
  const changed = Object.keys(podLabels).filter((key) => pod.metadata.labels?.[key] !== podLabels[key]);
  return mutations.find(({ value }) => {
    const text = JSON.stringify(value);
    return text.includes('labels') && changed.some((key) => text.includes(key.split('/').at(-1)!));
  });
}

/** The priority of the pod that was last created on the victim's node to take its place. */
function preemptorField({ evidence }: Subject, { pod: victim }: Cycle): DecidingField | undefined {
  const candidates = [...evidence.history.pods.map(({ pod }) => pod), ...evidence.cycles.map(({ pod }) => pod)];
  const preemptor = candidates.findLast(
    ({ spec }) => spec.nodeName === victim.spec.nodeName && (spec.priority ?? 0) > (victim.spec.priority ?? 0),
  );
  const subject = preemptor && ownerOf(evidence, preemptor);
  return subject && podField(subject, 'priorityClassName');
}

function fieldsOf(subject: Subject, cycle: Cycle): Fields {
  const { pod, end, bypassedScheduler } = cycle;
  const node = subject.evidence.world.all(nodes).find(({ metadata }) => metadata.name === pod.spec.nodeName);
  switch (end) {
    case 'taint':
      return taintFields(subject, cycle, node);
    case 'rejected':
    case 'failed': {
      const refused = rejectedField(subject, pod.status?.reason ?? '', node);
      return bypassedScheduler
        ? [podField(subject, 'nodeName'), refused]
        : [refused ?? { object: subject.name }, undefined];
    }
    case 'preempted':
      return [podField(subject, 'priorityClassName'), preemptorField(subject, cycle)];
    case 'released':
      return [workloadField(subject, 'spec.selector'), mutationField(subject, cycle)];
    case 'deleted':
      return [workloadField(subject, 'spec.template'), mutationField(subject, cycle)];
  }
}

function ownerOf(evidence: Evidence, pod: Cycle['pod']): Subject | undefined {
  const key = new Owners(evidence.world.all(replicaSets)).workloadOf(pod);
  const workload = evidence.scenario.workloads.find((each) => keyOf(each) === key);
  return workload && subjectOf(evidence, workload);
}

/** One cycle stands for all of a column's. */
export function cycleCauses(evidence: Evidence, cycle: Cycle | undefined): Cause[] {
  const subject = cycle && ownerOf(evidence, cycle.pod);
  if (!subject) return [];
  const [first, second] = fieldsOf(subject, cycle);
  const cause: Cause = { type: 'cycle', steps: stepsOf(cycle), ...first };
  return second ? [cause, { type: 'drivesCycle', end: cycle.end, ...second }] : [cause];
}
