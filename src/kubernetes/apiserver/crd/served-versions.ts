// Builds a resource and a strategy for each served version of a CRD.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { storagePrefixOf } from '../../api/endpoints/storage-prefix.ts';
import type { CustomResourceDefinition, CustomResourceDefinitionVersion } from '../../api/generated/types.ts';
import type { Subresource } from '../../api/resources.ts';
import { type GroupResource, newMethodNotSupported } from '../../api/status.ts';
import type { Cell, ColumnDefinition, Columns } from '../../api/tables/index.ts';
import { parseTime, translateTimestampSince } from '../../api/time.ts';
import { compareApiVersions } from '../../api/util/compare-api-versions.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import { apiVersionOf, type ResourceInfo } from '../registry/resource.ts';
import type { Strategy } from '../registry/strategy.ts';
import type { Core } from '../server/core.ts';
import { decodeStored, schemaOf, webhookConversion } from './conversion.ts';
import { jsonPath } from './json-path.ts';
import { finalizerWarnings, objectChecks } from './object-check.ts';
import { prune } from './structural.ts';

const verbs = ['delete', 'deletecollection', 'get', 'list', 'patch', 'create', 'update', 'watch'];
const readWrite = ['get', 'patch', 'update'];

function fieldsOf(path: string | undefined): string[] {
  return (path ?? '').split('.').filter((part) => part !== '');
}

function columnsOf(version: CustomResourceDefinitionVersion): Columns {
  const printed = version.additionalPrinterColumns ?? [];
  const custom =
    printed.length > 0 ? printed : [{ name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }];
  const readers = custom.map((column) => jsonPath(column.jsonPath));
  const definitions: ColumnDefinition[] = [
    { name: 'Name', type: 'string', format: 'name', description: '', priority: 0 },
    ...custom.map(({ name, type, format, description, priority, jsonPath }) => ({
      name,
      type,
      format: format ?? '',
      description:
        description ||
        (printed.length > 0 ? `Custom resource definition column (in JSONPath format): ${jsonPath}` : ''),
      priority: priority ?? 0,
    })),
  ];
  return {
    definitions,
    cells: (object, now) => [
      (object as KubeObject).metadata.name,
      ...custom.map(({ type }, i) => cellOf(type, readers[i]?.(object)[0], now)),
    ],
  };
}

/** Formats a printer column's cell. Null if the value has the wrong type (tableconvertor.go, cellForJSONValue). */
function cellOf(type: string, value: unknown, now: number): Cell {
  if (value === undefined || value === null) return null;
  if (type === 'string') return typeof value === 'object' ? JSON.stringify(value) : String(value);
  if (type === 'boolean') return typeof value === 'boolean' ? value : null;
  if (type === 'date') {
    if (typeof value !== 'string') return null;
    return value === '' || parseTime(value) !== undefined ? translateTimestampSince(value, now) : '<invalid>';
  }
  if (typeof value !== 'number') return null;
  return type === 'integer' ? Math.trunc(value) : value;
}

export interface VersionedResource {
  resource: ResourceInfo;
  strategy: Strategy;
}

/** The deprecation warning, which suggests a newer version if there is one (defaultDeprecationWarning). */
function deprecationOf({ group, names, versions }: CustomResourceDefinition['spec'], version: string): string {
  const [better] = versions
    .filter(({ name, served, deprecated }) => served && !deprecated && compareApiVersions(name, version) < 0)
    .map(({ name }) => name)
    .sort(compareApiVersions);
  const what = (name: string) => `${apiVersionOf(group, name)} ${names.kind}`;
  return `${what(version)} is deprecated${better === undefined ? '' : `; use ${what(better)}`}`;
}

/** Throws MethodNotSupported while the CRD is terminating, so that no objects are created during cleanup. */
function refuseWhileTerminating(core: Pick<Core, 'store'>, name: string, of: GroupResource): void {
  const prefix = storagePrefixOf('apiextensions.k8s.io', 'customresourcedefinitions', false);
  const entry = core.store.cache.collection(prefix).entries.get(`${prefix}${name}`);
  const { status } = (entry?.object ?? {}) as unknown as Partial<CustomResourceDefinition>;
  if (!status?.conditions?.some((condition) => condition.type === 'Terminating' && condition.status === 'True')) return;
  const error = newMethodNotSupported(of, 'create');
  error.status.message = 'create not allowed while custom resource definition is terminating';
  throw error;
}

/**
 * One resource for each version selected by `wanted`. Objects are stored in the storage version. Conversion either
 * changes only apiVersion (strategy None) or calls a webhook.
 */
export function versionsOf(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>,
  definition: CustomResourceDefinition,
  wanted: (version: CustomResourceDefinition['spec']['versions'][number]) => boolean,
): VersionedResource[] {
  const { spec } = definition;
  const { group, names, scope } = spec;
  const storageVersion = spec.versions.find((version) => version.storage);
  const storage = storageVersion?.name ?? '';
  return spec.versions.filter(wanted).map((version) => {
    const schema = schemaOf(version);
    const { status, scale } = version.subresources ?? {};
    const subresources: Subresource[] = [
      ...(status !== undefined ? [{ name: 'status', kind: names.kind, verbs: readWrite }] : []),
      ...(scale ? [{ name: 'scale', kind: 'Scale', group: 'autoscaling', version: 'v1', verbs: readWrite }] : []),
    ];
    const apiVersion = apiVersionOf(group, version.name);
    const stored = apiVersionOf(group, storage);
    const selectable = (version.selectableFields ?? []).map(({ jsonPath: path }) => path);
    const usesWebhook = spec.conversion?.strategy === 'Webhook';
    const fromVersion = (object: KubeObject) => ({ ...deepCopy(object), apiVersion });
    const fromStorage = (object: KubeObject): KubeObject => {
      const copy = decodeStored(object, spec);
      if (copy.apiVersion !== apiVersion) prune(copy, schema);
      return { ...copy, apiVersion };
    };
    const toStorage = (object: KubeObject) =>
      object.apiVersion === stored ? object : { ...object, apiVersion: stored };
    const resource: ResourceInfo = {
      group,
      version: version.name,
      resource: names.plural,
      kind: names.kind,
      listKind: names.listKind ?? `${names.kind}List`,
      singular: names.singular ?? names.kind.toLowerCase(),
      shortNames: names.shortNames ?? [],
      categories: names.categories ?? [],
      namespaced: scope === 'Namespaced',
      verbs,
      subresources,
      type: '',
      apiVersion,
      groupResource: { group, resource: names.plural },
      groupKind: { group, kind: names.kind },
      storagePrefix: storagePrefixOf(group, names.plural, true),
      custom: true,
      storageVersion: storage,
      ...(schema && { schema }),
      ...(version.deprecated && {
        deprecation: version.deprecationWarning ?? deprecationOf(spec, version.name),
      }),
      selectableFields: selectable.map((path) => path.replace(/^\./, '')),
      columns: columnsOf(version),
      ...(scale && {
        scale: {
          specReplicas: fieldsOf(scale.specReplicasPath),
          statusReplicas: fieldsOf(scale.statusReplicasPath),
          selector: fieldsOf(scale.labelSelectorPath),
        },
      }),
      ...(usesWebhook
        ? { conversion: webhookConversion(core, definition, version) }
        : { fromStorage, toStorage, fromVersion }),
    };
    const readers = selectable.map((path) => [path.replace(/^\./, ''), jsonPath(path)] as const);
    const checks = objectChecks(version, schema);
    const strategy: Strategy = {
      generation: true,
      hasStatus: status !== undefined,
      allowCreateOnUpdate: false,
      requireResourceVersion: true,
      prepareForCreate: () => refuseWhileTerminating(core, definition.metadata.name, resource.groupResource),
      ...(!usesWebhook && { afterRead: (object) => toStorage(fromStorage(object)) }),
      beforeWrite: (object) => prune(object, usesWebhook ? schema : schemaOf(storageVersion)),
      prepareForUpdate(object, old) {
        // Without the subresource, status is a field like any other.
        if (!deepEqual(object['status'], old['status']))
          object.metadata.generation = (old.metadata.generation ?? 0) + 1;
      },
      prepareStatusUpdate(object, { metadata: { managedFields: _, ...otherMetadata } }) {
        const { managedFields } = object.metadata;
        object.metadata = { ...otherMetadata, ...(managedFields && { managedFields }) };
      },
      validate: checks.whole,
      validateUpdate: checks.whole,
      validateStatus: checks.status,
      subresources: { scale: { prepare() {}, validate: checks.whole } },
      warnings: finalizerWarnings,
      fields(object) {
        const served = usesWebhook ? object : fromStorage(object);
        return Object.fromEntries(readers.map(([name, read]) => [name, String(read?.(served)[0] ?? '')]));
      },
    };
    return { resource, strategy };
  });
}
