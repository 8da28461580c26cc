// A teacher's course and a student's work in it, before and after the teacher exports it with the current release.

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { examTask } from './coursework.ts';
import { currentCommand, drydock, serving } from './processes.ts';
import type { Setup } from './scenario.ts';
import {
  checkBuild,
  checkStores,
  click,
  clickAndLoad,
  expect,
  log,
  openTab,
  phone,
  setHash,
  shell,
  shows,
  switchTo,
} from './tab.ts';
import { markPaper } from './work.ts';

/** With the same port, this is another origin than the term's. */
export const courseHost = 'localhost';

/** What differs between the releases' courses. */
export interface CourseFeatures {
  sittingFormat: number;
  /** From 0.7. Until then, the lesson runs in the learner's sandbox and has a `start/reset.txt`. */
  hasLessonSandboxes?: boolean;
  /** Whether the paper is taken with extra time, which exists from 0.7. */
  hasExtraTime?: boolean;
}

const pathsOf = ({ profile }: Setup) => ({ course: join(profile, 'cloud'), site: join(profile, 'site') });

/** Exports the course and opens its site, which closes `oldTabs`. Returns the output of the export. */
async function publish(
  setup: Setup,
  command: string,
  oldTabs: Page[],
  work: (page: Page) => Promise<void>,
): Promise<string> {
  const { course, site } = pathsOf(setup);
  const output = drydock(command, 'export', site, `--course=${course}`, '--offline');
  await serving({ ...setup, build: site, command, host: courseHost, isClass: true }, async (url) => {
    const page = await openTab(setup.browser, `${url}#lesson/course.campus-web/1`, phone, oldTabs);
    await work(page);
    await page.close();
  });
  return output;
}

export async function writeCourse(setup: Setup, command: string, features: CourseFeatures): Promise<void> {
  const { sittingFormat, hasLessonSandboxes, hasExtraTime } = features;
  const { course } = pathsOf(setup);
  drydock(command, 'init', course);
  appendFileSync(
    join(course, 'course.yaml'),
    'files: ./starter\nexams: [cka]\nexamTasks: [node-not-ready, ./settings]\n',
  );
  for (const folder of ['starter', 'settings']) mkdirSync(join(course, folder));
  for (const name of ['edited', 'untouched']) writeFileSync(join(course, 'starter', name), 'week 1\n');
  writeFileSync(join(course, 'settings', 'lesson.md'), examTask.replace('ckad: environment', 'cka: workloads'));
  if (!hasLessonSandboxes) {
    mkdirSync(join(course, 'campus-web', 'start'));
    writeFileSync(join(course, 'campus-web', 'start', 'reset.txt'), 'kubectl delete pod client --ignore-not-found\n');
  }
  drydock(command, 'check', course, '--static', '--strict');
  await publish(setup, command, [], async (page) => {
    await shell(page, 'kubectl apply -f campus-web.yaml && test -f edited && echo mine > edited');
    await shows(page, /wait for its pod. \(passed\)/);
    await setHash(page, '#exam/cka/final');
    if (hasExtraTime) await page.locator('label::-p-text(50% extra time)').click();
    await clickAndLoad(page, 'Start in a new cluster');
    await click(page, 'Give up and repair');
    await shows(page, /its fault is repaired/);
    await expect.poll(() => setup.oldStorage.sittings(page)).toMatchObject([{ format: sittingFormat }]);
    await click(page, 'Task 2');
    await shows(page, /Create the ConfigMap settings/);
    const namespace = await page.$$eval('[data-name]', (names) => names[1]?.textContent);
    await shell(page, `kubectl create configmap settings -n ${namespace} --from-literal=mode=fast`);
    await (hasLessonSandboxes ? clickAndLoad(page, 'Back to my sandbox') : switchTo(page, 'My sandbox'));
  });
  log('wrote a course');
}

/** None until the page has changed since the release, because it waits only for the tabs of another build. */
async function openOldTabs(setup: Setup): Promise<Page[]> {
  if (setup.hasSamePage) return [];
  // The second tab follows the first, and takes over when that closes.
  return serving({ ...setup, build: pathsOf(setup).site, host: courseHost }, async (url) => [
    await openTab(setup.browser, url, phone),
    await openTab(setup.browser, url, phone),
  ]);
}

export async function upgradeCourse(setup: Setup, { hasExtraTime }: CourseFeatures): Promise<void> {
  const { course, site } = pathsOf(setup);
  drydock(currentCommand, 'check', course, '--static', '--strict');
  const oldTabs = await openOldTabs(setup);
  for (const name of ['edited', 'untouched']) writeFileSync(join(course, 'starter', name), 'week 2\n');
  const output = await publish(setup, currentCommand, oldTabs, async (page) => {
    await checkBuild(page, site);
    await shows(page, /wait for its pod. \(passed\)/);
    await shell(
      page,
      'cat edited untouched; kubectl get deployments -o name',
      'mine\nweek 2\ndeployment.apps/campus-web\n',
    );
    await switchTo(page, 'CKA paper final');
    // The node's task keeps the marks that it had when it was given up, although the node now works.
    await markPaper(page, /33%: not passed/);
    await shows(page, /Task 1 was marked first/);
    if (hasExtraTime) await shows(page, /\(50% extra time\)/);
    await checkStores(page);
  });
  expect(output).not.toContain('Warning');
  log("the course's progress, files, sandbox and paper are intact");
}
