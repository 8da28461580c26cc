// The kinds that a condition can name, with their schemas: built-in ones, those of add-ons, and those of CRDs.

import { addons } from '../../addons/registry.ts';
import type { CustomResourceDefinition } from '../../kubernetes/api/generated/types.ts';
import { openApiV3 } from '../../kubernetes/api/openapi/openapi-v3.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import type { Resource } from '../../tools/kubectl/rest/discovery.ts';
import { type Document, findKind, type Schema, SchemaNode } from '../../tools/kubectl/rest/openapi.ts';

export interface KnownKind extends Resource {
  /** Absent if only its names are known. */
  schema?: () => SchemaNode | undefined;
  /** A learner may still change the CRD of a custom kind. */
  origin: 'built-in' | 'add-on' | 'custom';
}

const documents = new Map<string, Document>();

function documentOf(group: string, version: string): Document {
  const key = `${group}/${version}`;
  if (!documents.has(key)) documents.set(key, openApiV3(group, version) as Document);
  return documents.get(key)!;
}

function named(group: string, kind: string, plural: string, shortNames: readonly string[] = []): Resource {
  const names = { group, kind, name: plural, singular: kind.toLowerCase(), shortNames: [...shortNames] };
  return { ...names, version: '', namespaced: true, verbs: [], categories: [], subresources: [] };
}

export const builtInKinds = resources.map(
  ({ group, version, kind, plural, shortNames }): KnownKind => ({
    ...named(group, kind, plural, shortNames),
    version,
    origin: 'built-in',
    schema: () => findKind(documentOf(group, version), { group, version, kind }),
  }),
);

/** They exist only while something serves them. */
export const addonKinds = [
  ...addons
    .flatMap(({ kinds = {} }) => Object.entries(kinds))
    .flatMap(([group, kinds]) => kinds.map(([kind, plural, ...short]) => named(group, kind, plural, short))),
  named('metrics.k8s.io', 'PodMetrics', 'pods'),
  named('metrics.k8s.io', 'NodeMetrics', 'nodes'),
].map((resource): KnownKind => ({ ...resource, origin: 'add-on' }));

/** Every object has these fields, whatever its CRD declares. */
function withObjectFields(root: Schema): SchemaNode {
  const metadata = { $ref: '#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta' };
  const properties = { ...root.properties, apiVersion: { type: 'string' }, kind: { type: 'string' }, metadata };
  return new SchemaNode(documentOf('', 'v1'), { ...root, properties });
}

/** One for each version, if `object` is a CRD. It may come from a file that is incomplete on purpose. */
export function kindsDefinedBy(object: { kind?: string }): KnownKind[] {
  if (object.kind !== 'CustomResourceDefinition') return [];
  const { group, names, versions } = (object as Partial<CustomResourceDefinition>).spec ?? {};
  if (typeof group !== 'string' || typeof names?.kind !== 'string' || !Array.isArray(versions)) return [];
  const shortNames = Array.isArray(names.shortNames) ? names.shortNames : [];
  const origin = addonKinds.some((each) => each.group === group) ? 'add-on' : 'custom';
  return versions.map((version) => ({
    ...named(group, names.kind, names.plural, shortNames),
    ...(names.singular && { singular: names.singular }),
    version: version?.name,
    origin,
    schema: () => withObjectFields((version?.schema?.openAPIV3Schema ?? {}) as Schema),
  }));
}
