// Finds questions that are shown as plain text, whole or in part, which gives away their answers.

import { type LessonWarning, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';
import { choiceItem, feedbackItem, isTask, notesHeading, questionHeading, readChoices } from '../step-text.ts';
import { intendedName } from './typo.ts';

const warning = ({ number }: SourceLine, problem: string) => textWarning(number, problem);

const invalidChoice = 'invalid choice: write "- ( ) wrong" or "- (x) right"';
const invalidFeedback = 'students see this feedback before they answer: write "  - feedback: ..." below its choice';

/** An optional list marker, then parentheses that are empty or hold a mark, then text. */
const choiceLike = /^\s*(?:(?:[-*+–—•]|\d+[.)])\s*)?[(（]\s*(?:[x×*✓✔]\s*)?[)）]\s*(?![=\s])./i;
const emptyFirstParentheses = /^[^(（]*[(（]\s*[)）]/;
const answerLabel = /^[*_]*(?:answer|explanation)[*_]*:/i;
/** An optional list marker and emphasis, then a word and a colon. */
const labelled = /^\s*(?:(?:[-*+–—•]|\d+[.)])\s*)?[*_]*(?<label>\p{L}+)[*_]*\s*[:：]/u;
const lowercaseStart = /^\p{Ll}/u;
const unfinishedSentence = /[^.!?]$/;
/** A heading, table, HTML tag, image, link definition or rule. */
const markup = /^\s*(?:[#|<]|!\[|\[[^\]]*\]:|[-*_\s]+$)/;

/** How many lines are searched for the choices that belong together. */
const maxChoiceLines = 10;

const looksLikeChoice = ({ text, literal }: SourceLine) => !literal && choiceLike.test(text);
const isUnmarked = ({ text }: SourceLine) => emptyFirstParentheses.test(text);

function looksLikeFeedback({ text, literal }: SourceLine): boolean {
  const label = labelled.exec(text)?.groups?.['label'] ?? '';
  return !literal && intendedName(label, ['feedback']) !== undefined;
}

/** The kind of question that the text's first word names, if any. */
function kindOf(text: string): 'Predict' | 'Quiz' | undefined {
  const firstWord = /\p{L}+/u.exec(text)?.[0] ?? '';
  const name = intendedName(firstWord, ['predict', 'prediction', 'quiz', 'question']);
  if (!name) return undefined;
  return name.startsWith('predict') ? 'Predict' : 'Quiz';
}

/** A question as the parser reads it. */
interface Question {
  heading: SourceLine;
  isQuiz: boolean;
  hasAnswer: boolean;
  /** The lines of its choices and its answer. */
  body: SourceLine[];
  /** All lines after the body. */
  following: SourceLine[];
}

function questionAt(lines: readonly SourceLine[], index: number): Question | undefined {
  const line = lines[index];
  if (line?.heading?.depth !== 3 || !questionHeading.test(line.heading.text)) return undefined;
  const below = lines.slice(index + 1);
  const { length, answer } = readChoices(below);
  return {
    heading: line,
    isQuiz: kindOf(line.heading.text) === 'Quiz',
    hasAnswer: answer !== '',
    body: below.slice(0, length),
    following: below.slice(length),
  };
}

/** Describes the mistake if `next`, the first line after the question, was meant to be part of it. */
function cutShortProblem(question: Question, next: SourceLine): string | undefined {
  if (next.literal || next.heading || isTask(next.item ?? '')) return undefined;
  const { hasAnswer } = question;
  const last = question.body.at(-1) ?? question.heading;
  const isAdjacent = next.number === last.number + 1;

  // Checkboxes are reported as invalid tasks.
  const isPlainItem = next.item && !next.item.startsWith('[');
  if (looksLikeChoice(next) || (isAdjacent && !hasAnswer && isPlainItem)) return invalidChoice;
  if (!hasAnswer && answerLabel.test(next.text)) return 'the answer is shown as text: start its lines with "> "';

  const continuesSentence = lowercaseStart.test(next.text) && unfinishedSentence.test(last.text.trim());
  if (isAdjacent && continuesSentence) {
    const fix = hasAnswer ? 'start it with "> "' : 'indent it';
    return `this line is shown as text, outside the question: ${fix}`;
  }

  // The text after a prediction is hidden until the learner has chosen.
  if (!question.isQuiz || hasAnswer) return undefined;
  // Text between choices is reported at the next choice.
  const nextChoiceOrHeading = question.following.find((line) => line.heading || looksLikeChoice(line));
  if (nextChoiceOrHeading?.item) return undefined;
  const isProse = !next.item && !markup.test(next.text);
  if (!isProse) return undefined;
  return 'students see this text before they answer: start it with "> " if it explains the quiz, or else add a "> " explanation above it';
}

function checkQuestion(question: Question, inStep: boolean): LessonWarning | undefined {
  if (!inStep) {
    return warning(question.heading, 'a question must be in a step: add a "## " heading above it');
  }
  const malformed = question.body.find((line) => looksLikeChoice(line) && !choiceItem.test(line.item ?? ''));
  if (malformed) return warning(malformed, invalidChoice);

  const [next] = question.following;
  const problem = next && cutShortProblem(question, next);
  if (problem) return warning(next, looksLikeFeedback(next) ? invalidFeedback : problem);

  const mistyped = question.body.find((line) => looksLikeFeedback(line) && !feedbackItem.test(line.item ?? ''));
  const unindented = next && !question.hasAnswer && looksLikeFeedback(next) ? next : undefined;
  const feedback = mistyped ?? unindented;
  return feedback && warning(feedback, invalidFeedback);
}

/** The lines from one heading to the next. */
interface Section {
  start: SourceLine | undefined;
  isQuestion: boolean;
  /** Only the first mistake in a section is reported, because it causes the others. */
  isReported: boolean;
}

/** `hasLabel`: a line such as "Quiz: ..." precedes the choices. */
function isMeantAsQuestion(choices: SourceLine[], hasLabel: boolean): boolean {
  const isPoll = !hasLabel && choices.every(isUnmarked);
  if (isPoll) return false;
  if (choices.some(isUnmarked)) return choices.length > 1 || Boolean(choices[0]?.item);
  // "(x)" alone may be a Roman numeral, and "(*)" a footnote.
  return hasLabel && choices.length > 1;
}

/** Reports the line at `index` if it is a choice that belongs to no question. */
function checkStrayChoice(lines: readonly SourceLine[], index: number, section: Section): LessonWarning | undefined {
  const line = lines[index];
  if (!line || !looksLikeChoice(line)) return undefined;
  if (notesHeading.test(section.start?.heading?.text ?? '')) return undefined;

  const label = [lines[index - 1], section.start].find((above) => above && !above.item && kindOf(above.text));
  const choices = lines.slice(index, index + maxChoiceLines).filter(looksLikeChoice);
  if (!isMeantAsQuestion(choices, label !== undefined)) return undefined;

  if (section.isQuestion && label === section.start) {
    const problem = 'this choice is shown as text: put the choices together, directly below their heading';
    return warning(line, problem);
  }
  const kind = label ? kindOf(label.text) : 'Quiz';
  const problem = `this question is shown as text, with its answer: write "### ${kind}: QUESTION" directly above the choices`;
  return warning(label ?? line, problem);
}

/** `title` is the heading of the step, if the lines are in one. */
export function* questionNearMisses(all: readonly SourceLine[], title?: SourceLine): Generator<LessonWarning> {
  const lines = all.filter(({ text }) => text.trim());
  let section: Section = { start: title, isQuestion: false, isReported: false };
  let questionEnd = 0;
  for (const [index, line] of lines.entries()) {
    if (index < questionEnd || line.literal) continue;
    const question = questionAt(lines, index);
    if (line.heading || line.text.trimStart().startsWith('#')) {
      section = { start: line, isQuestion: question !== undefined, isReported: false };
    }
    if (question) questionEnd = index + 1 + question.body.length;
    if (section.isReported) continue;

    const found = question ? checkQuestion(question, title !== undefined) : checkStrayChoice(lines, index, section);
    if (found) {
      section.isReported = true;
      yield found;
    }
  }
}
