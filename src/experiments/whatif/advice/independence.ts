// Splits a scenario's columns into groups that cannot affect each other, so that one simulation can test them all.
// When in doubt, there is one group.

import type { Edit } from '../../../explain/causes/edit.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { columnsOf } from '../compare.ts';
import { hasAmpleRoom, placementSelectors, usesHostPorts } from '../input/competition.ts';
import { mayAffect } from '../input/tasks.ts';
import { hasKind, isWorkload, objectKey, ofKind, templateOf } from '../input/workloads.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { editedScenario } from './edited-scenario.ts';
import { podLabelsOf, selectedBy } from './selection.ts';

/** `keyOf` each Service and workload. */
export type Group = ReadonlySet<string>;

/** Unlike a quota or a webhook, these treat a workload the same whatever happens to the pods of others. */
const neutralKinds = [
  'ConfigMap',
  'HorizontalPodAutoscaler',
  'Namespace',
  'NetworkPolicy',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'PodDisruptionBudget',
  'PriorityClass',
  'RuntimeClass',
  'Secret',
  'Service',
  'ServiceAccount',
  'StorageClass',
];

const mounts = (workload: KubeObject, { metadata }: KubeObject) =>
  templateOf(workload).spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === metadata.name);

/** Lists of columns that can affect each other. */
function linksOf(scenario: Scenario, workloads: readonly KubeObject[]): KubeObject[][] {
  const { objects } = scenario;
  const placedBy = (workload: KubeObject) =>
    placementSelectors(workload).flatMap((selector) =>
      workloads.filter((each) => matches(selector, podLabelsOf(each))),
    );
  return [
    ...ofKind(objects, 'Service').map((service) => [service, ...selectedBy(scenario, service)]),
    ...ofKind(objects, 'PodDisruptionBudget').map((budget) => selectedBy(scenario, budget)),
    ...ofKind(objects, 'PersistentVolumeClaim').map((claim) => workloads.filter((each) => mounts(each, claim))),
    ...workloads.map((workload) => [workload, ...placedBy(workload)]),
    workloads.filter(usesHostPorts),
  ];
}

/** In the order of their first columns. */
export function groupsOf(scenario: Scenario): Group[] {
  const columns = columnsOf(scenario).map(keyOf);
  const workloads = scenario.objects.filter(isWorkload);
  const isNeutral = scenario.objects.every((object) => isWorkload(object) || hasKind(object, ...neutralKinds));
  const hasMeddlingTask = scenario.tasks?.some(({ object }) => mayAffect(object, workloads, scenario.objects));
  if (!isNeutral || hasMeddlingTask || !hasAmpleRoom(scenario)) return [new Set(columns)];

  const groupOf = new Map(columns.map((column) => [column, new Set([column])]));
  for (const link of linksOf(scenario, workloads)) {
    const joined = new Set(link.flatMap((object) => [...(groupOf.get(objectKey(object)) ?? [])]));
    for (const column of joined) groupOf.set(column, joined);
  }
  return [...new Set(groupOf.values())];
}

/** Whether each change of the edit can affect only one of the scenario's groups, and leaves them independent. */
export function isLocal(scenario: Scenario, edit: Edit): boolean {
  if (edit.some((change) => change.type === 'addNode' || change.object.kind === 'NetworkPolicy')) return false;
  const before = groupsOf(scenario);
  return groupsOf(editedScenario(scenario, edit)).every((group) => before.some((each) => group.isSubsetOf(each)));
}
