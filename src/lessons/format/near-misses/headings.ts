// Finds lines that were meant to start a step, the teacher's notes or an exam task's solution, but are plain text.

import { solutionHeading } from '../../exams/task.ts';
import { type LessonWarning, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';
import { addedIn, notesHeading } from '../step-text.ts';
import { intendedName } from './typo.ts';

const vocabulary = 'for the teacher instructor presenter teaching notes solution answer model key terms'.split(' ');
const teacher = '(?:teacher|instructor|presenter|teaching)';
/** Such as "notes for the teacher" or "instructor only". */
const notesLabel = new RegExp(`^(?:(?:notes )?(?:for|to) (?:the )?${teacher}(?: only)?|${teacher} (?:notes|only))$`);
const solutionLabel = /^(?:(?:the|model) )?(?:solution|answer)$/;
const keyTermsHeading = /^key terms\b/i;

/** A line that starts with "#", or is entirely bold. */
const headingLike = /^ {0,3}(?:#+|\*\*(?=[^*]+\*\*:?\s*$)|__(?=[^_]+__:?\s*$))(?<label>.*)/;
/** Hashes without a space after them, or full-width ones. */
const mistypedHeading = /^ {0,3}(?<hashes>#{2,6}(?=[^\s#])|＃{2,6})\s*(?<rest>.+)/;
/** A comment such as "added in version 2", with a number above 1. */
const revisionMarkerLike = /<!--\s*added\s+(?:in\s+)?(?:rev|ver|rel)\D*(?:[2-9]|1\d)/i;
const possessive = /['’]s?/g;

/** The words of a line that looks like a heading, in lowercase and without typos. Otherwise ''. */
function labelOf({ text, heading }: SourceLine): string {
  const label = heading?.text ?? headingLike.exec(text)?.groups?.['label'] ?? '';
  const words = label.replace(possessive, '').match(/\p{L}+/gu) ?? [];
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
  const allLines = title ? [title, ...lines] : lines;
  for (const line of allLines) {
    const { text, heading, number } = line;
    if (line.literal) continue;
    const warning = (problem: string) => textWarning(number, problem);
    if (heading?.depth === 3) inNotes = title !== undefined && notesHeading.test(heading.text);
    const label = labelOf(line);
    const { hashes, rest = '' } = mistypedHeading.exec(text)?.groups ?? {};

    if (!inNotes && notesLabel.test(label)) {
      yield warning('students see these notes: write "### For the teacher", inside a step');
    } else if (awaitsSolution && solutionLabel.test(label)) {
      yield warning('candidates see this solution in the task: write "### Solution"');
    } else if (hashes) {
      const marker = '#'.repeat(hashes.length);
      yield warning(`this line is not a heading: write "${marker} ${rest.trim()}"`);
    } else if (heading?.depth === 1) {
      yield warning(`this heading is not a step: write "## ${heading.text}"`);
    } else if (heading && label === 'key terms' && !keyTermsHeading.test(heading.text)) {
      yield warning('the search does not find these terms: write "### Key terms"');
    }

    if (revisionMarkerLike.test(text) && !addedIn(line).revision) {
      yield warning('this marker is ignored: end the line with "<!-- added in revision NUMBER -->"');
    }
  }
}
