// The lessons of a term: a half-finished bundled lesson, an imported one, and an assignment with two programs.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { strToU8, zipSync } from 'fflate';
import type { Page } from 'puppeteer-core';
import { programsOf } from '../../course/assignments/programs.ts';
import { keepDownload } from './backup.ts';
import { chooseFile, click, closeDialog, expect, setHash, shell, shows, textOf } from './tab.ts';

export interface TermSandbox {
  /** The fragment that opens a lesson's sandbox. Without it, the sandbox is in the learner's list. */
  hash?: string;
  check(page: Page): Promise<void>;
}

/** Releases differ in the sandboxes that hold this work. */
export interface Coursework {
  /** Calls `finish` in each of `sandboxes`, with its key. */
  write(page: Page, folder: string, finish: (title: string) => Promise<void>): Promise<void>;
  /** In the order of opening. */
  sandboxes: Record<string, TermSandbox>;
  /** The number of sandboxes that belong to lessons, including earlier attempts. */
  lessonSandboxCount: number;
  /** The tasks of the bundled lesson that have passed in any attempt. */
  passCount: number;
  /** The learner's sandbox that is open at the end of the term. */
  lastTitle: string;
  /** A script that prints what must stay the same in each sandbox of the term. */
  inventory: string;
}

export const draftTitle = 'Draft <b>é 🌊';
export const assignmentStep = '#lesson/assignment-replicaset/2';
export const submissionFile = 'submission.json';

export const programs = {
  solution: programsOf('replicaset', 'correct')[0]!.source,
  draft: "import { controller } from 'drydock';\n// Another approach 🌊\n",
};

const lesson = `---
title: Week 1 homework
summary: Two objects.
minutes: 5
---

## Create two ConfigMaps

- [ ] \`first\` Create the first.
  - check: ConfigMap/first
- [ ] \`second\` Create the second.
  - check: ConfigMap/second
`;

export const examTask = `---
title: Create a ConfigMap
summary: One object.
minutes: 2
domains: {ckad: environment}
revisit: first-deployment
---

## Task

Create the ConfigMap \`settings\` in \`@{ns}\`, with \`mode\` set to \`fast\`.

- [ ] \`exists\` It exists.
  - check: ConfigMap/settings in @{ns}
  - points: 3
- [ ] \`mode\` It has the mode.
  - check: ConfigMap/settings in @{ns} data.mode = fast
`;

export async function writeProgram(page: Page, source: string): Promise<void> {
  await shows(page, /Save submission/);
  await shell(page, 'test -f replicaset.ts');
  await page.evaluate((text) => window.drydock.files.write('replicaset.ts', text), source);
}

/**
 * From 0.5 all sandboxes share the program, so an edit would replace the draft. Opening a file keeps it.
 * `asksWho`: whether the release asks who is handing in, as it does from 0.8.
 */
export async function submitProgram(page: Page, source: string, folder: string, asksWho = false): Promise<void> {
  writeFileSync(join(folder, 'replicaset.ts'), source);
  await chooseFile(page, 'Open a submission', join(folder, 'replicaset.ts'));
  await shows(page, /Your program is now the one from/);
  await click(page, 'Save submission');
  if (asksWho) await click(page, 'I am Ada');
  await keepDownload(folder, submissionFile);
}

export async function passFirstStage(page: Page): Promise<void> {
  await click(page, 'Test');
  await shows(page, /\(passed\)/);
}

export async function checkPrograms(page: Page): Promise<void> {
  await setHash(page, '#lesson/assignment-replicaset');
  await click(page, '1 other version');
  await shows(page, /Other versions of/);
  expect(await page.$eval('dialog[open] pre', ({ textContent }) => textContent)).toBe(programs.draft);
  await closeDialog(page);
  await shell(page, 'cat replicaset.ts', programs.solution);
}

export async function importLessons(page: Page, folder: string): Promise<void> {
  const zip = join(folder, 'week-1.zip');
  writeFileSync(zip, zipSync({ 'homework/lesson.md': strToU8(lesson), 'settings/lesson.md': strToU8(examTask) }));
  await setHash(page, '#lessons');
  // From 0.5, the form starts collapsed.
  await shows(page, /Open a zip|Open lessons from a teacher/);
  if (!(await textOf(page))?.includes('Open a zip')) await click(page, 'Open lessons from a teacher');
  await chooseFile(page, 'Open a zip', zip);
}

/** Starts in the imported lesson, and closes it. */
export async function beginHomework(page: Page): Promise<void> {
  await shows(page, /Create the first/);
  await shell(page, 'kubectl create configmap first');
  await shows(page, /Create the first. \(passed\)/);
  await click(page, 'Close the lesson');
}
