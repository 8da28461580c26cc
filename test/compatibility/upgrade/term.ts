// A term's work, written through the interface of 0.4 or later. Only the first sandbox boots Linux.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { strToU8, zipSync } from 'fflate';
import type { Page } from 'puppeteer-core';
import { programsOf } from '../../course/assignments/programs.ts';
import {
  chooseFile,
  click,
  clickAndLoad,
  closeDialog,
  createSandbox,
  expect,
  log,
  phone,
  renameSandbox,
  setHash,
  shell,
  shows,
  submit,
  switchTo,
  textOf,
} from './tab.ts';
import { passFirstTask, writeWork } from './work.ts';

export const titles = {
  linux: 'My sandbox',
  solution: 'Solution',
  draft: 'Draft <b>é 🌊',
  marked: 'CKAD paper marked (imported tasks)',
  unfinished: 'CKAD paper unfinished (imported tasks)',
  practice: 'CKAD practice task - KEEP',
};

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

/** Prints every file's name, type, mode and checksum. */
export const fileInventory = `find . -mindepth 1 | sort | while read -r f; do stat -c '%n %F %a' "$f"; done &&
  find . -type f | sort | xargs sha256sum`;

/** Also prints the identity of objects. An upgrade may roll add-ons, and adds cluster-info, so it omits those. */
export const inventory = `${fileInventory} &&
  kubectl get namespaces,configmaps,pvc,replicasets -A --no-headers -o custom-columns=N:.metadata.name,U:.metadata.uid,D:.data.mode |
  grep -v -e '^coredns-' -e '^cluster-info '`;

async function writeProgram(page: Page, source: string): Promise<void> {
  await shows(page, /Save submission/);
  await shell(page, 'test -f replicaset.ts');
  await page.evaluate((text) => window.drydock.files.write('replicaset.ts', text), source);
}

async function importLessons(page: Page, folder: string): Promise<void> {
  const zip = join(folder, 'week-1.zip');
  writeFileSync(zip, zipSync({ 'homework/lesson.md': strToU8(lesson), 'settings/lesson.md': strToU8(examTask) }));
  await setHash(page, '#lessons');
  // From 0.5, the form starts collapsed.
  await shows(page, /Open a zip|Open lessons from a teacher/);
  if (!(await textOf(page))?.includes('Open a zip')) await click(page, 'Open lessons from a teacher');
  await chooseFile(page, 'Open a zip', zip);
  await click(page, 'Week 1 homework');
  await shows(page, /Create the first/);
  await shell(page, 'kubectl create configmap first');
  await shows(page, /Create the first. \(passed\)/);
  await click(page, 'Close the lesson');
}

/** Starts a paper or practice task. The mode "fast" earns 100%, and any other 75%. */
async function answer(page: Page, paper: string, mode: string): Promise<void> {
  await setHash(page, `#exam/ckad/${paper}`);
  await clickAndLoad(page, 'Start in a new cluster');
  await shows(page, /Create the ConfigMap settings/);
  const namespace = await page.$$eval('[data-name]', (names) => names[1]?.textContent);
  await shell(page, `kubectl create configmap settings -n ${namespace} --from-literal=mode=${mode}`);
}

/** Returns the inventory of each sandbox by its title. `solve` adds the solution as a second version of the program. */
export async function writeTerm(
  page: Page,
  classLink: string,
  folder: string,
  solve = writeProgram,
): Promise<Record<string, string>> {
  const inventories: Record<string, string> = {};
  async function finish(title: string): Promise<void> {
    await shell(
      page,
      `echo '${title}' > title.txt; echo AP+A | base64 -d > data; chmod 750 data; ln -sf data alias; mkdir -p empty`,
    );
    const { stdout, stderr } = await page.evaluate((script) => window.drydock.shell(script), inventory);
    expect(stderr).toBe('');
    inventories[title] = stdout;
    log(`wrote ${title}`);
  }

  await setHash(page, classLink);
  await submit(page, 'Your name', 'Ada');
  await shows(page, /You are in a class as Ada/);
  await closeDialog(page);
  await click(page, 'Menu');
  await click(page, 'Dark');
  await shell(
    page,
    "mkdir -p site; printf 'FROM busybox\\nRUN echo built > /note' > site/Dockerfile; docker build -t site:1 site",
  );
  await writeWork(page, 'main', 'site:1');
  await finish(titles.linux);

  await page.setViewport(phone);
  await createSandbox(page, titles.draft);
  await setHash(page, '#lesson/assignment-replicaset/2');
  await writeProgram(page, programs.draft);
  await passFirstTask(page);
  await finish(titles.draft);

  await createSandbox(page, titles.solution);
  await setHash(page, '#lesson/assignment-replicaset/2');
  await solve(page, programs.solution);
  await click(page, 'Test');
  await shows(page, /\(passed\)/);
  await importLessons(page, folder);
  await finish(titles.solution);

  await answer(page, 'marked/~', 'slow');
  await click(page, 'End exam');
  await shows(page, /75%: passed/);
  await finish(titles.marked);

  await answer(page, 'practice/~settings', 'slow');
  await click(page, 'Mark my work');
  await shows(page, /Create a ConfigMap: 75%/);
  await renameSandbox(page, 'CKAD practice task', titles.practice);
  await finish(titles.practice);

  await answer(page, 'unfinished/~', 'fast');
  await finish(titles.unfinished);
  await switchTo(page, titles.solution);
  return inventories;
}
