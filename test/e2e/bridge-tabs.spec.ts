// Which tab an external kubectl reaches when two sandboxes are open.

import { bridged } from './bridged.ts';
import { choose, patiently as expect } from './drydock.ts';
import { test } from './fixtures.ts';
import { withoutLinux } from './options.ts';

test.setTimeout(300_000);
const { kubectl, ...server } = bridged();
test.afterAll(() => server.close());

test('the tab that lost the bridge says so and takes it back', { tag: '@release' }, async ({ page, context }) => {
  await withoutLinux(context);
  const configMaps = () => kubectl('get', 'configmaps', '-o', 'name').catch(() => '');
  await server.open(page, []);
  await kubectl('create', 'configmap', 'first');
  const second = await context.newPage();
  await second.goto(page.url());
  await choose(second, 'Menu', 'Sandboxes');
  await second.getByRole('button', { name: 'New sandbox' }).click();
  await second.getByRole('button', { name: 'Create and open' }).click();
  await expect.poll(configMaps).toBe('configmap/kube-root-ca.crt\n');

  await page.getByRole('button', { name: 'Use this sandbox' }).click();
  await expect.poll(configMaps).toContain('first');
  await expect(page.getByText('Your local kubectl now uses')).toBeHidden();
  await expect(second.getByText('Your local kubectl now uses')).toBeVisible();
});
