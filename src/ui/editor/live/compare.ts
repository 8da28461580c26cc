// Compares a manifest with the cluster, from the result of a dry run.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { clone, type KubeObject as KubectlObject } from '../../../tools/kubectl/object.ts';
import { diffSide } from '../../../tools/kubectl/print/diff-side.ts';
import { unifiedDiff } from '../../../tools/kubectl/print/unified-diff.ts';
import { lastApplied } from '../../../tools/kubectl/resource/helper.ts';
import { nonEmptyDocuments } from '../../../tools/manifests/limits.ts';
import type { ManifestFile } from '../../../tools/manifests/manifest.ts';
import { type DryRun, dryRunApply } from '../../../tools/manifests/validation/dry-run.ts';
import type { KubeObject } from '../../state/kube.ts';
import type { Fetch } from '../extensions/background-fetch.ts';
import { withPageClock } from '../extensions/background-fetch.ts';

export interface Comparison extends Partial<DryRun> {
  state: 'not applied' | 'in sync' | 'differs' | 'not compared';
  /** Why there was no dry run. */
  error?: string;
}

/**
 * Drops what changes only because apply rewrites its annotation, which `kubectl diff` does not do. Also drops the
 * status, which a controller may write between the read and the dry run, unless the manifest can set it.
 */
function comparable(object: KubeObject | undefined): KubectlObject | undefined {
  if (!object) return undefined;
  const copy = clone(object) as KubectlObject;
  const { metadata } = copy;
  const appliesStatus = object.metadata.managedFields?.some(
    ({ subresource, fieldsV1 }) => !subresource && Object.hasOwn(fieldsV1 ?? {}, 'f:status'),
  );
  if (!appliesStatus) delete copy['status'];
  for (const key of ['managedFields', 'generation', 'resourceVersion', 'uid', 'creationTimestamp'] as const)
    delete metadata[key];
  delete metadata.annotations?.[lastApplied];
  if (Object.keys(metadata.annotations ?? {}).length === 0) delete metadata.annotations;
  return copy;
}

export function compare(dryRun: DryRun): Comparison {
  const { live, result, status } = dryRun;
  if (!result && !status)
    return {
      ...dryRun,
      state: 'not compared',
      error: 'the editor does not call conversion webhooks or extension API servers',
    };
  if (!live) return { ...dryRun, state: 'not applied' };
  return {
    ...dryRun,
    state: live === result || deepEqual(comparable(live), comparable(result)) ? 'in sync' : 'differs',
  };
}

/** Whether all of a file's objects except `applied` are in sync. A document that does not parse is not. */
export async function othersInSync(
  fetch: Fetch,
  { text, manifests }: ManifestFile,
  applied: object,
  namespace: string,
): Promise<boolean> {
  for (const { object } of manifests) {
    if (object === applied) continue;
    const comparison = await dryRunApply(withPageClock(fetch), object, namespace).then(compare, () => undefined);
    if (comparison?.state !== 'in sync') return false;
  }
  return manifests.length >= nonEmptyDocuments(text).length;
}

/** Changes with an object's desired state. Ignores its status if it has a generation. */
export function versionOf(object: KubeObject | undefined): string {
  if (!object) return '';
  const { resourceVersion, managedFields: _, ...metadata } = object.metadata;
  return JSON.stringify(metadata.generation ? metadata : resourceVersion);
}

/** Whether the API server did not respond, or its cache lagged behind the watch. */
export function needsRetry({ error, resource, live }: Comparison, watchedVersion: string): boolean {
  if (error) return !resource;
  return resource !== undefined && versionOf(live) !== watchedVersion;
}

/** The hunks of a unified diff. Empty if the manifest is rejected. */
export function diffLines({ live, result }: Comparison): string[] {
  if (!result) return [];
  const before = comparable(live);
  const after = comparable(result);
  const diff = unifiedDiff(diffSide('before', before, after), diffSide('after', after, before), '', '');
  const headerLines = 2;
  return diff.split('\n').slice(headerLines, -1);
}
