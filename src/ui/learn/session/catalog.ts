// The UI's interface to src/lessons, which page.ts loads on demand.

import type { Imports } from '../../../lessons/format/imported.ts';
import type { Answer, LessonSummary, LessonView } from '../../../lessons/render/view.ts';
import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
import type { RunHost } from '../../../lessons/runner/run.ts';
import type { ShowMe } from '../../../lessons/runner/show-me.ts';

export type { LessonSummary, LessonView, QuestionView, StepView } from '../../../lessons/render/view.ts';
export type { RunHost };

/** A lesson being taken. */
export interface LessonRun {
  readonly view: LessonView;
  subscribe(callback: (view: LessonView) => void): () => void;
  goTo(step: number): void;
  answer(question: string, choice: Answer): void;
  /** Submits the text of an answer field. */
  submit(task: string, answer: string): void;
  readonly showMe: ShowMe;
  /** Runs the verify script of a scenario's current step. */
  verify?(): Promise<void>;
  /** Passes a stage of an assignment. */
  pass?(task: string): void;
  /** Stops a task's verify script, or the set-up script. */
  stopScript?(task?: string): void;
  close(): void;
}

export interface LessonCatalog {
  list(): Promise<readonly LessonSummary[]>;
  /** Imported lessons and their errors, as "folder/file:line: problem". */
  read(imports: Imports): Promise<{ lessons: readonly LessonSummary[]; errors: readonly string[]; examTasks?: number }>;
  /** One lesson, without parsing the others. */
  summary(id: string, imports: Imports): Promise<LessonSummary>;
  /** The sandbox that the lesson needs. */
  plan(id: string, imports: Imports): Promise<ClusterPlan>;
  open(id: string, host: RunHost, imports: Imports): Promise<LessonRun>;
}
