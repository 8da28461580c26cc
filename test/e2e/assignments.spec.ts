// A programming assignment: failing, replaying, cancelling, passing, handing in, grading and resetting.

import { readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { programsOf } from '../course/assignments/programs.ts';
import { test } from './fixtures.ts';
import { enterLesson, resetLesson } from './lessons.ts';
import { withoutLinux } from './options.ts';

test.beforeEach(({ context }) => withoutLinux(context));
test.setTimeout(300_000);

test('a stage fails, is replayed and passes, and a teacher reruns the submission', async ({ page }) => {
  const tasks = page.getByRole('list', { name: 'Tasks' });
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const write = (source: string) => page.evaluate((text) => window.drydock.files.write('replicaset.ts', text), source);
  const run = async (source: string) => {
    await write(source);
    await page.locator('[data-pane=editor]').getByRole('button', { name: 'Test', exact: true }).click();
  };
  await page.goto('/#lesson/assignment-replicaset/1');
  await expect(button('Save submission')).toBeVisible({ timeout: 90_000 });

  await run(
    "import { controller } from 'drydock';\ncontroller({ name: 'idle', watches: 'ReplicaSet', reconcile() {} });",
  );
  await expect(tasks).toContainText('Liveness property convergence violated');
  await button('Open replay').click();
  const replay = page.getByRole('dialog', { name: 'Replay of seed 1' });
  await expect(replay.getByRole('option', { selected: true }).last()).toContainText('checker reports');
  await expect(replay.getByRole('region', { name: 'Object graph' })).toContainText('web-canary');
  await replay.getByRole('slider').fill('0');
  await expect(replay.getByRole('region', { name: 'Object graph' })).not.toContainText('web-canary');
  await page.keyboard.press('ArrowRight');
  await expect(replay.getByRole('status')).toContainText('Step 2 of');
  await page.keyboard.press('Escape');

  await run(programsOf('replicaset', 'correct')[0]!.source);
  await tasks.getByRole('button', { name: 'Cancel' }).click();
  await expect(tasks).toContainText('(open)');
  await tasks.getByRole('button', { name: 'Test', exact: true }).click();
  await expect(tasks).toContainText('(passed)', { timeout: 120_000 });

  await run('const a = 1;\nconst b = ;');
  await expect(button('Line 2')).toBeVisible();
  await page.getByRole('textbox', { name: 'Your name' }).fill('=Ada');
  const download = async (name: string) => {
    const [file] = await Promise.all([page.waitForEvent('download'), button(name).click()]);
    return readFileSync(await file.path());
  };
  const buffer = await download('Save submission');

  await write('// later work');
  const [reopening] = await Promise.all([
    page.waitForEvent('filechooser'),
    button('Open a submission or .ts file').click(),
  ]);
  await reopening.setFiles({ name: 'ada.json', mimeType: 'application/json', buffer });
  await expect(page.locator('[data-pane=editor]')).toContainText('const b');
  await page
    .getByRole('button', { name: /other version/ })
    .first()
    .click();
  const viewport = page.viewportSize()!;
  await page.setViewportSize({ width: 390, height: 800 });
  await page.locator('.tabs nav button', { hasText: 'Editor' }).dispatchEvent('click');
  await expect(page.locator('[data-pane=lesson]')).toBeHidden();
  // A modal dialog escapes its pane's inertness, which Playwright's check overlooks.
  await page
    .getByRole('listitem')
    .filter({ hasText: '// later work' })
    .getByRole('button', { name: 'Use' })
    .click({ force: true });
  await page.setViewportSize(viewport);
  await expect(page.locator('[data-pane=editor]')).toContainText('later work');

  await run(`import { controller } from 'drydock';
    controller({ name: 'scaler', watches: 'ReplicaSet', async reconcile(set, api) {
      if (set) await api.update({ ...set, spec: { ...set.spec, replicas: 42 } });
    } });`);
  await expect(tasks).toContainText('Your program changed');
  await button('Open replay').click();
  await expect(replay).toBeVisible();
  await write('// edited after the test');
  const region = (name: string) => replay.getByRole('region', { name });
  await expect(region('Code').locator('mark')).toContainText('api.update(');
  await expect(region('Selected object').locator('mark')).toContainText('replicas: 42');
  await expect(region('Object graph').locator('.tag')).toHaveText([/✕ spec/]);
  for (const shown of await replay.locator('mark, .tag').all()) await expect(shown).toBeInViewport();
  await page.setViewportSize({ width: 390, height: 800 });
  await expect(
    replay
      .getByRole('listbox')
      .getByText(/^PUT ReplicaSet/)
      .last(),
  ).toBeInViewport({ ratio: 0.9 });
  await page.setViewportSize(viewport);
  await page.keyboard.press('Escape');

  await page.evaluate(() => (location.hash = '#teaching'));
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button('Open submissions').click()]);
  await chooser.setFiles([
    { name: 'cut.json', mimeType: 'application/json', buffer: buffer.subarray(0, 50) },
    { name: 'ada.json', mimeType: 'application/json', buffer },
  ]);
  await expect(page.getByText('2 of 2 submissions done.')).toBeVisible();
  const csv = String(await download('Download grades'));
  expect(csv).toMatch(/cut\.json,.*not valid JSON/);
  expect(csv).toMatch(/'=Ada,\w+,ada\.json,replicaset,\d{7,},0,.*Compile error \(line 2/);
});

test('Reset returns to the starter code, and the program can be brought back', async ({ page }) => {
  const editor = page.locator('[data-pane=editor]');
  const program = () => page.evaluate(() => window.drydock.files.read('replicaset.ts'));
  const otherVersions = page.getByRole('button', { name: /1 other version/ }).first();
  await page.goto('/#lesson/assignment-replicaset/1');
  await expect(editor).toContainText('reconcile', { timeout: 90_000 });
  const starter = await program();
  await page.evaluate(() => window.drydock.files.write('replicaset.ts', '// first attempt'));

  await resetLesson(page);
  // The stored program has been read once it is listed, so it cannot replace the starter code later.
  await expect(otherVersions).toBeVisible();
  expect(await program()).toBe(starter);
  await page.evaluate(() => window.drydock.files.write('replicaset.ts', '// second attempt'));

  await enterLesson(page, () => page.getByRole('button', { name: 'Bring it back' }).click());
  await otherVersions.click();
  await expect(page.getByRole('listitem').filter({ hasText: '// second attempt' })).toBeVisible();
  expect(await program()).toBe('// first attempt');
});
