// Create, update and patch, for resources and for subresources that write the object itself, such as status.
//
// Invariant: steps run in upstream's order: decode, mutating admission, strategy, validation, validating admission,
// write.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Versions } from '../../api/managed-fields/across-versions.ts';
import { managedFieldsProblem } from '../../api/managed-fields/index.ts';
import { parseGroupVersion } from '../../api/resources.ts';
import { newConflict, newUnsupportedMediaType } from '../../api/status.ts';
import type { Admission, AdmissionAttributes, Operation } from '../admission/admission.ts';
import { convert } from '../admission/matching.ts';
import { type Authorizer, attributesOf, demand } from '../auth/authorizer.ts';
import { deepCopy, type KubeObject } from '../object.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import { fromStorage, type Served, toStorage } from '../registry/served.ts';
import { checkName, settleNamespace, wipeSystemFields } from '../registry/system-fields.ts';
import { readConfiguration, serverSideApply } from '../request/apply.ts';
import { bodyText, bodyType, type Content, contentType, readContent } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import { decodeObject } from '../request/decode.ts';
import { trackChange, trackWrite, type Writer } from '../request/managed-fields.ts';
import { patchObject } from '../request/patch.ts';
import type { Entry } from '../storage/entry.ts';
import { dropDuplicateOwners } from './owner-references.ts';
import { applyType, readWriteQuery, type WriteQuery } from './write-options.ts';

export interface WriteEnvironment {
  context: RequestContext;
  served: Served;
  admission: Admission;
  catalog: Catalog;
  authorizer: Authorizer;
  /** New objects get no managedFields, so their updates are not tracked either. */
  untracked?: boolean | undefined;
}

export interface Written {
  entry: Entry;
  code: number;
}

export const patchTypes = [
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  applyType,
];

/** The manager, subresource and time to record in managedFields. */
export const writerOf = ({ env, info }: RequestContext, manager: string): Writer => ({
  manager,
  subresource: info.subresource,
  time: rfc3339(env.clock.now()),
});

function attributes(
  { context, served }: WriteEnvironment,
  operation: Operation,
  object: KubeObject | undefined,
  old: KubeObject | undefined,
  dryRun: boolean,
): AdmissionAttributes {
  const { namespace, subresource, name } = context.info;
  return {
    operation,
    resource: served.resource,
    subresource,
    namespace,
    name: object?.metadata.name || name,
    object,
    old,
    user: context.user,
    dryRun,
    context,
  };
}

/** Runs mutating admission, and restores managedFields if a plugin made them invalid (fieldmanager/admission.go). */
async function mutate(
  environment: WriteEnvironment,
  request: AdmissionAttributes,
  object: KubeObject,
): Promise<KubeObject> {
  const { warnings } = environment.context;
  const { managedFields } = object.metadata;
  const admitted = (await environment.admission.mutate(request)) ?? object;
  const problem = managedFieldsProblem(admitted.metadata.managedFields);
  if (problem !== undefined) {
    if (managedFields) admitted.metadata.managedFields = managedFields;
    else delete admitted.metadata.managedFields;
    warnings.add(
      `.metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; please fix your requests: ${problem}`,
    );
  }
  dropDuplicateOwners(admitted, warnings, true);
  return admitted;
}

interface CreateParameters {
  dryRun: boolean;
  fieldManager: string;
  operation?: 'Update' | 'Apply';
  /** Authorizes the create verb before the object is written. */
  demand?: () => void;
}

/** Creates a decoded object. Shared by POST, and by PUT and apply when the object does not exist. */
async function createObject(
  environment: WriteEnvironment,
  object: KubeObject,
  { dryRun, fieldManager, operation = 'Update', demand: authorize }: CreateParameters,
): Promise<Entry> {
  const { context, served, admission } = environment;
  const { registry, resource } = served;
  const isNamespace = resource.resource === 'namespaces' && resource.group === '';
  if (isNamespace) context.info.namespace = object.metadata.name;
  wipeSystemFields(resource, object, context);
  if (operation === 'Update') {
    dropDuplicateOwners(object, context.warnings, false);
    if (!environment.untracked) trackWrite(resource, object, undefined, writerOf(context, fieldManager));
  }
  const admitted = await mutate(environment, attributes(environment, 'CREATE', object, undefined, dryRun), object);
  registry.fillSystemFields(admitted, context);
  if (isNamespace) context.info.namespace = admitted.metadata.name;
  return registry.create(toStorage(served, admitted), context, {
    dryRun,
    admit: (final) => {
      authorize?.();
      return admission.validate(attributes(environment, 'CREATE', fromStorage(served, final), undefined, dryRun));
    },
  });
}

/** POST to a collection. */
export async function create(environment: WriteEnvironment): Promise<Written> {
  const { context, served } = environment;
  const query = readWriteQuery(context, 'CreateOptions');
  const content = await readContent(context.request);
  const object = decodeObject(
    content,
    bodyType(context.request),
    served.resource,
    query.fieldValidation,
    context.warnings,
  );
  context.audit?.decoded(object);
  return { entry: await createObject(environment, object, query), code: 201 };
}

/** Gives the field manager the schema and converter for each version of a resource. */
const versionsOf =
  (catalog: Catalog, resource: ResourceInfo): Versions =>
  (apiVersion) => {
    const find = (named: string) => {
      const { group, version } = parseGroupVersion(named) ?? {};
      return group === undefined || version === undefined ? undefined : catalog.find(group, version, resource.resource);
    };
    const to = find(apiVersion)?.resource;
    return (
      to && {
        type: to.type,
        ...(to.schema && { schema: to.schema }),
        convert: async (object) => {
          const from = find(object.apiVersion)?.resource ?? resource;
          const converted = (await convert(deepCopy(object) as KubeObject, from, to)) as KubeObject;
          // Conversion webhooks are not sent the resourceVersion, so restore it.
          const { resourceVersion } = object.metadata;
          return resourceVersion ? { ...converted, metadata: { ...converted.metadata, resourceVersion } } : converted;
        },
      }
    );
  };

/** PUT on an object or one of its own subresources. */
export async function update(environment: WriteEnvironment): Promise<Written> {
  const { context, served } = environment;
  const { info } = context;
  const { resource } = served;
  const query = readWriteQuery(context, 'UpdateOptions');
  const content = await readContent(context.request);
  const decode = () => {
    const object = decodeObject(content, bodyType(context.request), resource, query.fieldValidation, context.warnings);
    context.audit?.decoded(object);
    checkNames(object, environment);
    dropDuplicateOwners(object, context.warnings, false);
    return object;
  };
  // The first attempt uses this object. An attempt mutates its object, so each retry decodes the body again.
  let next: KubeObject | undefined = decode();
  const { entry, created } = await modify(
    environment,
    { ...query, replaces: true },
    async () => {
      const object = next ?? decode();
      next = undefined;
      return object;
    },
    served.registry.strategy.allowCreateOnUpdate && info.subresource === '' ? async () => decode() : undefined,
  );
  return { entry, code: created ? 201 : 200 };
}

/** The body's name and namespace must match the URL (rest.go, checkName). Throws BadRequest. */
function checkNames(object: KubeObject, { context, served }: WriteEnvironment): void {
  settleNamespace(served.resource, object, context);
  checkName(object.metadata.name, context.info.name);
}

/** PATCH on an object or one of its own subresources. */
export async function patch(environment: WriteEnvironment): Promise<Written> {
  const { context, served } = environment;
  const { resource } = served;
  const type = contentType(context.request);
  const supported = resource.custom
    ? patchTypes.filter((known) => known !== 'application/strategic-merge-patch+json')
    : patchTypes;
  if (!supported.includes(type)) throw newUnsupportedMediaType(supported);
  const query = readWriteQuery(context, 'PatchOptions');
  const content = await readContent(context.request);
  context.audit?.patched(content);
  if (type === applyType) return apply(environment, query, content);
  const text = bodyText(content);
  const { entry, created } = await modify(environment, query, async (current) => {
    const { warnings, info } = context;
    const patched = patchObject(resource, type, current, text, query.fieldValidation, warnings, info.subresource);
    checkNames(patched, environment);
    return patched;
  });
  return { entry, code: created ? 201 : 200 };
}

async function apply(environment: WriteEnvironment, query: WriteQuery, content: Content): Promise<Written> {
  const { context, served } = environment;
  const { resource } = served;
  const applied = await readConfiguration(content, resource, query.fieldValidation, context.warnings);
  const run = async (live: KubeObject | undefined) => {
    const object = await serverSideApply(
      resource,
      live,
      applied,
      query.force,
      writerOf(context, query.fieldManager),
      versionsOf(environment.catalog, resource),
    );
    checkNames(object, environment);
    return object;
  };
  const { entry, created } = await modify(
    environment,
    query,
    async (current) => run(current),
    context.info.subresource === '' ? () => makeByApply(environment, applied, () => run(undefined)) : undefined,
    'Apply',
  );
  return { entry, code: created ? 201 : 200 };
}

/** Builds the new object when an apply finds none. Throws Conflict if the configuration specifies a UID. */
async function makeByApply(
  { context, served }: WriteEnvironment,
  { metadata }: KubeObject,
  make: () => Promise<KubeObject>,
): Promise<KubeObject> {
  if (metadata.uid)
    throw newConflict(
      served.resource.groupResource,
      context.info.name,
      `uid mismatch: the provided object specified uid ${metadata.uid}, and no existing object was found`,
    );
  return make();
}

async function modify(
  environment: WriteEnvironment,
  query: WriteQuery & { replaces?: boolean },
  /** Computes the updated object. Must not mutate `current`. */
  change: (current: KubeObject) => Promise<KubeObject>,
  makeNew?: () => Promise<KubeObject>,
  operation: 'Update' | 'Apply' = 'Update',
): Promise<{ entry: Entry; created: boolean }> {
  const { context, served, admission } = environment;
  const { info } = context;
  const { resource } = served;
  const live = makeNew && (await served.registry.find(info.namespace, info.name));
  if (makeNew && !live) {
    try {
      const created = await makeNew();
      served.registry.checkAbsent(created);
      delete created.metadata.resourceVersion;
      const mayCreate = { ...attributesOf(context.user, info, context.url.searchParams), verb: 'create' };
      const authorize = () => demand(environment.authorizer, mayCreate);
      const entry = await createObject(environment, created, { ...query, operation, demand: authorize });
      return { entry, created: true };
    } catch (error) {
      // If another request created the object in the meantime, it is updated below.
      const existing = await served.registry.store.getFromStore(served.registry.key(info.namespace, info.name));
      if (!existing) throw error;
    }
  }
  return served.registry.update(
    info.namespace,
    info.name,
    context,
    async (current) => {
      const old = fromStorage(served, current.object);
      const changed = await change(old);
      if (operation === 'Update')
        await trackChange(
          resource,
          changed,
          old,
          writerOf(context, query.fieldManager),
          versionsOf(environment.catalog, resource),
        );
      const request = attributes(environment, 'UPDATE', changed, old, query.dryRun);
      return toStorage(served, await mutate(environment, request, changed));
    },
    {
      dryRun: query.dryRun,
      subresource: info.subresource,
      replaces: query.replaces ?? false,
      admit: (final, old) =>
        admission.validate(
          attributes(environment, 'UPDATE', fromStorage(served, final), old && fromStorage(served, old), query.dryRun),
        ),
    },
  );
}
