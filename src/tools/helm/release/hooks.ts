// Runs the hooks of one event, one at a time in order of weight, and applies their deletion and log policies.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Context } from '../context.ts';
import { type Hook, type Release, timestamp } from './release.ts';
import { applyObject, deleteObject, type Target, targetsOf } from './resources.ts';
import { waitUntilDeleted, waitUntilFinished } from './wait.ts';

export async function printLogs({ kube, io }: Context, targets: Target[]): Promise<void> {
  for (const { resource, namespace, name } of targets) {
    if (resource.kind !== 'Pod' && resource.kind !== 'Job') continue;
    const path = apiPath`/api/v1/namespaces/${namespace}/pods`;
    const query =
      resource.kind === 'Pod' ? { fieldSelector: `metadata.name=${name}` } : { labelSelector: `job-name=${name}` };
    const pods = await kube.client.json<{ items: Pod[] }>(path, { query });
    for (const { metadata, spec } of pods.items) {
      io.stdout(`POD LOGS: ${metadata.name}\n`);
      for (const { name: container } of spec?.containers ?? []) {
        const log = await kube.client.text(`${path}/${metadata.name}/log`, { query: { container } }).catch(messageOf);
        io.stdout(`${log}\n`);
      }
    }
  }
}

async function applyPolicy(context: Context, hook: Hook, targets: Target[], policy: string): Promise<void> {
  if (hook.output_log_policies?.includes(policy)) await printLogs(context, targets);
  // Deleting a CRD would delete all its objects.
  if (hook.kind === 'CustomResourceDefinition') return;
  const deletePolicies = hook.delete_policies ?? ['before-hook-creation'];
  if (!deletePolicies.includes(policy)) return;
  for (const target of targets) await deleteObject(context, target);
  await waitUntilDeleted(context, targets);
}

/** Records each result in the hook's `last_run`. */
export async function runHooks(
  context: Context,
  release: Release,
  event: string,
  hooks = release.hooks,
): Promise<void> {
  if (context.flags.bool('no-hooks')) return;
  const selected = hooks.filter(({ events }) => events.includes(event));
  selected.sort((a, b) => (a.weight ?? 0) - (b.weight ?? 0) || compareStrings(a.name, b.name));
  const started: { hook: Hook; targets: Target[] }[] = [];
  try {
    for (const hook of selected) {
      const targets = await targetsOf(context, hook.manifest);
      await applyPolicy(context, hook, targets, 'before-hook-creation');
      // The phase stays Failed unless the hook finishes.
      hook.last_run = { started_at: timestamp(context.io), phase: 'Failed' };
      started.unshift({ hook, targets });
      try {
        for (const target of targets) await applyObject(context, target, release.apply_method);
        await waitUntilFinished(context, targets);
        hook.last_run.phase = 'Succeeded';
      } catch (error) {
        throw event === 'test' ? error : new Error(`${event} hooks failed: ${messageOf(error)}`);
      } finally {
        hook.last_run.completed_at = timestamp(context.io);
      }
    }
  } finally {
    // Hooks are deleted only at the end, because one may depend on an earlier one, such as its ServiceAccount.
    for (const { hook, targets } of started)
      await applyPolicy(context, hook, targets, `hook-${hook.last_run.phase.toLowerCase()}`);
  }
}
