// Builds CustomResourceDefinitions from a compact notation for structural schemas.

import type { JSONSchemaProps } from '../../kubernetes/api/generated/types.ts';
import { customResourceDefinitions, groupResource, type Resource } from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';
import { manifest } from './manifests.ts';

export type Schema = JSONSchemaProps;

/** A description, or any schema keywords. `rules` are CEL validations. */
type Keywords = string | (Schema & { rules?: [rule: string, message: string][] });

function extend(base: Schema, keywords: Keywords = {}): Schema {
  if (typeof keywords === 'string') return { ...base, description: keywords };
  const { rules, ...rest } = keywords;
  const validations = rules && [
    ...(base['x-kubernetes-validations'] ?? []),
    ...rules.map(([rule, message]) => ({ rule, message })),
  ];
  return { ...base, ...rest, ...(validations && { 'x-kubernetes-validations': validations }) };
}

const scalar = (base: Schema) => (keywords?: Keywords) => extend(base, keywords);

export const schema = {
  extend,
  string: scalar({ type: 'string' }),
  boolean: scalar({ type: 'boolean' }),
  int32: scalar({ type: 'integer', format: 'int32' }),
  int64: scalar({ type: 'integer', format: 'int64' }),
  /** An object whose fields are neither validated nor pruned. */
  anyObject: scalar({ type: 'object', 'x-kubernetes-preserve-unknown-fields': true }),
  enum: (values: string[], keywords?: Keywords) => extend({ type: 'string', enum: values }, keywords),
  array: (items: Schema, keywords?: Keywords) => extend({ type: 'array', items }, keywords),
  /** A list whose items are identified by `keys`. */
  listMap: (keys: string[], items: Schema, keywords?: Keywords) =>
    extend({ type: 'array', items, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': keys }, keywords),
  map: (values: Schema, keywords?: Keywords) => extend({ type: 'object', additionalProperties: values }, keywords),
  /** A field whose name ends in `!` is required. */
  object(fields: Record<string, Schema>, keywords?: Keywords): Schema {
    const required = Object.keys(fields).flatMap((name) => (name.endsWith('!') ? name.slice(0, -1) : []));
    const properties = Object.fromEntries(
      Object.entries(fields).map(([name, field]) => [name.replace(/!$/, ''), field]),
    );
    return extend({ type: 'object', properties, ...(required.length > 0 && { required }) }, keywords);
  },
};

export type Column = [name: string, jsonPath: string, type?: string, priority?: number];

interface Definition {
  /** The root object, without apiVersion, kind and metadata. A `status` field gets the status subresource. */
  schema: Schema;
  shortNames?: string[];
  categories?: string[];
  columns?: Column[];
  /** The served versions, all with the same schema. Default: the resource's. */
  versions?: string[];
  /** Default: the resource's. Upstream's CRD can be applied over ours only if it also has this version. */
  storageVersion?: string;
  annotations?: Record<string, string>;
}

export function crdManifest(of: Resource, definition: Definition): Manifest {
  const { schema: root, shortNames, categories, columns, annotations } = definition;
  const { versions = [of.version], storageVersion = of.version } = definition;
  const { group, kind, resource: plural } = of;
  const properties = {
    apiVersion: schema.string(),
    kind: schema.string(),
    metadata: { type: 'object' },
    ...root.properties,
  };
  return manifest(customResourceDefinitions, {
    metadata: { name: groupResource(of), annotations },
    spec: {
      group,
      scope: of.namespaced ? 'Namespaced' : 'Cluster',
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase(), shortNames, categories },
      versions: versions.map((name) => ({
        name,
        served: true,
        storage: name === storageVersion,
        schema: { openAPIV3Schema: { ...root, properties } },
        additionalPrinterColumns: columns?.map(([name, jsonPath, type = 'string', priority]) => ({
          name,
          jsonPath,
          type,
          priority,
        })),
        ...('status' in properties && { subresources: { status: {} } }),
      })),
    },
  });
}
