// Runs action scripts (actions.ts) against a cluster.

import { messageOf } from '../../base/lib/errors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { hasOnlyHollowNodes } from '../check.ts';
import type { Action } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { LessonError } from '../format/lesson-error.ts';
import type { LessonProgram } from './programs.ts';

export interface Output {
  stdout: string;
  stderr: string;
  exitCode: number;
}

/** Runs commands in a directory that contains `files`. `signal` interrupts them. */
export interface Commands {
  kubectl(args: string[], files: readonly LessonFile[], signal?: AbortSignal): Promise<Output>;
  shell(line: string, files: readonly LessonFile[], signal?: AbortSignal): Promise<Output>;
}

/** The files that a script can use: its own first, then those of solution/, files/ and start/. */
export function filesOf(lesson: Lesson, own: readonly LessonFile[] = []): LessonFile[] {
  const byName = new Map<string, LessonFile>();
  for (const file of [...lesson.start, ...lesson.files, ...lesson.solution, ...own]) byName.set(file.name, file);
  return [...byName.values()];
}

function textOf(files: readonly LessonFile[], name: string): string {
  const file = files.find((each) => each.name === name);
  if (!file) throw new Error(`there is no file ${name}`);
  return file.text;
}

/** The files after an action's `edit` lines. */
export function withEdits(files: readonly LessonFile[], { edits }: Action): readonly LessonFile[] {
  const edited = Object.entries(edits).map(([name, version]) => ({ name, text: textOf(files, version) }));
  return edited.length === 0 ? files : [...files.filter(({ name }) => !Object.hasOwn(edits, name)), ...edited];
}

export const isSkipped = ({ operation }: Action, cluster: Cluster): boolean =>
  'needsLinux' in operation && hasOnlyHollowNodes(cluster);

/** What a script runs on. Any method may throw to abort it. */
export interface Player {
  cluster: Cluster;
  commands: Commands;
  files: readonly LessonFile[];
  passed(task: string): Promise<boolean>;
  /** Waits between two polls. `milliseconds` asks for another interval than the player's own. */
  rest(milliseconds?: number): Promise<void>;
  /** Advances cluster time. */
  pass(seconds: number): Promise<void>;
  /** Only for a bundled lesson. */
  program?: LessonProgram | undefined;
  submit?(task: string, answer: string): void;
  /** Called before each action. */
  onAction?(action: Action): void | Promise<void>;
  /** Called before objects that are in the way of a command are deleted. */
  onReplace?(objects: readonly string[]): void;
}

const maxLeaderPolls = 30;
/** The command of an `until` is run again after this many polls of its task. */
const pollsPerRetry = 4;

/** The etcd leader. Waits for an election in progress. */
async function etcdLeader({ cluster, rest }: Player): Promise<string> {
  for (let attempt = 0; attempt < maxLeaderPolls; attempt++) {
    for (const { name, role, state } of cluster.processes()) {
      if (role !== 'etcd' || state !== 'running') continue;
      const status = (await cluster.inspect(name)) as { role?: string } | undefined;
      if (status?.role === 'leader') return name;
    }
    await rest();
  }
  throw new Error('etcd has no leader');
}

/** What kubectl prints to stderr when nothing is wrong with the command. */
const notices =
  /^(Warning:|Defaulted container|Found \d+ pods|No resources found|command terminated with exit code 1$|.* is waiting to start: (ContainerCreating|PodInitializing)).*/gm;

/**
 * Runs the operation's command, if it has one, and throws if it fails. The exception is an `until` command that fails
 * without an error message, as grep does without a match: that failure is returned, so that it can be retried.
 */
async function execute(operation: Action['operation'], player: Player): Promise<string | undefined> {
  const { commands, files } = player;
  const command = 'answer' in operation ? operation.from : operation;
  let output: Output;
  if ('run' in command) output = await commands.kubectl(command.run, files);
  else if ('shell' in command) output = await commands.shell(command.shell, files);
  else if ('text' in command) output = { exitCode: 0, stdout: command.text, stderr: '' };
  else return undefined;
  const { exitCode, stderr, stdout } = output;
  if (exitCode === 0) {
    if ('answer' in operation) player.submit?.(operation.answer, stdout.trim());
    return undefined;
  }
  const failure = (stderr || stdout).trim() || `exit code ${exitCode}`;
  const hasErrorMessage = stderr.replace(notices, '').trim() !== '';
  if ('until' in operation && operation.until && !hasErrorMessage) return failure;
  throw new Error(failure);
}

function awaitedTask(operation: Action['operation']): string | undefined {
  if ('wait' in operation) return operation.wait;
  return 'until' in operation ? operation.until : undefined;
}

function programOf({ program }: Player): LessonProgram {
  if (!program) throw new Error('only a bundled lesson can run or stop a program');
  return program;
}

async function perform({ operation }: Action, player: Player): Promise<void> {
  const { cluster } = player;
  const process = async (name: string) => {
    const found = name === 'leader' ? await etcdLeader(player) : name;
    const known = [...cluster.processes(), ...(cluster.config.racks ?? [])];
    if (!known.some((each) => each.name === found)) throw new Error(`there is no process ${found}`);
    return found;
  };
  let failure = await execute(operation, player);
  if ('kill' in operation) cluster.faults.kill(await process(operation.kill));
  else if ('start' in operation) cluster.faults.start(await process(operation.start));
  else if ('cut' in operation) cluster.faults.cut(await process(operation.cut), '*');
  else if ('heal' in operation) cluster.faults.heal(await process(operation.heal), '*');
  else if ('router' in operation)
    cluster.faults.setRouter(operation.router ? { ...cluster.faults.router, ...operation.router } : {});
  else if ('runProgram' in operation) programOf(player).run(textOf(player.files, operation.runProgram));
  else if ('stopProgram' in operation) programOf(player).stop();
  else if ('pass' in operation) await player.pass(operation.pass);
  else if ('pause' in operation) cluster.conductor.pause();
  else if ('resume' in operation) cluster.conductor.resume();
  else if ('step' in operation)
    for (let left = operation.step; left > 0; left--) {
      while (cluster.conductor.state.waiting.length === 0) await player.rest();
      cluster.conductor.step();
    }
  const task = awaitedTask(operation);
  if (!task) return;
  const withFailure = (error: unknown) =>
    Promise.reject(failure ? new Error(`${messageOf(error)} (the command failed: ${failure})`) : error);
  for (let poll = 1; ; poll++) {
    if (await player.passed(task).catch(withFailure)) return;
    await player.rest();
    if (poll % pollsPerRetry === 0) failure = await execute(operation, player);
  }
}

/** Runs actions in order. Rejects with a LessonError for the line that failed. */
export async function play(actions: readonly Action[], player: Player): Promise<void> {
  for (const action of actions) {
    if (isSkipped(action, player.cluster)) continue;
    try {
      await player.onAction?.(action);
      await perform(action, { ...player, files: withEdits(player.files, action) });
    } catch (error) {
      if (error instanceof LessonError) throw error;
      throw new LessonError(action.file, action.line, messageOf(error));
    }
  }
}
