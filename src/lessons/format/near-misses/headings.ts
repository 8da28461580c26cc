// Finds lines that were meant to start a step, the teacher's notes or an exam task's solution, but are plain text.

import { solutionHeading } from '../../exams/task.ts';
import { type LessonWarning, type Rule, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';
import { additionOf, notesHeading } from '../step-text.ts';
import { intendedName } from './typo.ts';

const vocabulary = 'for the teacher instructor presenter teaching notes solution answer model key terms'.split(' ');
const teacher = '(?:teacher|instructor|presenter|teaching)';
const notes = new RegExp(`^(?:(?:notes )?(?:for|to) (?:the )?${teacher}(?: only)?|${teacher} (?:notes|only))$`);

/** The words of a line that looks like a heading, in lowercase and without typos. Otherwise ''. */
function labelOf({ text, heading }: SourceLine): string {
  const label = heading?.text ?? /^ {0,3}(?:#+|\*\*(?=[^*]+\*\*:?\s*$)|__(?=[^_]+__:?\s*$))(.*)/.exec(text)?.[1] ?? '';
  const words = label.replace(/['’]s?/g, '').match(/\p{L}+/gu) ?? [];
  return words.map((word) => intendedName(word, vocabulary) ?? word.toLowerCase()).join(' ');
}

/** `title` is the heading of the step, if the lines are in one. */
export function* headingNearMisses(
  lines: readonly SourceLine[],
  title: SourceLine | undefined,
  isExamTask: boolean,
): Generator<LessonWarning> {
  let inNotes = false;
  const awaitsSolution = isExamTask && !lines.some(({ text }) => solutionHeading.test(text));
  for (const line of title ? [title, ...lines] : lines) {
    const { text, heading, number } = line;
    if (line.literal) continue;
    const warning = (rule: Rule, problem: string) => textWarning(rule, number, problem);
    if (heading?.depth === 3) inNotes = title !== undefined && notesHeading.test(heading.text);
    const label = labelOf(line);
    const [, hashes, rest] = /^ {0,3}(#{2,6}(?=[^\s#])|＃{2,6})\s*(.+)/.exec(text) ?? [];
    if (!inNotes && notes.test(label))
      yield warning('visible-notes', 'students see these notes: write "### For the teacher", inside a step');
    else if (awaitsSolution && /^(?:(?:the|model) )?(?:solution|answer)$/.test(label))
      yield warning('visible-solution', 'candidates see this solution in the task: write "### Solution"');
    else if (hashes)
      yield warning(
        'mistyped-heading',
        `this line is not a heading: write "${'#'.repeat(hashes.length)} ${rest?.trim()}"`,
      );
    else if (heading?.depth === 1)
      yield warning('level-one-heading', `this heading is not a step: write "## ${heading.text}"`);
    else if (heading && label === 'key terms' && !/^key terms\b/i.test(heading.text))
      yield warning('key-terms-heading', 'the search does not find these terms: write "### Key terms"');
    if (/<!--\s*added\s+(?:in\s+)?(?:rev|ver|rel)\D*(?:[2-9]|1\d)/i.test(text) && !additionOf(line).revision)
      yield warning(
        'ignored-revision-marker',
        'this marker is ignored: end the line with "<!-- added in revision NUMBER -->"',
      );
  }
}
