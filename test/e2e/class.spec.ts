// A class on the local network: a student joins by the link, passes a task, and the teacher's board shows it by itself.

import { classServer } from './class-server.ts';
import { patiently as expect, ok, shareLink } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson } from './lessons.ts';

const { serve, kill, erase } = classServer();

test('the teacher sees each student and passed task live; a student sees no others', async ({ browser }) => {
  test.setTimeout(300_000);
  const [link = '', board = ''] = await serve();

  const teacher = await browser.newPage();
  await teacher.goto(board);
  await expect(teacher.getByText(link)).toBeVisible();

  // A phone gets hollow nodes, which start immediately.
  const context = await browser.newContext({ viewport: { width: 390, height: 844 } });
  const student = await context.newPage();
  await student.goto(link);
  await student.getByRole('textbox', { name: 'Your name' }).fill('Ada <b>L</b>');
  await student.getByRole('button', { name: 'Join', exact: true }).click();
  await expect(teacher.getByRole('rowheader')).toHaveText(['Ada <b>L</b>']);
  await expect(student.getByText('You are in a class')).toBeVisible();

  await enterLesson(student, () => student.getByRole('button', { name: /^4\. Your first Deployment/ }).click());
  await expect(student.getByRole('heading', { name: '1. Declare the desired state' })).toBeVisible();
  await expect(teacher.getByRole('cell')).toHaveText(/^0\//);
  await ok(student, 'apply -f greeter.yaml');
  await expect(teacher.getByRole('cell')).toHaveText(/^1\//);

  expect(await student.evaluate(async () => (await fetch('./class')).status)).toBe(403);

  // a sandbox link keeps the progress and the membership
  const shared = await shareLink(student);
  await student.goto('about:blank');
  await student.goto(shared);
  let reloaded = false;
  const report = student.waitForRequest((request) => {
    reloaded ||= request.isNavigationRequest();
    return reloaded && request.url().endsWith('/class');
  });
  await student.getByRole('button', { name: 'Open cluster' }).click();
  expect((await report).postData()).toContain('01-from-yaml-to-process');
  await context.close();

  const namesake = await browser.newPage({ viewport: { width: 390, height: 844 } });
  await namesake.goto(link);
  await namesake.getByRole('textbox', { name: 'Your name' }).fill('Ada <b>L</b>');
  await namesake.getByRole('button', { name: 'Join', exact: true }).click();
  const rows = teacher.getByRole('rowheader', { name: /^Ada <b>L<\/b> \(\w{5}\)/ });
  await expect(rows).toHaveCount(2);

  expect(erase()).toBe(1);
  await enterLesson(namesake, () => namesake.getByRole('button', { name: /^4\. Your first Deployment/ }).click());
  await expect(teacher.getByRole('cell', { name: /^0\// })).toBeVisible();
  await kill();
  await ok(namesake, 'apply -f greeter.yaml');
  const failure = namesake.getByText('Your progress is not reaching your teacher.');
  await expect(failure).toBeVisible();
  const { port } = new URL(link);
  expect(await serve(port)).toEqual([link, board]);
  await expect(failure).toBeHidden();
  await namesake.close();
  await teacher.reload();
  await expect(rows).toHaveCount(2);
  await expect(teacher.getByRole('cell', { name: /^1\// })).toHaveCount(2);
  teacher.once('dialog', (dialog) => dialog.accept());
  await rows.first().getByRole('button').click();
  await expect(teacher.getByRole('rowheader')).toHaveText(['Ada <b>L</b>']);

  await kill();
  expect(erase()).toBe(0);
  await serve(port);
  await expect(teacher.getByText('Students appear here')).toBeVisible();
  await teacher.close();
});
