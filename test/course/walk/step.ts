// Takes one step of a lesson: answers its questions, presses its run buttons (with --by=mouse),
// and follows the solution for the tasks that are still open.
import type { Action } from '../../../src/lessons/format/actions.ts';
import type { Lesson, Step } from '../../../src/lessons/format/format.ts';
import { commandLine, filesReadBy } from '../../../src/lessons/runner/listing.ts';
import { programName } from '../../../src/lessons/runner/programs.ts';
import { solutionOf } from '../../../src/lessons/runner/solve.ts';
import { keysFor } from '../../../src/ui/learn/session/commands.ts';
import { eventually } from '../../support/eventually.ts';
import { hasCommands, textOf } from './in-view/targets.ts';
import type { Learner } from './learner.ts';

/** As long as "Show me" waits. */
const taskTimeoutSeconds = 240;

/** The tasks with their checks' messages, on one line. */
async function describeTasks({ tasks }: Learner): Promise<string> {
  const hints = tasks.getByRole('button', { name: 'Hint', exact: true });
  while ((await hints.count()) > 0) await hints.first().click();
  return (await tasks.allTextContents()).join(' ').replace(/\s+/g, ' ');
}

/** Whether the step's tasks have passed, or one of them. */
async function isPassed({ tasks }: Learner, step: Step | undefined, task?: string): Promise<boolean> {
  const passed = (await tasks.allTextContents()).map((text) => text.includes('(passed)'));
  const at = step?.tasks.findIndex(({ id }) => id === task) ?? -1;
  return at < 0 ? passed.every(Boolean) : passed[at] === true;
}

/** Answers every question, which reveals the rest of the text. */
async function answerQuestions({ page }: Learner): Promise<void> {
  const open = page.locator('.lesson fieldset:not(:has(input:checked)) input');
  // not by position, since a banner can move the text
  const submit = page.locator('.lesson fieldset:has(input:checked) button:enabled', { hasText: 'Submit' });
  while ((await open.count()) > 0) {
    await open.first().dispatchEvent('click');
    if ((await submit.count()) > 0) await submit.last().dispatchEvent('click');
  }
}

/** Presses the run buttons in order. */
async function followText(learner: Learner, shellNode: string | undefined): Promise<void> {
  const { page } = learner;
  const blocks = await page.locator('.lesson .text pre').evaluateAll((all) =>
    all.map((pre) => ({
      runs: [...pre.querySelectorAll<HTMLElement>('[data-run]')].map((button) => button.dataset['run'] ?? ''),
      onNode: pre.querySelector('[data-on="node"]') !== null,
    })),
  );
  let button = 0;
  for (const { runs, onNode } of blocks) {
    if (onNode && shellNode) await learner.shellOn(shellNode);
    for (const command of runs) {
      // skip commands with placeholders
      if (keysFor(command).endsWith('\r')) await learner.press(button, command, onNode);
      button++;
    }
  }
}

/** Starts the program in the editor where the text says so, with the lines that the text adds to it. */
async function startProgram(learner: Learner, lesson: Lesson, step: Step | undefined): Promise<boolean> {
  const text = step?.blocks.map((block) => ('text' in block ? block.text : '')).join('\n') ?? '';
  const program = lesson.files.find(({ name }) => name.endsWith('.ts'));
  if (!program || !/\*\*Run( again)?\*\*/.test(text)) return false;
  const [, lines] = /```text\n([\s\S]*?)```/.exec(text) ?? [];
  if (lines) await learner.write(program.name, program.text.replace(/\n {2}},\n}\);/, `\n${lines}$&`));
  await learner.run(program.name);
  return true;
}

async function act(
  learner: Learner,
  lesson: Lesson,
  step: Step | undefined,
  action: Action,
  byMouse: boolean,
): Promise<void> {
  const { page } = learner;
  const { operation } = action;
  for (const { name, text } of filesReadBy(lesson, action)) await learner.write(name, text);
  const press = (name: string | RegExp) => page.getByRole('button', { name }).first().click();
  /** Runs an action once, or until a task passes. */
  const repeat = async (until: string | undefined, run: () => Promise<unknown>) => {
    const attempt = async () => {
      await run();
      return !until || eventually(page, () => isPassed(learner, step, until), 2);
    };
    if (!(await eventually(page, attempt, taskTimeoutSeconds))) throw new Error(await describeTasks(learner));
  };
  if ('run' in operation || 'shell' in operation) {
    const line = commandLine(operation);
    const file = /^kubectl apply -f (\S+)$/.exec(line)?.[1];
    await repeat(operation.until, () => (byMouse && file ? learner.apply(file) : learner.type(line)));
  } else if ('answer' in operation) {
    const { answer, from, until } = operation;
    const task = step?.tasks.findIndex(({ id }) => id === answer) ?? -1;
    if (task < 0) throw new Error(`${answer} is not a task of this step`);
    await repeat(until, async () =>
      learner.answer(task, 'text' in from ? from.text : await learner.outputOf(commandLine(from))),
    );
  } else if ('runProgram' in operation) {
    await learner.run(programName(lesson)!);
    await page.locator('footer').getByText('Running.', { exact: true }).waitFor({ timeout: 60_000 });
  } else if ('stopProgram' in operation) await learner.stop(programName(lesson)!);
  else if ('kill' in operation) await learner.click(operation.kill, 'Kill');
  else if ('start' in operation) await learner.click(operation.start, 'Start');
  else if ('cut' in operation) await learner.click(operation.cut, 'Cut network');
  else if ('heal' in operation) await learner.click(operation.heal, 'Reconnect');
  else if ('pass' in operation) await learner.pass(operation.pass);
  else if ('pause' in operation) await press('Pause the cluster');
  else if ('resume' in operation) await press('Resume the cluster');
  else if ('step' in operation)
    for (let left = operation.step; left > 0; left--) await press(/^Step.*run the next step/);
  else if (
    'wait' in operation &&
    !(await eventually(page, () => isPassed(learner, step, operation.wait), taskTimeoutSeconds))
  )
    throw new Error(await describeTasks(learner));
}

/** Solves the current step with "Show me", and fast-forwards through long waits. Returns whether its tasks passed. */
export async function skimStep(learner: Learner, step: Step): Promise<boolean> {
  const { page } = learner;
  await answerQuestions(learner);
  // The layout may depend on whether the terminal is in use.
  if (hasCommands(textOf(step))) await learner.type('pwd');
  if (await isPassed(learner, step)) return true;
  const showMe = page.getByText('Show me', { exact: true }).and(page.locator('button'));
  // An earlier step's solution may still be running.
  if (!(await eventually(page, () => showMe.isVisible(), 10))) return false;
  await showMe.dispatchEvent('click');
  const choice = page.locator('button', { hasText: /^\s*(Show|Apply) the solution\s*$/ });
  if ((await choice.textContent())?.includes('Show')) await choice.dispatchEvent('click');
  // The last task may pass by itself meanwhile.
  const apply = choice.filter({ hasText: 'Apply' });
  await eventually(page, async () => (await apply.count()) > 0 || isPassed(learner, step), 10);
  await apply.evaluateAll((buttons: HTMLElement[]) => buttons[0]?.click());
  let polls = 0;
  const hurry = async () => {
    if (await isPassed(learner, step)) return true;
    if (++polls % 4 === 0)
      await page.evaluate(() => {
        const { cluster } = window.drydock;
        if (!cluster?.conductor.state.paused) void cluster?.clock.fastForward(5000);
      });
    return false;
  };
  return eventually(page, hurry, 60, 500);
}

/** Takes the current step. Throws if its tasks do not pass. */
export async function takeStep(learner: Learner, lesson: Lesson, at: number, byMouse: boolean): Promise<void> {
  const { page } = learner;
  const step = lesson.steps[at];
  await answerQuestions(learner);
  const actions = solutionOf(lesson)[at] ?? [];
  const text = lesson.steps.map(({ blocks }) => JSON.stringify(blocks)).join('');
  if (byMouse) {
    const [, pod] =
      /kind: Pod\nmetadata:\n {2}name: (\S+)/.exec(lesson.start.map((file) => file.text).join('\n')) ?? [];
    const node = text.includes('**Shell**')
      ? await page.evaluate(
          async (name) => (await window.drydock.kubectl(`get pod ${name} -o jsonpath={.spec.nodeName}`)).stdout,
          pod,
        )
      : undefined;
    // faults that the text asks for before its first command
    const [first] = step?.blocks ?? [];
    if (first && 'text' in first && /\b(kill|switch|cut) /i.test(first.text.split('```')[0] ?? ''))
      while (actions[0] && /^(kill|start|cut|heal|pass)$/.test(Object.keys(actions[0].operation)[0] ?? ''))
        await act(learner, lesson, step, actions.shift() as Action, byMouse);
    await followText(learner, node);
    const runs = await startProgram(learner, lesson, step);
    const needsAnswer = step?.tasks.some(({ answerLabel }) => answerLabel !== undefined);
    if (step?.tasks.length && !needsAnswer && (await eventually(page, () => isPassed(learner, step), runs ? 90 : 8))) {
      learner.note('passed by following the text');
      return;
    }
  }
  for (const action of actions) {
    if (await isPassed(learner, step)) break;
    await act(learner, lesson, step, action, byMouse);
  }
  if (!(await eventually(page, () => isPassed(learner, step), 20))) throw new Error(await describeTasks(learner));
}
