// Finds a lesson and its sandbox, for the session and for a URL that names a lesson when the page loads.

import { redirectTo } from '../../../cluster/storage/sandboxes/list.ts';
import type { ClusterPlan } from '../../../lessons/runner/cluster-plan.ts';
import {
  ensureLessonSandbox,
  needsConsent,
  type PlacedLesson,
  type Placement,
  placeLesson,
} from '../../../lessons/sandboxes/placement.ts';
import type { LessonCatalog } from './catalog.ts';
import { LessonImports } from './lesson-imports.svelte.ts';

export interface LocatedLesson {
  /** An imported lesson has the ID that it got in this browser. */
  lesson: PlacedLesson;
  plan: ClusterPlan;
  place: Placement;
}

/** Rejects if there is no such lesson. Changes no sandbox. */
export async function locateLesson(
  wanted: string,
  catalog: LessonCatalog,
  imports: LessonImports,
): Promise<LocatedLesson> {
  const imported = await imports.load();
  const record = imports.find(wanted);
  const id = record?.id ?? wanted;
  const [plan, lessons] = await Promise.all([
    catalog.plan(id, imported),
    record ? catalog.read([record]).then((read) => read.lessons) : catalog.list(),
  ]);
  // a course's site also opens bundled lessons that the course does not list
  const summary = lessons.find((each) => each.id === id) ?? { id, title: plan.title, tasks: [] };
  const lesson = { ...summary, source: record?.source };
  return { lesson, plan, place: placeLesson(lesson, plan) };
}

/** Makes a lesson's sandbox the one that this page starts, which saves starting another cluster and a reload. */
export async function redirectToLesson(id: string, catalog: LessonCatalog): Promise<void> {
  const imports = new LessonImports(catalog);
  const { lesson, plan, place } = await locateLesson(id, catalog, imports).finally(() => imports.disconnect());
  if (place.kind === 'switch') redirectTo(place.id);
  else if (place.kind === 'create' && !needsConsent(plan)) redirectTo(await ensureLessonSandbox(lesson, plan));
}
