// Client-side apply: computes a three-way patch from the last-applied annotation, the manifest and the live object.

import { CliError } from '../../../base/command/errors.ts';
import type { Json } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { isNotFound, StatusError, sourced } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { asJson, clone, type KubeObject } from '../object.ts';
import { sortKeys } from '../print/json.ts';
import { createObject, lastApplied, patchObject, patchTypes, type WriteOptions } from '../resource/helper.ts';
import { deadline, watchObject } from '../resource/watching.ts';
import { pathOf, type Resource } from '../rest/discovery.ts';
import { patchSchemaOf } from './patch-schema.ts';
import { conflictsOf, threeWayMergePatch, threeWayStrategicPatch, twoWayStrategicPatch } from './strategic.ts';

type Obj = { [key: string]: Json };

const maxConflictRetries = 5;

/** An object in one line, as Go's encoder writes it. */
export const configurationText = (object: KubeObject): string =>
  `${JSON.stringify(sortKeys(asJson(object)))}\n`.replace(
    /[<>&]/g,
    (char) => `\\u00${char.charCodeAt(0).toString(16)}`,
  );

/** The value of the last-applied annotation: one line with sorted keys, excluding the annotation itself. */
export function modifiedConfiguration(object: KubeObject): { text: string; object: KubeObject } {
  const bare = clone(object);
  delete bare.metadata.annotations?.[lastApplied];
  bare.metadata.annotations ??= {};
  const text = configurationText(bare);
  const annotated = clone(bare);
  annotated.metadata.annotations![lastApplied] = text;
  return { text, object: annotated };
}

export interface ApplyTarget {
  resource: Resource;
  namespace: string;
  object: KubeObject;
  source: string;
}

/** Computes the patch. Undefined if the live object already matches the manifest. */
export async function patchFor(
  kube: Kube,
  target: ApplyTarget,
  live: KubeObject,
  { annotate = true, overwrite = true } = {},
): Promise<{ body: Obj; type: string } | undefined> {
  const { resource } = target;
  const { text, object } = modifiedConfiguration(target.object);
  const modified = (annotate ? asJson(object) : JSON.parse(text)) as Obj;
  const lastAppliedText = live.metadata.annotations?.[lastApplied];
  const original = (lastAppliedText ? JSON.parse(lastAppliedText) : {}) as Obj;
  const current = asJson(live) as Obj;
  const schema = await patchSchemaOf(kube.io, kube.client, resource);
  const body = schema
    ? threeWayStrategicPatch(original, modified, current, schema)
    : threeWayMergePatch(original, modified, current);
  if (Object.keys(body).length === 0) return undefined;
  if (!overwrite) {
    const conflicts = conflictsOf(body, twoWayStrategicPatch(original, current, schema), schema).filter(
      (path) => !path.endsWith(lastApplied) && !path.endsWith('.creationTimestamp'),
    );
    if (conflicts.length > 0)
      throw new CliError(
        `error when patching ${JSON.stringify(target.source)}: the patch for ${resource.name}/${live.metadata.name} conflicts with changes made from original to current: ${conflicts.join(', ')}`,
      );
  }
  return { body, type: schema ? patchTypes.strategic : patchTypes.merge };
}

/** How --force deletes an object that cannot be patched. */
export interface Recreation {
  deletion: { [key: string]: Json };
  /** Milliseconds to wait for the deletion; 0 means no limit. */
  timeout: number;
}

/** Deletes and recreates an object. Restores the original if the new one is rejected. */
async function recreate(
  kube: Kube,
  { resource, namespace, object }: ApplyTarget,
  live: KubeObject,
  options: WriteOptions,
  { deletion, timeout }: Recreation,
): Promise<KubeObject> {
  const { name = '', uid } = live.metadata;
  await kube.client.json(pathOf(resource, namespace, name), { method: 'DELETE', body: deletion });
  const limit = deadline(kube, timeout);
  let gone = false;
  try {
    for await (const { object: current } of watchObject(kube, { resource, namespace, name }, limit.signal)) {
      gone = current?.metadata.uid !== uid;
      if (gone) break;
    }
  } finally {
    limit.cancel();
  }
  if (!gone) throw new CliError('timed out waiting for the condition');
  try {
    return await createObject(kube, resource, namespace, modifiedConfiguration(object).object, options);
  } catch (error) {
    const before = clone(live);
    delete before.metadata.uid;
    await createObject(kube, resource, namespace, before, {}).catch((failure: unknown) => {
      throw new CliError(
        `${messageOf(error)}\nThe object that was there could not be created again either: ${messageOf(failure)}`,
      );
    });
    throw error;
  }
}

export type ApplyResult = { object: KubeObject; operation: 'created' | 'configured' | 'unchanged' };

/** Applies one object, retrying a few times on conflict, as upstream does. */
export async function applyClientSide(
  kube: Kube,
  target: ApplyTarget,
  options: WriteOptions & { overwrite?: boolean },
  recreation?: Recreation,
): Promise<ApplyResult> {
  const { resource, namespace, source } = target;
  const name = target.object.metadata.name ?? '';
  let live: KubeObject | undefined;
  try {
    live = await kube.client.json<KubeObject>(pathOf(resource, namespace, name));
  } catch (error) {
    if (!isNotFound(error)) {
      if (error instanceof StatusError) {
        const message = `error when retrieving current configuration of:\nResource: ${JSON.stringify(resourceText(resource))}, GroupVersionKind: ${JSON.stringify(kindText(resource))}\nName: ${JSON.stringify(name)}, Namespace: ${JSON.stringify(namespace)}\nfrom server for: ${JSON.stringify(source)}: ${error.message}`;
        throw new StatusError({ ...error.status, message });
      }
      throw error;
    }
  }
  if (!live) {
    const { object } = modifiedConfiguration(target.object);
    if (options.dryRun === 'client') return { object, operation: 'created' };
    const created = await sourced('creating', source, () => createObject(kube, resource, namespace, object, options));
    return { object: created, operation: 'created' };
  }
  if (!live.metadata.annotations?.[lastApplied] && live.metadata.resourceVersion) {
    kube.err(
      `Warning: resource ${resource.name}/${name} is missing the ${lastApplied} annotation which is required by kubectl apply. kubectl apply should only be used on resources created declaratively by either kubectl create --save-config or kubectl apply. The missing annotation will be patched automatically.\n`,
    );
  }
  for (let attempt = 0; ; attempt++) {
    if (options.dryRun === 'client') return { object: live, operation: 'configured' };
    const patch = await patchFor(kube, target, live, options);
    if (!patch) return { object: live, operation: 'unchanged' };
    try {
      const patched = await patchObject(kube, { resource, namespace, name }, patch.type, patch.body, options);
      return { object: patched, operation: 'configured' };
    } catch (error) {
      if (error instanceof StatusError && error.reason === 'Conflict' && attempt < maxConflictRetries) {
        live = await kube.client.json<KubeObject>(pathOf(resource, namespace, name));
        continue;
      }
      if (recreation && error instanceof StatusError && ['Conflict', 'Invalid'].includes(error.reason))
        return { object: await recreate(kube, target, live, options, recreation), operation: 'configured' };
      if (error instanceof StatusError) {
        const what = `applying patch:\n${JSON.stringify(sortKeys(patch.body))}\nto:\nResource: ${JSON.stringify(resourceText(resource))}, GroupVersionKind: ${JSON.stringify(kindText(resource))}\nName: ${JSON.stringify(name)}, Namespace: ${JSON.stringify(namespace)}\nfor: ${JSON.stringify(source)}: error when patching ${JSON.stringify(source)}: ${error.message}`;
        throw new StatusError({ ...error.status, message: `error when ${what}` });
      }
      throw error;
    }
  }
}

const resourceText = ({ group, version, name }: Resource): string => `${group}/${version}, Resource=${name}`;
export const kindText = ({ group, version, kind }: Resource): string => `${group}/${version}, Kind=${kind}`;
