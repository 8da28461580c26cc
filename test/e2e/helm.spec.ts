// Helm in the page: a chart in the editor, a release from its archive, and a rollback.

import { patiently as expect, openFile, openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

test('a chart is installed and rolled back, and an endless template changes nothing', async ({ page }) => {
  test.setTimeout(400_000);
  const shell = (script: string) => page.evaluate((text) => window.drydock.shell(text), script);
  await openPage(page, { readyNodes: 1 });
  const released = await shell(`helm create shop && yq -i '.replicaCount = 0' shop/values.yaml && helm package shop &&
    helm install shop shop-0.1.0.tgz --wait && helm upgrade shop ./shop --set service.port=81 &&
    helm rollback shop && kubectl get service shop`);
  expect(released.stdout, released.stderr).toContain(' 80/TCP');

  await openFile(page, 'shop/templates/service.yaml');
  await page
    .getByRole('region', { name: 'Editor', exact: true })
    .getByRole('button', { name: /^Apply/ })
    .click();
  await expect(page.getByText('This file is for Helm')).toBeVisible();

  await shell(`echo '{{ define "a" }}{{ include "a" . }}{{ end }}{{ include "a" . }}' > shop/templates/loop.yaml`);
  expect((await shell('helm upgrade shop ./shop')).stderr).toContain('maximum template depth');
  expect((await shell('helm status shop')).stdout).toContain('STATUS: deployed\nREVISION: 3');
});
