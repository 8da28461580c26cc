// A Killercoda scenario from import to completion, and the sandbox afterwards.

import { patiently as expect, ok, openPage, seeOnScreen, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

// The scenario's own sandbox has Linux nodes.
test.use(smallCluster);

test('a scenario runs after consent, in its own sandbox', async ({ page }) => {
  test.setTimeout(480_000);
  const click = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).click();
  const privateFile = () => page.evaluate(() => window.drydock.files.read('private.txt'));
  const shell = async (line: string) => (await page.evaluate((text) => window.drydock.shell(text), line)).stdout;
  await page.context().route(/^https:/, (route) => route.abort());
  await openPage(page, { readyNodes: 1 });
  await ok(page, 'create namespace mine');
  await page.evaluate(() => {
    window.drydock.files.write('private.txt', 'secret');
    location.hash = '#lessons';
  });
  await click('Open lessons from a teacher');
  const chooser = page.waitForEvent('filechooser');
  await click('Open a folder');
  await (await chooser).setFiles('test/fixtures/killercoda');
  await click(/^Store opening hours/);

  const consent = page.getByRole('region', { name: 'Before you start' });
  await expect(consent.getByRole('definition')).toHaveText(['terraform', 'example.com/shop/till:2', 'None found']);
  await consent.getByText('background.sh').click();
  await expect(consent.getByText('kubectl create namespace shop')).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
  await click('Run scripts in a new cluster');
  await page.waitForURL(/cluster=lesson/);

  await seeOnScreen(page, /Ready on controlplane/, 240_000);
  expect(await privateFile()).toBeUndefined();
  expect(await page.evaluate(() => window.drydock.cluster?.bridge)).toBeUndefined();
  expect(await ok(page, 'get namespaces')).not.toContain('mine');
  await expect(page.getByRole('img', { name: "The shop's sign" })).toHaveJSProperty('naturalWidth', 800);
  await expect(page.getByRole('link', { name: '[Picture: Map]' })).toBeVisible();
  const pull = shell('crictl pull registry.test/app 2>&1');
  await click('Deny');
  expect(await pull).toContain('registry.test is blocked');

  await click('Next');
  await click('Next');
  await seeOnScreen(page, /endless.sh/);
  await click('Back');
  await expect(page.getByRole('button', { name: 'Check', exact: true })).toBeDisabled();
  await click('Stop set-up');
  await expect(page.getByText(/endless.sh was stopped/)).toBeVisible();
  await click('Back');
  await click('Run sleep 1000');
  await click('Next');
  await click('Check');
  await expect(page.getByText('Not yet: verify.sh exited with code 1.')).toBeVisible();
  await page.getByText('Solution', { exact: true }).click();
  await click(/^Run kubectl/);
  await seeOnScreen(page, /configmap\/hours created/);
  await click('Check');
  await expect(page.getByText('Passed.', { exact: true })).toBeVisible();

  await click('Next');
  await expect(page.getByText(/^Lesson completed/)).toBeVisible();
  // The foreground script's job ends with the lesson.
  expect(await shell('pidof usleep')).not.toBe('');
  await click('Close the lesson');
  await expect.poll(() => shell('pidof usleep')).toBe('');

  await click('Back to my sandbox');
  await page.waitForURL((url) => url.search === '');
  expect(await waitFor(page, 'get namespaces', (stdout) => stdout.includes('mine'))).not.toContain('shop');
  expect(await privateFile()).toBe('secret');
});
