// Corrects a pod template's references to a ConfigMap, a Secret, a PersistentVolumeClaim or a key.

import type { Json } from '../../../base/env/env.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Container, EnvVar, Pod, PodSpec, Volume } from '../../../kubernetes/api/generated/types.ts';
import { type Edit, patchOf } from '../../causes/edit.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import type { ObjectKey } from '../../explanation.ts';
import { templateOf } from '../workloads/pod-template.ts';
import { editableWorkloadOf } from './container-edit.ts';

/** With a `key`, that key of the source was meant to be `meant`. Otherwise its name was. */
interface Typo {
  source: ObjectKey;
  key?: string;
  meant: string;
}

/** The field that refers to each kind, by where the reference is. */
const referenceFields: Record<string, Record<'env' | 'envFrom' | 'projection', string>> = {
  ConfigMap: { env: 'configMapKeyRef', envFrom: 'configMapRef', projection: 'configMap' },
  Secret: { env: 'secretKeyRef', envFrom: 'secretRef', projection: 'secret' },
};

/** A copy of `holder` with the typo corrected, if its `field` has it. */
function corrected<T extends object>(holder: T, field: string | undefined, typo: Typo, nameField = 'name'): T {
  const reference = field ? (holder as Record<string, Record<string, unknown> | undefined>)[field] : undefined;
  if (!field || reference?.[nameField] !== typo.source.name) return holder;
  if (typo.key === undefined) return { ...holder, [field]: { ...reference, [nameField]: typo.meant } };
  return reference.key === typo.key ? { ...holder, [field]: { ...reference, key: typo.meant } } : holder;
}

/** For a list that a patch merges by name: the items that change. */
function changedItems<T>(items: readonly T[] | undefined, correct: (item: T) => T): T[] | undefined {
  const changed = items?.map(correct).filter((each, index) => !deepEqual(each, items[index]));
  return changed?.length ? changed : undefined;
}

function correctedVolume(volume: Volume, typo: Typo): Volume {
  const { kind } = typo.source;
  if (kind === 'PersistentVolumeClaim') return corrected(volume, 'persistentVolumeClaim', typo, 'claimName');
  const field = referenceFields[kind]?.projection;
  const sources = volume.projected?.sources?.map((each) => corrected(each, field, typo));
  if (sources) return { ...volume, projected: { ...volume.projected, sources } };
  return corrected(volume, field, typo, kind === 'Secret' ? 'secretName' : 'name');
}

function containerPatches(containers: readonly Container[] = [], typo: Typo) {
  const fields = referenceFields[typo.source.kind];
  const correctVariable = (each: EnvVar) =>
    each.valueFrom ? { ...each, valueFrom: corrected(each.valueFrom, fields?.env, typo) } : each;
  const patches = containers.flatMap(({ name, env, envFrom }) => {
    const variables = changedItems(env, correctVariable);
    // A patch replaces this list as a whole.
    const sources = envFrom?.map((each) => corrected(each, fields?.envFrom, typo));
    const hasNewSources = !deepEqual(sources, envFrom);
    if (!variables && !hasNewSources) return [];
    return { name, ...(variables && { env: variables }), ...(hasNewSources && { envFrom: sources }) };
  });
  return patches.length > 0 ? patches : undefined;
}

function specPatch({ containers, initContainers, volumes }: PodSpec, typo: Typo) {
  const lists = Object.entries({
    containers: containerPatches(containers, typo),
    initContainers: containerPatches(initContainers, typo),
    volumes: changedItems(volumes, (each) => correctedVolume(each, typo)),
  }).filter(([, items]) => items);
  return lists.length > 0 ? (Object.fromEntries(lists) as unknown as Json) : undefined;
}

/** Corrects every occurrence in the template. Undefined if nothing was meant, or no patch would reach the pod. */
export async function referenceEdit(
  reader: ClusterReader,
  pod: Pod,
  { meant, ...reference }: Omit<Typo, 'meant'> & { meant: string | undefined },
): Promise<Edit | undefined> {
  if (!meant) return undefined;
  const owner = await editableWorkloadOf(reader, pod);
  const template = owner && templateOf(owner);
  const spec = template && specPatch(template, { ...reference, meant });
  return owner && spec ? patchOf(keyOf(owner), { spec: { template: { spec } } }) : undefined;
}
