// Plays the solution of a step that the learner may have partly solved, in any order.

import { type Action, actionsByStep, parseActions, taskOf } from '../format/actions.ts';
import type { Lesson } from '../format/format.ts';
import { type Commands, type Output, type Player, play } from './play.ts';

/** The solution's actions, by step. */
export function solutionOf(lesson: Lesson): Action[][] {
  const script = lesson.solution.find(({ name }) => name === 'steps.txt');
  return actionsByStep(lesson, script ? parseActions({ ...script, name: 'solution/steps.txt' }) : []);
}

/** Splits actions into groups that each end with the tasks they solve. */
function byTask(actions: readonly Action[]): Action[][] {
  const groups: Action[][] = [];
  for (const action of actions) {
    const previous = groups.at(-1)?.at(-1);
    const startsGroup = !previous || (taskOf(previous) && !('wait' in action.operation));
    if (startsGroup) groups.push([]);
    groups.at(-1)?.push(action);
  }
  return groups;
}

/** The actions that solve a task, once the earlier ones have passed. */
export const solutionOfTask = (lesson: Lesson, step: number, task: string): Action[] =>
  byTask(solutionOf(lesson)[step] ?? [])
    .filter((group) => group.some((action) => taskOf(action) === task))
    .flat();

/**
 * `kill leader` and `cut leader` are not idempotent: they are done if as many members are affected as the script
 * intends.
 */
function isFaultInjected(action: Action, script: readonly Action[], { cluster }: Player): boolean {
  const verb = /^(?<verb>kill|cut)\s+leader$/.exec(action.text)?.groups?.verb;
  if (!verb) return false;

  const undoVerb = verb === 'kill' ? 'start' : 'heal';
  let intended = 0;
  for (const { text } of script.slice(0, script.indexOf(action) + 1)) {
    const used = /^(?<verb>\w+)\s+(?:leader|etcd-\d+)$/.exec(text)?.groups?.verb;
    if (used === verb) intended++;
    else if (used === undoVerb) intended = Math.max(0, intended - 1);
  }

  const members = cluster.processes().filter(({ role }) => role === 'etcd');
  const affected = members.filter(({ name, state }) =>
    verb === 'kill' ? state !== 'running' : cluster.faults.cuts.some(({ a, b }) => a === name || b === name),
  );
  return affected.length >= intended;
}

/** Captures the kind and name of each object that kubectl could not create or update. */
const conflicts = /([\w.]+) "([^"]+)" (?:already exists|is invalid:.*?(?:immutable|pod updates may not))/gs;
/** Deleting these would lose data. */
const neverReplaced = /^(namespace|persistentvolume|customresourcedefinition)/i;
const isAlreadyDone = (line: string, stderr: string) =>
  /already (exists|has|paused)|is not paused/.test(stderr) ||
  (/\b(delete|taint)\b/.test(line) && /not found/.test(stderr));

/** A write that was lost in an etcd leader election, rather than to a fault that the script intends. */
const isLostInElection = (stderr: string, cluster: Player['cluster']) =>
  /etcdserver: (request timed out|leader changed)/.test(stderr) &&
  cluster.faults.cuts.length === 0 &&
  cluster.processes().every(({ role, state }) => role !== 'etcd' || state === 'running');

/**
 * Commands that tolerate work already done. An object that a command cannot create or update, because the learner
 * created it during the lesson, is replaced: it may differ from the solution's, or have been created too early.
 */
export function idempotent({ cluster, commands, onReplace }: Player, action: Action, since: number): Commands {
  const attempt = async (run: () => Promise<Output>): Promise<Output> => {
    const namespace = /\s(?:-n|--namespace)[ =](?<name>[\w-]+)/.exec(action.text)?.groups?.name;
    const scope = namespace ? ['-n', namespace] : [];
    const isRecent = async (object: string) => {
      const args = ['get', object, ...scope, '-o', 'jsonpath={.metadata.creationTimestamp}'];
      if (since <= 0) return false;
      const { stdout } = await commands.kubectl(args, []);
      return Date.parse(stdout) >= since;
    };
    // a shell line may stop at its first conflict, so each retry deletes all that were found so far
    const replaced = new Set<string>();
    for (;;) {
      let output = await run();
      if (output.exitCode !== 0 && isLostInElection(output.stderr, cluster)) output = await run();
      if (output.exitCode === 0) return output;
      const countBefore = replaced.size;
      for (const [, kind = '', name] of output.stderr.matchAll(conflicts)) {
        if (neverReplaced.test(kind)) continue;
        const object = `${kind}/${name}`;
        if (await isRecent(object)) replaced.add(object);
      }
      if (replaced.size === countBefore) {
        return isAlreadyDone(action.text, output.stderr) ? { ...output, exitCode: 0 } : output;
      }
      onReplace?.([...replaced]);
      await commands.kubectl(['delete', ...replaced, ...scope, '--now', '--timeout=60s'], []);
    }
  };
  return {
    kubectl: (args, files) => attempt(() => commands.kubectl(args, files)),
    shell: (line, files) => attempt(() => commands.shell(line, files)),
  };
}

interface StepState {
  /** Tasks whose actions are skipped. */
  skip: readonly string[];
  /** When the lesson started, in cluster time. Older objects are never replaced; 0 replaces none. */
  since: number;
}

const undoesFault = ({ text }: Action) => /^(start|heal|resume)\b/.test(text);

/** The actions that solve a step's tasks other than `skip`, grouped by task. */
export function groupsToPlay(
  lesson: Lesson,
  step: number,
  skip: readonly string[],
  solution = solutionOf(lesson),
): Action[][] {
  if (lesson.steps[step]?.tasks.every(({ id }) => skip.includes(id))) return [];
  const groups: Action[][] = [];
  for (const group of byTask(solution[step] ?? [])) {
    const tasks = group.flatMap((action) => taskOf(action) ?? []);
    const isSolved = tasks.length > 0 && tasks.every((task) => skip.includes(task));
    if (!isSolved) groups.push(group);
    // A solved group may still have to undo the faults of one that was just played.
    else groups.at(-1)?.push(...group.filter(undoesFault));
  }
  return groups;
}

export async function solveStep(lesson: Lesson, step: number, player: Player, { skip, since }: StepState) {
  const solution = solutionOf(lesson);
  const actions = groupsToPlay(lesson, step, skip, solution).flat();
  if (actions.length === 0) return;

  // Commands would block in a paused cluster. A script that single-steps pauses it again.
  const earlierActions = solution.slice(0, step).flat();
  const lastToggle = earlierActions.findLast(({ text }) => text === 'pause' || text === 'resume');
  const { conductor } = player.cluster;
  if (conductor.state.paused && lastToggle?.text !== 'pause') conductor.resume();

  for (const action of actions) {
    if (isFaultInjected(action, solution.flat(), player)) continue;
    await play([action], { ...player, commands: idempotent(player, action, since) });
  }
}
