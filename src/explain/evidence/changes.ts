// What changed in a pod's template, in the configuration that it reads, or in any other object.

import { fieldChanges } from '../../base/lib/field-changes.ts';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { ControllerRevision, Pod, PodTemplateSpec, ReplicaSet } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { type ClusterReader, type KubeObject, ownedBy, podsOf } from '../cluster-reader.ts';
import { howRead } from '../diagnose/configuration.ts';
import { workloadsOf } from '../diagnose/workloads/pod-template.ts';
import type { ChangeObservation } from '../observation.ts';
import { toObservations } from './change-observations.ts';

/** How many writes are searched for one that changed more than the status. */
const maxVersions = 12;
/** If nothing shows when a workload last worked, this much of its history counts. */
const recentMs = 60 * 60_000;

const generatedField = /pod-template-hash|restartedAt|\$patch|^spec\.template\.metadata\.annotations$/;
const generatedAnnotation = /^(?:kubectl|deployment|pv|volume)\.[\w.]*kubernetes\.io\/|^deprecated\.daemonset\./;

const timeOf = (stamp: string | undefined) => Date.parse(stamp ?? '') || 0;

/** What users write: everything but the status and the metadata, except for labels and annotations. */
function desiredState({ apiVersion, kind, metadata, status, ...fields }: KubeObject & { status?: unknown }) {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([name]) => !generatedAnnotation.test(name));
  return { ...fields, metadata: { labels: metadata.labels ?? {}, annotations: Object.fromEntries(annotations) } };
}

function editedAt({ metadata }: KubeObject): number {
  const edits = (metadata.managedFields ?? []).filter(({ subresource }) => subresource !== 'status');
  return Math.max(0, ...edits.map(({ time }) => timeOf(time)));
}

/** The object's last edit, from etcd's history. Empty if it has never been edited, or that history is gone. */
async function lastEdit(reader: ClusterReader, object: KubeObject): Promise<ChangeObservation[]> {
  let version = object;
  for (let i = 0; i < maxVersions; i++) {
    const previous = await reader.previousVersion(version);
    if (!previous) break;
    const changes = fieldChanges(desiredState(previous), desiredState(version));
    if (changes.length > 0) {
      return withRevisions(reader, object, toObservations(object, changes, editedAt(version) || undefined));
    }
    version = previous;
  }
  return [];
}

/** The last edit of each object that was edited after `since`. */
export async function recentChanges(
  reader: ClusterReader,
  objects: readonly KubeObject[],
  since = reader.now - recentMs,
): Promise<ChangeObservation[]> {
  const edited = objects.filter((object) => editedAt(object) >= since);
  return (await Promise.all(edited.map((object) => lastEdit(reader, object)))).flat();
}

interface Revision {
  number: number;
  /** The value of the label that ties its pods to it. */
  hashes: (string | undefined)[];
  template: PodTemplateSpec | undefined;
  created: number;
}

const hashOf = ({ metadata }: KubeObject) =>
  metadata.labels?.['pod-template-hash'] ?? metadata.labels?.['controller-revision-hash'];

/** Newest first. */
async function revisionsOf(reader: ClusterReader, workload: KubeObject): Promise<Revision[]> {
  const kind = qualifiedKind(workload) === 'Deployment' ? 'ReplicaSet' : 'ControllerRevision';
  const all = await reader.list<ReplicaSet & ControllerRevision>(kind, workload.metadata.namespace);
  const revisions = ownedBy(all, workload).map((each) => ({
    number: each.revision ?? Number(each.metadata.annotations?.['deployment.kubernetes.io/revision']),
    hashes: [hashOf(each), each.metadata.name],
    template: (each.spec ?? (each.data as ReplicaSet | undefined)?.spec)?.template,
    created: timeOf(each.metadata.creationTimestamp),
  }));
  return revisions.sort((a, b) => b.number - a.number);
}

/** Ties the last edit of a workload's pod template to its two newest revisions, once it has been rolled out. */
async function withRevisions(reader: ClusterReader, object: KubeObject, edits: ChangeObservation[]) {
  const isOfTemplate = ({ path }: ChangeObservation) => path.startsWith('spec.template');
  const [newest, previous] = edits.some(isOfTemplate) ? await revisionsOf(reader, object) : [];
  if (!newest || !previous) return edits;
  const pending = fieldChanges(newest.template, (object as ReplicaSet).spec?.template, 'spec.template');
  if (pending.some(({ path }) => !generatedField.test(path))) return edits;
  const revisions = [previous.number, newest.number] as const;
  return edits.map((each) => (isOfTemplate(each) ? { ...each, revisions } : each));
}

/** Compares the pod's revision with the newest earlier one that has a ready pod, or else with the one before it. */
async function templateEdits(reader: ClusterReader, pod: Pod, workload: KubeObject, ready: readonly Pod[]) {
  const revisions = await revisionsOf(reader, workload);
  const isOf = (each: Pod, { hashes }: Revision) => hashes.includes(hashOf(each) ?? '');
  const own = revisions.find((revision) => isOf(pod, revision));
  if (!own || ready.some((each) => isOf(each, own))) return [];

  const differences = ({ template }: Revision) =>
    fieldChanges(template, own.template, 'spec.template').filter(({ path }) => !generatedField.test(path));
  const earlier = revisions.filter(({ number }) => number < own.number);
  const working = earlier.find((revision) => ready.some((each) => isOf(each, revision)));
  const baseline = working ?? earlier.find((revision) => differences(revision).length > 0);
  if (!baseline) return [];
  // After a rollback, the revision is older than the change that brought it back.
  const time = own.created >= baseline.created ? own.created : undefined;
  const compared = [baseline.number, own.number] as const;
  return toObservations(workload, differences(baseline), time).map((each) => ({ ...each, revisions: compared }));
}

async function configurationOf(reader: ClusterReader, pod: Pod): Promise<KubeObject[]> {
  const used: KubeObject[] = [];
  for (const kind of ['ConfigMap', 'Secret'] as const) {
    const sources = await reader.list(kind, pod.metadata.namespace);
    used.push(...sources.filter(({ metadata }) => howRead(pod, kind, metadata.name)));
  }
  return used;
}

/** What changed since a pod of the same workload last started and became ready, or else recently. */
export async function podChanges(reader: ClusterReader, pod: Pod): Promise<ChangeObservation[]> {
  const workload = (await workloadsOf(reader, pod)).at(-1);
  const siblings = workload ? await podsOf(reader, workload) : [];
  const ready = siblings.filter((each) => each.metadata.uid !== pod.metadata.uid && isReady(each));
  const lastWorked = Math.max(0, ...ready.map(({ status }) => timeOf(status?.startTime))) || undefined;

  const template = workload ? await templateEdits(reader, pod, workload, ready) : [];
  const hasRevisions = workload && !/Job$/.test(qualifiedKind(workload));
  const edited = [...(workload && !hasRevisions ? [workload] : []), ...(await configurationOf(reader, pod))];
  return [...template, ...(await recentChanges(reader, edited, lastWorked))];
}
