// Renders objects as a meta.k8s.io Table for kubectl get. Columns come from the kind (src/kubernetes/api) or the CRD.

import type { Clock } from '../../../base/env/clock.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { invalid, path, renderErrors } from '../../api/field-error.ts';
import { newBadRequest } from '../../api/status.ts';
import { describeColumns } from '../../api/tables/descriptions.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { RequestContext } from '../request/context.ts';
import type { Entry } from '../storage/entry.ts';
import { columnsOf } from './columns.ts';
import type { Representation } from './representation.ts';

const includes = ['Metadata', 'Object', 'None'];

/** Parses includeObject, which sets how much of the object each row carries. Throws BadRequest. */
function includeOf({ url }: RequestContext): string {
  const include = url.searchParams.get('includeObject') || 'Metadata';
  if (includes.includes(include)) return include;
  const error = invalid(path('includeObject'), include, "must be 'Metadata', 'Object', 'None', or empty");
  throw newBadRequest(`Unable to convert to Table as requested: ${renderErrors([error])}`);
}

const described = new WeakMap<ResourceInfo, Promise<string>>();

/** A resource's column definitions as JSON, including descriptions. */
function definitionsOf(resource: ResourceInfo): Promise<string> {
  return getOrInsert(described, resource, () =>
    describeColumns(resource.type, columnsOf(resource).definitions).then((definitions) => JSON.stringify(definitions)),
  );
}

/** `version` is that of meta.k8s.io. Only a watch's first event has column definitions. Throws BadRequest. */
export async function tableRepresentation(
  resource: ResourceInfo,
  context: RequestContext,
  version: string,
  clock: Clock,
): Promise<Representation> {
  const apiVersion = `meta.k8s.io/${version}`;
  const include = includeOf(context);
  const { cells, conditions, compare } = columnsOf(resource);
  const definitions = await definitionsOf(resource);
  const native = resource.fromStorage ?? ((object: KubeObject) => object);
  const partial = (metadata: object) => ({ kind: 'PartialObjectMetadata', apiVersion, metadata });
  const includedObject = (object: KubeObject): object | null => {
    if (include === 'None') return null;
    return include === 'Object' ? object : partial(object.metadata);
  };
  const row = (entry: Entry) => {
    const object = native(entry.object);
    const rowConditions = conditions?.(object) ?? [];
    return JSON.stringify({
      cells: cells(object, clock.now()),
      ...(rowConditions.length > 0 && { conditions: rowConditions }),
      object: includedObject(object),
    });
  };
  const form = (columns: string) => {
    const head = (metadata: string) =>
      `{"kind":"Table","apiVersion":"${apiVersion}","metadata":${metadata},"columnDefinitions":${columns},"rows":[`;
    return {
      one: (entry: Entry) => `${head(`{"resourceVersion":"${entry.revision}"}`)}${row(entry)}]}`,
      item: row,
      list: (metadata: string) => ({ head: head(metadata), tail: ']}' }),
      ...(compare && { compare: (a: Entry, b: Entry) => compare(native(a.object), native(b.object)) }),
      bookmark: (metadata: object) => {
        const { kind, apiVersion } = resource;
        const object = include === 'Object' ? { kind, apiVersion, metadata } : partial(metadata);
        return `${head(JSON.stringify(metadata))}${JSON.stringify({ cells: [], object })}]}`;
      },
    };
  };
  // Rows contain ages, so an encoding can be shared for only one second.
  const idOf = (part: string) =>
    `table ${version} ${include} ${resource.apiVersion} ${part} ${Math.floor(clock.now() / 1000)}`;
  return {
    get id() {
      return idOf('first');
    },
    ...form(definitions),
    following: {
      get id() {
        return idOf('following');
      },
      ...form('null'),
    },
  };
}
