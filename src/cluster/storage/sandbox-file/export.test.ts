import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pathOf } from '../../../base/files/path.ts';
import { withSandboxFiles } from '../files/files.ts';
import { settingsOf } from '../sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../testing/browser.ts';
import { openPage } from '../testing/page.ts';
import { writeOldSandbox } from '../testing/profile.ts';
import { exportSandbox } from './export.ts';
import { duplicateSandbox } from './import.ts';

beforeEach(() => void stubBrowser());
afterEach(unstubBrowser);

test("a sandbox's backup has all its files and its past but no history or results, and a duplicate is whole", async () => {
  await writeOldSandbox('main');
  const learners =
    'history shell-history shell-aliases exam-results/a exam-extra-time lesson/01 review/01 student-name';
  const browsers = 'class bridge docker pki/drydock/a layout';
  for (const key of `${learners} ${browsers}`.split(' '))
    localStorage.setItem(`drydock/${key}`, JSON.stringify({ format: 4, passed: [`MARK-${key}`] }));
  localStorage.setItem('drydock/shell-history', '["MARK-shell-history"]');
  const texts = { 'used/lesson.md': 'MARK-used-lesson', 'other/lesson.md': 'MARK-other-lesson' };
  localStorage.setItem('drydock/lessons-brought', JSON.stringify({ name: 'week.zip', texts }));
  localStorage.setItem('drydock/lesson-state/~used/week.zip', '{"started":true}');
  localStorage.setItem('drydock/dotfile/.bashrc', '"MARK-bashrc"');
  await openPage();
  await withSandboxFiles({ id: 'drydock' }, (tree) => {
    for (const text of ['MARK-old-bashrc', 'MARK-bashrc']) tree.writeFile(pathOf('.bashrc'), text);
    tree.writeFile(pathOf('.env'), 'MARK-env\n');
    tree.writeFile(pathOf('note'), 'MARK-trash\n');
    tree.remove(pathOf('note'));
  });

  const text = gunzipSync(await (await exportSandbox('drydock')).arrayBuffer()).toString();
  expect(text.match(/MARK-[a-z/-]+/g)?.sort()).toEqual([
    'MARK-bashrc',
    'MARK-env',
    'MARK-old-bashrc',
    'MARK-trash',
    'MARK-used-lesson',
  ]);

  const copy = await duplicateSandbox('drydock');
  expect(settingsOf(copy.id)['drydock/history']).toContain('MARK-history');
});
