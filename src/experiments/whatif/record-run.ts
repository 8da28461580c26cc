// Saves a run, together with the earlier report that its table is compared with.

import { runTimeAnnotation, timingAnnotations } from '../../kubernetes/api/helpers/simulated-timing.ts';
import { areComparable, columnsOf } from './compare.ts';
import type { Run, WhatIfHost } from './host.ts';
import type { Report } from './report.ts';
import { keyOf, type Scenario } from './scenario.ts';

/** How many reports before the last one are kept. */
const historyLength = 4;

const timingKeys = new Set<string>([...Object.values(timingAnnotations), runTimeAnnotation]);

/** Leaves out what changes without an edit: the pods' placement and timing, and Jobs, which come and go. */
function serializeInput({ nodes, objects, tasks = [], notModelled }: Scenario): string {
  // These are not among the objects, but they decide whether the result can be "survives".
  const blocking = notModelled.filter(({ blocksVerdict }) => blocksVerdict).map(({ object }) => keyOf(object));
  const cronJobs = tasks.map(({ object }) => object).filter(({ kind }) => kind === 'CronJob');
  return JSON.stringify([nodes, objects, cronJobs, blocking], (key, value) =>
    timingKeys.has(key) ? undefined : value,
  );
}

export const hasSameInput = (first: Scenario, second: Scenario): boolean =>
  serializeInput(first) === serializeInput(second);

/** The newest comparable report. If that could not model some of today's columns, the newest one that could. */
function previousReport(history: readonly Report[], report: Report): Report | undefined {
  const comparable = history.filter((earlier) => areComparable(earlier, report));
  const [newest] = comparable;
  const columnKeys = (each: Report) => columnsOf(each).map(keyOf);
  const unmodelled = new Set(newest?.notModelled.map(({ object }) => keyOf(object)));
  const missing = columnKeys(report).filter((key) => unmodelled.has(key));
  return comparable.find((earlier) => missing.every((key) => columnKeys(earlier).includes(key))) ?? newest;
}

const isRepetition = (last: Run, { scenario, report }: Run): boolean =>
  last.report.source === report.source &&
  hasSameInput(last.scenario, scenario) &&
  JSON.stringify(last.report.rows) === JSON.stringify(report.rows);

function historyBefore(run: Run, last: Run | undefined): Report[] {
  if (!last) return [];
  const { history = [] } = last;
  // Repeating a run keeps showing what the last edit changed.
  return isRepetition(last, run) ? history : [last.report, ...history].slice(0, historyLength);
}

/** Resolves with the saved run. */
export async function recordRun(host: Pick<WhatIfHost, 'lastRun' | 'saveRun'>, finished: Run): Promise<Run> {
  const history = historyBefore(finished, await host.lastRun());
  const run = { ...finished, history, previous: previousReport(history, finished.report) };
  await host.saveRun(run);
  return run;
}
