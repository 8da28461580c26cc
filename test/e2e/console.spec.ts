// The version and the request faults of window.drydock, and the diagnostics that Help copies.

import { expect } from '@playwright/test';
import manifest from '../../package.json' with { type: 'json' };
import { openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);

test('request faults reach the API server in its worker, and survive its restart', async ({ page }) => {
  await openPage(page, { readyNodes: 1 });
  const outcomes = await page.evaluate(async () => {
    const { drydock } = window;
    const { faults } = await drydock.ready;
    const configMaps = '/api/v1/namespaces/default/configmaps';
    const create = () =>
      drydock.fetch(configMaps, { method: 'POST', body: '{"metadata":{"name":"a"}}' }).then(
        ({ status }) => status,
        (error: Error) => error.name,
      );
    await faults.setRequests('kubernetes-admin', [
      { fault: 'error', verbs: ['create'], resource: 'configmaps', times: 1 },
      { fault: 'lostResponse', resource: 'configmaps', times: 1 },
      { fault: 'conflict', resource: 'configmaps' },
    ]);
    await faults.setRequests('system:kube-scheduler', [{ fault: 'stalledWatch', resource: 'pods' }]);
    await drydock.kubectl('run web --image=nginx');
    await (await drydock.ready).clock.fastForward(2000);
    const node = await drydock.kubectl('get pod web -o jsonpath={.spec.nodeName}');
    await faults.setRequests('system:kube-scheduler', []);
    return [await create(), await create(), await create(), node.stdout];
  });
  expect(outcomes).toEqual([500, 'TypeError', 409, '']);
  const kubectl = (line: string) => page.evaluate((each) => window.drydock.kubectl(each), line);
  await expect.poll(async () => (await kubectl('get pod web -o jsonpath={.spec.nodeName}')).stdout).toMatch(/^node-/);

  await page.evaluate(async () => {
    const { faults } = await window.drydock.ready;
    faults.kill('kube-apiserver-1');
    faults.start('kube-apiserver-1');
  });
  await expect.poll(async () => (await kubectl('label configmap a tier=web')).stderr).toContain('(Conflict)');
});

test('Help copies diagnostics, with the version and the faults', async ({ page, context }) => {
  await openPage(page, { readyNodes: 1 });
  const fault = { frozen: true, delay: 10, loss: 0.5, skew: 1000, diskFull: true };
  await page.evaluate(`drydock.cluster.faults.setTrouble('etcd-1', ${JSON.stringify(fault)})`);
  expect(await page.evaluate(`drydock.cluster.faults.troubles.get('etcd-1')`)).toEqual(fault);
  expect(await page.evaluate('drydock.version')).toBe(manifest.version);

  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Help' }).click();
  const help = page.getByRole('dialog');
  const copy = help.getByRole('button', { name: 'Copy diagnostics' });
  const report = help.getByRole('textbox', { name: 'Diagnostics' });
  await expect(help).toContainText(`Drydock ${manifest.version}`);

  await context.grantPermissions([]); // Denies all permissions.
  await copy.click();
  await expect(help).toContainText('The browser blocked the clipboard');
  await expect(report).toBeFocused();
  expect(await page.evaluate('String(getSelection())')).toMatch(/^Drydock: .*2 hollow.*Other faults: 5$/s);

  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await copy.click();
  await expect(help).toContainText('Copied.');
  await expect(report).toHaveValue(await page.evaluate(() => navigator.clipboard.readText()));

  await expect(help).toContainText('whoever gave you Drydock');
  const link = help.getByRole('link', { name: 'Report a bug' });
  async function reopenWith(url: string) {
    await page.keyboard.press('Escape');
    await page.evaluate((content) => {
      document.head.prepend(Object.assign(document.createElement('meta'), { name: 'drydock-report-url', content }));
    }, url);
    await page.getByRole('button', { name: 'Menu', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Help' }).click();
    await copy.click();
  }
  await reopenWith('mailto:staff@example.edu');
  await expect(link).toHaveAttribute('href', 'mailto:staff@example.edu');
  await expect(help).toContainText('It goes to staff@example.edu.');
  await reopenWith('javascript:alert(1)');
  await expect(link).toHaveCount(0);
});
