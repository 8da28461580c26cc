// Deploys, rolls back and uninstalls releases.

import { messageOf } from '../../../base/lib/errors.ts';
import { isReason } from '../../kubectl/cli/errors.ts';
import { type Chart, crdsOf } from '../chart/load.ts';
import type { Context } from '../context.ts';
import { runHooks } from './hooks.ts';
import { type Operation, type Release, timestamp } from './release.ts';
import {
  applyObject,
  deleteObject,
  isKept,
  keyOf,
  liveObject,
  markOwned,
  ownershipErrors,
  type Target,
  targetsOf,
} from './resources.ts';
import { createRevision, deleteRevisions, historyOf, setStatus } from './storage.ts';
import { waitUntilDeleted, waitUntilReady } from './wait.ts';

/** Tells `targetsOf` that a manifest is that of a stored revision. */
const isStored = true;

export const isDryRun = ({ flags }: Context) => !['', 'none', 'false'].includes(flags.string('dry-run'));
const waits = ({ flags }: Context) =>
  flags.bool('rollback-on-failure') || !['hookOnly', 'false'].includes(flags.string('wait'));

/** The revision that an upgrade starts from. */
export const currentRevision = (history: Release[]) =>
  history.findLast(({ info }) => info.status === 'deployed') ?? history.at(-1);

export function applyMethod({ flags }: Context, previous: Release | undefined): Release['apply_method'] {
  const replaces = flags.bool('force-replace');
  if (replaces && flags.bool('server-side'))
    throw new Error('invalid operation: cannot use server-side apply and force replace together');
  if (replaces || flags.string('server-side') === 'false') return 'csa';
  if (flags.bool('server-side') || !previous) return 'ssa';
  return previous.apply_method ?? 'csa';
}

/** CRDs in crds/ are created if they are missing, and never upgraded or deleted. */
export async function installCrds(context: Context, chart: Chart): Promise<void> {
  const targets = await targetsOf(
    context,
    crdsOf(chart)
      .map(({ text }) => text)
      .join('\n---\n'),
  );
  for (const target of targets)
    if (!(await liveObject(context, target))) await applyObject(context, target, applyMethod(context, undefined));
  await waitUntilReady(context, targets);
}

async function createNamespace({ kube }: Context, name: string): Promise<void> {
  const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: { name } } };
  await kube.client.json('/api/v1/namespaces', { method: 'POST', body }).catch((error) => {
    if (!isReason(error, 'AlreadyExists')) throw error;
  });
}

/** Returns the targets that were deleted. Objects that now belong to someone else stay. */
async function deleteOwned(context: Context, release: Release, targets: Target[], cascade?: string): Promise<Target[]> {
  const deleted: Target[] = [];
  for (const target of targets.toReversed()) {
    const live = await liveObject(context, target);
    if (!live || isKept(live)) continue;
    if (ownershipErrors(live, release).length > 0)
      context.io.stderr(`Warning: ${live.kind} "${target.name}" was not deleted: this release does not own it\n`);
    else if (await deleteObject(context, target, cascade)) deleted.push(target);
  }
  return deleted;
}

/** Stores `release` as a new revision, and changes the cluster to match it. */
export async function deploy(
  context: Context,
  operation: Operation,
  release: Release,
  history: Release[],
  description: string,
): Promise<void> {
  const { flags, io } = context;
  const current = { install: undefined, upgrade: currentRevision(history), rollback: history.at(-1) }[operation];
  const currentTargets = await targetsOf(context, current?.manifest ?? '', isStored);
  const previous = new Map(currentTargets.map((each) => [keyOf(each), each]));
  const targets = await targetsOf(context, release.manifest);
  const added: Target[] = [];
  for (const target of targets) {
    markOwned(target, release);
    if (previous.has(keyOf(target))) continue;
    const live = await liveObject(context, target);
    if (!live) {
      added.push(target);
      continue;
    }
    if (flags.bool('take-ownership')) continue;
    const errors = ownershipErrors(live, release).join('; ');
    if (errors)
      throw new Error(
        `unable to continue with ${operation}: ${live.kind} "${target.name}" in namespace "${target.namespace}" exists and cannot be imported into the current release: invalid ownership metadata; ${errors}`,
      );
  }
  if (isDryRun(context)) return;
  if (operation === 'install' && flags.bool('create-namespace')) await createNamespace(context, release.namespace);
  const last = history.at(-1);
  if (operation === 'install' && last?.info.status === 'uninstalled')
    await setStatus(context, last, 'superseded', 'superseded by new release');
  await createRevision(context, release);
  try {
    await runHooks(context, release, `pre-${operation}`);
    for (const target of targets) {
      await applyObject(context, target, release.apply_method, previous.get(keyOf(target))?.object);
      previous.delete(keyOf(target));
    }
    await deleteOwned(context, release, [...previous.values()]);
    if (waits(context)) await waitUntilReady(context, targets);
    await runHooks(context, release, `post-${operation}`);
    for (const each of history) if (each.info.status === 'deployed') await setStatus(context, each, 'superseded');
    await setStatus(context, release, 'deployed', flags.string('description') || description);
  } catch (error) {
    const subject = { install: 'Release', upgrade: 'Upgrade', rollback: 'Rollback' }[operation];
    const reason = io.signal?.aborted ? 'context canceled' : messageOf(error);
    await setStatus(context, release, 'failed', `${subject} "${release.name}" failed: ${reason}`);
    if (flags.bool('cleanup-on-fail')) await deleteOwned(context, release, added);
    throw error;
  }
  const limit = flags.int('history-max');
  if (limit > 0) await deleteRevisions(context, [...history, release].slice(0, -limit));
}

/** Deploys a copy of a revision; 0 means the one before the latest. */
export async function rollBack(context: Context, name: string, revision: number): Promise<void> {
  const history = await historyOf(context, name);
  const latest = history.at(-1);
  if (!latest) throw new Error('release: not found');
  const wanted = revision || latest.version - 1;
  const release = structuredClone(history.find(({ version }) => version === wanted));
  if (!release) throw new Error(`release has no ${wanted} version`);
  const description = `Rollback to ${wanted}`;
  release.version = latest.version + 1;
  release.apply_method = applyMethod(context, release);
  release.info = {
    ...release.info,
    deleted: undefined,
    last_deployed: timestamp(context.io),
    status: 'pending-rollback',
    description,
  };
  await deploy(context, 'rollback', release, history, description);
}

export async function uninstall(context: Context, history: Release[]): Promise<void> {
  const { flags, io } = context;
  const release = history.at(-1)!;
  if (release.info.status !== 'uninstalled') {
    const targets = await targetsOf(context, release.manifest, isStored);
    await runHooks(context, release, 'pre-delete');
    release.info.deleted = timestamp(io);
    await setStatus(context, release, 'uninstalling', 'Deletion in progress (or silently failed)');
    const cascade = flags.string('cascade').replace(/^./, (char) => char.toUpperCase());
    const deleted = await deleteOwned(context, release, targets, cascade || undefined);
    if (waits(context)) await waitUntilDeleted(context, deleted);
    await runHooks(context, release, 'post-delete');
    const retained = targets
      .filter(({ object }) => isKept(object))
      .map(({ object, name }) => `[${object.kind}] ${name}\n`);
    if (retained.length > 0) io.stdout(`These resources were kept due to the resource policy:\n${retained.join('')}\n`);
  } else if (flags.bool('keep-history')) throw new Error(`the release named "${release.name}" is already deleted`);
  if (flags.bool('keep-history'))
    await setStatus(context, release, 'uninstalled', flags.string('description') || 'Uninstallation complete');
  else await deleteRevisions(context, history);
}
