// Applying a manifest with several typos from the editor.

import { patiently as expect, openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);
test.setTimeout(300_000);

test('the editor names the line and cause of each mistake, and fixes them', async ({ page }) => {
  await openPage(page);
  await page.evaluate(() =>
    window.drydock.files.write(
      'broken.yaml',
      'apiVersion:v1\nkind: ConfigMap\nmetadata:\n\tname: “settings”\ndata:\n  a: b\nimutable: true\n',
    ),
  );
  await page.getByRole('tab', { name: 'broken.yaml' }).click();
  const apply = page.getByRole('button', { name: /^Apply/ });
  await apply.click();
  const answer = page.getByRole('status').filter({ hasText: 'Line 1' });
  await expect(answer).toContainText('YAML requires a space after a colon');
  await expect(answer).toContainText('This line begins with a tab');
  await expect(answer).toContainText('typographic quotes');
  await expect(answer).toContainText('There is no field imutable. Did you mean immutable?');
  await answer.getByRole('button', { name: 'Fix all 4' }).click();
  await expect(page.getByText('Fixed. Apply the file again.')).toBeVisible();
  await apply.click();
  await expect(page.getByText('configmap/settings created')).toBeVisible();
});
