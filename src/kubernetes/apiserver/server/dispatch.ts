// Routes a resource request: resolves the resource, negotiates the representation and calls the verb's endpoint.

import { webhookSkipped } from '../../api/endpoints/background.ts';
import type { CustomResourceDefinition } from '../../api/generated/types.ts';
import { requiresExactMatch } from '../../api/selection/fields.ts';
import {
  newBadRequest,
  newMethodNotAllowed,
  newNotAcceptable,
  newNotAcceptableForm,
  newPathNotFound,
} from '../../api/status.ts';
import { versionsOf } from '../crd/served-versions.ts';
import { deleteCollection, deleteOne } from '../endpoints/delete.ts';
import { list, renderList, waitUntilFresh } from '../endpoints/list.ts';
import { parseResourceVersion, readListOptions } from '../endpoints/list-options.ts';
import { metadataRepresentation, nativeRepresentation, type Representation } from '../endpoints/representation.ts';
import { selectionOf } from '../endpoints/selection.ts';
import { tableRepresentation } from '../endpoints/table.ts';
import { unstoredReaderOf } from '../endpoints/unstored.ts';
import { watch } from '../endpoints/watch.ts';
import { create, patch, update, type Written } from '../endpoints/write.ts';
import { withWatchFaults } from '../faults/watch-faults.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext } from '../request/context.ts';
import { type Negotiated, negotiate } from '../request/negotiate.ts';
import { protobuf } from '../request/protobuf/load.ts';
import { pushResponse, streamOf } from '../request/push.ts';
import { isTrue } from '../request/query.ts';
import {
  compressIfLarge,
  jsonResponse,
  jsonType,
  largeResponse,
  protobufType,
  streamResponse,
  textResponse,
} from '../request/respond.ts';
import { findSpecial } from '../subresources/index.ts';
import type { Core } from './core.ts';

const forms = ['Table', 'PartialObjectMetadata', 'PartialObjectMetadataList'];
const maxTracedNames = 3;

async function representationOf(
  core: Core,
  served: Served,
  context: RequestContext,
  accept: Negotiated,
): Promise<Representation> {
  if (accept.as === 'Table') return tableRepresentation(served.resource, context, accept.version, core.env.clock);
  if (accept.as === 'PartialObjectMetadata' || accept.as === 'PartialObjectMetadataList')
    return metadataRepresentation(served.resource, accept.version);
  return nativeRepresentation(served.resource);
}

/** The requested resource, if a CRD that a background request assumes to exist defines it. */
function assumedResource(core: Core, { background, info }: RequestContext): Served | undefined {
  const crd = background?.assumed.findLast(
    ({ kind, metadata }) => kind === 'CustomResourceDefinition' && metadata.name === `${info.resource}.${info.group}`,
  );
  if (!crd) return undefined;
  const [version] = versionsOf(
    core,
    crd as unknown as CustomResourceDefinition,
    ({ name, served }) => served && name === info.version,
  );
  return version && core.catalog.of(version.resource, version.strategy);
}

export async function serveResource(core: Core, context: RequestContext): Promise<Response> {
  const { info } = context;
  const served = assumedResource(core, context) ?? core.catalog.find(info.group, info.version, info.resource);
  if (!served) throw newPathNotFound();
  const { resource } = served;
  if (context.background && served.registry.converts) throw newBadRequest(`The conversion webhook ${webhookSkipped}`);
  if (context.facts) context.facts.kind = resource.kind;
  if (resource.deprecation) context.warnings.add(resource.deprecation);
  const special = findSpecial(resource, info.subresource);
  if (special) {
    const response = special(core, context, served);
    if (!response) throw newMethodNotAllowed();
    return response;
  }
  if (info.subresource !== '') {
    const sub = resource.subresources.find(({ name }) => name === info.subresource);
    if (!sub) throw newPathNotFound();
    if (!sub.verbs.includes(info.verb)) throw newMethodNotAllowed();
  } else if (!resource.verbs.includes(info.verb)) {
    throw newMethodNotAllowed();
  }
  if (info.rest !== '') throw newPathNotFound();
  // Collections cannot be updated or patched, and HEAD is not supported.
  const needsName = info.verb === 'update' || info.verb === 'patch';
  if (context.request.method === 'HEAD' || (info.name === '' && needsName)) throw newMethodNotAllowed();
  if (info.verb === 'create' && info.name !== '' && info.subresource === '') throw newMethodNotAllowed();
  if (resource.namespaced && info.namespace === '' && !['list', 'watch'].includes(info.verb)) {
    // The all-namespaces collection is read-only.
    throw info.name === '' ? newMethodNotAllowed() : newPathNotFound();
  }
  if (!resource.namespaced && info.namespace !== '' && resource.resource !== 'namespaces') throw newPathNotFound();
  const { admission, catalog, authorizer } = core;
  const writing = { context, served, admission, catalog, authorizer, untracked: core.config.minimal };
  switch (info.verb) {
    case 'get':
      return get(core, context, served);
    case 'list':
      return listAll(core, context, served);
    case 'watch':
      return openWatch(core, context, served);
    case 'create':
      return writeResponse(core, context, served, () => create(writing));
    case 'update':
      return writeResponse(core, context, served, () => update(writing));
    case 'patch':
      return writeResponse(core, context, served, () => patch(writing));
    case 'delete':
      return remove(core, context, served);
    case 'deletecollection': {
      const accept = negotiate(context.request, context.url, forms, !served.resource.custom);
      const representation = await representationOf(core, served, context, accept);
      const deleted = await deleteCollection(context, served, core.admission);
      return listResponse(renderList(deleted, representation), accept, context.request);
    }
    default:
      throw newMethodNotAllowed();
  }
}

const nothingListed = { revision: 0, continue: '', remaining: undefined };

async function get(core: Core, context: RequestContext, served: Served): Promise<Response> {
  const accept = negotiate(context.request, context.url, forms, !served.resource.custom);
  if (isTrue(context.url.searchParams, 'export'))
    throw newBadRequest('the export parameter, deprecated since v1.14, is no longer supported');
  const representation = await representationOf(core, served, context, accept);
  const notOlderThan = context.url.searchParams.get('resourceVersion');
  if (notOlderThan) await waitUntilFresh(served.registry.store.cache, parseResourceVersion(notOlderThan));
  const { namespace, name } = context.info;
  // A missing unstored object falls through to the registry, which throws NotFound.
  const unstored = await unstoredReaderOf(served.resource)?.get(core, namespace, name);
  const entry = unstored ?? (await served.registry.get(namespace, name, context));
  checkForm(accept, 'PartialObjectMetadataList', served, { isList: false });
  if (context.facts && !accept.as) context.facts.returned = String(entry.revision);
  return compressIfLarge(textResponse(representation.one(entry), 200, accept), context.request);
}

/** Throws NotAcceptable if a list representation is requested for an object, or the reverse (handlers/response.go). */
function checkForm(
  { as }: Negotiated,
  unsuitableForm: string,
  { resource }: Served,
  { isList }: { isList: boolean },
): void {
  if (as !== unsuitableForm) return;
  const { group, kind, listKind, custom } = resource;
  const named = isList ? listKind : kind;
  const goType = custom
    ? `unstructured.Unstructured${isList ? 'List' : ''}`
    : `${group.split('.')[0] || 'core'}.${named}`;
  const what = isList ? 'is a list' : 'is not a list';
  throw newNotAcceptableForm(`you requested ${as}, but the requested object ${what} (*${goType})`);
}

async function listAll(core: Core, context: RequestContext, served: Served): Promise<Response> {
  const accept = negotiate(context.request, context.url, forms, !served.resource.custom);
  const options = readListOptions(context.url.searchParams, false);
  // With resourceVersion "0", the list is served from the watch cache without a request to etcd.
  if (context.background && !options.continue) options.resourceVersion ||= '0';
  const { resource, registry } = served;
  const selection = selectionOf(resource, registry.strategy, options.labelSelector, options.fieldSelector);
  const { namespace } = context.info;
  const unstored = unstoredReaderOf(resource);
  const result = unstored
    ? { ...nothingListed, entries: await unstored.list(core, namespace, selection) }
    : await list(registry, namespace, selection, options);
  checkForm(accept, 'PartialObjectMetadata', served, { isList: true });
  if (context.facts) {
    const names = result.entries.slice(0, maxTracedNames).map(({ key }) => key.slice(key.lastIndexOf('/') + 1));
    context.facts.listed = { count: result.entries.length, names };
  }
  const representation = await representationOf(core, served, context, accept);
  return listResponse(renderList(result, representation), accept, context.request);
}

async function listResponse(
  rendered: string | ReadableStream<Uint8Array<ArrayBuffer>>,
  accept: Negotiated,
  request: Request,
): Promise<Response> {
  if (typeof rendered === 'string') return compressIfLarge(textResponse(rendered, 200, accept), request);
  if (accept.encoding === 'json' && !accept.pretty) return largeResponse(rendered, jsonType, request);
  return compressIfLarge(textResponse(await new Response(rendered).text(), 200, accept), request);
}

async function openWatch(core: Core, context: RequestContext, served: Served): Promise<Response> {
  const { resource, registry } = served;
  if (!resource.verbs.includes('watch')) throw newMethodNotAllowed();
  const accept = negotiate(context.request, context.url, forms, !served.resource.custom);
  const options = readListOptions(context.url.searchParams, true);
  if (accept.encoding === 'yaml')
    throw newNotAcceptable(
      ['application/json', ...(resource.custom ? [] : [protobufType])].map((type) => `${type};stream=watch`),
    );
  const { name } = context.info;
  const selectsName =
    options.fieldSelector.length === 0 || requiresExactMatch(options.fieldSelector, 'metadata.name') === name;
  if (name !== '' && !selectsName) throw newBadRequest("fieldSelector metadata.name doesn't match requested name");
  const fieldSelector =
    name === ''
      ? options.fieldSelector
      : [...options.fieldSelector, { field: 'metadata.name', operator: '=' as const, value: name }];
  const events = await watch({
    clock: core.env.clock,
    registry,
    namespace: context.info.namespace,
    selection: selectionOf(resource, registry.strategy, options.labelSelector, fieldSelector),
    options,
    representation: await representationOf(core, served, context, accept),
    signal: context.request.signal,
    pace: core.config.pace ?? ((work) => work()),
  });
  const { user, info } = context;
  const source = withWatchFaults(events, () => core.config.faults?.()?.watch(user.name, info));
  if (accept.encoding === 'protobuf')
    return streamResponse(protobuf().framedEvents(streamOf(source)), `${protobufType};stream=watch`);
  return pushResponse(source, jsonType);
}

/** Responds to a write with the stored object. */
async function writeResponse(
  core: Core,
  context: RequestContext,
  served: Served,
  write: () => Promise<Written>,
): Promise<Response> {
  const accept = negotiate(context.request, context.url, forms, !served.resource.custom);
  const { entry, code } = await write();
  const representation = await representationOf(core, served, context, accept);
  return textResponse(representation.one(entry), code, accept);
}

async function remove(core: Core, context: RequestContext, served: Served): Promise<Response> {
  const accept = negotiate(context.request, context.url, forms, !served.resource.custom);
  const result = await deleteOne(context, served, core.admission);
  if ('status' in result) return jsonResponse(result.status, 200, accept);
  const representation = await representationOf(core, served, context, accept);
  return textResponse(representation.one(result.entry), result.code, accept);
}
