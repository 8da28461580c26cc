// A teacher exports progress files for Canvas, with IDs from a roster.

import { readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { readRecords } from './learner-database.ts';
import { withoutLinux } from './options.ts';

test.beforeEach(({ context }) => withoutLinux(context));

const file = (name: string, text: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });

function progressFile(name: string, student: string, score: number) {
  const exams = [{ paper: 'exam/cka/week-3', score, extraTime: 50 }];
  return file(`${student}.json`, JSON.stringify({ drydock: 'progress', name, student, exams, lessons: {} }));
}

const progressFiles = [
  progressFile('Ada Lovelace', 'a1', 40),
  progressFile('Ada Lovelace', 'a2', 71),
  progressFile('Alan Turing', 'b1', 90),
  progressFile('=Nobody', 'c1', 10),
];
const roster = file(
  'roster.csv',
  'Student,ID,SIS User ID,SIS Login ID,Section\n"Lovelace, Ada",7,00123,a@x,A\n"Turing, Alan",8,00124,t@x,A\n',
);

test('IDs are matched, resolved, exported, remembered and erased', async ({ page }) => {
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const alansId = page.getByLabel('ID of Alan Turing');
  async function open(name: string, files: (typeof roster)[]) {
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(name).click()]);
    await chooser.setFiles(files);
  }

  await page.goto('/#teaching');
  await open('Open progress files', progressFiles);
  await expect(page.getByRole('row', { name: /Alan Turing/ })).toContainText('90% (50% extra time)');
  await button('Export for Moodle or Canvas').click();
  await page.getByLabel('Import into').selectOption('Canvas');
  const inCodePage = Buffer.from('Name,ID\r\nJürgen Müller,1\r\nAnna Weiß,2\r\n', 'latin1');
  await open('Open a roster', [{ ...roster, buffer: inCodePage }]);
  await expect(page.getByText('was read as windows-1252')).toBeVisible();
  await open('Open a roster', [roster]);
  await page.getByLabel('ID column').selectOption('SIS Login ID');
  await expect(page.getByLabel('Kind of ID')).toHaveValue('SIS Login ID');
  await page.getByLabel('ID column').selectOption('SIS User ID');
  await button('Fill in 1 matching ID').click();
  await expect(alansId).toBeHidden();

  // Another kind of ID starts empty, and the filter shows the rows that now need a check.
  await page.getByLabel('ID column').selectOption('ID');
  await expect(page.getByLabel('Show only the rows to check (4 of 4)')).toBeChecked();
  await expect(page.getByLabel(/^ID of /)).toHaveCount(4);
  await expect(alansId).toHaveValue('');
  await expect(button('Download for Canvas')).toBeDisabled();
  await page.emulateMedia({ forcedColors: 'active' });
  const enabledColour = await button('Open a roster').evaluate((element) => getComputedStyle(element).color);
  await expect(button('Download for Canvas')).not.toHaveCSS('color', enabledColour);
  await expect(button('Use Lovelace, Ada (7)').first()).toHaveCSS('text-decoration-line', 'underline');
  await page.emulateMedia({ forcedColors: 'none' });
  await alansId.fill('8');
  await expect(alansId).toBeFocused();
  await page.getByLabel('Kind of ID').selectOption('SIS User ID');
  await expect(page.getByLabel('ID column').locator(':checked')).toHaveText('SIS User ID');
  await expect(alansId).toHaveValue('00124');

  for (const browser of ['a1', 'a2'])
    await page
      .getByRole('row', { name: `Ada Lovelace (${browser})` })
      .getByRole('button', { name: 'Use Lovelace, Ada (00123)' })
      .click();

  await page.getByLabel('Leave out the 1 row').check();
  await expect(button('Download for Canvas')).toBeDisabled();
  await page.getByLabel('Combine the rows').check();
  const [download] = await Promise.all([page.waitForEvent('download'), button('Download for Canvas').click()]);
  expect(readFileSync(await download.path(), 'utf8').split('\r\n')).toEqual([
    '\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,Drydock: CKA paper week-3',
    'Points Possible,,,,,100',
    'Ada Lovelace [00123],,00123,,,71',
    'Alan Turing [00124],,00124,,,90',
    '',
  ]);

  await page.goto('about:blank');
  await page.goto('/#teaching');
  await open('Open progress files', progressFiles);
  await button('Export for Moodle or Canvas').click();
  await expect(alansId).toHaveValue('00124');
  await open('Open a roster', [file('other-course.csv', 'Name,Student number\nAlan Turing,5\nGrace Hopper,00124\n')]);
  await expect(alansId).toHaveAccessibleDescription(/another ID for this name.*Grace Hopper/);
  await page.getByLabel('Leave out the 1 row').check();
  await page.getByLabel('Combine the rows').check();
  await expect(button('Download for Canvas')).toBeDisabled();
  await page.getByLabel('Export the 3 IDs that the roster contradicts').check();
  await expect(button('Download for Canvas')).toBeEnabled();
  await open('Open a roster', [file('third-course.csv', 'Name,Student number\nAlan Turing,6\n')]);
  await expect(button('Download for Canvas')).toBeDisabled();
  await button('Discard 3 contradicted IDs').click();
  await button('Fill in 1 matching ID').click();
  await page.getByLabel('Show only the rows to check').uncheck();
  await expect(alansId).toHaveValue('6');

  const stored = async () => JSON.stringify(await readRecords(page, 'settings'));
  await expect.poll(stored).toContain('Turing');
  page.once('dialog', (confirmation) => confirmation.accept());
  await button('Erase all IDs').click();
  await expect(alansId).toHaveValue('');
  await expect.poll(stored).not.toContain('Turing');
});

test('a student’s files are merged and listed, and a shared ID is flagged', async ({ page }) => {
  async function open(path: string, name: string, saved: string, lessons: object) {
    const button = page.getByRole('button', { name: 'Open progress files' });
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button.click()]);
    await chooser.setFiles(file(path, JSON.stringify({ drydock: 'progress', name, student: 'x7', saved, lessons })));
  }
  const ada = page.getByRole('row', { name: /^Ada/ });

  await page.goto('/#teaching');
  await open('monday.json', 'Ada', '2026-01-05', { 'first-deployment': { passed: ['deployment-stored'] } });
  await open('friday.json', 'Ada', '2026-01-09', {
    'first-deployment': { passed: [] },
    'course.cloud': { passed: ['a'] },
  });
  await open('bo.json', 'Bo', '2026-01-09', {});
  await ada.getByText('2 files').click();
  await expect(ada.getByText('monday.json')).toBeVisible();
  await expect(ada.getByRole('cell')).toHaveText([/Same Drydock ID as Bo.*unknown lesson course\.cloud/s, /^1\//]);
});
