// The review under Learn.

import { patiently as expect, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { readRecords, writeProgress } from './learner-database.ts';

// 200% zoom on a laptop, which also gets hollow nodes
test.use({ viewport: { width: 683, height: 340 } });

test('a missed question and task are reviewed and scheduled, and progress stays as it is', async ({ page }) => {
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const lesson = '07-the-control-loop';
  const passed = ['surplus-gone'];
  await page.goto('/#review');
  await expect(page.getByText('There is nothing to review now.')).toBeVisible();
  await writeProgress(page, lesson, { passed, helped: passed, answers: { '3.1': [{ value: 0, time: 1 }] } });
  const progress = await readRecords(page, 'lessons');
  await button('Back to the course').click();
  await button('Start the review').click();

  await page.getByRole('radio').first().check();
  await expect(page.getByRole('radio', { disabled: false })).toHaveCount(1);
  await button('Next').click();
  await button('Show the solution').click();
  await expect(page.getByRole('region', { name: 'Solution' })).toContainText('kubectl');
  expect(await seriousProblems(page)).toEqual([]);
  await button('Not yet').click();
  await button('Back to the course').click();

  await page.reload();
  await expect(page.getByText(/^Your next review is on/)).toBeVisible();
  await expect(button('Start the review')).toBeHidden();
  expect(await readRecords(page, 'lessons')).toEqual(progress);
});
