// A student's report: a progress file, which the board stores as text. It is untrusted.

import { attempt } from '../../../base/lib/errors.ts';
import { fieldsOf } from '../../../cluster/learner/fields.ts';
import { baseId } from '../../../cluster/learner/imported-id.ts';
import { mergeMaps, mergeWork } from '../../../cluster/learner/work.ts';
import { readReport, reportOf } from '../../../cluster/learner/work-report.ts';

export interface Report {
  name: string;
  student?: unknown;
  lessons: Record<string, unknown>;
}

/** Undefined unless the text is a progress file. Its other fields are kept. */
export function parseReport(text: string): Report | undefined {
  const report = fieldsOf(attempt(() => JSON.parse(text)));
  if (report['drydock'] !== 'progress') return undefined;
  const name = typeof report['name'] === 'string' ? report['name'] : '';
  return { ...report, name, lessons: fieldsOf(report['lessons']) };
}

const sourceOf = (entry: unknown) => fieldsOf(entry)['source'];

function mergeEntries(earlier: unknown, later: unknown) {
  const work = mergeWork(readReport(earlier), readReport(later));
  return { ...fieldsOf(earlier), ...fieldsOf(later), ...reportOf(work) };
}

/**
 * If a student replaces an imported lesson by one from another source, the new one can get the same ID. The earlier one
 * then moves to the ID that includes its source, so that the tasks of two lessons are not mixed.
 */
function withoutReusedIds(earlier: Report['lessons'], later: Report['lessons']): Report['lessons'] {
  const lessons = new Map<string, unknown>();
  for (const [id, entry] of Object.entries(earlier)) {
    const source = sourceOf(entry);
    const laterSource = sourceOf(later[id]);
    const isReused = typeof source === 'string' && laterSource !== undefined && laterSource !== source;
    const newId = isReused ? `${baseId(id)}~${source}` : id;
    lessons.set(newId, lessons.has(newId) ? mergeEntries(lessons.get(newId), entry) : entry);
  }
  return Object.fromEntries(lessons);
}

/** The later report, with all the work of both. */
export function mergeReports(earlier: Report, later: Report): Report {
  const lessons = mergeMaps(withoutReusedIds(earlier.lessons, later.lessons), later.lessons, mergeEntries);
  return { ...later, student: later.student || earlier.student, lessons };
}
