// A lesson as the page shows it. All HTML here is sanitised (markdown.ts).

import type { Progress } from '../../cluster/learner/progress.ts';
import type { Answer } from '../../cluster/learner/work.ts';
import type { TextLanguage } from '../courses/language.ts';
import type { Lesson, LessonFile, PathName, Question } from '../format/format.ts';
import { currentPart } from '../former-parts.ts';
import type { ScriptsView } from '../killercoda/run.ts';
import { shownAnswer } from '../progress/answers.ts';
import {
  type AddedTasks,
  addedTasks,
  optionalTasks,
  type QuestionKey,
  questionKeys,
  storedIndexes,
} from '../progress/revisions.ts';
import { type StepLink, stepLinks } from './step-links.ts';

export type { Answer, Progress };

export interface LessonSummary {
  id: string;
  /** Where it was imported from. */
  source?: string | undefined;
  title: string;
  summary: string;
  /** Attributes for the elements that show its plain text. */
  language?: TextLanguage | undefined;
  minutes: number;
  part: string;
  after: readonly string[];
  goals: readonly string[];
  paths: readonly PathName[];
  /** The entries of its "Key terms" list. */
  terms: readonly string[];
  assignment?: string | undefined;
  /** Ids of each step's tasks. */
  tasks: readonly (readonly string[])[];
  /** IDs of the tasks with an answer field. */
  fields?: readonly string[];
  added?: AddedTasks;
  /** A lesson of the bundled course that a learner who is further on does not need. */
  isIntroduction?: boolean;
  /** Each step's name in URLs, and its index in stored progress. */
  steps?: readonly { name: string; stored: number }[];
  /** The lesson's questions, with plain text, and the index of their step. */
  questions?: readonly (QuestionKey & Pick<Question, 'kind' | 'ask' | 'choices'> & { step: number })[];
}

export interface TaskView {
  id: string;
  title: string;
  state: 'open' | 'passed';
  /** The answer field, if the task has one. `value` is the last submission; `checking` means no verdict yet. */
  field?: { label: string; value: string; checking: boolean };
  /** It is checked by a scenario's verify script, on request. */
  hasScript?: true;
  /** The check's failure message, as text. */
  hint: string;
  /** The check itself has a mistake, which `hint` names. */
  isInvalid?: boolean;
  /** The author's further hints, as HTML. */
  tips: readonly string[];
  /** How often the learner changed something, or answered in its field, and the task still did not pass. */
  tries: number;
  /** The learner's last change to the cluster was probably meant for this task, and it did not pass. */
  isMissed?: boolean;
}

export interface QuestionView {
  /** Unique within the lesson. */
  id: string;
  kind: Question['kind'] | 'review';
  ask: string;
  choices: readonly { html: string; right: boolean; feedback?: string }[];
  answer: string;
  chosen: Answer | undefined;
}

export type BlockView = { html: string } | { question: QuestionView };

export interface StepView {
  title: string;
  blocks: readonly BlockView[];
  tasks: readonly TaskView[];
  /** Presenter notes. */
  notes: string;
}

/** One action of a solution, for the learner to carry out in this order. Any text may be empty. */
export interface ListedAction {
  /** Its line in the script. */
  line: number;
  why: string;
  /** The learner's files that it reads, with the text that they must have. */
  files: readonly LessonFile[];
  command: string;
  instruction: string;
}

/** "Show me". */
export interface SolutionView {
  stage: 'asking' | 'reading' | 'applying' | 'applied' | 'stopped';
  /** The steps that it solves. Each part solves some tasks. There are no parts until the learner has agreed. */
  steps: readonly { index: number; parts: readonly { tasks: string[]; actions: ListedAction[] }[] }[];
  /** The line of the action that is running, or at which it stopped. Otherwise 0. */
  line: number;
  /** The learner's objects that were in the way and have been replaced, such as "pods/api". */
  replaced: readonly string[];
  error: string;
}

export interface LessonView {
  id: string;
  title: string;
  /** Attributes for the elements that show its plain text, such as titles. Its HTML already has them. */
  language?: TextLanguage | undefined;
  state: 'loading' | 'running' | 'done' | 'broken';
  error: string;
  step: number;
  steps: readonly StepView[];
  /** One for each step. */
  links: readonly StepLink[];
  goals: readonly string[];
  /** How long it took, in ms, once it is done. */
  took: number;
  /** Set if tasks passed in another cluster. For 'some', their solution is replayed in this one. */
  passedElsewhere?: 'some' | 'all';
  /** Another tab has reset the lesson, so what passes here belongs to an earlier attempt. */
  isReplaced?: boolean;
  /** There is a solution to show. */
  solvable: boolean;
  /** A troubleshooting exercise: diagnoses are shown only on request. */
  isPractice: boolean;
  editorAssistance: boolean;
  /** The programming assignment whose stages are its tasks. */
  assignment?: string | undefined;
  /** Files of the start state, as they were given to the learner. */
  startFiles: readonly LessonFile[];
  solution?: SolutionView | undefined;
  scripts?: ScriptsView;
}

export interface Renderer {
  block(text: string, lesson: Lesson): string;
  inline(text: string, lesson: Lesson): string;
}

export function viewLesson(lesson: Lesson, progress: Progress, renderer: Renderer): LessonView {
  const render = {
    block: (text: string) => renderer.block(text, lesson),
    inline: (text: string) => renderer.inline(text, lesson),
  };
  const intro: BlockView[] = lesson.intro ? [{ html: render.block(lesson.intro) }] : [];
  // A stored step of 0 is also the default. A new learner starts at the top, even if a step was inserted there later.
  const { step } = progress.bookmark.value;
  const isUntouched = step === 0 && progress.passed.length === 0;
  const keys = questionKeys(lesson.steps);
  const optional = optionalTasks(addedTasks(lesson.steps), progress);
  return {
    id: lesson.id,
    title: lesson.title,
    language: lesson.language,
    state: 'loading',
    error: '',
    step: isUntouched ? 0 : storedIndexes(lesson.steps).indexOf(Math.min(step, lesson.steps.length - 1)),
    links: stepLinks(lesson),
    goals: lesson.goals.map(render.inline),
    took: 0,
    isPractice: currentPart(lesson.part) === 'Troubleshooting',
    editorAssistance: lesson.editorAssistance ?? currentPart(lesson.part) !== 'Troubleshooting',
    solvable: lesson.solution.some(({ name }) => name === 'steps.txt'),
    assignment: lesson.assignment,
    startFiles: lesson.files,
    steps: lesson.steps.map(({ title, blocks, tasks, notes, pictures = lesson.diagrams }, at) => ({
      title,
      notes: notes && render.block(notes),
      blocks: (at === 0 ? intro : []).concat(
        blocks.map((block): BlockView => {
          if ('text' in block) return { html: renderer.block(block.text, { ...lesson, diagrams: pictures }) };
          const { kind, ask, choices, answer } = block.question;
          const key = keys.get(block.question) as QuestionKey;
          return {
            question: {
              id: key.id,
              kind,
              ask: render.inline(ask),
              choices: choices.map(({ text, right, feedback }) => ({
                html: render.inline(text),
                right,
                ...(feedback && { feedback: render.inline(feedback) }),
              })),
              answer: render.block(answer),
              chosen: shownAnswer(progress, key, block.question),
            },
          };
        }),
      ),
      tasks: tasks.map((task) => ({
        id: task.id,
        title: render.inline(task.title) + (optional.includes(task.id) ? ' (Optional: added after you began.)' : ''),
        state: progress.passed.includes(task.id) ? 'passed' : 'open',
        ...(task.answerLabel !== undefined && {
          field: { label: task.answerLabel, value: progress.submitted[task.id]?.value ?? '', checking: false },
        }),
        ...(lesson.killercoda && task.conditions.length === 0 && { hasScript: true }),
        hint: '',
        tips: task.hints.map(render.inline),
        tries: progress.tries[task.id] ?? 0,
      })),
    })),
  };
}
