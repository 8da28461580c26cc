// The scale subresource: a common interface to all resources with replicas (autoscaling/v1 Scale).

import { invalid, path } from '../../api/field-error.ts';
import type { LabelSelector } from '../../api/generated/types.ts';
import { applyConfiguration, updateManagedFields } from '../../api/managed-fields/index.ts';
import { type ReplicasPath, withReplicaOwners, withScaleOwners } from '../../api/managed-fields/scale.ts';
import { formatSelector, labelSelectorAsSelector } from '../../api/selection/labels.ts';
import { checkKind } from '../../api/serializer/decode-request.ts';
import { newConflict, newInvalid, newPathNotFound, newUnsupportedMediaType } from '../../api/status.ts';
import { validateCreate } from '../../api/validation/index.ts';
import { tableRepresentation } from '../endpoints/table.ts';
import { patchTypes, writerOf } from '../endpoints/write.ts';
import { applyType, readWriteQuery } from '../endpoints/write-options.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { Served } from '../registry/served.ts';
import { checkName, otherNamespace } from '../registry/system-fields.ts';
import { readConfiguration } from '../request/apply.ts';
import { bodyType, contentType, readBody } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import { parseBody, readOther } from '../request/decode.ts';
import { negotiate } from '../request/negotiate.ts';
import { patchScale } from '../request/patch.ts';
import { jsonResponse, textResponse } from '../request/respond.ts';
import type { Core, SpecialHandler } from '../server/core.ts';
import { Entry } from '../storage/entry.ts';
import { admissionOf } from './admission.ts';

interface Scale extends KubeObject {
  spec: { replicas?: number };
  status?: { replicas: number; selector?: string };
}

/** The paths in the parent object that a Scale's fields map to. */
interface ScalePaths {
  specReplicas: string[];
  statusReplicas: string[];
  selector: string[];
}

const scaleKind = { group: 'autoscaling', version: 'v1', kind: 'Scale', type: 'Scale' };

const builtInPaths: ScalePaths = {
  specReplicas: ['spec', 'replicas'],
  statusReplicas: ['status', 'replicas'],
  selector: ['spec', 'selector'],
};

export const scale: SpecialHandler = (core, context, served) => {
  const sub = served.resource.subresources.find(({ name }) => name === 'scale');
  if (!sub) throw newPathNotFound();
  return sub.verbs.includes(context.info.verb) ? serve(core, context, served) : undefined;
};

function read(object: unknown, fields: readonly string[]): unknown {
  let value = object;
  for (const field of fields) value = (value as Record<string, unknown> | undefined)?.[field];
  return value;
}

function write(object: KubeObject, fields: readonly string[], value: unknown): void {
  let at: Record<string, unknown> = object;
  for (const field of fields.slice(0, -1)) {
    at[field] ??= {};
    at = at[field] as Record<string, unknown>;
  }
  at[fields[fields.length - 1] as string] = value;
}

function selectorText(value: unknown, resource: string): string {
  if (typeof value === 'string') return value;
  if (value === undefined || value === null) return '';
  // A ReplicationController's selector is a plain map.
  const selector =
    resource === 'replicationcontrollers' ? { matchLabels: value as Record<string, string> } : (value as LabelSelector);
  return formatSelector(labelSelectorAsSelector(selector));
}

function scaleOf(object: KubeObject, paths: ScalePaths, resource: string): Scale {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const selector = selectorText(read(object, paths.selector), resource);
  const replicas = read(object, paths.specReplicas) as number | undefined;
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: {
      name,
      ...(namespace && { namespace }),
      ...(uid && { uid }),
      ...(resourceVersion && { resourceVersion }),
      ...(creationTimestamp && { creationTimestamp }),
    },
    spec: replicas ? { replicas } : {},
    status: {
      replicas: (read(object, paths.statusReplicas) as number | undefined) ?? 0,
      ...(selector && { selector }),
    },
  };
}

const scaleResources = new WeakMap<ResourceInfo, ResourceInfo>();

/** Describes a resource's Scale as a resource, for tables and server-side apply. */
function scaleResource(resource: ResourceInfo): ResourceInfo {
  let known = scaleResources.get(resource);
  if (!known) {
    const { columns: _columns, fromStorage: _fromStorage, schema: _schema, ...rest } = resource;
    known = { ...rest, type: 'Scale', kind: 'Scale', apiVersion: 'autoscaling/v1' };
    scaleResources.set(resource, known);
  }
  return known;
}

async function serve(
  core: Pick<Core, 'env' | 'catalog' | 'admission'>,
  context: RequestContext,
  served: Served,
): Promise<Response> {
  const { resource, registry } = served;
  const { info, request } = context;
  const accept = negotiate(request, context.url, ['Table']);
  const paths = resource.scale ?? builtInPaths;
  const respond = async (object: KubeObject, revision: number) => {
    const shown = scaleOf(object, paths, resource.resource);
    if (accept.as !== 'Table') return jsonResponse(shown, 200, accept);
    const table = await tableRepresentation(scaleResource(resource), context, accept.version, core.env.clock);
    return textResponse(table.one(new Entry('', revision, JSON.stringify(shown), shown)), 200, accept);
  };
  if (info.verb === 'get') {
    const entry = await registry.get(info.namespace, info.name);
    return await respond(entry.object, entry.revision);
  }
  const bytes = await readBody(request);
  const type = contentType(request);
  const gate = admissionOf(core, context, served, 'UPDATE');
  const wanted = info.verb === 'update' ? parseBody(bytes, bodyType(request)) : undefined;
  if (info.verb === 'patch' && !patchTypes.includes(type)) throw newUnsupportedMediaType(patchTypes);
  if (wanted) context.audit?.decoded(wanted);
  else context.audit?.patched(bytes);
  const query = readWriteQuery(context, info.verb === 'patch' ? 'PatchOptions' : 'UpdateOptions');
  const writer = { ...writerOf(context, query.fieldManager), type: 'Scale', force: query.force };
  const applied =
    type === applyType
      ? await readConfiguration(bytes, scaleResource(resource), query.fieldValidation, context.warnings)
      : undefined;
  const replicasPath: ReplicasPath = (apiVersion) => {
    const version = apiVersion.replace(/.*\//, '');
    const pathsOfVersion = core.catalog.find(resource.group, version, resource.resource)?.resource.scale ?? paths;
    return pathsOfVersion.specReplicas;
  };
  const { entry } = await registry.update(
    info.namespace,
    info.name,
    context,
    async (current) => {
      const object = current.copy();
      const before = scaleOf(object, paths, resource.resource);
      const owned = withReplicaOwners(before, object, replicasPath);
      const merged = applied && applyConfiguration<KubeObject>(applied, owned, writer);
      const sent = (wanted ?? merged ?? patchScale(type, before, bytes)) as Partial<Scale> | null;
      checkKind(sent, scaleKind);
      checkName(sent?.metadata?.name, info.name);
      if (sent?.metadata?.namespace && sent.metadata.namespace !== info.namespace) throw otherNamespace();
      const { kind, apiVersion } = before;
      const { name, namespace } = before.metadata;
      const metadata = { ...sent?.metadata, name, ...(namespace && { namespace }) };
      const after = (await gate.mutate(readOther({ ...sent, kind, apiVersion, metadata }), before)) as Scale;
      const replicas = after?.spec?.replicas ?? 0;
      const errors = resource.custom ? [] : validateCreate('Scale', after, resource.namespaced);
      if (!Number.isInteger(replicas) || replicas < 0)
        errors.push(invalid(path('spec', 'replicas'), replicas, 'must be greater than or equal to 0'));
      if (errors.length > 0) throw newInvalid({ group: 'autoscaling', kind: 'Scale' }, info.name, errors);
      const { resourceVersion, uid } = after.metadata ?? {};
      if (resourceVersion) object.metadata.resourceVersion = resourceVersion;
      else delete object.metadata.resourceVersion;
      if (uid && uid !== before.metadata.uid)
        throw newConflict(
          { group: resource.group, resource: `${resource.resource}/scale` },
          info.name,
          `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${before.metadata.uid}`,
        );
      write(object, paths.specReplicas, replicas);
      const tracked = merged ?? updateManagedFields(scaleOf(object, paths, resource.resource), owned, writer);
      return withScaleOwners(object, tracked, replicasPath);
    },
    {
      dryRun: query.dryRun,
      subresource: 'scale',
      admit: (updated, old) =>
        gate.validate(scaleOf(updated, paths, resource.resource), old && scaleOf(old, paths, resource.resource)),
    },
  );
  return await respond(entry.copy(), entry.revision);
}
