// Builds the OpenAPI v3 documents of built-in and custom resources. Loaded with the first request for one.

import { isObject } from '../../../base/lib/is-object.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';
import { pathsOf } from '../../api/openapi/openapi-paths.ts';
import { describedOpenApiV3, type JsonSchema } from '../../api/openapi/openapi-v3.ts';
import type { ResourceInfo } from '../registry/resource.ts';

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const scale = 'io.k8s.api.autoscaling.v1.Scale';

export { describedOpenApiV3 };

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

/** Expands the x-kubernetes extensions of a CRD's schema into standard keywords, for clients that do not know them. */
function published(schema: JSONSchemaProps, isRoot = false): JsonSchema {
  const { properties, required } = schema;
  const out: JsonSchema = { ...schema };
  delete out['example'];
  delete out['externalDocs'];

  const embedded = schema['x-kubernetes-embedded-resource'];
  const isResource = embedded || isRoot;
  if (properties || isResource) {
    const entries = Object.entries(properties ?? {}).map(([name, inner]) => [name, published(inner)]);
    const declared = Object.fromEntries(entries);
    out['properties'] = isResource ? { ...declared, ...objectProperties } : declared;
  }
  for (const key of ['items', 'additionalProperties']) {
    if (isObject(out[key])) out[key] = published(out[key]);
  }
  // Schemas under `items` are stored unchecked, and `required: true` is a common mistake.
  let names = Array.isArray(required) ? required : [];
  if (embedded) names = [...new Set([...names, 'kind', 'apiVersion'])];
  out['required'] = names.length > 0 ? names : undefined;
  if (schema['x-kubernetes-int-or-string']) out['anyOf'] ??= [{ type: 'integer' }, { type: 'string' }];
  return out;
}

/** The built-in types that custom kinds refer to. Cached, because any change of a CRD rebuilds all custom documents. */
let sharedSchemas: Promise<[string, JsonSchema][]> | undefined;

export async function customDocument(resources: ResourceInfo[]): Promise<JsonSchema> {
  sharedSchemas ??= describedOpenApiV3('', 'v1').then((core) => {
    const { components } = core as { components: { schemas: Record<string, JsonSchema> } };
    return Object.entries(components.schemas).filter(([name]) => name.startsWith(meta) || name.startsWith(scale));
  });
  const schemas = Object.fromEntries(await sharedSchemas);
  const paths: Record<string, JsonSchema> = {};
  for (const resource of resources) {
    const { group, version, kind, schema, listKind } = resource;
    const name = `${reversed(group)}.${version}.${kind}`;
    const listName = `${reversed(group)}.${version}.${listKind}`;
    const gvk = { group, version, kind };
    const fields = resource.selectableFields.map((fieldPath) => ({ fieldPath }));
    const selectable = fields.length > 0 ? { 'x-kubernetes-selectable-fields': fields } : {};
    schemas[name] = {
      ...published(schema ?? {}, true),
      type: 'object',
      'x-kubernetes-group-version-kind': [gvk],
      ...selectable,
    };
    schemas[listName] = {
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
      if (type === `${kind}List` || type === listKind) return listName;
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
