// Reads, applies and deletes the Kubernetes objects of a release.

import type { Json } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { isValidPathSegmentName } from '../../../kubernetes/api/paths.ts';
import { noExpansion } from '../../../kubernetes/api/serializer/yaml-aliases.ts';
import { entriesOf, migratedEntries } from '../../kubectl/apply/migrate.ts';
import { patchSchemaOf } from '../../kubectl/apply/patch-schema.ts';
import { threeWayStrategicPatch, twoWayMergePatch } from '../../kubectl/apply/strategic.ts';
import { isNotFound, isReason } from '../../kubectl/cli/errors.ts';
import { at, groupVersion, type KubeObject, put } from '../../kubectl/object.ts';
import { createObject, patchObject, patchTypes, replaceObject } from '../../kubectl/resource/helper.ts';
import { pathOf, type Resource } from '../../kubectl/rest/discovery.ts';
import type { Context } from '../context.ts';
import { readMapping } from '../yaml.ts';
import type { Release } from './release.ts';

export interface Target {
  resource: Resource;
  namespace: string;
  name: string;
  object: KubeObject;
}

type Fields = Record<string, Json>;

const options = { fieldManager: 'helm' };

export const keyOf = ({ resource, namespace, name }: Target) =>
  [resource.group, resource.kind, namespace, name].join('/');
export const isKept = (object: KubeObject) => object.metadata.annotations?.['helm.sh/resource-policy'] === 'keep';

/** In a `stored` manifest, objects that cannot exist are skipped: their name is invalid, or their CRD was deleted. */
export async function targetsOf({ kube, io }: Context, manifest: string, stored = false): Promise<Target[]> {
  const failure = 'unable to build kubernetes objects from release manifest';
  const targets: Target[] = [];
  const expansion = noExpansion();
  // A hook's manifest may be trimmed. Upstream's reader restores the newline, which matters in a `|` block.
  const terminated = manifest.endsWith('\n') ? manifest : `${manifest}\n`;
  for (const text of terminated.split(/^---/m)) {
    await io.pause();
    const parsed = readMapping<KubeObject>(text, failure, expansion);
    if (Object.keys(parsed).length === 0) continue;
    const isList = /List$/.test(parsed.kind) && 'items' in parsed;
    const objects = isList ? ((parsed['items'] ?? []) as KubeObject[]) : [parsed];
    for (const object of objects) {
      const unset = ['apiVersion', 'kind'].find((field) => typeof object[field] !== 'string');
      if (unset) throw new Error(`${failure}: error validating data: ${unset} not set`);
      const { group, version } = groupVersion(object.apiVersion);
      const resource = await kube.discovery.forKind(group, version, object.kind);
      object.metadata ??= {};
      const name = object.metadata.name ?? '';
      const namespace = object.metadata.namespace ?? '';
      if (!name && !object.metadata.generateName)
        throw new Error(`${failure}: ${object.kind}: resource name may not be empty`);
      const scope = resource?.namespaced ? namespace : '';
      const isInvalidSegment = (segment: string) => isValidPathSegmentName(String(segment)).length > 0;
      if (stored && [name, scope].some(isInvalidSegment)) continue;
      if (resource)
        targets.push({ resource, name, object, namespace: resource.namespaced ? namespace || kube.namespace : '' });
      else if (!stored)
        throw new Error(
          `${failure}: resource mapping not found for name: "${name}" namespace: "${namespace}" from "": no matches for kind "${object.kind}" in version "${object.apiVersion}"\nensure CRDs are installed first`,
        );
    }
  }
  return targets;
}

/** Undefined if the object does not exist. One with only a generateName cannot be looked up. */
async function request({ kube }: Context, { resource, namespace, name }: Target, method: string, body?: object) {
  try {
    return name ? await kube.client.json(pathOf(resource, namespace, name), { method, body }) : undefined;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

export const liveObject = (context: Context, target: Target) => request(context, target, 'GET');
export const deleteObject = (context: Context, target: Target, propagationPolicy = 'Background') =>
  request(context, target, 'DELETE', { propagationPolicy });

const ownership = ({ name, namespace }: Release) => [
  { kind: 'label', key: 'app.kubernetes.io/managed-by', value: 'Helm' },
  { kind: 'annotation', key: 'meta.helm.sh/release-name', value: name },
  { kind: 'annotation', key: 'meta.helm.sh/release-namespace', value: namespace },
];

export function markOwned({ object }: Target, release: Release): void {
  for (const { kind, key, value } of ownership(release)) put(object, ['metadata', `${kind}s`, key], value);
}

/** Empty if the object belongs to the release. */
export const ownershipErrors = (live: KubeObject, release: Release): string[] =>
  ownership(release).flatMap(({ kind, key, value: wanted }) => {
    const actual = at(live.metadata, `${kind}s`, key);
    if (actual === wanted) return [];
    if (actual === undefined) return `${kind} validation error: missing key "${key}": must be set to "${wanted}"`;
    return `${kind} validation error: key "${key}" must equal "${wanted}": current value is "${actual}"`;
  });

/** Fields that Helm set with client-side apply would otherwise conflict with its own server-side apply. */
async function migrateManagedFields({ kube }: Context, target: Target, live: KubeObject): Promise<void> {
  const { fieldManager } = options;
  if (!entriesOf(live).some(({ manager, operation }) => manager === fieldManager && operation === 'Update')) return;
  const managedFields = migratedEntries(live, [fieldManager], fieldManager);
  await patchObject(kube, target, patchTypes.merge, { metadata: { managedFields } }, options);
}

/** `previous` is the object in the manifest of the revision that is being replaced. */
export async function applyObject(
  context: Context,
  target: Target,
  method: Release['apply_method'],
  previous = target.object,
): Promise<void> {
  const { kube, flags } = context;
  const { resource, namespace, name, object } = target;
  const live = await liveObject(context, target);
  try {
    if (method === 'ssa' && name) {
      if (live) await migrateManagedFields(context, target, live);
      await patchObject(kube, target, patchTypes.apply, object, { ...options, force: flags.bool('force-conflicts') });
    } else if (!live) {
      target.name = (await createObject(kube, resource, namespace, object, options)).metadata.name!;
    } else if (flags.bool('force-replace')) {
      const metadata = { ...object.metadata, resourceVersion: live.metadata.resourceVersion };
      await replaceObject(kube, target, { ...object, metadata }, options);
    } else {
      const schema = await patchSchemaOf(kube.io, kube.client, resource);
      const patch = schema
        ? threeWayStrategicPatch(previous as Fields, object as Fields, live as Fields, schema)
        : twoWayMergePatch(previous === object ? {} : (previous as Fields), object as Fields);
      await patchObject(kube, target, schema ? patchTypes.strategic : patchTypes.merge, patch, options);
    }
  } catch (error) {
    const what = `object ${namespace}/${name} ${resource.group}/${resource.version}, Kind=${resource.kind}`;
    const serverSide = isReason(error, 'Conflict')
      ? `conflict occurred while applying ${what}`
      : `server-side apply failed for ${what}`;
    const clientSide = live ? `cannot patch "${name}" with kind ${resource.kind}` : 'failed to create resource';
    throw new Error(`${method === 'ssa' ? serverSide : clientSide}: ${messageOf(error)}`);
  }
}
