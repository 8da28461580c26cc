// Where a pod's spec comes from, and whether that template has changed since the pod was created.

import { fieldChanges } from '../../../base/lib/field-changes.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type {
  ControllerRevision,
  CronJob,
  Pod,
  PodSpec,
  PodTemplateSpec,
} from '../../../kubernetes/api/generated/types.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { type ClusterReader, type KubeObject, ownedBy, ownersOf } from '../../cluster-reader.ts';
import { toObservations } from '../../evidence/change-observations.ts';
import { code } from '../../explanation.ts';
import type { ChangedField } from './replacement-causes.ts';

/** The fields that the workload kinds share, and those that decide when their pods are replaced. */
export interface Workload extends KubeObject {
  spec: {
    template?: PodTemplateSpec;
    jobTemplate?: CronJob['spec']['jobTemplate'];
    paused?: boolean;
    serviceName?: string;
    ordinals?: { start?: number };
    updateStrategy?: { type?: string; rollingUpdate?: { partition?: number } };
  };
}

const builtIn = /^(?:Deployment|ReplicaSet|ReplicationController|StatefulSet|DaemonSet|Job|CronJob)$/;
/** As for a pod's ReplicaSet and its Deployment. */
const maxWorkloadDepth = 2;

/** The owners of an object up to the first that is not a built-in workload, nearest first. */
export async function workloadsOf(reader: ClusterReader, object: KubeObject): Promise<Workload[]> {
  const owners = await ownersOf(reader, object, maxWorkloadDepth);
  const end = owners.findIndex((owner) => !builtIn.test(qualifiedKind(owner)));
  return owners.slice(0, end < 0 ? undefined : end) as Workload[];
}

export const titleOf = ({ kind, metadata }: KubeObject): string => `${kind} ${code(metadata.name)}`;

export const templateOf = ({ spec }: Workload) => (spec.jobTemplate?.spec?.template ?? spec.template)?.spec;

const allContainers = ({ containers, initContainers = [] }: PodSpec) => [...containers, ...initContainers];

const imagesAndCommands = (spec: PodSpec, names: readonly string[]) => ({
  containers: names.map((name) => {
    const { image, command, args } = allContainers(spec).find((each) => each.name === name) ?? {};
    return { name, image, command, args };
  }),
});

/** The fields that differ. `field` is empty for a pod spec or container. */
function changedFields(before: unknown, after: unknown, field = ''): ChangedField[] {
  if (semanticEqual(before, after)) return [];
  if (field === 'image' && typeof after === 'string') return [{ field, image: after }];
  if (/containers$/i.test(field) && Array.isArray(before) && Array.isArray(after) && before.length === after.length) {
    return after.flatMap((each, i) => changedFields(before[i], each));
  }
  if (field || !isObject(before) || !isObject(after)) return [{ field }];
  return Object.keys({ ...before, ...after }).flatMap((key) => changedFields(before[key], after[key], key));
}

async function revisionOf(reader: ClusterReader, pod: Pod, owner: Workload): Promise<PodSpec | undefined> {
  const hash = pod.metadata.labels?.['controller-revision-hash'];
  if (!hash) return undefined;
  const revisions = await reader.list<ControllerRevision>('ControllerRevision', pod.metadata.namespace);
  const revision = ownedBy(revisions, owner).find(
    ({ metadata }) => metadata.name === hash || metadata.labels?.['controller-revision-hash'] === hash,
  );
  return (revision?.data as Workload | undefined)?.spec?.template?.spec;
}

/** The template that the pod was created from, and the outermost owner's current one. */
async function comparableTemplates(reader: ClusterReader, pod: Pod, owners: readonly Workload[]): Promise<object[]> {
  const [nearest, outer] = owners;
  const current = nearest && templateOf(outer ?? nearest);
  if (!nearest || !current) return [];
  const original = outer ? templateOf(nearest) : await revisionOf(reader, pod, nearest);
  if (original) return [original, current];
  const wasNeverEdited = (nearest.metadata.generation ?? 1) === 1;
  if (wasNeverEdited) return [];
  // A ReplicaSet keeps no history, and admission adds to a pod, so only fields that it normally leaves alone are
  // compared.
  const names = allContainers(current).map(({ name }) => name);
  return [imagesAndCommands(pod.spec, names), imagesAndCommands(current, names)];
}

/** How the outermost owner's template differs from the one that the pod was created from, if it does. */
export async function templateChanges(reader: ClusterReader, pod: Pod, owners: readonly Workload[]) {
  const [original, current] = await comparableTemplates(reader, pod, owners);
  const fields = changedFields(original, current);
  const owner = owners.at(-1);
  if (!owner || fields.length === 0) return undefined;
  const path = owner.kind === 'CronJob' ? 'spec.jobTemplate.spec.template.spec' : 'spec.template.spec';
  return { fields, evidence: toObservations(owner, fieldChanges(original, current, path)) };
}
