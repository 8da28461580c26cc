// One workload's part of the evidence, and helpers that name its fields.

import type { Container, Node, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { replicaSets } from '../../../kubernetes/client/index.ts';
import { asJson, at } from '../../../tools/kubectl/object.ts';
import { type Losses, lossesOf } from '../experiment/losses.ts';
import { Owners } from '../experiment/owners.ts';
import { objectKey, resourceOf, type Workload } from '../experiment/workloads.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import type { DecidingField } from './cause.ts';
import type { Evidence } from './evidence.ts';
import type { History, PodHistory } from './history.ts';

export interface Subject {
  evidence: Evidence;
  name: ObjectName;
  /** With the API server's defaults. */
  object: Workload;
  podSpec: PodSpec;
  podLabels: Record<string, string>;
  /** The pods from before the disruption, and those created since. */
  oldPods: PodHistory[];
  newPods: PodHistory[];
  losses: Losses;
  /** The lost and the drained nodes. */
  disruptedNodes: ReadonlySet<string>;
  /** The disruptions include a good or bad rollout of this workload. */
  isRolledOut: boolean;
}

/** A wait that is shorter than this explains nothing. */
export const noticeableMs = 5000;

/** Grouped once for all columns of an experiment. */
const podsByWorkload = new WeakMap<History, Map<string, PodHistory[]>>();

export function podsOf({ history, world }: Evidence, workload: ObjectName): PodHistory[] {
  let groups = podsByWorkload.get(history);
  if (!groups) {
    const owners = new Owners(world.all(replicaSets));
    groups = Map.groupBy(history.pods, ({ pod }) => owners.workloadOf(pod));
    podsByWorkload.set(history, groups);
  }
  return groups.get(keyOf(workload)) ?? [];
}

const nameOnly = ({ kind, namespace, name }: ObjectName): ObjectName => ({ kind, namespace, name });

export function subjectOf(evidence: Evidence, workload: ObjectName): Subject | undefined {
  const { kind } = workload;
  const { disruptions, scenario, world } = evidence;
  const key = keyOf(workload);
  const pods = podsOf(evidence, workload);
  // A bare pod may be gone.
  const barePod = kind === 'Pod' ? pods[0]?.pod : undefined;
  const object = (barePod as Workload) ?? world.all(resourceOf(kind)).find((each) => objectKey(kind, each) === key);
  const template = barePod ?? object?.spec?.template;
  if (!template?.spec) return undefined;

  const losses = lossesOf(disruptions, scenario.nodes);
  const drained = disruptions.flatMap((each) => (each.type === 'drainNode' ? [each.node] : []));
  return {
    evidence,
    name: nameOnly(workload),
    object,
    podSpec: template.spec,
    podLabels: template.metadata?.labels ?? {},
    oldPods: pods.filter(({ existed }) => existed),
    newPods: pods.filter(({ existed }) => !existed),
    losses,
    disruptedNodes: new Set([...losses.nodes, ...drained]),
    isRolledOut: disruptions.some(
      (each) =>
        (each.type === 'rollout' || each.type === 'release' || each.type === 'badRollout') &&
        keyOf(each.workload) === key,
    ),
  };
}

/** The workload that a pod of the experiment belongs to. */
export function subjectOfPod(evidence: Evidence, pod: PodHistory): Subject | undefined {
  const workload = evidence.scenario.workloads.find((each) => podsOf(evidence, each).includes(pod));
  return workload && subjectOf(evidence, workload);
}

/** The field of `object` at a path such as spec.containers[0].ports, with its value. */
export function fieldOf(name: ObjectName, object: unknown, field: string): DecidingField {
  const value = at(object, ...field.split(/[.[\]]+/).filter((part) => part !== ''));
  return value === undefined ? { object: name, field } : { object: name, field, value: asJson(value) };
}

export const workloadField = ({ name, object }: Subject, path: string) => fieldOf(name, object, path);

/** `path` is relative to the pod's spec. */
export const podField = (subject: Subject, path: string) =>
  workloadField(subject, subject.name.kind === 'Pod' ? `spec.${path}` : `spec.template.spec.${path}`);

export const containerField = (subject: Subject, container: Container, path: string) =>
  podField(subject, `containers[${subject.podSpec.containers.indexOf(container)}].${path}`);

export const allPods = ({ oldPods, newPods }: Subject): PodHistory[] => [...oldPods, ...newPods];

/** It still existed at the end, and was not being deleted. */
export const remains = ({ deletedAt }: PodHistory): boolean => deletedAt === undefined;

export const isOnLostNode = ({ losses }: Subject, { pod }: PodHistory): boolean =>
  losses.nodes.has(pod.spec.nodeName ?? '');

/** The nodes that could take a new pod, if its own rules allowed it. */
export const availableNodes = ({ evidence, disruptedNodes }: Subject): Node[] =>
  evidence.history.nodes.filter(({ metadata, spec }) => !disruptedNodes.has(metadata.name) && !spec?.unschedulable);

export const keepsData = ({ name, podSpec }: Subject): boolean =>
  name.kind === 'StatefulSet' || (podSpec.volumes ?? []).some(({ persistentVolumeClaim }) => persistentVolumeClaim);
