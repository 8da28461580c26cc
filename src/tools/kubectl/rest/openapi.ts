// The server's OpenAPI v3 documents, read one group at a time: for `explain`, and for the merge keys of apply.

import type { KubectlIo } from '../io.ts';
import type { ApiClient } from './client.ts';

interface GroupVersionKind {
  group: string;
  version: string;
  kind: string;
}

export interface Schema {
  type?: string;
  format?: string;
  description?: string;
  properties?: { [name: string]: Schema };
  items?: Schema;
  additionalProperties?: Schema | boolean;
  allOf?: Schema[];
  required?: string[];
  enum?: unknown[];
  default?: unknown;
  $ref?: string;
  oneOf?: Schema[];
  'x-kubernetes-group-version-kind'?: GroupVersionKind[];
  'x-kubernetes-patch-merge-key'?: string;
  'x-kubernetes-patch-strategy'?: string;
  'x-kubernetes-embedded-resource'?: boolean;
  'x-kubernetes-int-or-string'?: boolean;
  'x-kubernetes-preserve-unknown-fields'?: boolean;
}

export interface Document {
  components?: { schemas?: { [name: string]: Schema } };
}

const cache = new WeakMap<KubectlIo['fetch'], Map<string, { url: string; document: Document }>>();

/** Limits a chain of references, which could be circular. */
const maxReferenceDepth = 8;

/** Turns "io.k8s.api.core.v1.Container" into "Container". */
const shortTypeName = (qualifiedName: string) => qualifiedName.slice(qualifiedName.lastIndexOf('.') + 1);

/** OpenAPI 3.0 ignores the siblings of `$ref`, so a property with fields of its own wraps its reference in `allOf`. */
function referenceOf({ $ref, allOf }: Schema): string | undefined {
  const wrapped = allOf?.length === 1 ? allOf[0] : undefined;
  return $ref ?? wrapped?.$ref;
}

/** Merges a schema with the types that it refers to. Its own fields take precedence. */
function resolveReferences(document: Document, schema: Schema) {
  let merged = schema;
  let typeName: string | undefined;
  let typeDescription = '';
  for (let depth = 0; depth < maxReferenceDepth; depth++) {
    const reference = referenceOf(merged);
    if (!reference) break;
    const qualifiedName = reference.slice(reference.lastIndexOf('/') + 1);
    typeName = shortTypeName(qualifiedName);
    const target = document.components?.schemas?.[qualifiedName];
    if (!target) break;

    typeDescription = target.description ?? '';
    const { $ref: _ref, allOf: _allOf, ...ownFields } = merged;
    merged = { ...target, ...ownFields, description: ownFields.description ?? typeDescription };
  }
  return { schema: merged, typeName, typeDescription };
}

/** A schema with the document its references point into. */
export class SchemaNode {
  readonly schema: Schema;
  readonly #document: Document;
  /** The name of the referenced type, such as "Container", if any. */
  readonly typeName: string | undefined;
  /** The description of the referenced type. */
  readonly typeDescription: string;

  constructor(document: Document, schema: Schema, typeName?: string) {
    this.#document = document;
    const resolved = resolveReferences(document, schema);
    this.schema = resolved.schema;
    this.typeName = resolved.typeName ?? typeName;
    this.typeDescription = resolved.typeDescription;
  }
  property(name: string): SchemaNode | undefined {
    const { properties = {} } = this.schema;
    const property = Object.hasOwn(properties, name) && properties[name];
    if (property) return new SchemaNode(this.#document, property);
    return this.values();
  }
  /** The items of an array. */
  items(): SchemaNode | undefined {
    return this.schema.items && new SchemaNode(this.#document, this.schema.items);
  }
  /** The values of a map. */
  values(): SchemaNode | undefined {
    const values = this.schema.additionalProperties;
    return typeof values === 'object' ? new SchemaNode(this.#document, values) : undefined;
  }
  /** The property's description or, if it has none, that of the type that it refers to. */
  description(): string {
    return this.schema.description ?? '';
  }
  get mergeKey(): string | undefined {
    return this.schema['x-kubernetes-patch-merge-key'];
  }
  get strategies(): string[] {
    return this.schema['x-kubernetes-patch-strategy']?.split(',') ?? [];
  }
}

/** The schema of a kind, or undefined when the server publishes none. */
export async function schemaOf(
  io: KubectlIo,
  client: ApiClient,
  gvk: GroupVersionKind,
): Promise<SchemaNode | undefined> {
  const documents = cache.get(io.fetch) ?? new Map<string, { url: string; document: Document }>();
  cache.set(io.fetch, documents);
  const key = gvk.group ? `apis/${gvk.group}/${gvk.version}` : `api/${gvk.version}`;
  const index = await client
    .json<{ paths: { [path: string]: { serverRelativeURL: string } } }>('/openapi/v3')
    .catch(() => ({ paths: {} as { [path: string]: { serverRelativeURL: string } } }));
  const url = index.paths[key]?.serverRelativeURL;
  if (!url) return undefined;
  let known = documents.get(key);
  if (known?.url !== url) {
    known = { url, document: await client.json<Document>(url) };
    documents.set(key, known);
  }
  return findKind(known.document, gvk);
}

export function findKind(document: Document, gvk: GroupVersionKind): SchemaNode | undefined {
  for (const [name, schema] of Object.entries(document.components?.schemas ?? {})) {
    const describesKind = schema['x-kubernetes-group-version-kind']?.some(
      (each) => each.group === gvk.group && each.version === gvk.version && each.kind === gvk.kind,
    );
    if (describesKind) return new SchemaNode(document, schema, shortTypeName(name));
  }
  return undefined;
}
