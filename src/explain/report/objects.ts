// The parts of a report about a cluster's objects.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Pod, Secret } from '../../kubernetes/api/generated/types.ts';
import { type ClusterReader, type KubeObject, keyOf, ownersOf } from '../cluster-reader.ts';
import { podChanges, recentChanges } from '../evidence/changes.ts';
import type { Masks } from '../masking/masks.ts';
import { type ChangeObservation, field } from '../observation.ts';
import { commandFor } from '../observation-text.ts';
import { eventParts, inventoryPart, schedulingPart } from './cluster.ts';
import { manifestOf, podTemplateOf, withoutTemplate } from './manifest.ts';
import { type Part, scopeFlag, titleOf } from './part.ts';
import { inspectionParts, logParts } from './pods.ts';
import type { Related } from './related.ts';

const inventoryRank = 3;
const maxNamespaces = 3;

async function manifestPart(reader: ClusterReader, { object, rank }: Related): Promise<Part> {
  const key = keyOf(object);
  const command = commandFor(field(key, '', undefined));
  const part = { section: 'Manifests', rank, command, content: manifestOf(object) } as const;
  const owner = object.kind === 'Pod' ? (await ownersOf(reader, object)).at(-1) : undefined;
  const template = owner && podTemplateOf(manifestOf(owner));
  if (!owner || !template) return { ...part, title: titleOf(key) };
  const title = `${titleOf(key)}, without what equals the pod template of ${titleOf(keyOf(owner))}`;
  return { ...part, title, content: withoutTemplate(part.content, template) };
}

function secretPart(secret: Secret, rank: number, masks: Masks): Part {
  const { data = {}, metadata } = secret;
  const described = Object.entries(data).map(([key, value]) => [key, masks.describe(value)]);
  return {
    section: 'Manifests',
    rank,
    title: `Secret ${metadata.name}, without its values`,
    command: `kubectl describe secret ${shellQuote(metadata.name)}${scopeFlag(metadata.namespace)}`,
    isSummary: true,
    content: { ...manifestOf({ ...secret, data: undefined } as Secret), data: Object.fromEntries(described) },
  };
}

/** Separate from the others, because the masks depend on those. */
export const secretParts = (related: readonly Related[], masks: Masks): Part[] =>
  related.flatMap(({ object, rank }) => (object.kind === 'Secret' ? secretPart(object as Secret, rank, masks) : []));

async function partsAbout(reader: ClusterReader, related: Related): Promise<Part[]> {
  const { object, rank, isInfrastructure } = related;
  if (object.kind === 'Secret') return [];
  const manifest = await manifestPart(reader, related);
  if (object.kind !== 'Pod') return [manifest];
  const logs = await logParts(reader, object as Pod, isInfrastructure ? rank + inventoryRank : rank);
  return isInfrastructure ? logs : [manifest, ...logs, ...(await inspectionParts(reader, object as Pod, rank + 1))];
}

function isAboutScheduling({ object }: Related): boolean {
  if (object.kind === 'DaemonSet') return true;
  const { spec, status } = object as Pod;
  return object.kind === 'Pod' && (!spec.nodeName || status?.reason !== undefined);
}

function namespaceOf({ kind, metadata }: KubeObject): string | undefined {
  return kind === 'Namespace' ? metadata.name : metadata.namespace;
}

/** `namespaces` are listed even if no related object is in them. */
export async function objectParts(
  reader: ClusterReader,
  related: readonly Related[],
  namespaces: readonly string[],
): Promise<Part[]> {
  const parts = (await Promise.all(related.map((each) => partsAbout(reader, each)))).flat();
  parts.push(...(await eventParts(reader, related)));

  const own = related.filter(({ isInfrastructure }) => !isInfrastructure);
  const listed = new Set([...own.flatMap(({ object }) => namespaceOf(object) ?? []), ...namespaces]);
  for (const namespace of [...listed].slice(0, maxNamespaces)) {
    parts.push(...(await inventoryPart(reader, namespace, inventoryRank)));
  }

  const involves = (kind: string) => own.some(({ object }) => object.kind === kind);
  const clusterKinds: string[] = [];
  if (own.length === 0 || involves('Node') || own.some(isAboutScheduling)) clusterKinds.push('Node');
  if (own.length === 0 || involves('Namespace') || involves('NetworkPolicy')) clusterKinds.push('Namespace');
  if (involves('PersistentVolumeClaim')) clusterKinds.push('StorageClass', 'PersistentVolume');
  if (involves('Ingress')) clusterKinds.push('IngressClass');
  parts.push(...(await inventoryPart(reader, undefined, inventoryRank, clusterKinds)));
  if (own.some(isAboutScheduling)) parts.push(await schedulingPart(reader, inventoryRank));
  return parts;
}

/** The changes of the related pods' templates and configuration, and the last edits of the other objects. */
export async function changesOf(reader: ClusterReader, related: readonly Related[]): Promise<ChangeObservation[]> {
  const objects = related.flatMap(({ object, isInfrastructure }) => (isInfrastructure ? [] : object));
  const pods = objects.filter(({ kind }) => kind === 'Pod') as Pod[];
  const others = objects.filter(({ kind }) => kind !== 'Pod');
  const changes = await Promise.all([...pods.map((pod) => podChanges(reader, pod)), recentChanges(reader, others)]);
  return changes.flat();
}
