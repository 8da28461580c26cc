// A stranger's link or lesson gets nothing of the reader's, and its dotfiles do not run.

import { mkdirSync, writeFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import { packSandbox } from '../../src/cluster/sandbox/sandbox-file.ts';
import { linkTo } from '../../src/ui/share/link.ts';
import { choose, patiently as expect, openPage, screenOf, seeOnScreen, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { readRecords } from './learner-database.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { withoutLinux } from './options.ts';

const theirBashrc = 'echo their-script-$((6 * 7))';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });

async function type(page: Page, line: string): Promise<void> {
  await page.locator('section.terminal:not(.hidden) .xterm').click();
  await page.keyboard.type(`${line}\r`);
}

test.beforeEach(async ({ context, page }) => {
  await withoutLinux(context);
  await openPage(page, { readyNodes: 0 });
  await type(page, "echo 'export TOKEN=private-token' > ~/.bashrc; alias private=ls; echo saved-$?");
  await seeOnScreen(page, /^saved-0$/m);
});

async function expectNothingOfTheReader(page: Page): Promise<void> {
  await type(page, 'history; alias; cat ~/.bashrc; echo $TOKEN; echo done-$?');
  const screen = await seeOnScreen(page, /^done-0$/m);
  expect(screen).toContain('~/.bashrc: not run');
  expect(screen).not.toMatch(/private|their-script-42/);
  expect((await readRecords(page, 'settings'))['dotfile/.bashrc']).toContain('private-token');
}

test('a link is foreign until the reader calls it their own', async ({ page }) => {
  const faults = { killed: [], cuts: [] };
  const files = { '.bashrc': theirBashrc };
  const file = await packSandbox({ note: 'Theirs', config: defaultClusterConfig, files, manifests: '', faults });
  await page.goto(await linkTo(file, page.url()));
  await Promise.all([page.waitForEvent('load'), button(page, 'Open cluster').click()]);
  await expectNothingOfTheReader(page);

  await choose(page, 'Menu', 'Sandboxes');
  await button(page, 'It is my own: Theirs').click();
  expect(await seriousProblems(page)).toEqual([]);
  await Promise.all([page.waitForEvent('load'), button(page, 'It is my own').click()]);
  await type(page, 'history');
  await seeOnScreen(page, /private-token/);
  expect(await screenOf(page)).toContain('their-script-42');
});

test('an imported lesson is foreign', async ({ page }, testInfo) => {
  const folder = testInfo.outputPath('lab');
  mkdirSync(`${folder}/files`, { recursive: true });
  writeFileSync(`${folder}/files/.bashrc`, theirBashrc);
  const frontMatter = '---\ntitle: Their lab\nsummary: A lab.\nminutes: 1\n---\n';
  writeFileSync(`${folder}/lesson.md`, `${frontMatter}\n## Start\n\n- [ ] \`a\` Create it.\n  - check: ConfigMap/a\n`);
  await goToHash(page, '#lessons');
  await button(page, 'Open lessons from a teacher').click();
  const chooser = page.waitForEvent('filechooser');
  await button(page, 'Open a folder').click();
  await (await chooser).setFiles(folder);
  await enterLesson(page, () => button(page, /^Their lab/).click());
  await expectNothingOfTheReader(page);
});
