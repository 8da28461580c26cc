// Desired beside actual state in the editor.

import { patiently as expect, ok, openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

test('a document follows the cluster, and a kustomization is rendered', async ({ page }) => {
  await openPage(page, { readyNodes: 1 });
  const editor = page.getByRole('region', { name: 'Editor', exact: true });
  await editor.hover();
  await editor.getByRole('button', { name: 'Document 1: Apply only this' }).click();
  await expect(editor.getByText('Only this document was applied.')).toBeVisible();
  await expect(editor.getByText('in sync · 2 of 2 ready')).toBeVisible();
  expect(await ok(page, 'get services')).not.toContain('web');

  await ok(page, 'set image deployment/web nginx=nginx:latest');
  await expect(editor.getByText(/^differs/)).toBeVisible();
  await editor.locator('.view-line', { hasText: 'apps/v1' }).click();
  await page.keyboard.press('Alt+Shift+D');
  const diff = page.getByRole('dialog', { name: 'Diff of Deployment web' });
  await expect(diff).toContainText('will be replaced, because the pod template changes');
  await diff.getByRole('button', { name: 'Apply this document' }).click();
  await expect(editor.getByText(/^in sync/)).toBeVisible();
  await editor.getByRole('button', { name: 'Document 1: Why?' }).click();
  await expect(page.getByRole('tab', { name: 'Why?', selected: true })).toBeVisible();

  await page.evaluate(() => window.drydock.shell('kustomize create --resources web.yaml --nameprefix prod-'));
  await expect(editor.getByRole('region', { name: 'Rendered output' })).toContainText('name: prod-web');
  await editor.getByRole('button', { name: /^Apply/ }).click();
  await expect(editor.getByText('Ran kubectl apply -k .')).toBeVisible();
  await expect(editor.getByText('service/prod-web created')).toBeVisible();
});
