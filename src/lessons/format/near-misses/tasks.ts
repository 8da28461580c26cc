// Finds tasks and their fields that are read as text, or as part of another task.

import { LessonError } from '../lesson-error.ts';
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

/** Without an ID after it, only a bullet distinguishes a checkbox from other brackets. */
const looksLikeTask = ({ text, item = '' }: SourceLine) =>
  /^\[[\sx]?\](?![([])/i.test(item) ||
  /^\s*[-*+–—•]\s*\[\s+\]\s/.test(text) ||
  /^\s*(?:[-*+–—•]\s*)?(?:\[\s*[x*✓✔]?\s*\]|☐)\s*`[\w-]+`/i.test(text);

/** The field that an indented line was meant to be: "- chek:", "- **hint:**", "-check:" or "- points 2". */
function intendedField({ text }: SourceLine): string | undefined {
  const [, word] = /^\s+(?:[-*+–—•]\s*)?[*_]*([A-Za-z]+)[*_]*\s*[:：]/.exec(text) ?? withoutColon.exec(text) ?? [];
  const name = word && intendedName(word, fields);
  // Wrapped prose can begin a line with a similar word: "the mount / point: ...".
  return /^\s+\w/.test(text) && name !== word?.toLowerCase() ? undefined : name;
}

export function* taskNearMisses(lines: readonly SourceLine[], isStep: boolean): Generator<LessonError> {
  /** The indentation of the latest task, until an item at its level follows. */
  let taskIndent: number | undefined;
  let inTask = false;
  for (const line of lines) {
    const { number, text, item = '' } = line;
    if (line.literal || !text.trim()) continue;
    const warning = (problem: string) => new LessonError('lesson.md', number, problem);
    const indent = text.search(/\S/);
    const [, name] = /^(check|hint|answer|points(?=:\s*\d+\s*$)):/i.exec(item) ?? [];
    const field = taskIndent === undefined ? undefined : fieldOf(line);
    if (looksLikeTask(line)) {
      [taskIndent, inTask] = [indent, true];
      if (!isStep) yield warning('a task must be in a step: add a "## " heading above it');
      else if (!isTask(item))
        yield warning('invalid task: write "- [ ] `id` Text", with an ID of lowercase letters, digits and "-"');
    } else if (field) {
      const problem = field.name === 'check' && conditionNearMiss(withoutComment(field.value));
      if (problem) yield warning(problem);
    } else if (inTask && intendedField(line))
      yield warning(`this line is read as text: write "  - ${intendedField(line)}: ..."`);
    else if (name) yield warning(`"${name}:" must be indented below its task: "  - ${name}: ..."`);
    else if (indent <= (taskIndent ?? 0)) {
      inTask = false;
      if (item) taskIndent = undefined;
    }
  }
}
