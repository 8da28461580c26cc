import { expect, onTestFinished, test } from 'vitest';
import { openSite } from '../bridge/site/site.ts';
import { liveCourse } from './live-site.ts';
import { courseOfPage } from './page-files.ts';
import { workspace } from './testing/workspace.ts';

test('a reload shows an edit, or the last valid version if the edit has errors', async () => {
  const { course, site, options, printed, edit } = workspace();
  const server = await openSite({ directory: site, port: 0, routes: [], overlay: await liveCourse(course, options) });
  onTestFinished(() => server.close());
  const get = async (path: string) => (await fetch(server.url + path)).text();
  const reload = async () => courseOfPage(await get(''))!.path;
  const first = await reload();
  expect(await get('assets/page.js')).toBe('page');

  edit('campus-web/lesson.md', 'minutes: 5', 'minutes: five');
  expect([await reload(), await reload()]).toEqual([first, first]);
  expect(printed).toEqual([expect.stringContaining('lesson.md:4: minutes must be a number')]);

  edit('campus-web/lesson.md', 'five', '15');
  expect(await get(await reload())).toContain('minutes: 15');
  expect(await get(first)).toContain('minutes: 5');
});
