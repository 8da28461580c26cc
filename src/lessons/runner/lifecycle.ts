// Starts, resets and leaves a lesson: what it creates in the cluster, and what it removes again.

import { addonClient, enableAddons, waitForAddons } from '../../addons/manager/operations.ts';
import { findAddon } from '../../addons/registry.ts';
import type { Node, ObjectMeta } from '../../api/generated/types.ts';
import { awaitsInit } from '../../cluster/availability.ts';
import { monotonic } from '../../lib/async/date-steps.ts';
import { messageOf } from '../../lib/errors.ts';
import { waitForProxiesAnnotation } from '../../proxy/annotations.ts';
import { hasOnlyHollowNodes, isReady, lookAt } from '../check.ts';
import { type Action, parseActions } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { type Commands, type Player, play } from './play.ts';

/** Files in subfolders, such as the templates of a chart, are not manifests. */
const manifest = (file: LessonFile) => /^[^/]+\.(ya?ml|json)$/.test(file.name);

export class KubectlFailure extends Error {
  /** The file that the command was given with -f. */
  readonly manifest: string | undefined;
  readonly output: string;

  constructor(args: string[], stderr: string) {
    super(`kubectl ${args.join(' ')}: ${stderr.trim()}`);
    this.manifest = args.find((_, i) => args[i - 1] === '-f');
    this.output = stderr.trim();
  }
}

async function must(commands: Commands, args: string[], files: readonly LessonFile[], unless?: RegExp): Promise<void> {
  const { exitCode, stderr } = await commands.kubectl(args, files);
  if (exitCode !== 0 && !unless?.test(stderr)) throw new KubectlFailure(args, stderr);
}

/** The field manager that distinguishes a lesson's objects from the learner's. */
const manager = 'lesson';

/** Followed by a lesson's ID, replaces that manager in the objects that the learner keeps from the lesson. */
const keptFrom = 'kept-from-';

interface Found {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
}

/** Custom resources are deleted with their CRD. */
const noKind = /no matches for kind/;

/** Whether the learner created the object, before `since`. */
const isOwn = ({ metadata }: Pick<Found, 'metadata'>, since = Number.POSITIVE_INFINITY): boolean =>
  !metadata.managedFields?.some((each) => each.manager === manager) &&
  Date.parse(metadata.creationTimestamp ?? '') < since;

/** Whether the learner kept the object from another lesson, and no lesson has applied it since. */
function isKeptFromOther({ metadata }: Found, { id }: Lesson): boolean {
  const managers = (metadata.managedFields ?? []).map((each) => each.manager ?? '');
  return !managers.includes(manager) && managers.some((each) => each.startsWith(keptFrom) && each !== keptFrom + id);
}

/** Whether the lesson that started at `since` must leave the object alone. */
const isProtected = (object: Found, lesson: Lesson, since: number): boolean =>
  isOwn(object, since) || isKeptFromOther(object, lesson);

/** The objects of a manifest that exist. */
async function inCluster({ commands }: Pick<Player, 'commands'>, file: LessonFile): Promise<Found[]> {
  const args = ['get', '-f', file.name, '--ignore-not-found', '--show-managed-fields', '-o', 'json'];
  const { stdout, stderr, exitCode } = await commands.kubectl(args, [file]);
  if (exitCode !== 0 && !noKind.test(stderr)) throw new KubectlFailure(args, stderr);
  if (!stdout.trim()) return [];
  const found = JSON.parse(stdout) as Found | { items: Found[] };
  return 'items' in found ? found.items : [found];
}

/** An object of the learner has a name that the lesson needs. No object has been changed. */
export class NameTaken extends Error {
  constructor(objects: readonly Found[]) {
    const names = objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    const warning = objects.some(({ kind }) => kind === 'Namespace')
      ? ' If you replace a namespace, resetting or leaving the lesson deletes everything in it.'
      : '';
    super(
      `This lesson creates ${names.join(', ')}, but you already have ${names.length > 1 ? 'objects with those names' : 'an object with that name'}.${warning}`,
    );
  }
}

/** Waits for terminating objects, with a timeout because a finalizer may block them forever. */
async function afterDeletions(player: Player, file: LessonFile): Promise<Found[]> {
  const end = monotonic(player.cluster.clock) + 60_000;
  for (;;) {
    const found = await inCluster(player, file);
    if (!found.some(({ metadata }) => metadata.deletionTimestamp) || monotonic(player.cluster.clock) > end)
      return found;
    await player.rest();
  }
}

/** Enables or repairs the lesson's add-ons, and waits until they are ready. They stay enabled after the lesson. */
export async function enableLessonAddons(
  { addons }: Pick<Lesson, 'addons'>,
  { cluster, rest }: Pick<Player, 'cluster' | 'rest'>,
): Promise<void> {
  if (!addons) return;
  const client = addonClient((path, init) => cluster.fetch(path, init));
  // As with `linux` actions, the lesson provides another way for hollow nodes.
  const possible = addons.filter((name) => !findAddon(name).needsLinux || !hasOnlyHollowNodes(cluster));
  await waitForAddons(client, await enableAddons(client, possible), ['Ready'], {
    now: () => monotonic(cluster.clock),
    sleep: rest,
  });
}

/** Turns the kubelets' wait for the proxies off, or on again, if the lesson has `waitForProxies: false`. */
export async function setProxyWait(lesson: Lesson, { commands }: Player, enabled: boolean): Promise<void> {
  if (lesson.waitForProxies !== false) return;
  const change = `${waitForProxiesAnnotation}${enabled ? '-' : '=false'}`;
  await must(commands, ['annotate', 'nodes', '--all', '--overwrite', `--field-manager=${manager}`, change], []);
}

/** Waits until a new cluster can run pods on all its nodes, or until bare machines have booted. */
export async function waitForNodes({ cluster, rest }: Pick<Player, 'cluster' | 'rest'>): Promise<void> {
  const context = lookAt(cluster);
  const isUsable = (node: Node) => isReady(node) && !node.spec?.taints?.some(({ key }) => key.endsWith('/not-ready'));
  const isUp = async () =>
    cluster.config.kubeadm?.bare
      ? cluster.processes().every(({ state }) => state === 'running' || state === 'absent')
      : (await context.list<Node>('/api/v1/nodes')).filter(isUsable).length >=
          cluster.processes().filter(({ role }) => role === 'node').length &&
        (await context.get('/api/v1/namespaces/default/serviceaccounts/default'));
  while (!(await isUp().catch(() => false))) await rest();
}

/**
 * Applies the manifests of start/, then runs start/steps.txt. An immutable object left by another lesson is recreated,
 * except for a PVC, which holds data. Throws NameTaken for an object of the learner, unless `replace` is set.
 */
export async function startLesson(lesson: Lesson, player: Player, replace = false): Promise<void> {
  if (lesson.cluster) await waitForNodes(player);
  const files = lesson.start.filter(manifest);
  const own: Found[] = [];
  for (const file of files) own.push(...(await afterDeletions(player, file)).filter((object) => isOwn(object)));
  if (own.length > 0 && !replace) throw new NameTaken(own);
  // applying an identical object would leave its managers unchanged
  for (const object of own) await renameManagers(player, object, (name) => name.startsWith(keptFrom), manager);
  await enableLessonAddons(lesson, player);
  for (const file of files) {
    const force = /^kind: *PersistentVolumeClaim/m.test(file.text) ? [] : ['--force', '--timeout=60s'];
    const args = ['apply', ...force, `--field-manager=${manager}`, '-f', file.name];
    for (let tries = 0; ; tries++)
      try {
        await must(player.commands, args, lesson.start);
        break;
      } catch (error) {
        // a controller creates it, possibly only after a leader election
        if (tries === 100 || !/serviceaccount "default" not found/.test(messageOf(error))) throw error;
        await player.rest();
      }
  }
  await play(script(lesson, 'steps.txt'), { ...player, files: lesson.start });
}

/** Resumes the cluster, removes all faults and waits until the API server, if there is one, is ready. */
export async function clearFaults({ cluster, rest }: Pick<Player, 'cluster' | 'rest'>): Promise<void> {
  const { conductor, faults } = cluster;
  if (conductor.state.paused) conductor.resume();
  // healing shortens the list
  for (const { a, b } of [...faults.cuts]) faults.heal(a, b);
  for (const name of [...(faults.troubles?.keys() ?? [])]) faults.setTrouble?.(name, {});
  if (cluster.config.racks) faults.setRouter({});
  for (const { name, state } of cluster.processes()) if (state !== 'running') faults.start(name);
  while (
    !awaitsInit(cluster.processes()) &&
    !(await cluster.fetch('/readyz?exclude=informer-sync').catch(() => undefined))?.ok
  )
    await rest();
}

interface Cleanup {
  /** When the lesson started, in cluster time. Older objects of the learner are kept; 0 keeps none. */
  since: number;
  /** Whether to run start/reset.txt. */
  scripts: boolean;
}

/** Deletes the objects in the lesson's manifests. Without `wait`, they may still be terminating afterwards. */
async function clearLesson(lesson: Lesson, player: Player, { since, scripts }: Cleanup, wait: boolean): Promise<void> {
  // an action fails if there is nothing to undo
  for (const action of scripts ? script(lesson, 'reset.txt') : [])
    await play([action], { ...player, files: lesson.start }).catch(() => {});
  // delete everything before waiting, because a PVC is deleted only after its pods
  for (const waiting of wait ? [false, true] : [false])
    for (const files of [lesson.solution, lesson.files, lesson.start])
      for (const file of files.filter(manifest)) {
        // the objects of one file depend on each other
        if (since > 0 && (await inCluster(player, file)).some((object) => isProtected(object, lesson, since))) continue;
        const how = ['--ignore-not-found', '--cascade=foreground', `--wait=${waiting}`];
        await must(player.commands, ['delete', '-f', file.name, ...how], files, noKind);
      }
}

/**
 * Removes faults and the lesson's objects, then starts the lesson again. Throws NameTaken if that would overwrite an
 * object of the learner, unless `replace` is set.
 */
export async function resetLesson(
  lesson: Lesson,
  player: Player,
  { since = 0, scripts = true, replace = false } = {},
): Promise<void> {
  await clearFaults(player);
  const own: Found[] = [];
  for (const file of since > 0 && !replace ? lesson.start.filter(manifest) : [])
    own.push(...(await inCluster(player, file)).filter((object) => isProtected(object, lesson, since)));
  if (own.length > 0) throw new NameTaken(own);
  // Deleting custom resources may need the add-ons' webhooks and controllers.
  await enableLessonAddons(lesson, player);
  await clearLesson(lesson, player, { since, scripts }, true);
  await startLesson(lesson, player, true);
}

/** Removes faults and runs start/leave.txt. With `clear`, also deletes the lesson's objects. */
export async function leaveLesson(lesson: Lesson, player: Player, clear: Cleanup | false): Promise<void> {
  await clearFaults(player);
  await setProxyWait(lesson, player, true);
  for (const action of script(lesson, 'leave.txt'))
    await play([action], { ...player, files: lesson.start }).catch(() => {}); // there may be nothing to undo
  if (clear) await clearLesson(lesson, player, clear, false);
}

/** Makes the objects of start/ the learner's, so that no other lesson replaces or deletes them unasked. */
export async function handOverObjects(lesson: Lesson, player: Player): Promise<void> {
  for (const file of lesson.start.filter(manifest))
    for (const object of await inCluster(player, file))
      await renameManagers(player, object, (name) => name === manager, keptFrom + lesson.id);
}

async function renameManagers(
  { commands }: Player,
  { apiVersion, kind, metadata: { name, namespace, managedFields = [] } }: Found,
  matches: (manager: string) => boolean,
  to: string,
): Promise<void> {
  if (!managedFields.some((each) => matches(each.manager ?? ''))) return;
  const renamed = managedFields.map((each) => (matches(each.manager ?? '') ? { ...each, manager: to } : each));
  const patch = JSON.stringify({ metadata: { managedFields: renamed } });
  const target = { name: 'kept.json', text: JSON.stringify({ apiVersion, kind, metadata: { name, namespace } }) };
  await must(commands, ['patch', '-f', target.name, '--type=merge', '-p', patch], [target]);
}

function script(lesson: Lesson, name: string): Action[] {
  const file = lesson.start.find((each) => each.name === name);
  return file ? parseActions({ ...file, name: `start/${name}` }) : [];
}
