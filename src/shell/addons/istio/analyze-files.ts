// Overlays the objects of files on the cluster's, for `istioctl analyze`.

import { crdManifests } from '../../../addons/istio/crds/index.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { meshCauses } from '../../../explain/addons/istio/mesh-causes.ts';
import { fullName, type Message, titleOf } from '../../../explain/addons/istio/messages.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../../../explain/cluster-reader.ts';
import type { CustomResourceDefinition, JSONSchemaProps } from '../../../kubernetes/api/generated/types.ts';
import type { Kube } from '../../../tools/kubectl/kube.ts';
import { readObjects } from '../../../tools/kubectl/resource/files.ts';

function jsonTypeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** Checks types and field names, which analyzers rely on. The API server checks more. */
function* structureErrors(value: unknown, schema: JSONSchemaProps, path: string): Generator<string> {
  const { type, properties, additionalProperties, items, required = [] } = schema;
  const expectedType = type === 'integer' ? 'number' : type;
  if (expectedType && jsonTypeOf(value) !== expectedType) {
    yield `${path} must be of type ${type}`;
  } else if (schema.enum?.every((each) => each !== value)) {
    yield `${path} must be one of ${schema.enum.join(', ')}`;
  } else if (Array.isArray(value)) {
    const itemSchema = (items ?? {}) as JSONSchemaProps;
    for (const [index, item] of value.entries()) yield* structureErrors(item, itemSchema, `${path}[${index}]`);
  } else if (isObject(value)) {
    for (const field of required) {
      if (!(field in value)) yield `${path}.${field} is required`;
    }
    for (const [field, child] of Object.entries(value)) {
      const childSchema = properties?.[field] ?? additionalProperties;
      if (isObject(childSchema)) yield* structureErrors(child, childSchema, `${path}.${field}`);
      else if (properties && !schema['x-kubernetes-preserve-unknown-fields']) yield `unknown field "${path}.${field}"`;
    }
  }
}

function schemaErrors(object: KubeObject & { spec?: unknown }, crds: CustomResourceDefinition[]): string[] {
  const [group, version] = object.apiVersion?.split('/') ?? [];
  const inGroup = crds.filter(({ spec }) => spec.group === group);
  if (inGroup.length === 0) return [];
  const crd = inGroup.find(({ spec }) => spec.names.kind === object.kind);
  const served = crd?.spec.versions.find(({ name }) => name === version);
  if (!served) return [`${object.apiVersion} has no kind ${object.kind}`];
  const specSchema = served.schema?.openAPIV3Schema?.properties?.['spec'] ?? {};
  return [...structureErrors(object.spec ?? {}, specSchema, 'spec')];
}

export async function overlayFiles(kube: Kube, cluster: ClusterReader, files: string[]) {
  const recursive = true;
  const { objects, errors } = await readObjects(kube.io, files, recursive);
  const crds = crdManifests() as CustomResourceDefinition[];
  const sources = new Map<string, { source: string; object: KubeObject }>();
  const invalid: Message[] = [];
  const valid: KubeObject[] = [];
  for (const { object: raw, source } of objects) {
    // The API server drops null fields too.
    const object: KubeObject = JSON.parse(JSON.stringify(raw, (_, value) => value ?? undefined));
    if (object.kind !== 'Namespace') object.metadata.namespace ??= kube.namespace;
    sources.set(titleOf(keyOf(object)), { source, object });
    const found = schemaErrors(object, crds);
    if (found.length === 0) valid.push(object);
    for (const instance of found) invalid.push(meshCauses.istioSchemaError({ object: keyOf(object), instance }));
  }
  const reader: ClusterReader = {
    ...cluster,
    async list<T extends KubeObject>(kind: string, namespace?: string) {
      const fromFiles = valid.filter(
        (each) => qualifiedKind(each) === kind && (!namespace || each.metadata.namespace === namespace),
      ) as T[];
      const fromCluster = await cluster.list<T>(kind, namespace);
      const byName = new Map([...fromCluster, ...fromFiles].map((each) => [fullName(each), each]));
      return [...byName.values()];
    },
  };
  return { reader, sources, invalid, errors };
}
