// The racks preset in the page: its URL, its drawing, its faults and a reload.

import { expect } from '@playwright/test';
import { patiently, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

// A page that starts on a phone has hollow nodes.
test.use({ viewport: { width: 390, height: 844 } });

test('?cluster=racks starts two racks, which can be broken and extended', async ({ page }) => {
  await page.goto('/?cluster=racks');
  await waitFor(page, 'get nodes', (stdout) => stdout.match(/\sReady\s/g)?.length === 3, 180_000);
  await page.setViewportSize({ width: 1366, height: 680 });
  await expect(page.getByRole('region', { name: 'Router' })).toBeInViewport({ ratio: 1 });
  const rackB = page.getByRole('region', { name: 'Rack rack-b' });
  const choose = async (item: RegExp) => {
    await rackB.getByRole('button', { name: 'Rack rack-b' }).click();
    await page.getByRole('menuitem', { name: item }).click();
  };

  await page.evaluate(() => window.drydock.cluster?.faults.setRouter({ blockedUdpPorts: [8472] }));
  await choose(/^Cut off/);
  await patiently(page.getByRole('region', { name: 'Router' })).toContainText('blocks UDP 8472');
  await patiently(rackB).toContainText('partitioned');
  expect(await seriousProblems(page)).toEqual([]);
  for (const name of ['Reconnect rack-b', 'Unblock']) await page.getByRole('button', { name }).click();
  await expect(page.getByRole('list', { name: 'Active faults' })).toBeHidden();

  await choose(/^Add a node/);
  await page.reload();
  await patiently(rackB).toContainText(/node-3.*172\.18\.2\.2.*node-4.*172\.18\.2\.3/s);
});
