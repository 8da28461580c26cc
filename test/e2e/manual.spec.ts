// The manual on a static host, under a sub-path. No cluster is started.

import { expect } from '@playwright/test';
import { errorPage, startStaticHost, subPath } from '../support/static-host.ts';
import { dist } from './as-release.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';

test.use(fullBrowser);

test('the local server redirects /docs and /docs/PAGE to the manual', async ({ page }) => {
  await page.goto('/docs');
  await expect(page.getByRole('heading', { name: 'Teaching' })).toBeVisible();
  await page.goto('/docs/addons/istio');
  await expect(page.locator('h1#istio')).toBeVisible();
});

test('an unknown address is searched for, and an unknown heading shows its page', async ({ page }) => {
  const article = page.locator('article');
  await page.goto('/docs/#/etcd.md?id=recovery');
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
  await expect(article.getByRole('searchbox')).toHaveValue('etcd recovery');
  await article
    .getByRole('link', { name: /etcd › Recovery/ })
    .first()
    .click();
  await expect(page.getByRole('heading', { name: 'Recovery' })).toBeInViewport();
  await page.goBack();
  await expect(article.getByRole('searchbox')).toHaveValue('etcd recovery');

  await page.goto('/docs/#/cli');
  await expect(article.locator('search a').first()).toHaveAttribute('href', /^#\/reference\/cli\?/);
  await page.goto('/docs/#/reference/helm?id=no-such-heading');
  await expect(page.locator('h1#helm')).toBeInViewport();
});

test('answers the first query, and ranks the relevant section first', async ({ page }) => {
  await page.goto('/docs/');
  await page.getByRole('heading', { name: 'Teaching' }).press('/');
  await expect(page.getByRole('searchbox')).toBeFocused();
  for (const [query, result] of Object.entries({
    'how do I add a node': /^User guide › Add a node/,
    CrashLoopBackOff: /^Diagnoses › Pod statusesCrashLoopBackOff, Error, OOMKilled – Why the container exited/,
    'add node': /^User guide › Add a node/,
    'hand in': /^User guide › Hand in/,
    'another computer': /^User guide › Keep your work/,
    sandbx: /sandbox/i,
    '<zzzz(': 'No results',
    '': '',
  })) {
    await page.getByRole('searchbox').fill(query);
    await expect(page.locator('search output')).toHaveText(result);
  }
});

test.describe('before the manual is cached', () => {
  test.use({ serviceWorkers: 'block' });

  test('a search resumes when the connection is back, and Enter opens the first result', async ({ page, context }) => {
    await page.goto('/docs/');
    await expect(page.getByRole('heading', { name: 'Teaching' })).toBeVisible();
    await context.setOffline(true);
    await page.getByRole('searchbox').fill('add node');
    await expect(page.locator('search output')).toHaveText(/Check your connection/);
    await context.setOffline(false);
    await expect(page.locator('search output')).toHaveText(/^User guide/);
    await page.getByRole('searchbox').press('Enter');
    await expect(page.getByRole('heading', { name: 'Add a node' })).toBeInViewport();
  });
});

test('search results have unique anchors that match the rendered headings', async ({ page, request }) => {
  const sections: { id: string }[] = await (await request.get('/docs/search.json')).json();
  const ids = sections.map(({ id }) => id.split('?id='));
  expect(new Set(sections.map(({ id }) => id)).size).toBe(sections.length);
  for (const route of ['#/reference/differences', '#/learning/diagnoses']) {
    await page.goto(`/docs/${route}`);
    await expect
      .poll(() => page.locator('article :has(> .anchor)').evaluateAll((all) => all.map(({ id }) => id)))
      .toEqual(ids.filter(([each]) => each === route).map(([, id]) => id));
  }
});

test('an edited hash scrolls to its target, and Back restores the position', { tag: '@release' }, async ({ page }) => {
  for (const [route, name] of [
    ['reference/helm?id=differences', 'Differences'],
    ['learning/user-guide', 'User guide'],
    ['reference/helm?id=differences', 'Differences'],
    ['reference/helm', 'Helm'],
  ] as const) {
    await page.goto(`/docs/#/${route}`);
    await expect(page.getByRole('heading', { name, exact: true })).toBeInViewport();
    // Waits for smooth scrolling to end.
    await page.getByRole('heading', { name, exact: true }).hover();
  }
  await page.evaluate(() => scrollTo({ top: 300, behavior: 'instant' }));
  await page.goto('/docs/#/reference/helm?id=differences');
  await expect(page.getByRole('heading', { name: 'Differences' })).toBeInViewport();
  await page.getByRole('heading', { name: 'Differences' }).hover();
  await page.goBack();
  await expect.poll(() => page.evaluate(() => scrollY)).toBe(300);
});

test('opens a section under a sub-path, then searches and shows unvisited pages offline', async ({ page, context }) => {
  const server = await startStaticHost(dist, [subPath('/courses/k8s/')]);
  const manual = `${server.url}courses/k8s/docs/`;
  const problems: string[] = [];
  context.on('request', (request) => request.url().startsWith(manual) || problems.push(request.url()));
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
  page.on('pageerror', (error) => problems.push(error.message));
  try {
    await page.goto(`${manual}#/reference/helm?id=differences`);
    await expect(page.getByRole('heading', { name: 'Differences' })).toBeInViewport();
    const lesson = page.getByRole('link', { name: 'helm', exact: true });
    await expect(lesson).toHaveJSProperty('href', new URL('../#lesson/helm', manual).href);
    await expect.poll(() => page.evaluate(() => navigator.serviceWorker.controller?.state)).toBe('activated');
    expect(problems).toEqual([]);

    server.faults = [errorPage(404)];
    await page.reload();
    await expect(page.getByRole('heading', { name: 'Differences' })).toBeVisible();
    // The service worker has requested the site's page, to find out whether it is gone.
    problems.length = 0;
  } finally {
    await server.stop();
  }

  await page.reload();
  await page.getByRole('searchbox').fill('Step through a rollout');
  await page.locator('search a').first().click();
  await expect(page.getByRole('heading', { name: 'Step through a rollout' })).toBeInViewport();
  await page
    .locator('article img')
    .first()
    .evaluate((image: HTMLImageElement) => image.decode());
  expect(problems).toEqual([]);

  await page.goto(`${manual}#/nope`);
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
  await page.goto(`${manual}learning/user-guide`);
  await expect(page.getByRole('heading', { name: 'User guide' })).toBeVisible();
});
