// Brings a new cluster to a lesson's start state. Nothing is ever undone: a reset starts in another sandbox.

import { addonClient, enableAddons, waitForAddons } from '../../addons/manager/operations.ts';
import { findAddon } from '../../addons/registry.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Node } from '../../kubernetes/api/generated/types.ts';
import { waitForProxiesAnnotation } from '../../kubernetes/proxy/annotations.ts';
import { hasOnlyHollowNodes, isReady, lookAt } from '../check.ts';
import { type Action, parseActions } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { type Commands, type Player, play } from './play.ts';
import { idempotent } from './solve.ts';

/** Files in subfolders, such as the templates of a chart, are not manifests. */
const isManifest = (file: LessonFile) => /^[^/]+\.(ya?ml|json)$/.test(file.name);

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

async function runKubectl(commands: Commands, args: string[], files: readonly LessonFile[]): Promise<void> {
  const { exitCode, stderr } = await commands.kubectl(args, files);
  if (exitCode !== 0) throw new KubectlFailure(args, stderr);
}

/** Tells the start state from the learner's changes in `managedFields`. */
const fieldManager = '--field-manager=lesson';

/** Enables or repairs the lesson's add-ons, and waits until they are ready. */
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

/** Turns the kubelets' wait for the proxies off, if the lesson has `waitForProxies: false`. */
export async function configureProxyWait(lesson: Lesson, { commands }: Player): Promise<void> {
  if (lesson.waitForProxies !== false) return;
  const annotation = `${waitForProxiesAnnotation}=false`;
  await runKubectl(commands, ['annotate', 'nodes', '--all', '--overwrite', fieldManager, annotation], []);
}

/** In ms. It is short, because the learner is waiting. */
const nodePollInterval = 100;

/** Waits until a new cluster can run pods on all its nodes that are not down, or until bare machines have booted. */
export async function waitForNodes(
  { cluster, rest }: Pick<Player, 'cluster' | 'rest'>,
  timeout = Number.POSITIVE_INFINITY,
): Promise<void> {
  const deadline = monotonic(cluster.clock) + timeout;
  const context = lookAt(cluster);
  const isUsable = (node: Node) => isReady(node) && !node.spec?.taints?.some(({ key }) => key.endsWith('/not-ready'));
  async function isUp(): Promise<boolean> {
    const processes = cluster.processes();
    if (cluster.config.kubeadm?.bare) return processes.every(({ state }) => state !== 'starting');
    const expected = processes.filter(({ role, state }) => role === 'node' && state !== 'killed' && state !== 'failed');
    const usable = (await context.list<Node>('/api/v1/nodes')).filter(isUsable);
    if (usable.length < expected.length) return false;
    return (await context.get('/api/v1/namespaces/default/serviceaccounts/default')) !== undefined;
  }
  while (true) {
    const up = await isUp().catch(() => false);
    if (up || monotonic(cluster.clock) >= deadline) return;
    await rest(nodePollInterval);
  }
}

const maxApplyRetries = 100;

/** An immutable object that the cluster already has is recreated, except for a PVC, which holds data. */
async function applyManifest(file: LessonFile, lesson: Lesson, { commands, rest }: Player): Promise<void> {
  const force = /^kind: *PersistentVolumeClaim/m.test(file.text) ? [] : ['--force', '--timeout=60s'];
  for (let retries = 0; ; retries++) {
    try {
      return await runKubectl(commands, ['apply', ...force, fieldManager, '-f', file.name], lesson.start);
    } catch (error) {
      // A controller creates the ServiceAccount, possibly only after a leader election.
      const lacksServiceAccount = /serviceaccount "default" not found/.test(messageOf(error));
      if (retries === maxApplyRetries || !lacksServiceAccount) throw error;
      await rest();
    }
  }
}

function startScript(lesson: Lesson): Action[] {
  const file = lesson.start.find(({ name }) => name === 'steps.txt');
  return file ? parseActions({ ...file, name: 'start/steps.txt' }) : [];
}

const isFault = ({ operation }: Action) => ['kill', 'start', 'cut', 'heal', 'router'].some((name) => name in operation);

/** Lets a start that a reload interrupted continue. Each manifest and each line of the script is one part. */
interface StartProgress {
  /** The part that was interrupted, if any. */
  resumeAt?: number | undefined;
  /** Called before each part. Throws to stop the start. */
  onPart?(index: number): void;
}

/** As the `since` of `idempotent`, this keeps every existing object. */
const replaceNoObjects = 0;

/** Applies the manifests of start/, then runs start/steps.txt. */
export async function applyStartState(
  lesson: Lesson,
  player: Player,
  { resumeAt, onPart }: StartProgress = {},
): Promise<void> {
  const parts = [...lesson.start.filter(isManifest), ...startScript(lesson)];
  for (const [index, part] of parts.entries()) {
    if (resumeAt !== undefined && index < resumeAt) {
      // The reload cleared the faults, so they are injected again.
      if ('operation' in part && isFault(part)) await play([part], player);
      continue;
    }
    onPart?.(index);
    if (!('operation' in part)) {
      await applyManifest(part, lesson, player);
      continue;
    }
    // the interrupted command may have taken effect
    const commands = index === resumeAt ? idempotent(player, part, replaceNoObjects) : player.commands;
    await play([part], { ...player, commands, files: lesson.start });
  }
}

/** In ms. The part of the start state that has been applied may have stopped a node. */
const resumeTimeout = 30_000;

/** Waits for a new cluster, and gives it the lesson's add-ons and start state. */
export async function startLesson(lesson: Lesson, player: Player, progress?: StartProgress): Promise<void> {
  await waitForNodes(player, progress?.resumeAt === undefined ? undefined : resumeTimeout);
  await enableLessonAddons(lesson, player);
  await applyStartState(lesson, player, progress);
}
