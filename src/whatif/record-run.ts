// Saves a run, together with the earlier report that its table is compared with.

import { timingAnnotations } from '../api/helpers/simulated-timing.ts';
import { isSameApplication } from './compare.ts';
import type { Run, WhatIfHost } from './host.ts';
import type { Report } from './report.ts';
import { keyOf, type Scenario } from './scenario.ts';

const timingKeys = new Set<string>(Object.values(timingAnnotations));

/** Leaves out what changes without an edit: the pods' placement and timing, and tasks such as Jobs. */
function serializeInput({ nodes, objects, notModelled }: Scenario): string {
  // These are not among the objects, but they decide whether the result can be "survives".
  const blocking = notModelled.filter(({ blocksVerdict }) => blocksVerdict).map(({ object }) => keyOf(object));
  return JSON.stringify([nodes, objects, blocking], (key, value) => (timingKeys.has(key) ? undefined : value));
}

export const hasSameInput = (first: Scenario, second: Scenario): boolean =>
  serializeInput(first) === serializeInput(second);

function previousReport(last: Run | undefined, { scenario, report }: Run): Report | undefined {
  if (!last || !isSameApplication(last.report, report)) return undefined;
  // Repeating a run keeps showing what the last edit changed.
  const isRepetition =
    hasSameInput(last.scenario, scenario) && JSON.stringify(last.report.rows) === JSON.stringify(report.rows);
  return isRepetition ? last.previous : last.report;
}

/** Resolves with the saved run. */
export async function recordRun(host: Pick<WhatIfHost, 'lastRun' | 'saveRun'>, finished: Run): Promise<Run> {
  const previous = previousReport(await host.lastRun(), finished);
  const run = { ...finished, previous };
  await host.saveRun(run);
  return run;
}
