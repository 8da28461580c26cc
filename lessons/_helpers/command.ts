// Assertions about what a container's command does, for use inside `criterion`. They run it in the interpreter of
// hollow nodes, and give the benefit of the doubt to a command that it does not know.

import { seededRandom } from '../../src/base/env/random.ts';
import { since } from '../../src/base/lib/async/date-steps.ts';
import { argvOf, isShell } from '../../src/explain/diagnose/containers/command-line.ts';
import type { Container, CoreV1Event, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { expand } from '../../src/kubernetes/kubelet/containers/expansion.ts';
import type { Look } from '../../src/lessons/check.ts';
import type { CommandFiles } from '../../src/nodes/hollow/commands/context.ts';
import { simulate, waitsForInput } from '../../src/nodes/hollow/commands/simulate.ts';
import { unknownProgramReasons } from '../../src/nodes/hollow/unknown-programs.ts';
import { all, must } from './criteria.ts';

const hour = 3_600_000;
const maxSteps = 1000;
const minUptimeMs = 4000;
/** `-c`, alone or combined as in `-ec`. */
const scriptFlag = /^-[a-z]*c[a-z]*$/;
const shellOption = /^-[a-z-]+$/;
const positionalParameter = /\$\{?[\d@*]/;

/** Accepts every write, because the lesson checks the volumes of the files that are written. */
const writableFiles: CommandFiles = {
  resolve: (path) => path,
  read: () => undefined,
  canWrite: () => true,
  mayWrite: () => true,
  mayMatch: () => false,
  isKnownDirectory: () => false,
  canMakeDirectory: (path) => path.startsWith('/'),
};

export const commandLine = (container: Container): string => argvOf(container).join(' ');

/** The script that a container passes to a shell with `-c`, and the words after it. Empty if there is none. */
export function scriptOf(container: Container): string[] {
  const words = argvOf(container);
  const flagIndex = words.findIndex((word) => scriptFlag.test(word));
  if (flagIndex === -1 || !words.slice(0, flagIndex).some(isShell)) return [];
  const scriptIndex = words.findIndex((word, index) => index > flagIndex && !shellOption.test(word));
  return scriptIndex === -1 ? [] : words.slice(scriptIndex);
}

/** Asserts that a command is split into the right words. A hollow node reports it as running in any case. */
export function isWellSplit(container: Container): void {
  const [script, ...ignored] = scriptOf(container);
  if (script === undefined) {
    const program = argvOf(container).find((word) => !isShell(word)) ?? '';
    const isOption = program.startsWith('-') && program !== container.command?.[0];
    const isProgramName = !program.startsWith('-') && !/\s/.test(program);
    must(isOption || isProgramName, `The container ${container.name} has no program named "${program}".`);
    return;
  }
  must(
    ignored.length === 0 || positionalParameter.test(script),
    `The shell of the container ${container.name} runs only "${script}", and ignores "${ignored.join(' ')}".`,
  );
}

/**
 * What the command of a BusyBox container does in its first hour. `exits` is undefined if the interpreter stopped at
 * something that it does not know.
 */
export function effectsOf(container: Container) {
  const { env = [], stdin } = container;
  const envs = Object.fromEntries(env.map(({ name, value = '' }) => [name, value]));
  const words = argvOf(container).map((word) => expand(word, (name) => envs[name]));
  const argv = words.length > 0 ? words : ['sh'];
  const run = simulate(argv, {
    envs,
    hostname: '',
    isBusyBox: true,
    now: () => 0,
    random: seededRandom(0),
    files: writableFiles,
  });
  const writes: { file: string; content: string }[] = [];
  if (stdin && waitsForInput(argv)) return { writes, exits: false };

  let elapsed = 0;
  for (let steps = 0; elapsed < hour && steps < maxSteps; steps++) {
    const step = run.next();
    if (step.done) return step.value.ok ? { writes, exits: true, code: step.value.exitCode } : { writes };
    if ('file' in step.value) writes.push(step.value);
    if ('sleepMilliseconds' in step.value) elapsed += step.value.sleepMilliseconds;
  }
  return { writes, exits: false };
}

/** Asserts that a container has run for a few seconds in each pod. One that crashes is also ready for a moment. */
export function staysUp(look: Look, pods: readonly Pod[], container: string): void {
  for (const { metadata, status } of pods) {
    const { containerStatuses = [], initContainerStatuses = [] } = status ?? {};
    const state = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === container)?.state;
    const subject = `The container ${container} of ${metadata.name}`;
    const reason = (state?.waiting ?? state?.terminated)?.reason;
    const detail = reason ? `: ${reason}` : '';
    must(state?.running?.startedAt, `${subject} is not running${detail}.`);
    const uptime = since(look.cluster.clock, Date.parse(state.running.startedAt));
    must(uptime >= minUptimeMs, `${subject} has only just started.`);
  }
}

/** Asserts that no pod with these labels waits forever for a command that its hollow node cannot simulate. */
export async function canFinish(look: Look, matchLabels: Record<string, string>): Promise<void> {
  const reason = unknownProgramReasons.wait;
  const events = await look.list<CoreV1Event>(`/api/v1/events?fieldSelector=reason%3D${reason}`);
  for (const { metadata } of await all(look, 'Pod', { matchLabels })) {
    must(
      !events.some(({ involvedObject }) => involvedObject.uid === metadata.uid),
      `The pod ${metadata.name} is on a hollow node, which cannot finish its command. It simulates only simple ones, such as echo. The Events of the pod name the unsupported part.`,
    );
  }
}

/** Asserts that a BusyBox container's command runs for at least an hour. */
export function keepsRunning(container: Container): void {
  isWellSplit(container);
  const line = commandLine(container) || 'sh';
  must(!effectsOf(container).exits, `The container ${container.name} runs "${line}", which exits within an hour.`);
}
