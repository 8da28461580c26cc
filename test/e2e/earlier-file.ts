// Sandbox files as releases up to 0.7 saved them.

import { readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { type LessonProgress, recordOfWork } from '../../src/cluster/learner/progress.ts';
import { readRecords } from './learner-database.ts';

function inFormat4(progress: LessonProgress): string {
  const { started, passed, helped, revision, began, ended, bookmark, answers } = recordOfWork(progress);
  const answersAt = (index: number) =>
    Object.fromEntries(Object.entries(answers).map(([question, all]) => [question, all.at(index)?.value]));
  const work = { passed, helped, revision, began, ended, answers: answersAt(-1), firstAnswers: answersAt(0) };
  return JSON.stringify({ format: 4, started, step: bookmark.value.step, ...work });
}

/** Adds the page's lesson progress and exam results to a saved file. */
export async function addLearnerData(page: Page, path: string): Promise<void> {
  const bytes = gunzipSync(readFileSync(path));
  const jsonEnd = bytes.indexOf(0);
  const fields = JSON.parse(bytes.subarray(0, jsonEnd).toString());
  for (const [lesson, progress] of Object.entries(await readRecords(page, 'lessons')))
    fields.kept[`drydock/lesson/${lesson}`] = inFormat4(progress);
  fields.kept['drydock/exam-results'] = JSON.stringify(await readRecords(page, 'examResults'));
  writeFileSync(path, gzipSync(Buffer.concat([Buffer.from(JSON.stringify(fields)), bytes.subarray(jsonEnd)])));
}
