// Finds tasks and their fields that are read as text, or as part of another task.

import { type LessonWarning, textWarning } from '../lesson-warning.ts';
import { type SourceLine, withoutComment } from '../source-lines.ts';
import { fieldOf, isTask } from '../step-text.ts';
import { conditionNearMiss } from './condition.ts';
import { intendedName } from './typo.ts';

const fields = ['check', 'hint', 'points', 'answer'];

/** How a condition starts: with an object ("2 Pod[", "no Pod/"), a file, a URL, "happened" or "$answer". */
const conditionStart = String.raw`(?:no |\d+\+? )?(?:[A-Z][\w.]+[/[]|~/|[\w-]+:/)|happened |\$answer`;
/** "check" and "answer" also begin sentences, so they count only before a condition or a label. */
const nameBeforeValue = [
  String.raw`[Hh]int(?=[*_]*[\s;.,=])`,
  String.raw`[Pp]oints(?=[\s;=-]+\d+\s*$)`,
  String.raw`check(?=[\s;]+(?:${conditionStart}))`,
  String.raw`answer(?=[\s;]+(?:[A-Z]|\w+\s*$))`,
].join('|');
const fieldWithoutColon = new RegExp(String.raw`^\s+[-*+]\s+[*_]*(?<word>${nameBeforeValue})`);
/** Any indented word before a colon, with or without a bullet and emphasis. */
const wordWithColon = /^\s+(?:[-*+–—•]\s*)?[*_]*(?<word>[A-Za-z]+)[*_]*\s*[:：]/;
const indentedProse = /^\s+\w/;
const fieldItem = /^(?<name>check|hint|answer|points(?=:\s*\d+\s*$)):/i;

/** "[ ]", "[x]" or "[]", unless it starts a link. */
const checkboxItem = /^\[[\sx]?\](?![([])/i;
const boxAfterBullet = /^\s*[-*+–—•]\s*\[\s+\]\s/;
const boxBeforeId = /^\s*(?:[-*+–—•]\s*)?(?:\[\s*[x*✓✔]?\s*\]|☐)\s*`[\w-]+`/i;

const isCheckbox = ({ item = '' }: SourceLine) => checkboxItem.test(item);

/** Without an ID after it, only a bullet distinguishes a checkbox from other brackets. */
const resemblesCheckbox = ({ text }: SourceLine) => boxAfterBullet.test(text) || boxBeforeId.test(text);

/** The field that an indented line was meant to be: "- chek:", "- **hint:**", "-check:" or "- points 2". */
function intendedField({ text }: SourceLine): string | undefined {
  const match = wordWithColon.exec(text) ?? fieldWithoutColon.exec(text);
  const word = match?.groups?.['word'];
  if (!word) return undefined;
  const name = intendedName(word, fields);
  // Wrapped prose can begin a line with a similar word: "the mount / point: ...".
  if (indentedProse.test(text) && name !== word.toLowerCase()) return undefined;
  return name;
}

function* checkTaskLine(line: SourceLine, isStep: boolean): Generator<LessonWarning> {
  if (!isStep) {
    yield textWarning(line.number, 'a task must be in a step: add a "## " heading above it');
  } else if (!isTask(line.item ?? '')) {
    const problem = 'invalid task: write "- [ ] `id` Text", with an ID of lowercase letters, digits and "-"';
    yield textWarning(line.number, problem);
  }
}

export function* taskNearMisses(lines: readonly SourceLine[], isStep: boolean): Generator<LessonWarning> {
  /** The indentation of the latest task, until an item at its level follows. */
  let taskIndent: number | undefined;
  let inTask = false;
  for (const line of lines) {
    const { number, text, item = '' } = line;
    if (line.literal || !text.trim()) continue;
    const warning = (problem: string) => textWarning(number, problem);
    const indent = text.search(/\S/);
    const name = fieldItem.exec(item)?.groups?.['name'];
    const field = taskIndent === undefined ? undefined : fieldOf(line);

    if (isCheckbox(line) || resemblesCheckbox(line)) {
      taskIndent = indent;
      inTask = true;
      yield* checkTaskLine(line, isStep);
    } else if (field) {
      if (field.name !== 'check') continue;
      const problem = conditionNearMiss(withoutComment(field.value));
      if (problem) yield warning(problem);
    } else if (inTask && intendedField(line)) {
      yield warning(`this line is read as text: write "  - ${intendedField(line)}: ..."`);
    } else if (name) {
      yield warning(`"${name}:" must be indented below its task: "  - ${name}: ..."`);
    } else if (indent <= (taskIndent ?? 0)) {
      inTask = false;
      if (item) taskIndent = undefined;
    }
  }
}
