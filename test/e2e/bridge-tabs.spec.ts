// Which sandbox an external kubectl reaches when several are open.

import { bridged } from './bridged.ts';
import { patiently as expect, ok, seriousProblems, shareLink, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { withoutLinux } from './options.ts';

test.setTimeout(300_000);
const { kubectl, refusal, ...server } = bridged();
test.afterAll(() => server.close());

test('the context stays with its sandbox until the user moves it', { tag: '@release' }, async ({ page, context }) => {
  await withoutLinux(context);
  const secrets = () => kubectl('get', 'secrets', '-o', 'name').catch(() => 'unreachable');
  await server.open(page, []);
  const link = await shareLink(page);
  await page.keyboard.press('Escape');

  const second = await context.newPage();
  await second.goto(link);
  await second.getByRole('button', { name: 'Open cluster' }).click();
  const banner = second.getByRole('region', { name: 'Your own kubectl' });
  await expect(banner).toContainText('uses “My sandbox”, and not this sandbox');
  expect(await seriousProblems(second)).toEqual([]);
  await waitFor(second, 'get namespace default', (text) => text.includes('Active'));
  await kubectl('create', 'secret', 'generic', 'mine');
  expect(await ok(page, 'get secrets -o name')).toBe('secret/mine\n');
  expect(await ok(second, 'get secrets -o name')).toBe('');

  await page.close();
  await expect.poll(() => refusal('create', 'secret', 'generic', 'other')).toContain('the sandbox "My sandbox"');

  await banner.getByRole('button', { name: 'Use my kubectl here' }).click();
  await expect.poll(secrets).toBe('');
  await expect(banner).toBeHidden();
  await kubectl('create', 'secret', 'generic', 'given');
  await second.reload();
  await expect.poll(secrets).toBe('secret/given\n');
});
