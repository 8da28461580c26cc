// Finds questions that are shown as plain text, whole or in part, which gives away their answers.

import { type LessonWarning, type Rule, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';
import { choiceItem, isTask, notesHeading, questionHeading, readChoices } from '../step-text.ts';
import { intendedName } from './typo.ts';

const warning = (rule: Rule, { number }: SourceLine, problem: string) => textWarning(rule, number, problem);

const invalidChoice = 'invalid choice: write "- ( ) wrong" or "- (x) right"';

const looksLikeChoice = ({ text, literal }: SourceLine) =>
  !literal && /^\s*(?:(?:[-*+–—•]|\d+[.)])\s*)?[(（]\s*(?:[x×*✓✔]\s*)?[)）]\s*(?![=\s])./i.test(text);

/** "(x)" alone may be a Roman numeral, and "(*)" a footnote. */
const isUnmarked = ({ text }: SourceLine) => /^[^(（]*[(（]\s*[)）]/.test(text);

function kindOf(text: string): string | undefined {
  const [word = ''] = /\p{L}+/u.exec(text) ?? [];
  const name = intendedName(word, ['predict', 'prediction', 'quiz', 'question']);
  return name && (name.startsWith('p') ? 'Predict' : 'Quiz');
}

/** `next` is the first line that the parser did not take as part of the question, which ends with `last`. */
function cutShort(last: SourceLine, next: SourceLine, hasAnswer: boolean, isWholeQuiz: boolean): string | undefined {
  if (next.literal || next.heading || isTask(next.item ?? '')) return undefined;
  const isAdjacent = next.number === last.number + 1;
  // Checkboxes are reported as invalid tasks.
  if (looksLikeChoice(next) || (isAdjacent && !hasAnswer && /^[^[]/.test(next.item ?? ''))) return invalidChoice;
  if (!hasAnswer && /^[*_]*(?:answer|explanation)[*_]*:/i.test(next.text))
    return 'the answer is shown as text: start its lines with "> "';
  if (isAdjacent && /^\p{Ll}/u.test(next.text) && /[^.!?]$/.test(last.text.trim()))
    return `this line is shown as text, outside the question: ${hasAnswer ? 'start it with "> "' : 'indent it'}`;
  // Lists, images, tables, rules and HTML are not prose.
  if (isWholeQuiz && !hasAnswer && !next.item && !/^\s*(?:[#|<]|!\[|\[[^\]]*\]:|[-*_\s]+$)/.test(next.text))
    return 'students see this text before they answer: start it with "> " if it explains the quiz, or else add a "> " explanation above it';
  return undefined;
}

/** `title` is the heading of the step, if the lines are in one. */
export function* questionNearMisses(all: readonly SourceLine[], title?: SourceLine): Generator<LessonWarning> {
  const lines = all.filter(({ text }) => text.trim());
  /** The latest heading. Only the first mistake below each is reported, because it causes the others. */
  let heading = title;
  let isReported = false;
  let isQuestion = false;
  let next = 0;
  for (const [index, line] of lines.entries()) {
    if (index < next || line.literal) continue;
    if (/^\s*#/.test(line.text) || line.heading) [heading, isReported, isQuestion] = [line, false, false];
    if (line.heading?.depth === 3 && questionHeading.test(line.heading.text)) {
      const { length, answer } = readChoices(lines.slice(index + 1));
      next = index + 1 + length;
      const merged = lines
        .slice(index + 1, next)
        .find((each) => looksLikeChoice(each) && !choiceItem.test(each.item ?? ''));
      const [last = line, after] = [lines[next - 1], lines[next]];
      // The text after a prediction is hidden until the learner has chosen. Text between choices is reported below.
      const isWholeQuiz =
        kindOf(line.heading.text) === 'Quiz' &&
        !lines.slice(next).find((each) => each.heading || looksLikeChoice(each))?.item;
      const problem = after && cutShort(last, after, answer !== '', isWholeQuiz);
      [isQuestion, isReported] = [true, Boolean(!title || merged || problem)];
      if (!title)
        yield warning('question-outside-step', line, 'a question must be in a step: add a "## " heading above it');
      else if (merged) yield warning('invalid-choice', merged, invalidChoice);
      else if (problem) yield warning('question-cut-short', after, problem);
    } else if (!isReported && looksLikeChoice(line) && !notesHeading.test(heading?.heading?.text ?? '')) {
      const above = [lines[index - 1], heading].find((each) => each && !each.item && kindOf(each.text));
      const choices = lines.slice(index, index + 10).filter(looksLikeChoice);
      const unmarked = choices.filter(isUnmarked).length;
      // Without a right choice or a question's heading, this is a poll.
      const isPoll = !above && unmarked === choices.length;
      if (isPoll || !(unmarked > 0 ? line.item || choices.length > 1 : above && choices.length > 1)) continue;
      isReported = true;
      if (isQuestion && above === heading)
        yield warning(
          'choice-apart-from-question',
          line,
          'this choice is shown as text: put the choices together, directly below their heading',
        );
      else
        yield warning(
          'question-read-as-text',
          above ?? line,
          `this question is shown as text, with its answer: write "### ${(above && kindOf(above.text)) ?? 'Quiz'}: QUESTION" directly above the choices`,
        );
    }
  }
}
