// Derives CEL types for built-in and custom kinds from the API server's OpenAPI documents. Upstream: the
// ClientDiscoveryResolver of apiserver/pkg/cel/openapi.
// Invariant: a recursive schema reference is cut off with a dynamic type.

import type { TraceContext } from '../../../base/env/trace.ts';
import { schemaType } from '../../api/cel/schema-types.ts';
import type { Type } from '../../api/cel/types.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';
import { ignoreNotFound, type RestClient } from '../../client/index.ts';

export interface GroupVersionKind {
  group: string;
  version: string;
  kind: string;
}

type Schema = JSONSchemaProps & {
  allOf?: Schema[];
  'x-kubernetes-group-version-kind'?: GroupVersionKind[];
};
type Schemas = Record<string, Schema>;

/** CEL gives an int-or-string schema the dynamic type. */
const dynamicSchema: JSONSchemaProps = { 'x-kubernetes-int-or-string': true };

/** Undefined where the server has no schema of the kind. */
export async function typeOfKind(
  client: RestClient,
  { group, version, kind }: GroupVersionKind,
  trace: TraceContext,
): Promise<Type | undefined> {
  const path = group === '' ? `api/${version}` : `apis/${group}/${version}`;
  const document = await client
    .request<{ components: { schemas: Schemas } }>('GET', `/openapi/v3/${path}`, { trace })
    .catch(ignoreNotFound);
  const schemas = document?.components.schemas ?? {};
  const isKind = (each: GroupVersionKind) => each.group === group && each.version === version && each.kind === kind;
  const found = Object.values(schemas).find((schema) => schema['x-kubernetes-group-version-kind']?.some(isKind));
  const isRoot = false;
  return found && schemaType(resolved(found, schemas, []), isRoot, kind)?.type;
}

/** Inlines every $ref. */
function resolved(schema: Schema, schemas: Schemas, enclosingRefs: readonly string[]): JSONSchemaProps {
  const reference = schema.$ref ?? schema.allOf?.[0]?.$ref;
  if (reference) {
    const name = reference.slice(reference.lastIndexOf('/') + 1);
    const target = schemas[name];
    return !target || enclosingRefs.includes(name)
      ? dynamicSchema
      : resolved(target, schemas, [...enclosingRefs, name]);
  }
  const inner = (each: unknown) => resolved(each as Schema, schemas, enclosingRefs);
  const { properties, items, additionalProperties } = schema;
  if (!schema.type) return dynamicSchema;
  return {
    ...schema,
    ...(properties && {
      properties: Object.fromEntries(Object.entries(properties).map(([name, each]) => [name, inner(each)])),
    }),
    ...(items ? { items: inner(items) } : {}),
    ...(typeof additionalProperties === 'object' && { additionalProperties: inner(additionalProperties) }),
  };
}
