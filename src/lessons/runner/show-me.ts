// "Show me": plays the solution of a step that the learner may have partly solved, in any order.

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
    if (!previous || (taskOf(previous) && !('wait' in action.operation))) groups.push([]);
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
  const [, verb] = /^(kill|cut)\s+leader$/.exec(action.text) ?? [];
  if (!verb) return false;
  let intended = 0;
  for (const { text } of script.slice(0, script.indexOf(action) + 1)) {
    const [, used] = /^(\w+)\s+(leader|etcd-\d+)$/.exec(text) ?? [];
    if (used === verb) intended++;
    else if (used === (verb === 'kill' ? 'start' : 'heal')) intended = Math.max(0, intended - 1);
  }
  const members = cluster.processes().filter(({ role }) => role === 'etcd');
  const affected = members.filter(({ name, state }) =>
    verb === 'kill' ? state !== 'running' : cluster.faults.cuts.some(({ a, b }) => a === name || b === name),
  );
  return affected.length >= intended;
}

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
export function idempotent({ cluster, commands, onAction }: Player, action: Action, since: number): Commands {
  const attempt = async (run: () => Promise<Output>): Promise<Output> => {
    const [, namespace] = /\s(?:-n|--namespace)[ =]([\w-]+)/.exec(action.text) ?? [];
    const scope = namespace ? ['-n', namespace] : [];
    const isRecent = async (object: string) => {
      const args = ['get', object, ...scope, '-o', 'jsonpath={.metadata.creationTimestamp}'];
      return since > 0 && Date.parse((await commands.kubectl(args, [])).stdout) >= since;
    };
    // a shell line may stop at its first conflict, so each retry deletes all that were found so far
    const replaced = new Set<string>();
    for (;;) {
      let output = await run();
      if (output.exitCode !== 0 && isLostInElection(output.stderr, cluster)) output = await run();
      if (output.exitCode === 0) return output;
      const known = replaced.size;
      for (const [, kind = '', name] of output.stderr.matchAll(conflicts))
        if (!neverReplaced.test(kind) && (await isRecent(`${kind}/${name}`))) replaced.add(`${kind}/${name}`);
      if (replaced.size === known)
        return isAlreadyDone(action.text, output.stderr) ? { ...output, exitCode: 0 } : output;
      const args = ['delete', ...replaced, ...scope, '--now', '--timeout=60s'];
      onAction?.({ ...action, operation: { run: args }, why: 'The object already exists: delete it and retry.' });
      await commands.kubectl(args, []);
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

export async function solveStep(lesson: Lesson, step: number, player: Player, { skip, since }: StepState) {
  const solution = solutionOf(lesson);
  if (lesson.steps[step]?.tasks.every(({ id }) => skip.includes(id))) return;
  // commands would block in a paused cluster; a script that steps pauses it again itself
  const pauses = solution
    .slice(0, step)
    .flat()
    .findLast(({ text }) => /^(pause|resume)$/.test(text));
  if (player.cluster.conductor.state.paused && pauses?.text !== 'pause') player.cluster.conductor.resume();
  let hasPlayed = false;
  for (const group of byTask(solution[step] ?? [])) {
    const tasks = group.flatMap((action) => taskOf(action) ?? []);
    const isSolved = tasks.length > 0 && tasks.every((task) => skip.includes(task));
    hasPlayed ||= !isSolved;
    // a solved group may still have to undo the faults of one that was just played
    for (const action of isSolved
      ? group.filter(({ text }) => hasPlayed && /^(start|heal|resume)\b/.test(text))
      : group)
      if (!isFaultInjected(action, solution.flat(), player))
        await play([action], { ...player, commands: idempotent(player, action, since) });
  }
}
