// Skeletons, and the editor's schema as a CRD is installed and changed.

import { patiently as expect, ok, openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

const description = '**Size** <b>of</b> [it](https://example.com) $(zap) &amp;';
const crd = (field: string) => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema: {type: object, properties: {${field}: {type: integer, description: "${description}"}}}
`;

test('the editor offers skeletons and follows a CRD', async ({ page }) => {
  const write = (name: string, text: string) =>
    page.evaluate((file) => window.drydock.files.write(file.name, file.text), { name, text });
  await openPage(page);
  await write('first.yaml', crd('length'));
  await write('second.yaml', crd('size'));
  await write('try.yaml', '');
  await page.locator('.monaco-editor').first().click();
  await page.getByRole('button', { name: 'start from a skeleton' }).click();
  await page.locator('.suggest-widget.visible').getByText('Deployment').click();
  await expect(page.locator('.view-lines')).toContainText('replicas');
  await page.keyboard.type('shop');
  await expect.poll(() => page.evaluate(() => window.drydock.files.read('try.yaml'))).toContain('app: shop');
  await page.keyboard.press('Escape');

  await write('try.yaml', 'apiVersion: v1\nkind: Pod\nspec:\n  ');
  await page.keyboard.press('Control+End');
  await page.keyboard.type('restartP');
  await page.locator('.suggest-widget.visible').getByText('restartPolicy').first().click();
  await expect(page.locator('.suggest-widget.visible').getByText('OnFailure')).toBeVisible();
  await page.keyboard.press('Escape');

  await write('try.yaml', 'apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: a}\nsize: 1\n');
  const hover = page.locator('.monaco-hover:visible');
  const expectHover = (text: string) =>
    expect(async () => {
      await page.mouse.move(900, 300);
      await expect(hover).toHaveCount(0);
      await page.locator('.view-line span', { hasText: /^size$/ }).hover();
      await expect(hover).toContainText(text, { timeout: 3000 });
    }).toPass({ timeout: 90_000 });
  await ok(page, 'apply -f first.yaml');
  await expectHover('Unknown field "size".');
  await ok(page, 'apply -f second.yaml');
  await expect(page.locator('.squiggly-error')).toHaveCount(0);
  await expectHover(description);
  await expect(hover.locator('a[data-href]')).toHaveCount(0);
});
