// Parses the action scripts of docs/teaching/lesson-format.md: solution/steps.txt, ways/, wrong/ and start/.

import { attempt } from '../../base/lib/errors.ts';
import { type RouterFaults, readRouterFaults } from '../../nodes/network/underlay.ts';
import type { Lesson, LessonFile } from './format.ts';
import { LessonError } from './lesson-error.ts';

/** kubectl arguments, or a shell line. */
export type Command = { run: string[] } | { shell: string };

type Operation =
  | (Command & { until?: string; needsLinux?: true })
  /** Submits a text, or the output of a command, in the answer field of a task. */
  | { answer: string; from: Command | { text: string }; until?: string }
  /** Runs this file's text as the lesson's program. */
  | { runProgram: string }
  | { stopProgram: true }
  | { wait: string }
  | { fails: string; message: string }
  | { kill: string }
  | { start: string }
  | { cut: string }
  | { heal: string }
  /** Changes some of the router's faults, or clears all. */
  | { router: RouterFaults | undefined }
  | { pass: number }
  | { step: number }
  | { pause: true }
  | { resume: true };

export interface Action {
  operation: Operation;
  /** The comment above it. */
  why: string;
  /** From the `edit` lines above it: for a file of the learner, the lesson's file whose text it has in this action. */
  edits: Record<string, string>;
  /** The source text. */
  text: string;
  file: string;
  line: number;
}

const known =
  '"kubectl ...", "sh ...", "edit FILE VERSION", "wait TASK", "until TASK kubectl ...", "answer TASK ...", "fails TASK", "kill", "start", "cut" or "heal NAME", "router block PORT", "router unblock", "router mtu BYTES", "pass SECONDS", "pause", "step N" or "resume"';

function parseCommand(text: string): Command | undefined {
  const [word, ...rest] = text.split(/\s+/);
  if (word === 'kubectl') return { run: rest };
  if (word === 'ssh') return { shell: text };
  return word === 'sh' && rest.length > 0 ? { shell: text.replace(/^sh\s+/, '') } : undefined;
}

const parseAnswer = (task: string, text: string) =>
  text ? { answer: task, from: parseCommand(text) ?? { text } } : undefined;

function parseRouterFaults(text: string): RouterFaults | undefined {
  if (text === 'unblock') return { blockedUdpPorts: [] };
  const [, verb, number] = /^(block|mtu)\s+(\d+)$/.exec(text) ?? [];
  const faults = verb === 'block' ? { blockedUdpPorts: [Number(number)] } : { mtu: Number(number) };
  const isValid = Boolean(attempt(() => readRouterFaults(faults)));
  return isValid ? faults : undefined;
}

const wordStart = /(?<=\s)(?=\S)/;

function parseOperation(text: string): Operation | undefined {
  const [word = '', ...rest] = text.split(/\s+/);
  /** The text after the first `count` words, with its spacing unchanged. */
  const after = (count: number) => text.split(wordStart).slice(count).join('');
  const [name] = rest;
  switch (word) {
    case 'kubectl':
    case 'sh':
    case 'ssh':
      return parseCommand(text);
    case 'linux': {
      const command = parseCommand(after(1));
      return command && { ...command, needsLinux: true };
    }
    case 'answer':
      return name ? parseAnswer(name, after(2)) : undefined;
    case 'until': {
      if (!name) return undefined;
      const repeated = rest[1] === 'answer' ? parseAnswer(name, after(3)) : parseCommand(after(2));
      return repeated && { ...repeated, until: name };
    }
    case 'router': {
      const router = parseRouterFaults(after(1));
      return router && { router };
    }
    case 'fails':
      return name ? { fails: name, message: after(2) } : undefined;
  }
  if (rest.length === 0) {
    if (word === 'pause') return { pause: true };
    return word === 'resume' ? { resume: true } : undefined;
  }
  if (rest.length > 1 || !name) return undefined;
  const count = Number(name);
  switch (word) {
    case 'wait':
      return { wait: name };
    case 'run':
      return name.endsWith('.ts') ? { runProgram: name } : undefined;
    case 'stop':
      return name === 'program' ? { stopProgram: true } : undefined;
    case 'kill':
      return { kill: name };
    case 'start':
      return { start: name };
    case 'cut':
      return { cut: name };
    case 'heal':
      return name === 'router' ? { router: undefined } : { heal: name };
    case 'pass':
      return count > 0 ? { pass: count } : undefined;
    case 'step':
      return Number.isInteger(count) && count > 0 ? { step: count } : undefined;
    default:
      return undefined;
  }
}

/** A path below the home directory. */
const isOwnPath = (path: string) => path.split('/').every((part) => /^\w[\w.-]*$/.test(part));

/** Reads a file of actions. Throws a LessonError. */
export function parseActions({ name, text }: LessonFile): Action[] {
  const actions: Action[] = [];
  let why: string[] = [];
  let edits: Action['edits'] = {};
  for (const [at, whole] of text.split(/\r?\n/).entries()) {
    const line = whole.trim();
    if (line.startsWith('#')) why.push(line.replace(/^#+\s*/, ''));
    else if (/^edit\s/.test(line)) {
      const [, file = '', version, ...rest] = line.split(/\s+/);
      if (!version || rest.length > 0 || !isOwnPath(file))
        throw new LessonError(name, at + 1, `expected "edit FILE VERSION" with two relative paths, not "${line}"`);
      edits[file] = version;
    } else if (line) {
      const operation = parseOperation(line);
      if (!operation) throw new LessonError(name, at + 1, `expected ${known}, not "${line}"`);
      actions.push({ operation, why: why.join(' '), edits, text: line, file: name, line: at + 1 });
      why = [];
      edits = {};
    }
  }
  return actions;
}

/** The task an action waits for, or expects to fail. */
export function taskOf({ operation }: Action): string | undefined {
  if ('wait' in operation) return operation.wait;
  if ('fails' in operation) return operation.fails;
  return 'until' in operation ? operation.until : undefined;
}

/** Groups actions by step: a step's last action is the last one that waits for one of its tasks. */
export function actionsByStep(lesson: Pick<Lesson, 'steps'>, actions: readonly Action[]): Action[][] {
  const steps = lesson.steps.map((): Action[] => []);
  let open: Action[] = [];
  let reached = 0;
  for (const action of actions) {
    open.push(action);
    const task = taskOf(action);
    if (task === undefined) continue;
    const at = lesson.steps.findIndex((step) => step.tasks.some(({ id }) => id === task));
    if (at < 0) throw new LessonError(action.file, action.line, `there is no task ${task} in lesson.md`);
    if (at < reached)
      throw new LessonError(
        action.file,
        action.line,
        `${task} belongs to step ${at + 1}, and step ${reached + 1} came before`,
      );
    reached = at;
    steps[at]?.push(...open);
    open = [];
  }
  steps[reached]?.push(...open);
  return steps;
}
