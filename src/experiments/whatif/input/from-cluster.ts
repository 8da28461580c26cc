// The scenario of the learner's cluster: its nodes, and the objects that users created.

import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import { selectUserObjects, withoutServerFields } from '../../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type NotModelled, type Scenario } from '../scenario.ts';
import { admissionKinds } from './admission.ts';
import { copyStorage } from './bound-volumes.ts';
import { buildScenario } from './build-scenario.ts';
import { describesPods } from './custom-resources.ts';
import { InputError } from './input-error.ts';
import { appliedInCluster } from './last-applied.ts';
import { observeTraffic } from './observed-traffic.ts';
import { observeWorkload } from './observed-workload.ts';
import { isOwned, outermostJobs, ownedByOthers } from './owners.ts';
import { readCluster, type SourceCluster } from './read-cluster.ts';
import { isTask, observeTask } from './tasks.ts';
import type { TimingFlags } from './timing.ts';
import { hasKind, hasPods, isBuiltIn, isWorkload, nameOf, objectKey, ofKind } from './workloads.ts';

export interface ClusterOptions extends TimingFlags {
  /** Default: all. */
  namespace?: string | undefined;
  signal?: AbortSignal | undefined;
}

const storageKinds = ['StorageClass', 'PersistentVolume', 'PersistentVolumeClaim'];

/** These act on the pods that they select, whoever created them. */
const selectingKinds = ['NetworkPolicy', 'PodDisruptionBudget'];

/** These act on the user's pods whoever created them. */
const supportingKinds = [
  ...admissionKinds,
  'ConfigMap',
  'LimitRange',
  'Namespace',
  'PriorityClass',
  'ResourceQuota',
  'RuntimeClass',
  'Secret',
  'ServiceAccount',
];

/** A user's edit does not make an add-on's workload or Service a part of the application. */
function userObjectsOf(all: readonly KubeObject[]): KubeObject[] {
  const created = selectUserObjects(all);
  const createdKeys = new Set(created.map(objectKey));
  const isInSystemNamespace = (object: KubeObject) =>
    !createdKeys.has(objectKey(object)) && object.metadata.labels?.[addonLabel] === undefined;
  const withChanges = true;
  return [...created, ...selectUserObjects(all, withChanges).filter(isInSystemNamespace)];
}

/** What an operator has created acts on the user's pods too. Its workloads and Services are `ownedByOthers`. */
function ownedObjects(all: readonly KubeObject[]): KubeObject[] {
  const isAccountedFor = (object: KubeObject) =>
    hasPods(object) ||
    describesPods(object) ||
    hasKind(object, 'Service', ...selectingKinds, ...storageKinds, ...supportingKinds);
  return [...outermostJobs(all), ...all.filter((object) => !isAccountedFor(object))].filter(
    (object) => isOwned(object) && object.metadata.labels?.[addonLabel] === undefined,
  );
}

/** The workloads that no user created, and that nothing owns. */
function addonWorkloads(all: readonly KubeObject[], userObjects: readonly KubeObject[]): NotModelled[] {
  const userKeys = new Set(userObjects.filter(isBuiltIn).map(objectKey));
  return all
    .filter((object) => isWorkload(object) && !isOwned(object) && !userKeys.has(objectKey(object)))
    .map((workload) => {
      const object = nameOf(workload);
      const addon = workload.metadata.labels?.[addonLabel] ?? object.name;
      return { object, reason: { type: 'addon', addon }, blocksVerdict: false };
    });
}

/** Throws an InputError if there is nothing to test, or too much. The cluster is only read. */
export async function scenarioFromCluster(cluster: SourceCluster, options: ClusterOptions = {}): Promise<Scenario> {
  const { namespace: chosen, signal } = options;
  const contents = await readCluster(cluster, signal);
  if (chosen && !ofKind(contents.objects, 'Namespace').some(({ metadata }) => metadata.name === chosen)) {
    throw new InputError(`namespaces ${JSON.stringify(chosen)} not found`);
  }
  const isInScope = ({ metadata: { namespace } }: KubeObject) => !chosen || !namespace || namespace === chosen;
  const inScope = contents.objects.filter(isInScope);
  const live = inScope.filter(({ metadata }) => !metadata.deletionTimestamp);
  const originals = new Map(live.filter(hasPods).map((workload) => [objectKey(workload), workload]));

  const liveKeys = new Set(live.map(objectKey));
  const allUserObjects = userObjectsOf(contents.objects);
  const userObjects = allUserObjects.filter((object) => liveKeys.has(objectKey(object)));
  // A mesh's policy, a Gateway or a route may act on the chosen namespace from another one.
  const isCustomElsewhere = (object: KubeObject) => !isInScope(object) && !isBuiltIn(object) && !describesPods(object);
  const elsewhere = [
    ...allUserObjects.filter(isCustomElsewhere),
    ...ownedObjects(contents.objects.filter(isCustomElsewhere)).map(withoutServerFields),
  ];
  const isSupporting = (object: KubeObject) => hasKind(object, ...supportingKinds);
  // The controller creates the PVC of an ephemeral volume again, for the new pod.
  const claims = ofKind(live, 'PersistentVolumeClaim').filter(
    ({ metadata }) => !metadata.ownerReferences?.some(({ kind }) => kind === 'Pod'),
  );
  const objects = [
    ...contents.objects.filter(isSupporting).map(withoutServerFields),
    ...inScope.filter((object) => hasKind(object, ...selectingKinds)).map(withoutServerFields),
    ...copyStorage(contents.objects, claims, contents.nodeObjects),
    ...ownedObjects(live).map(withoutServerFields),
    ...userObjects.filter((object) => !isSupporting(object) && !hasKind(object, ...selectingKinds, ...storageKinds)),
    ...elsewhere,
  ];

  const deleted = new Set(inScope.map(objectKey).filter((key) => !liveKeys.has(key)));
  const owned = ownedByOthers(inScope).filter(({ object }) => !deleted.has(keyOf(object)));
  const now = cluster.clock?.now();
  const scenario = buildScenario({
    source: 'cluster',
    nodes: contents.nodes,
    objects,
    factsOf(object) {
      const original = originals.get(objectKey(object)) ?? object;
      if (isTask(original, ofKind(objects, 'Service'))) return { task: observeTask(original, contents.objects) };
      return { ...observeWorkload(original, contents, now), applied: appliedInCluster(original) };
    },
    runningPods: contents.runningPods,
    traffic: await observeTraffic(cluster, contents, ofKind(objects, 'Service'), signal),
    notModelled: [...owned, ...addonWorkloads(live, userObjects)],
    assumptions: contents.assumptions,
    flags: options,
  });
  const keysElsewhere = new Set(elsewhere.map(objectKey));
  const isRelevant = ({ object, blocksVerdict }: NotModelled) => blocksVerdict || !keysElsewhere.has(keyOf(object));
  return { ...scenario, notModelled: scenario.notModelled.filter(isRelevant) };
}
