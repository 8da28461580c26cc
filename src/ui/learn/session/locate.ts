// Finds a lesson and its sandbox, for the session and for a URL that names a lesson when the page loads.

import { currentSandbox, unsaved } from '../../../cluster/storage/index.ts';
import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
import { type FormerWork, findFormerWork } from '../../../lessons/sandboxes/former-work.ts';
import {
  ensureLessonSandbox,
  type PlacedLesson,
  type Placement,
  placeLesson,
} from '../../../lessons/sandboxes/placement.ts';
import { recordIn } from '../../../lessons/sandboxes/stored.ts';
import type { LessonCatalog } from './catalog.ts';
import { LessonImports } from './lesson-imports.svelte.ts';

export interface LocatedLesson {
  /** An imported lesson has the ID that it got in this browser. */
  lesson: PlacedLesson;
  plan: ClusterPlan;
  place: Placement;
  formerWork: FormerWork | undefined;
  /** Before a sandbox is created, the learner must see what it would run, or choose the former one. */
  needsOffer: boolean;
  /** The current sandbox holds an attempt at the lesson that has been replaced. */
  isEarlierAttempt: boolean;
}

/** Rejects if there is no such lesson. Changes no sandbox. */
export async function locateLesson(
  wanted: string,
  catalog: LessonCatalog,
  imports: LessonImports,
): Promise<LocatedLesson> {
  const imported = imports.all;
  const record = imports.find(wanted);
  if (record && !(await unsaved.flush()))
    throw new Error("It does not fit in this browser's storage. Free some space, then open it again.");
  const id = record?.id ?? wanted;
  const [plan, summary] = await Promise.all([catalog.plan(id, imported), catalog.summary(id, imported)]);
  const lesson = { ...summary, source: record?.source };
  const formerWork = await findFormerWork(lesson, plan);
  const needsOffer = Boolean(plan.scenario || plan.config?.imageMap || formerWork?.canContinue);
  const isEarlierAttempt =
    Boolean(currentSandbox.owner || currentSandbox.fromLesson) && recordIn(currentSandbox.id, lesson).isReplaced;
  return { lesson, plan, place: placeLesson(lesson, plan), formerWork, needsOffer, isEarlierAttempt };
}

/** The ID of a lesson's sandbox, which may be new. Undefined if the page should start the current one. */
export async function sandboxForLink(id: string, catalog: LessonCatalog): Promise<string | undefined> {
  const imports = new LessonImports(catalog);
  const { lesson, plan, place, needsOffer } = await locateLesson(id, catalog, imports);
  if (place.kind === 'switch') return place.id;
  return place.kind === 'create' && !needsOffer ? ensureLessonSandbox(lesson, plan) : undefined;
}
