// DELETE on an object and on a collection.

import type { Status } from '../../api/generated/types.ts';
import { isNotFound, successStatus } from '../../api/status.ts';
import type { Admission } from '../admission/admission.ts';
import type { KubeObject } from '../object.ts';
import { type DeleteOptions, readDeleteOptions } from '../registry/preconditions.ts';
import { fromStorage, type Served } from '../registry/served.ts';
import { bodyType, readBody } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import { parseBody } from '../request/decode.ts';
import type { Entry } from '../storage/entry.ts';
import { type ListResult, list } from './list.ts';
import { readListOptions } from './list-options.ts';
import { selectionOf } from './selection.ts';

async function optionsOf(context: RequestContext, { resource }: Served): Promise<DeleteOptions> {
  const bytes = await readBody(context.request);
  const body = bytes.length > 0 ? parseBody(bytes, bodyType(context.request)) : undefined;
  const options = readDeleteOptions(body, context.url.searchParams);
  if (body) context.audit?.decoded({ ...options, kind: 'DeleteOptions', apiVersion: 'meta.k8s.io/__internal' });
  if (resource.type === 'Job' && options.propagationPolicy === undefined && options.orphanDependents === undefined)
    context.warnings.add(
      'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning',
    );
  return options;
}

function admitDelete(context: RequestContext, served: Served, admission: Admission, options: DeleteOptions) {
  const dryRun = (options.dryRun?.length ?? 0) > 0;
  return async (old: KubeObject) => {
    const attributes = {
      operation: 'DELETE' as const,
      resource: served.resource,
      subresource: context.info.subresource,
      namespace: context.info.namespace || (old.metadata.namespace ?? ''),
      name: old.metadata.name,
      object: undefined,
      old: fromStorage(served, old),
      user: context.user,
      dryRun,
      context,
    };
    await admission.mutate(attributes);
    await admission.validate(attributes);
  };
}

export type Deleted = { entry: Entry; code: number } | { status: Status };

/** Returns the object if it is still terminating or upstream returns it for this kind, otherwise a Status. */
export async function deleteOne(context: RequestContext, served: Served, admission: Admission): Promise<Deleted> {
  const options = await optionsOf(context, served);
  const { namespace, name } = context.info;
  const { resource, registry } = served;
  const admit = admitDelete(context, served, admission, options);
  // Taken from the admitted object, which is already parsed.
  let uid: string | undefined;
  const { entry, gone } = await registry.delete(namespace, name, context, options, (old) => {
    uid = old.metadata.uid;
    return admit(old);
  });
  if (!gone || registry.strategy.returnDeletedObject) {
    const accepted = !gone && options.orphanDependents === false;
    return { entry, code: accepted ? 202 : 200 };
  }
  const { group, resource: kind } = resource;
  return { status: successStatus({ name, ...(group && { group }), kind, ...(uid && { uid }) }) };
}

/** Large collections are deleted concurrently (--delete-collection-workers), so etcd can batch its disk writes. */
const objectsPerWorker = 50;
const maxWorkers = 64;

/**
 * Deletes each listed object, starting in list order. Skips those already deleted and stops at the first error. Returns
 * the list as it was before deletion: with a limit, one page and a continue token.
 */
export async function deleteCollection(
  context: RequestContext,
  served: Served,
  admission: Admission,
): Promise<ListResult> {
  const { resource, registry } = served;
  const listOptions = readListOptions(context.url.searchParams, false);
  const selection = selectionOf(resource, registry.strategy, listOptions.labelSelector, listOptions.fieldSelector);
  const options = await optionsOf(context, served);
  const result = await list(registry, context.info.namespace, selection, listOptions);
  const admit = admitDelete(context, served, admission, options);
  const { entries } = result;
  let next = 0;
  const work = async () => {
    while (next < entries.length) {
      const entry = entries[next++] as Entry;
      const { namespace = '', name } = entry.object.metadata;
      await registry.delete(namespace, name, context, structuredClone(options), admit).catch((error) => {
        if (isNotFound(error)) return;
        // Stops the other workers.
        next = entries.length;
        throw error;
      });
    }
  };
  const workers = Math.min(Math.ceil(entries.length / objectsPerWorker), maxWorkers);
  const outcomes = await Promise.allSettled(Array.from({ length: workers }, work));
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  return result;
}
