// References in the editor, against files and the cluster.

import { expect } from '@playwright/test';
import { ok, openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

const settings = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  colour: red\n';
const manifest = `apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  ports: [{port: 80}]
  selector:
    app: shop
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  containers:
  - name: client
    image: nginx
    envFrom:
    - configMapRef:
        name: setings`;

test('highlights selected pods, and fixes, completes and follows references', async ({ page }) => {
  await openPage(page);
  await ok(page, 'create deployment shop --image=nginx --replicas=3');
  await ok(page, 'create serviceaccount builder');
  for (const file of Object.entries({ 'settings.yaml': settings, 'shop.yaml': manifest }))
    await page.evaluate((args) => window.drydock.files.write(...args), file);
  const text = page.locator('.monaco-editor .view-lines').first();
  const press = async (...keys: string[]) => {
    await page.getByRole('textbox', { name: 'YAML editor' }).focus();
    for (const key of keys) await page.keyboard.press(key);
  };
  await text.getByText('Service', { exact: true }).click();

  await page.getByRole('button', { name: 'matches 3 pods' }).click();
  await expect(page.locator('.docks .lit')).toHaveCount(3);

  await page.getByRole('button', { name: /^Problems/ }).click();
  await page.getByRole('button', { name: 'Change to "settings"' }).click();
  await press('Control+End');
  await expect(text).toContainText('name: settings');

  await press('Enter', 'Shift+Home');
  await page.keyboard.type('  serviceAccountName: bu');
  await page.locator('.suggest-widget').getByText('builder').click();
  await expect(text).toContainText('serviceAccountName: builder');
  await press('F12');
  await expect(page.getByRole('heading', { name: /builder/ })).toBeVisible();

  await press('ArrowUp', 'End', 'F12');
  await expect(text).toContainText('colour: red');

  await page.evaluate((yaml) => window.drydock.files.write('image.yaml', yaml), manifest.replace(/nginx.*/s, ''));
  await expect(text).toContainText('kind: Pod');
  await press('Control+End');
  await page.keyboard.type('nginx');
  await expect(page.locator('.suggest-widget')).toContainText('bundled');
  await page.keyboard.press('Enter');
  await expect.poll(() => page.evaluate(() => window.drydock.files.read('image.yaml'))).toMatch(/image: nginx\n/);
});
