// Finds tasks and their fields that are read as text, or as part of another task.

import { type LessonWarning, type Rule, textWarning } from '../lesson-warning.ts';
import { type SourceLine, withoutComment } from '../source-lines.ts';
import { fieldOf, isTask } from '../step-text.ts';
import { conditionNearMiss } from './condition.ts';
import { intendedName } from './typo.ts';

const fields = ['check', 'hint', 'points', 'answer'];

/** "check" and "answer" also begin sentences, so they count only before a condition or a label. */
const withoutColon = new RegExp(
  String.raw`^\s+[-*+]\s+[*_]*(${[
    String.raw`[Hh]int(?=[*_]*[\s;.,=])`,
    String.raw`[Pp]oints(?=[\s;=-]+\d+\s*$)`,
    String.raw`check(?=[\s;]+(?:(?:no |\d+\+? )?(?:[A-Z][\w.]+[/[]|~/|[\w-]+:/)|happened |\$answer))`,
    String.raw`answer(?=[\s;]+(?:[A-Z]|\w+\s*$))`,
  ].join('|')})`,
);

const isCheckbox = ({ item = '' }: SourceLine) => /^\[[\sx]?\](?![([])/i.test(item);

/** Without an ID after it, only a bullet distinguishes a checkbox from other brackets. */
const resemblesCheckbox = ({ text }: SourceLine) =>
  /^\s*[-*+–—•]\s*\[\s+\]\s/.test(text) || /^\s*(?:[-*+–—•]\s*)?(?:\[\s*[x*✓✔]?\s*\]|☐)\s*`[\w-]+`/i.test(text);

/** The field that an indented line was meant to be: "- chek:", "- **hint:**", "-check:" or "- points 2". */
function intendedField({ text }: SourceLine): string | undefined {
  const [, word] = /^\s+(?:[-*+–—•]\s*)?[*_]*([A-Za-z]+)[*_]*\s*[:：]/.exec(text) ?? withoutColon.exec(text) ?? [];
  const name = word && intendedName(word, fields);
  // Wrapped prose can begin a line with a similar word: "the mount / point: ...".
  return /^\s+\w/.test(text) && name !== word?.toLowerCase() ? undefined : name;
}

export function* taskNearMisses(lines: readonly SourceLine[], isStep: boolean): Generator<LessonWarning> {
  /** The indentation of the latest task, until an item at its level follows. */
  let taskIndent: number | undefined;
  let inTask = false;
  let hasCheckbox = false;
  for (const line of lines) {
    const { number, text, item = '' } = line;
    if (line.literal || !text.trim()) continue;
    const warning = (rule: Rule, problem: string) => textWarning(rule, number, problem);
    const indent = text.search(/\S/);
    const [, name] = /^(check|hint|answer|points(?=:\s*\d+\s*$)):/i.exec(item) ?? [];
    const field = taskIndent === undefined ? undefined : fieldOf(line);
    if (isCheckbox(line) || resemblesCheckbox(line)) {
      hasCheckbox ||= isCheckbox(line);
      [taskIndent, inTask] = [indent, true];
      const ruleFor = (rule: Rule) => (isCheckbox(line) ? rule : 'mistyped-task');
      if (!isStep)
        yield warning(ruleFor('task-outside-step'), 'a task must be in a step: add a "## " heading above it');
      else if (!isTask(item))
        yield warning(
          ruleFor('invalid-task'),
          'invalid task: write "- [ ] `id` Text", with an ID of lowercase letters, digits and "-"',
        );
    } else if (field) {
      const problem = field.name === 'check' && conditionNearMiss(withoutComment(field.value));
      if (problem) yield warning('condition-typo', problem);
    } else if (inTask && intendedField(line))
      yield warning('field-read-as-text', `this line is read as text: write "  - ${intendedField(line)}: ..."`);
    else if (name) {
      // 0.5 did not know "points", and accepted an indented field anywhere below a task.
      const isNewerCase = /points/i.test(name) || (hasCheckbox && fieldOf(line));
      const problem = `"${name}:" must be indented below its task: "  - ${name}: ..."`;
      yield warning(isNewerCase ? 'detached-field' : 'unindented-field', problem);
    } else if (indent <= (taskIndent ?? 0)) {
      inTask = false;
      if (item) taskIndent = undefined;
    }
  }
}
