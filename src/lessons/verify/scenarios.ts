// Plans the scenarios that test a lesson (verify.ts runs them). Each goes from the first step to the last. Together
// they cover the solution, every alternative, every mistake, and "Show me" from every half-finished state of every
// step.

import type { Check } from '../check.ts';
import { type Action, actionsByStep, parseActions, taskOf } from '../format/actions.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { LessonError } from '../format/lesson-error.ts';

/** How a scenario takes one step. */
interface Attempt {
  /** A mistake to make first. */
  wrong?: Action[];
  /** Commands that are run out of order, and may fail. */
  early?: Action[];
  right: Action[];
}

export interface Scenario {
  /** In `show me`, that button finishes each step. `start` solves nothing. */
  kind: 'start' | 'solution' | 'variation' | 'show me';
  steps: Attempt[];
}

interface StepScripts {
  solution: Action[];
  ways: Action[][];
  wrong: Action[][];
}

const scripts = (files: readonly LessonFile[], folder: string) =>
  files.filter(({ name }) => name.endsWith('.txt')).map((file) => ({ ...file, name: `${folder}/${file.name}` }));

/**
 * `errors` are those in the lesson's files. Some still allow the scenarios to run. Only a bundled lesson must have a
 * solution, alternatives and mistakes.
 */
export function planScenarios(
  lesson: Lesson,
  checks: Record<string, Check>,
  isBundled = true,
): { scenarios: Scenario[]; errors: LessonError[] } {
  const errors: LessonError[] = [];
  const fail = (file: string, line: number, problem: string) => errors.push(new LessonError(file, line, problem));
  const read = (file: LessonFile): Action[][] => {
    try {
      return actionsByStep(lesson, parseActions(file));
    } catch (error) {
      if (!(error instanceof LessonError)) throw error;
      errors.push(error);
      return [];
    }
  };

  const tasks = lesson.steps.flatMap((step) => step.tasks);
  // Its stages are tested with the reference programs in test/course/assignments/.
  if (lesson.assignment) {
    const starter = `${lesson.assignment}.ts`;
    if (!lesson.files.some(({ name }) => name === starter)) fail(`files/${starter}`, 1, 'is missing');
    for (const { id, line } of tasks) {
      if (checks[id]) fail('lesson.md', line, `${id} is a stage and cannot have a check`);
    }
    return { scenarios: [], errors };
  }
  for (const { id, line } of tasks) {
    if (isBundled && !checks[id]) {
      fail('lesson.md', line, `${id} has no check: write "- check: ..." below it, or ${id} in checks.ts`);
    }
  }
  for (const id of Object.keys(checks)) {
    if (!tasks.some((task) => task.id === id)) fail('checks.ts', 1, `lesson.md has no task named ${id}`);
  }

  const solution = lesson.solution.find(({ name }) => name === 'steps.txt');
  if (isBundled && !solution) fail('solution/steps.txt', 1, 'is missing');
  const solved = solution ? read({ ...solution, name: 'solution/steps.txt' }) : [];

  const alternatives = scripts(lesson.ways, 'ways').map(read);
  const mistakes = scripts(lesson.wrong, 'wrong').map((file) => {
    const actions = read(file);
    const failing = actions.flat().filter(({ operation }) => 'fails' in operation);
    if (actions.length > 0 && failing.length !== 1) fail(file.name, 1, 'must contain exactly one "fails TASK"');
    return actions;
  });
  const perStep = lesson.steps.map((step, at) => {
    const forThisStep = (all: Action[][][]) => all.map((each) => each[at] ?? []).filter((each) => each.length > 0);
    const other = forThisStep(alternatives);
    const wrong = forThisStep(mistakes);
    for (const { id, line, answerLabel } of step.tasks) {
      const needsAlternative = isBundled && answerLabel === undefined;
      const hasAlternative = other.flat().some((action) => taskOf(action) === id);
      if (needsAlternative && !hasAlternative) {
        const problem = `${id} has no alternative solution: add one in ways/NAME.txt, ending with "wait ${id}"`;
        fail('lesson.md', line, problem);
      }
    }
    if (isBundled && step.tasks.length > 0 && wrong.length === 0) {
      fail(
        'lesson.md',
        step.line,
        `this step has no wrong solution: add one in wrong/NAME.txt, ending with "fails TASK"`,
      );
    }
    return { solution: solved[at] ?? [], ways: other, wrong };
  });
  if (!solution) return { scenarios: isBundled ? [] : [{ kind: 'start', steps: [] }], errors };
  return { scenarios: buildScenarios(perStep, solved.map(halfFinished)), errors };
}

function buildScenarios(perStep: StepScripts[], halfFinishedAttempts: Attempt[][]): Scenario[] {
  const variations = perStep.map(({ solution: right, ways: other, wrong }): Attempt[] => [
    ...other.map((way) => ({ right: way })),
    ...wrong.map((mistake) => ({ wrong: mistake, right })),
  ]);
  const combine = (kind: Scenario['kind'], attempts: Attempt[][], { shift = 0 } = {}): Scenario[] => {
    const length = Math.max(1, ...attempts.map((each) => each.length));
    return Array.from({ length }, (_, i) => ({
      kind,
      steps: perStep.map((step, stepIndex) => {
        const attemptIndex = (i + shift * stepIndex) % length;
        const fallback = { right: kind === 'show me' ? [] : step.solution };
        return attempts[stepIndex]?.[attemptIndex] ?? fallback;
      }),
    }));
  };

  const scenarios = combine('solution', []);
  // Variations are shifted from step to step, so that alternatives and mistakes follow each other.
  if (variations.flat().length > 0) scenarios.push(...combine('variation', variations, { shift: 1 }));
  scenarios.push(...combine('show me', halfFinishedAttempts));
  return scenarios;
}

/** What a learner may have done before "Show me": each prefix of the solution, or only its later create commands. */
function halfFinished(solution: readonly Action[]): Attempt[] {
  const isWork = ({ operation }: Action) => !('wait' in operation || 'pass' in operation);
  const workIndexes = [...solution.keys()].filter((index) => isWork(solution[index]!));
  // Each prefix ends just before the next piece of work. The last one ends with the final piece.
  const prefixLengths = [...workIndexes.slice(1), solution.findLastIndex(isWork) + 1];

  // Scenarios run on hollow nodes, where prefixes that differ only in `linux` actions have the same effect.
  const effectOf = (prefix: Action[]) => prefix.filter(({ operation }) => !('needsLinux' in operation)).length;
  const attemptsByEffect = new Map<number, Attempt>();
  for (const length of prefixLengths) {
    const prefix = solution.slice(0, length);
    attemptsByEffect.set(effectOf(prefix), { right: prefix });
  }

  const attempts = [...attemptsByEffect.values()];
  const early = solution.slice(1).filter(({ text }) => /^kubectl (create|run|expose) /.test(text));
  if (early.length > 0) attempts.unshift({ early, right: [] });
  return attempts;
}
