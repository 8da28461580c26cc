// Learn: its places and paths, feedback, Continue, handing in, and the browser's history.

import { loadFolder } from '../../scripts/lib/lesson-folders.ts';
import { questionsOf } from '../../src/lessons/format/step-text.ts';
import { patiently as expect, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { readProgress } from './learner-database.ts';
import { enterLesson, goToHash } from './lessons.ts';

// 200% zoom on a laptop, which also gets hollow nodes
test.use({ viewport: { width: 683, height: 340 } });
test.setTimeout(300_000);

test('places, lessons and exams are history entries, and Continue resumes the last lesson', async ({ page }) => {
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const home = page.getByRole('dialog', { name: 'Learn' });
  const link = (name: string) => home.getByRole('navigation').getByRole('link', { name });
  const isAt = (name: string) => expect(link(name)).toHaveAttribute('aria-current', 'page');
  const lesson = page.getByRole('region', { name: 'Lesson text' });
  const card = button(/^4\. Your first Deployment/);

  await page.goto('/');
  await button('Learn').first().click();
  await expect(button('Start the course')).toBeInViewport();
  await enterLesson(page, () => card.click());
  await expect.poll(async () => (await readProgress(page, '01-from-yaml-to-process'))?.started).toBe(true);
  await page.goBack();
  await expect(home.getByRole('region', { name: 'Continue where you left off' })).toContainText(
    'Your first Deployment',
  );
  await page.goBack();
  await expect(home.or(lesson)).toHaveCount(0);
  await page.goForward();
  await isAt('Course');
  await page.goForward();
  await button('Next').click();
  await expect(lesson.getByRole('heading', { name: /^2\. / })).toBeVisible();
  await expect(page.getByText('The cluster is being prepared')).toBeHidden();
  const step = page.url();

  await goToHash(page, '#lessons');
  await expect(card).toContainText('current');
  for (const name of ['Course', 'Assignments', 'Teaching', 'Exams']) {
    await expect(link(name)).toBeInViewport({ ratio: 1 });
    await link(name).click();
    await isAt(name);
    expect(await seriousProblems(page)).toEqual([]);
  }
  await page.reload();
  await expect(lesson).toBeAttached();
  await expect(page).toHaveURL('/?cluster=lesson#exams');
  await button('Back to the cluster').click();
  await expect(page).toHaveURL(step);
  await page.goBack();

  await button('New CKA paper').click();
  await expect(button('Start in a new cluster')).toBeVisible();
  await page.goBack();
  await isAt('Exams');
  await page.goForward();
  await expect(home).toBeHidden();
  await page.goBack();
  await page.goBack();
  await isAt('Teaching');

  await link('Course').click();
  await expect(home.getByRole('region', { name: 'Continue where you left off' })).toContainText('Step 2 of');
  await button('Continue').click();
  await expect(page).toHaveURL(step);

  // first its sandbox has to load, and then it is already open
  for (let i = 0; i < 2; i++) {
    await goToHash(page, '#assignments');
    await button(/^Hand in .*ReplicaSet/).click();
    await expect(page.getByLabel('Your name')).toBeFocused();
    await expect(button('Save submission')).toBeInViewport();
  }
});

test('Learn opens on the core path, and a wrong answer is explained without being corrected', async ({ page }) => {
  const home = page.getByRole('dialog', { name: 'Learn' });
  const path = (name: string) => home.getByRole('group', { name: 'Learning path' }).getByRole('button', { name });
  const cards = home.getByRole('button', { name: /^\d+\. / });

  await page.goto('/#lessons');
  await expect(path('Core path')).toHaveAttribute('aria-pressed', 'true');
  await expect(cards).toHaveCount(12);
  await home.getByRole('searchbox').fill('mTLS');
  await expect(cards.first()).toBeVisible();
  await path('Whole course').click();
  await expect(cards.nth(80)).toBeAttached();
  await path('Distributed systems lab').click();
  await page.reload();
  await expect(path('Distributed systems lab')).toContainText('100 minutes');
  await expect(cards).toHaveCount(4);

  const { lesson } = await loadFolder('etcd-and-raft');
  const [question] = questionsOf(lesson.steps.slice(-1));
  const wrong = question!.choices.find(({ right }) => !right)!;
  const plain = (markdown = '') => markdown.replaceAll('`', '');
  await enterLesson(page, () => cards.last().click());
  await goToHash(page, '#lesson/etcd-and-raft/recap');
  const quiz = page.getByRole('group', { name: plain(question!.ask) });
  await expect(quiz).not.toContainText(plain(wrong.feedback));
  await quiz.getByRole('radio', { name: plain(wrong.text) }).check();
  await expect(quiz).toContainText(plain(wrong.feedback));
  await expect(quiz.getByTitle('Right answer')).toHaveCount(0);
});
