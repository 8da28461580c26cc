// Candidate edits for how many pods a workload has, and where they may run.

import { zoneLabel } from '../../../cluster/config/config.ts';
import type { Edit } from '../../../explain/causes/edit.ts';
import type { PodAffinityTerm, TopologySpreadConstraint } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { pathSteps } from '../../../tools/kubectl/advice/locate.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { CauseOf } from '../causes/cause.ts';
import { isTargetOf, withinBounds } from '../input/autoscalers.ts';
import { hostnameLabel } from '../input/nodes.ts';
import { hasKind, isWorkload, objectKey, ofKind, podCountOf, templateOf } from '../input/workloads.ts';
import { keyOf, type ObjectName, type ScenarioNode } from '../scenario.ts';
import { type Application, findObject, setFields } from './edit.ts';
import { podLabelsOf, selectorOf } from './selection.ts';

export const inPod = ({ kind }: KubeObject, path: string): string =>
  kind === 'Pod' ? `spec.${path}` : `spec.template.spec.${path}`;

/** The simulation cannot show that two such pods may run at once. */
export const keepsData = (workload: KubeObject): boolean =>
  workload.kind === 'StatefulSet' ||
  (templateOf(workload).spec.volumes ?? []).some((each) => each.persistentVolumeClaim);

/** A label that has one value in each rack. */
function rackLabel(nodes: readonly ScenarioNode[]): string | undefined {
  const followsRacks = (key: string) =>
    nodes.every(
      (a) => key in a.labels && nodes.every((b) => (a.rack === b.rack) === (a.labels[key] === b.labels[key])),
    );
  return nodes[0]?.rack ? Object.keys(nodes[0].labels).find(followsRacks) : undefined;
}

/** The labels of the failure domains, if every node has them. */
function topologyKeys(nodes: readonly ScenarioNode[]): string[] {
  const zones = new Set(nodes.map(({ labels }) => labels[zoneLabel]));
  const keys = [hostnameLabel, zones.size > 1 && !zones.has(undefined) ? zoneLabel : undefined, rackLabel(nodes)];
  return [...new Set(keys)].filter((key) => key !== undefined);
}

/** Without it, a rule also counts the old pods of a rollout. */
const perRevision = ({ kind }: KubeObject) => kind === 'Deployment' && { matchLabelKeys: ['pod-template-hash'] };

const selectsOwnPods = (workload: KubeObject, { labelSelector }: Pick<PodAffinityTerm, 'labelSelector'>) =>
  labelSelector !== undefined && matches(labelSelector, podLabelsOf(workload));

/** Required constraints, which replace the workload's own with these keys. */
function spreadBy(keys: readonly string[], workload: KubeObject): Edit {
  const { topologySpreadConstraints = [] } = templateOf(workload).spec;
  const kept = topologySpreadConstraints.filter(({ topologyKey }) => !keys.includes(topologyKey));
  const added = keys.map(
    (topologyKey): TopologySpreadConstraint => ({
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: 'DoNotSchedule',
      nodeTaintsPolicy: 'Honor',
      labelSelector: selectorOf(workload),
      ...perRevision(workload),
    }),
  );
  return setFields(workload, { [inPod(workload, 'topologySpreadConstraints')]: [...kept, ...added] });
}

/** Over every failure domain or, since another rule may hold the pods in one zone, only over the nodes. */
export function spreadOut({ nodes }: Application, workload: KubeObject): Edit[] {
  const keys = topologyKeys(nodes);
  return [spreadBy(keys, workload), ...(keys.length > 1 ? [spreadBy([hostnameLabel], workload)] : [])];
}

function oneMoreReplica({ objects }: Application, workload: KubeObject): Edit {
  const autoscaler = ofKind(objects, 'HorizontalPodAutoscaler').find((each) => isTargetOf(each, workload));
  const replicas = podCountOf(workload, 0) + 1;
  if (!autoscaler) return setFields(workload, { 'spec.replicas': replicas });
  const minReplicas = Math.max(replicas, withinBounds(autoscaler, 1) + 1);
  const maxReplicas = Math.max(minReplicas, withinBounds(autoscaler, Number.POSITIVE_INFINITY));
  return setFields(autoscaler, { 'spec.minReplicas': minReplicas, 'spec.maxReplicas': maxReplicas });
}

/** `object` is a workload or its autoscaler. Another replica helps only if it runs elsewhere. */
export function moreReplicas(application: Application, object: KubeObject): Edit[] {
  const workload = isWorkload(object) ? object : application.objects.find((each) => isTargetOf(object, each));
  if (!workload || keepsData(workload) || hasKind(workload, 'Pod', 'DaemonSet')) return [];
  // The custom resource would undo the edit, and an edit of it cannot be tested.
  const scalers = application.assumptions?.filter(({ type }) => type === 'customScaler');
  if (scalers?.some((each) => keyOf(each.object) === objectKey(workload))) return [];
  const scaled = oneMoreReplica(application, workload);
  return [...spreadOut(application, workload).map((spread) => [...scaled, ...spread]), scaled];
}

export function anotherNode({ nodes }: Application): Edit[] {
  const usable = nodes.filter(({ taints, unschedulable }) => taints.length === 0 && !unschedulable);
  const model = usable.findLast(({ controlPlane }) => !controlPlane) ?? usable.at(-1);
  return model ? [[{ type: 'addNode', like: model.name }]] : [];
}

/** Removes a field or an item of a list, and the ancestors that this leaves empty. */
export function remove(object: KubeObject, field: string): Edit {
  const steps = pathSteps(field);
  const last = steps.pop();
  const parent = at(object, ...steps) ?? {};
  const parentField = field.replace(/(\.[^.[]+|\[\d+])$/, '');
  if (at(parent, last!) === undefined) return [];
  if (Object.keys(parent).length === 1) return remove(object, parentField);
  if (!Array.isArray(parent)) return setFields(object, { [field]: undefined });
  return setFields(object, { [parentField]: parent.filter((_, index) => index !== last) });
}

/** Turns the required term at `field` into a preference. */
function preferTerm(workload: KubeObject, field: string): Edit {
  const requiredField = field.replace(/\[\d+]$/, '');
  const preferredField = requiredField.replace('requiredDuring', 'preferredDuring');
  const termsAt = (path: string) => (at(workload, ...pathSteps(path)) ?? []) as unknown[];
  const podAffinityTerm = at(workload, ...pathSteps(field));
  const others = termsAt(requiredField).filter((each) => each !== podAffinityTerm);
  return setFields(workload, {
    [requiredField]: others.length > 0 ? others : undefined,
    [preferredField]: [...termsAt(preferredField), { weight: 100, podAffinityTerm }],
  });
}

function antiAffinityEdits(application: Application, workload: KubeObject, field: string): Edit[] {
  const term = at(workload, ...pathSteps(field)) as PodAffinityTerm | undefined;
  if (!term) return [];
  if (!selectsOwnPods(workload, term)) return [preferTerm(workload, field), ...anotherNode(application)];
  const replaced = spreadOut(application, workload).map((spread) => [...remove(workload, field), ...spread]);
  return [...replaced, ...anotherNode(application)];
}

function tolerateTaints({ nodes }: Application, workload: KubeObject): Edit[] {
  const { tolerations = [] } = templateOf(workload).spec;
  const keys = new Set(nodes.flatMap(({ taints }) => taints.map(({ key }) => key)));
  const tolerating = (key: string) => [...tolerations, { key, operator: 'Exists' }];
  return [...keys].map((key) => setFields(workload, { [inPod(workload, 'tolerations')]: tolerating(key) }));
}

/** The simulation cannot show that a program needs less than it requests, so requests stay as they are. */
export function schedulingEdits(
  application: Application,
  workload: KubeObject,
  cause: CauseOf<'unschedulable'>,
): Edit[] {
  const { field = '' } = cause;
  const set = (value: unknown) => setFields(workload, { [field]: value });
  switch (cause.rule) {
    case 'requests':
    case 'podCount':
      return anotherNode(application);
    case 'podAntiAffinity':
      return antiAffinityEdits(application, workload, field);
    case 'podAffinity':
      return at(workload, ...pathSteps(field)) ? [preferTerm(workload, field)] : [];
    case 'topologySpread':
      return [...spreadOut(application, workload), set('ScheduleAnyway'), ...anotherNode(application)];
    case 'nodeTaintsPolicy':
      return [set('Honor')];
    case 'topologyKey':
      return [set(hostnameLabel)];
    case 'minDomains':
      return [set(undefined), ...anotherNode(application)];
    case 'nodeAffinity':
      return [remove(workload, field)];
    case 'taint':
      return [...anotherNode(application), ...tolerateTaints(application, workload)];
    case 'hostPort':
      return [...anotherNode(application), set(undefined)];
  }
}

/** The priority of the pod that preempted it. */
export function samePriority(application: Application, workload: KubeObject, by?: ObjectName): Edit[] {
  const preemptor = by && findObject(application, by);
  const name = preemptor && templateOf(preemptor).spec.priorityClassName;
  const isOwnClass = ofKind(application.objects, 'PriorityClass').some(({ metadata }) => metadata.name === name);
  return isOwnClass ? [setFields(workload, { [inPod(workload, 'priorityClassName')]: name })] : [];
}
