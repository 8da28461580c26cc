// Six live figures in another site's page, in a browser that blocks third-party storage.

import { mkdirSync, writeFileSync } from 'node:fs';
import { chromium, expect } from '@playwright/test';
import { serve } from 'srvx';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { packSandbox } from '../../src/cluster/sandbox/sandbox-file.ts';
import { exampleFor } from '../../src/ui/figure/examples.ts';
import { linkTo } from '../../src/ui/share/link.ts';
import { tieredTest as test } from './fixtures.ts';

/** Logs each use of what a figure must leave alone, and whether the browser blocks its storage. */
function spy(): void {
  if (!location.search.includes('figure')) return;
  try {
    void localStorage;
  } catch {
    console.log('spy: storage is blocked');
  }
  const watched: [object, string[]][] = [
    [window, ['localStorage', 'sessionStorage', 'indexedDB', 'caches']],
    [navigator, ['locks', 'storage', 'serviceWorker']],
    [document, ['cookie']],
    [HTMLElement.prototype, ['scrollIntoView']],
    [HTMLDialogElement.prototype, ['showModal']],
  ];
  for (const [owner, names] of watched)
    for (const name of names)
      Object.defineProperty(owner, name, { configurable: true, get: () => console.log(`spy: ${name}`) });
  // A library in a shared chunk may test whether these exist.
  for (const name of ['BroadcastChannel', 'WebSocket', 'Worker'] as const) {
    const construct = () => {
      console.log(`spy: ${name}`);
      return {};
    };
    Object.defineProperty(window, name, { value: new Proxy(window[name], { construct }) });
  }
}

test('six figures run on another site, only while visible, and touch nothing', async ({ baseURL }, info) => {
  test.slow();
  const { recipe } = exampleFor('objects');
  const link = await linkTo(await packSandbox({ ...recipe, note: '<b>Week 1</b>' }), '');
  const shown = ['raft', `objects,terminal${link}`, 'sequence', 'scheduling', 'keys', 'network'];
  const frames = shown.map(
    (each) => `<iframe src="${baseURL}/?figure&show=${each}" width="700" height="420"></iframe>`,
  );
  const html = `<input autofocus><div style="height: 200vh"></div>${frames.join('')}`;
  const fetch = () => new Response(html, { headers: { 'content-type': 'text/html' } });
  const notes = await serve({ hostname: '127.0.0.1', port: 0, silent: true, gracefulShutdown: false, fetch }).ready();
  mkdirSync(info.outputPath('profile/Default'), { recursive: true });
  writeFileSync(info.outputPath('profile/Default/Preferences'), '{"profile": {"cookie_controls_mode": 1}}');
  const context = await chromium.launchPersistentContext(info.outputPath('profile'), {
    executablePath: chromiumPath ?? chromium.executablePath(),
    args: chromiumArgs,
    serviceWorkers: 'allow',
    viewport: { width: 1460, height: 1320 },
  });
  try {
    const page = await context.newPage();
    const events = new Set<string>();
    const requests: string[] = [];
    page.on('console', (message) => message.text().startsWith('spy:') && events.add(message.text()));
    page.on('pageerror', ({ message }) => events.add(message));
    page.on('request', (request) => request.frame() !== page.mainFrame() && requests.push(request.url()));
    await page.addInitScript(spy);
    await page.goto(`${notes.url}`.replace('127.0.0.1', 'localhost'));
    const figure = (index: number) => page.locator('iframe').nth(index).contentFrame();
    const scroll = (top: number) => page.evaluate((y) => [scrollTo(0, y), scrollY][1], top);
    const [raft, objects] = [figure(0), figure(1)];

    await expect(raft.locator('html')).toHaveAttribute('data-figure');
    await page.waitForTimeout(1000);
    expect(requests.filter((url) => url.includes('figure-mount'))).toEqual([]);
    const position = await scroll(10_000);
    const texts = [
      'Kill the leader',
      '<b>Week 1</b>',
      'POST Deployment web',
      'Insufficient memory',
      '/registry/',
      '200 OK',
    ];
    for (const [index, text] of texts.entries())
      await expect(figure(index).locator('body')).toContainText(text, { timeout: 180_000 });
    await expect(page.locator('input')).toBeFocused();
    expect(await page.evaluate(() => scrollY)).toBe(position);

    const leader = raft.locator('header').filter({ hasText: 'leader' });
    const killed = /etcd-\d/.exec(`${await leader.textContent()}`)?.[0] ?? '';
    const successor = leader.filter({ hasNotText: killed });
    await scroll(0);
    await page.waitForTimeout(1000);
    await raft.getByRole('button', { name: `Kill ${killed}` }).dispatchEvent('click');
    // Longer than any election timeout.
    await page.waitForTimeout(3000);
    // Each change makes the view sample the members.
    for (const action of ['Start', 'Kill'])
      await raft.getByRole('button', { name: `${action} ${killed}` }).dispatchEvent('click');
    await expect(successor).toHaveCount(0);
    await scroll(10_000);
    await expect(successor).toHaveCount(1);
    await raft.getByRole('button', { name: 'Reset' }).click();
    await expect(raft.getByRole('button', { name: `Kill ${killed}` })).toBeVisible();

    await objects.locator('.xterm').click();
    await page.keyboard.type(`kubectl apply -f ${baseURL}/icon.svg`);
    await page.keyboard.press('Enter');
    await expect(objects.locator('.xterm')).toContainText('a figure has no internet access');
    const open = objects.getByRole('link', { name: 'Open in Drydock' });
    await expect(open).toHaveAttribute('target', '_blank');
    await expect(open).toHaveAttribute('href', `${baseURL}/?show=bar,editor,objects,terminal,timeline,preview${link}`);

    expect([...events]).toEqual(['spy: storage is blocked']);
    expect(requests.filter((url) => !/^\/(assets\/|\?figure&)/.test(url.replace(`${baseURL}`, '')))).toEqual([]);

    await page.goto(`${baseURL}/?figure${link.slice(0, 81)}`);
    await expect(page.getByRole('alert')).toContainText('The link is truncated or corrupted.');
    await page.goto(`${baseURL}/?figure&show=rat`);
    await expect(page.getByRole('alert')).toContainText('There is no view “rat”. The views are: cluster,');
  } finally {
    await context.close();
    await notes.close(true);
  }
});
