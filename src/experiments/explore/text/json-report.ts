// The output of `-o json`, and the result of the library's `explore`.

import type { Report } from '../report.ts';
import { reportLines } from './report-text.ts';

/** Changes only if a field is removed or changes its meaning. */
const version = 1 as const;

export function jsonReport(report: Report) {
  const { result, ...details } = report;
  return { version, result, sentences: reportLines(report).map((line) => line.trim()), ...details };
}
