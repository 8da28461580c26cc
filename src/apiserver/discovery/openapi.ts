// /openapi/v3: one document per group version, including CRDs. URLs contain a content hash so clients can cache them.

import type { JSONSchemaProps } from '../../api/generated/types.ts';
import { pathsOf } from '../../api/openapi/openapi-paths.ts';
import { type JsonSchema, loadDescriptions, openApiV3 } from '../../api/openapi/openapi-v3.ts';
import { loadModule } from '../../env/load-module.ts';
import { isObject } from '../../lib/is-object.ts';
import { getOrInsert } from '../../lib/maps.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { ResourceInfo } from '../registry/resource.ts';

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const scale = 'io.k8s.api.autoscaling.v1.Scale';

/** A non-cryptographic content hash based on FNV-1a: 64 bits, repeated to make 32 hex digits. */
export function fingerprint(text: string): string {
  let a = 0x811c9dc5;
  let b = 0x1b873593;
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    a = Math.imul(a ^ c, 0x01000193);
    b = Math.imul(b ^ c, 0x85ebca6b) ^ (a >>> 13);
  }
  return ((a >>> 0).toString(16).padStart(8, '0') + (b >>> 0).toString(16).padStart(8, '0')).repeat(2).toUpperCase();
}

interface Document {
  text: string;
  hash: string;
}

export class OpenApi {
  readonly #catalog: Catalog;
  #generation = -1;
  #documents = new Map<string, Promise<Document>>();
  #swagger: { generation: number; text: string; hash: string; protobuf(): Uint8Array<ArrayBuffer> } | undefined;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** The paths of all documents, such as "api/v1" and "apis/apps/v1". */
  #paths(): string[] {
    const out = new Set<string>();
    for (const { resource } of this.#catalog.all()) out.add(pathOf(resource));
    return [...out];
  }

  /** The index: /openapi/v3. */
  async index(): Promise<string> {
    const entries = await Promise.all(
      this.#paths().map(async (path) => {
        const document = (await this.document(path)) as Document;
        return [path, { serverRelativeURL: `/openapi/v3/${path}?hash=${document.hash}` }] as const;
      }),
    );
    return JSON.stringify({ paths: Object.fromEntries(entries) });
  }

  document(path: string): Promise<Document> | undefined {
    if (this.#generation !== this.#catalog.generation) {
      // Built-in documents never change, so they stay cached.
      for (const key of this.#documents.keys())
        if (this.#resources(key).some(({ custom }) => custom) || this.#resources(key).length === 0)
          this.#documents.delete(key);
      this.#generation = this.#catalog.generation;
    }
    let found = this.#documents.get(path);
    if (!found) {
      const resources = this.#resources(path);
      if (resources.length === 0) return undefined;
      found = this.#make(resources);
      this.#documents.set(path, found);
    }
    return found;
  }

  /** The v2 document, as JSON and protobuf. Built on demand and cached until the catalog changes. */
  async swagger(version: string): Promise<{ text: string; hash: string; protobuf(): Uint8Array<ArrayBuffer> }> {
    const { encodeOpenApiV2, openApiV2 } = await loadModule(() => import('./openapi-v2.ts'));
    const generation = this.#catalog.generation;
    if (this.#swagger?.generation !== generation) {
      const all = await Promise.all(this.#paths().map((path) => this.document(path) as Promise<Document>));
      const text = JSON.stringify(
        openApiV2(
          all.map((document) => JSON.parse(document.text) as JsonSchema),
          version,
        ),
      );
      let encoded: Uint8Array<ArrayBuffer> | undefined;
      const protobuf = () => {
        encoded ??= encodeOpenApiV2(JSON.parse(text) as JsonSchema);
        return encoded;
      };
      this.#swagger = { generation, text, hash: fingerprint(text), protobuf };
    }
    return this.#swagger;
  }

  #resources(path: string): ResourceInfo[] {
    return [...this.#catalog.all()].map(({ resource }) => resource).filter((resource) => pathOf(resource) === path);
  }

  #make(resources: ResourceInfo[]): Promise<Document> {
    if (resources.some(({ custom }) => custom)) return customDocument(resources).then(written);
    const { group, version } = resources[0] as ResourceInfo;
    const key = `${group}/${version}`;
    return getOrInsert(builtIn, key, () => loadDescriptions().then((all) => written(openApiV3(group, version, all))));
  }
}

/** Documents of built-in groups, shared by the API servers in one thread. */
const builtIn = new Map<string, Promise<Document>>();

function written(document: JsonSchema): Document {
  const text = JSON.stringify(document);
  return { text, hash: fingerprint(text) };
}

const pathOf = ({ group, version }: ResourceInfo) => (group === '' ? `api/${version}` : `apis/${group}/${version}`);

/** "stable.example.com" -> "com.example.stable" */
const reversed = (group: string) => group.split('.').reverse().join('.');

const objectProperties = {
  apiVersion: {
    type: 'string',
    description: 'APIVersion defines the versioned schema of this representation of an object.',
  },
  kind: {
    type: 'string',
    description: 'Kind is a string value representing the REST resource this object represents.',
  },
  metadata: {
    allOf: [{ $ref: `#/components/schemas/${meta}.ObjectMeta` }],
    description: "Standard object's metadata.",
  },
};

/** A CRD's schema with what its extensions imply written out, for clients that do not know them. */
function published({ example: _, externalDocs: __, ...schema }: JSONSchemaProps, isRoot = false): JsonSchema {
  const { properties, required } = schema;
  const out: JsonSchema = { ...schema };
  const embedded = schema['x-kubernetes-embedded-resource'];
  if (properties || embedded || isRoot)
    out['properties'] = {
      ...Object.fromEntries(Object.entries(properties ?? {}).map(([name, inner]) => [name, published(inner)])),
      ...((embedded || isRoot) && objectProperties),
    };
  for (const key of ['items', 'additionalProperties']) if (isObject(out[key])) out[key] = published(out[key]);
  // Schemas under `items` are stored unchecked, and `required: true` is a common mistake.
  const names = Array.isArray(required) ? required : [];
  out['required'] = embedded ? [...new Set([...names, 'kind', 'apiVersion'])] : names.length > 0 ? names : undefined;
  if (schema['x-kubernetes-int-or-string']) out['anyOf'] ??= [{ type: 'integer' }, { type: 'string' }];
  return out;
}

/** The built-in types that custom kinds refer to. Cached, because any change of a CRD rebuilds all custom documents. */
let sharedSchemas: Promise<[string, JsonSchema][]> | undefined;

async function customDocument(resources: ResourceInfo[]): Promise<JsonSchema> {
  sharedSchemas ??= loadDescriptions().then((all) => {
    const { components } = openApiV3('', 'v1', all) as { components: { schemas: Record<string, JsonSchema> } };
    return Object.entries(components.schemas).filter(([name]) => name.startsWith(meta) || name.startsWith(scale));
  });
  const schemas = Object.fromEntries(await sharedSchemas);
  const paths: Record<string, JsonSchema> = {};
  for (const resource of resources) {
    const { group, version, kind, schema, listKind } = resource;
    const name = `${reversed(group)}.${version}.${kind}`;
    const gvk = { group, version, kind };
    const fields = resource.selectableFields.map((fieldPath) => ({ fieldPath }));
    const selectable = fields.length > 0 && { 'x-kubernetes-selectable-fields': fields };
    schemas[name] = {
      ...published(schema ?? {}, true),
      type: 'object',
      'x-kubernetes-group-version-kind': [gvk],
      ...selectable,
    };
    schemas[`${reversed(group)}.${version}.${listKind}`] = {
      type: 'object',
      required: ['items'],
      properties: {
        apiVersion: { type: 'string' },
        kind: { type: 'string' },
        metadata: { allOf: [{ $ref: `#/components/schemas/${meta}.ListMeta` }] },
        items: { type: 'array', items: { $ref: `#/components/schemas/${name}` } },
      },
      'x-kubernetes-group-version-kind': [{ group, version, kind: listKind }],
      ...selectable,
    };
    const nameOf = (type: string) => {
      if (type === kind) return name;
      if (type === `${kind}List` || type === listKind) return `${reversed(group)}.${version}.${listKind}`;
      return type === 'Scale' ? scale : `${meta}.${type}`;
    };
    Object.assign(paths, pathsOf({ ...resource, plural: resource.resource }, nameOf));
  }
  return {
    openapi: '3.0.0',
    info: { title: 'Kubernetes CRD Swagger', version: 'v0.1.0' },
    paths,
    components: { schemas },
  };
}
