// Finds the field of a manifest that a step acts on, following owner references from the step's objects.

import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { at } from '../../../tools/kubectl/object.ts';
import type { FieldPath, Manifest } from '../../../tools/manifests/manifest.ts';
import type { KubeObject, ObjectKey } from '../../state/kube.ts';
import type { Activity, Write } from '../../views/objects/activity.ts';

type Read = (key: ObjectKey) => Promise<KubeObject | undefined>;

/** Owner references can form a cycle. */
const maxOwners = 8;
const maxExaminedObjects = 10;

/** Candidate fields, the most specific first. They are relative to the spec. */
const templates = ['jobTemplate.spec.template', 'template'];
const podCounts = ['replicas', 'parallelism', 'completions', ...templates];
const placement = [
  'nodeSelector',
  'affinity',
  'topologySpreadConstraints',
  'tolerations',
  'containers.0.resources.requests',
];
const fieldsByDependent: Record<string, string[]> = {
  Pod: podCounts,
  ReplicaSet: templates,
  ControllerRevision: templates,
  Job: ['schedule'],
  PersistentVolumeClaim: ['volumeClaimTemplates'],
  PersistentVolume: ['storageClassName', 'resources'],
  EndpointSlice: ['selector'],
  Endpoints: ['selector'],
};

const inSpec = (fields: string[]) => fields.map((field) => `spec.${field}`);
const inPodSpec = (fields: string[]) =>
  inSpec([...fields, 'containers'].flatMap((field) => [field, ...templates.map((each) => `${each}.spec.${field}`)]));

/** Text in brackets, which is captured, or a name between dots. */
const fieldSegment = /\[([^\]]*)\]|[^.[]+/g;

/** The index of the item with this name, or else of the first that has it as any of its values. */
function indexOfItem(items: unknown[], value: string): number {
  const named = items.findIndex((item) => at(item, 'name') === value);
  if (named >= 0) return named;
  return items.findIndex((item) =>
    Object.values(item ?? {})
      .map(String)
      .includes(value),
  );
}

/**
 * Resolves "containers[web].image" in an object, if it has that field. Brackets hold a key, or a value of a list item.
 */
function resolve(object: unknown, field: string): FieldPath | undefined {
  const path: (string | number)[] = [];
  for (const [segment, bracketed] of field.matchAll(fieldSegment)) {
    const parent = at(object, ...path);
    if (!Array.isArray(parent)) path.push(bracketed ?? segment);
    else if (bracketed === undefined) path.push(Number(segment));
    else path.push(indexOfItem(parent, bracketed));
  }
  return at(object, ...path) === undefined ? undefined : path;
}

/** The fields that the scheduler, the kubelet and kube-proxy act on. */
function nodeFields({ gate, intents: [intent] = [] }: Activity['decision']): string[] {
  if (gate === 'sync proxy') return ['spec.ports'];
  if (['schedule', 'schedule failed', 'bind'].includes(gate)) return inPodSpec(placement);
  const containerField = (name: string, field: string) =>
    inPodSpec(['containers', 'initContainers'].map((list) => `${list}[${name}].${field}`));
  if (intent?.type === 'probe') return containerField(intent.container, `${intent.probe}Probe`);
  if (intent && 'image' in intent) return containerField(intent.image, 'image');
  return intent && 'container' in intent ? containerField(intent.container, 'name') : [];
}

/** The fields of an owner's manifest that explain a write to a dependent. */
function causesOf({ kind, verb, field, name, source }: Write, owner: KubeObject): string[] {
  if (!source || source.kind === kind) return [];
  if (verb === 'update' && field === 'spec.replicas')
    return inSpec(['replicas', 'metrics', 'targetCPUUtilizationPercentage']);
  if (verb === 'update' && kind === 'Pod') return ['spec.selector'];
  if (verb === 'delete' && kind === 'Pod' && source.kind === 'StatefulSet') {
    const index = Number(name?.split('-').at(-1)) - Number(at(owner, 'spec', 'ordinals', 'start') ?? 0);
    if (index < Number(at(owner, 'spec', 'replicas') ?? 1)) return inSpec(templates);
  }
  if (verb === 'delete' && kind !== 'Pod') return inSpec(['revisionHistoryLimit']);
  return inSpec(fieldsByDependent[kind] ?? []);
}

/** Yields `metadata.name` if the step concerns a manifest but none of its fields in particular. */
export async function activeField(
  { decision, reads, writes }: Activity,
  manifests: readonly Manifest[],
  defaultNamespace: string,
  read: Read,
): Promise<{ manifest: Manifest; path: FieldPath } | undefined> {
  const manifestOf = ({ kind, namespace, name }: ObjectKey) =>
    manifests.find(
      ({ object }) =>
        qualifiedKind(object) === kind &&
        object.metadata.name === name &&
        (!namespace || namespace === (object.metadata.namespace || defaultNamespace)),
    );

  async function owningManifest(key: ObjectKey | undefined, depth = 0): Promise<Manifest | undefined> {
    if (!key?.name || depth > maxOwners) return undefined;
    const manifest = manifestOf(key);
    if (manifest) return manifest;
    const owners = (await read(key))?.metadata.ownerReferences ?? [];
    const owner = owners.find(({ controller }) => controller) ?? owners[0];
    return owningManifest(
      owner && { kind: qualifiedKind(owner), namespace: key.namespace, name: owner.name },
      depth + 1,
    );
  }

  const candidates: [Manifest, string[]][] = [];
  for (const write of writes.slice(0, maxExaminedObjects)) {
    const target = { ...write, name: write.name ?? '' };
    const written = manifestOf(target);
    if (written && write.field && !write.field.startsWith('status'))
      candidates.push([written, [write.field, ...(write.others ?? [])]]);
    const owner = (await owningManifest(write.source)) ?? (await owningManifest(target));
    if (owner) candidates.push([owner, [...nodeFields(decision), ...causesOf(write, owner.object)]]);
  }
  for (const key of reads.slice(0, maxExaminedObjects)) {
    const owner = await owningManifest(key);
    if (owner) candidates.push([owner, nodeFields(decision)]);
  }
  for (const [manifest, fields] of candidates) {
    const path = fields.map((field) => resolve(manifest.object, field)).find(Boolean);
    if (path) return { manifest, path };
  }
  return candidates[0] && { manifest: candidates[0][0], path: ['metadata', 'name'] };
}
