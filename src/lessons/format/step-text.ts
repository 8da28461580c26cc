// Parses one step of lesson.md into text, questions, tasks and presenter notes.
// The syntax is in docs/teaching/lesson-format.md.
// Stored answers are keyed by a question's index in `blocks`, so the way that text splits into blocks must not change.

import { messageOf } from '../../base/lib/errors.ts';
import { type Condition, parseCondition } from '../checks/condition.ts';
import { LessonError } from './lesson-error.ts';
import { type SourceLine, withoutComment } from './source-lines.ts';

interface AddedIn {
  /** The revision of the lesson that added it, unless that is the first. */
  revision?: number;
}

interface Task extends AddedIn {
  id: string;
  /** Inline Markdown. */
  title: string;
  line: number;
  conditions: (Condition & { line?: number })[];
  /** Inline Markdown. */
  hints: string[];
  /** The label of the task's answer field, if it has one. */
  answerLabel?: string;
  /** In an exam task, the weight of this criterion. Default: 1. */
  points?: number;
}

export interface Choice {
  /** Inline Markdown. */
  text: string;
  right: boolean;
  /** Inline Markdown, for a student who has picked this choice. */
  feedback?: string;
}

export interface Question extends AddedIn {
  kind: 'predict' | 'quiz';
  ask: string;
  choices: Choice[];
  /** The explanation, in Markdown. */
  answer: string;
}

type Block = { text: string } | { question: Question };

export interface Step extends AddedIn {
  title: string;
  /** Replaces the title in URLs. */
  name?: string | undefined;
  line: number;
  /** Markdown and questions, in order; without the tasks. */
  blocks: Block[];
  tasks: Task[];
  /** Markdown. */
  notes: string;
  /** In a scenario, the imported files of its pictures, by `pictureName`. */
  pictures?: { name: string; text: string }[];
}

/** A step's heading and the lines below it. */
export interface Section extends Pick<Step, 'title' | 'name' | 'line' | 'revision'> {
  /** The heading's first line. */
  first: SourceLine;
  lines: SourceLine[];
}

const taskItem = /^\[[\sxX]\]\s+`(?<id>[a-z0-9-]+)`\s+(?<title>.+)$/;
const fieldItem = /^(?<name>check|hint|points|answer):\s+(?<value>\S.*)$/i;
export const choiceItem = /^\(([\sxX])\)\s+(.+)$/;
export const feedbackItem = /^feedback:\s+(?<value>\S.*)$/i;
export const questionHeading = /^(predict|quiz):\s+(.+)$/i;
export const notesHeading = /^for\sthe\steacher$/i;
const quoteMarker = /^ {0,3}> ?/;
/** At the end of a line, where only a step's name comment may follow it. */
const revisionComment = /<!--\s*added in revision (?<revision>\d+)\s*-->\s*(?:<!--\s*name:[^<>]*-->\s*)?$/i;

export function addedIn({ text }: SourceLine): AddedIn {
  const revision = Number(revisionComment.exec(text)?.groups?.['revision'] ?? 1);
  return revision > 1 ? { revision } : {};
}

export const questionsOf = (steps: readonly Step[]): Question[] =>
  steps
    .flatMap(({ blocks }) => blocks)
    .filter((block) => 'question' in block)
    .map(({ question }) => question);

export const isTask = (item: string): boolean => taskItem.test(item);

const isIndented = ({ text }: SourceLine) => /^\s+\S/.test(text);

/** Reads an indented "- check:", "- hint:", "- points:" or "- answer:" item. */
export function fieldOf(line: SourceLine, item = line.item ?? ''): { name: string; value: string } | undefined {
  const { name, value } = fieldItem.exec(item)?.groups ?? {};
  if (!name || !value || !isIndented(line)) return undefined;
  return { name: name.toLowerCase(), value };
}

function readCondition(text: string, line: number): Condition {
  try {
    return parseCondition(text.replaceAll('\u00a0', ' '));
  } catch (error) {
    throw new LessonError('lesson.md', line, messageOf(error));
  }
}

function readPoints(text: string, line: number): number {
  if (!/^[1-9]\d?$/.test(text)) throw new LessonError('lesson.md', line, 'points must be a whole number from 1 to 99');
  return Number(text);
}

/** Joins a list item with its indented continuation lines. `end` is the index of the next line. */
function readItem(lines: readonly SourceLine[], start: number): { item: string; end: number } {
  const continues = (line?: SourceLine) => line && isIndented(line) && !line.item && !line.literal;
  let item = withoutComment(lines[start]?.item ?? '');
  let end = start + 1;
  while (item && continues(lines[end])) {
    item += ` ${withoutComment(lines[end]?.text ?? '')}`;
    end++;
  }
  return { item, end };
}

/** Adds an indented line to the choice's text or, from its first "- feedback:" item on, to its feedback. */
function continueChoice(choice: Choice, line: SourceLine): void {
  const feedback = feedbackItem.exec(line.item ?? '')?.groups?.['value'];
  const text = (feedback ?? line.text).trim();
  if (choice.feedback !== undefined) choice.feedback += ` ${text}`;
  else if (feedback !== undefined) choice.feedback = text;
  else choice.text += ` ${text}`;
}

/**
 * Reads what follows a question's heading. Choices are inline, so code blocks in them are returned separately.
 * `length` is the number of lines that belong to the question.
 */
export function readChoices(lines: readonly SourceLine[]) {
  const choices: Choice[] = [];
  const answer: string[] = [];
  const code: string[] = [];
  const choiceFollows = (index: number) => {
    const nextContent = lines.slice(index).find(({ text, literal }) => text.trim() && literal !== 'comment');
    return choiceItem.test(nextContent?.item ?? '');
  };
  let length = 0;
  for (const [index, line] of lines.entries()) {
    const isBlank = !line.text.trim();
    const isCommentBeforeChoice = line.literal === 'comment' && choiceFollows(index);
    if (isBlank || isCommentBeforeChoice) continue;

    const [, mark, text] = choiceItem.exec(line.item ?? '') ?? [];
    if (mark && text) {
      choices.push({ text: text.trim(), right: /x/i.test(mark) });
    } else if (!line.literal && quoteMarker.test(line.text)) {
      answer.push(line.text.replace(quoteMarker, ''));
    } else {
      const lastChoice = choices.at(-1);
      const continuesChoice = isIndented(line) && !isTask(line.item ?? '');
      if (!lastChoice || !continuesChoice) break;
      if (line.literal === 'code') code.push(line.text);
      else continueChoice(lastChoice, line);
    }
    length = index + 1;
  }
  return { choices, answer: answer.join('\n').trim(), code, length };
}

function choicesProblem(choices: readonly Choice[]): string | undefined {
  const syntax = '"- ( ) wrong" and "- (x) right"';
  if (choices.length === 0) return `a question needs choices directly below its heading: ${syntax}`;
  if (choices.length === 1) return `this question has only one choice: list two or more together, as ${syntax}`;
  if (choices.some(({ right }) => right)) return undefined;
  return `none of this question's ${choices.length} choices is marked as right: start the right one with "- (x)"`;
}

/** Adds the item to `tasks` if it is a task, or a field of the last one. Returns whether it was. */
function addToTasks(tasks: Task[], line: SourceLine, item: string): boolean {
  const { id, title } = taskItem.exec(item)?.groups ?? {};
  if (id && title) {
    tasks.push({ id, title, line: line.number, conditions: [], hints: [], ...addedIn(line) });
    return true;
  }

  const field = fieldOf(line, item);
  const task = tasks.at(-1);
  if (!task || !field) return false;
  if (field.name === 'check') task.conditions.push({ ...readCondition(field.value, line.number), line: line.number });
  else if (field.name === 'hint') task.hints.push(field.value);
  else if (field.name === 'points') task.points = readPoints(field.value, line.number);
  else task.answerLabel = field.value;
  return true;
}

export function parseStep({ first: _, lines, ...heading }: Section): Step {
  const blocks: Block[] = [];
  const tasks: Task[] = [];
  const notes: string[] = [];
  const pending: string[] = [];
  const flushText = () => {
    const text = pending.splice(0).join('\n').trim();
    if (text) blocks.push({ text });
  };
  let isInNotes = false;
  let firstUnread = 0;
  for (const [index, line] of lines.entries()) {
    if (index < firstUnread) continue;
    const subheading = line.heading?.depth === 3 ? line.heading.text : undefined;
    if (subheading !== undefined) isInNotes = false;
    const [, kind, ask] = questionHeading.exec(subheading ?? '') ?? [];
    if (kind && ask) {
      const { choices, answer, code, length } = readChoices(lines.slice(index + 1));
      const problem = choicesProblem(choices);
      const next = lines[index + 1 + length];
      if (problem && next && feedbackItem.test(next.item ?? '')) {
        throw new LessonError('lesson.md', next.number, 'indent this feedback below its choice: "  - feedback: ..."');
      }
      if (problem) throw new LessonError('lesson.md', line.number, problem);
      flushText();
      blocks.push({
        question: { kind: /quiz/i.test(kind) ? 'quiz' : 'predict', ask, choices, answer, ...addedIn(line) },
      });
      pending.push(...code);
      firstUnread = index + 1 + length;
    } else if (notesHeading.test(subheading ?? '')) {
      isInNotes = true;
      notes.push('\n');
    } else {
      const { item, end } = readItem(lines, index);
      if (addToTasks(tasks, line, item)) firstUnread = end;
      else if (isInNotes) notes.push(line.text);
      else pending.push(line.text);
    }
  }
  flushText();
  return { ...heading, blocks, tasks, notes: notes.join('\n').trim() };
}
