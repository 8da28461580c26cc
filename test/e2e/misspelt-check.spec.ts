// An imported lesson's misspelt checks show their errors, and do not pass.

import { mkdirSync, writeFileSync } from 'node:fs';
import { patiently as expect, openPage, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { withoutLinux } from './options.ts';

const lesson = `---
title: Typos
summary: A lab.
minutes: 1
---

## Clean up

- [ ] \`old\` Delete the old Deployment.
  - check: no Deploymnt/old | It is still there.
- [ ] \`dns\` How many replicas must CoreDNS not have?
  - answer: Replicas
  - check: Deployment/coredns in kube-system spec.replica != $answer
- [ ] \`gone\` Delete the old pod.
  - check: no Pod/old
`;

test('a task names the unknown kind or field of its check', async ({ context, page }, testInfo) => {
  const folder = testInfo.outputPath('lab');
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/lesson.md`, lesson);
  await withoutLinux(context);
  await openPage(page, { readyNodes: 0 });
  await goToHash(page, '#lessons');
  await page.getByRole('button', { name: 'Open lessons from a teacher' }).click();
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Open a folder' }).click();
  await (await chooser).setFiles(folder);
  await enterLesson(page, () => page.getByRole('button', { name: /^Typos/ }).click());

  await expect(page.getByRole('list', { name: 'Tasks' }).getByRole('listitem')).toHaveText([
    /\(open\).*unknown kind "Deploymnt": did you mean "Deployment"\?/s,
    /\(open\).*unknown field "replica" in spec: did you mean "replicas"\?/s,
    /\(passed\)/,
  ]);
  expect(await seriousProblems(page)).toEqual([]);
});
