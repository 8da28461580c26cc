// The inspector merges the logs and Events of a Deployment's pods.

import { expect } from '@playwright/test';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import { apply, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { storeConfig } from './learner-database.ts';

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 2
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      terminationGracePeriodSeconds: 1
      initContainers: [{name: migrate, image: busybox, command: [echo, migrated]}]
      containers: [{name: app, image: busybox, command: [sh, -c, 'echo "<b>listening</b>"; sleep 3600']}]
`;

test('the Logs tab follows the pods of a Deployment', async ({ page }) => {
  const config = { ...defaultClusterConfig, nodes: [{ role: 'control-plane' }, { role: 'worker', runtime: 'hollow' }] };
  await storeConfig(page, config);
  await openPage(page, { readyNodes: 0 });
  await waitFor(page, 'get serviceaccount default', (text) => text.includes('default'));
  await apply(page, manifest);
  await page.getByRole('button', { name: /^deploy\w* api/i }).click();
  await page.getByRole('tab', { name: 'Logs' }).click();
  const panel = page.getByRole('tabpanel', { name: 'Logs' });
  const lines = panel.getByRole('log').getByRole('paragraph');
  await expect(lines.filter({ hasText: '/migrate migrated' })).toHaveCount(2);
  await expect(lines.filter({ hasText: 'Event ScalingReplicaSet' })).toHaveCount(1);

  await panel.getByRole('searchbox').fill('LISTENING');
  const listening = /…\w{5}\/app <b>listening<\/b>$/;
  await expect(lines).toHaveText([listening, listening]);
  const command = (await panel.locator('code').textContent()) ?? '';
  expect(command).toContain('kubectl logs -l app=api -n default --all-containers --prefix --timestamps');
  const { stdout } = await page.evaluate((text) => window.drydock.shell(text), command);
  expect(stdout.match(/listening/g)).toHaveLength(2);

  const pod = await ok(page, 'get pods -o jsonpath={.items[0].metadata.name}');
  await ok(page, `delete pod ${pod}`);
  await expect(lines).toHaveText([listening, listening, listening]);
  await panel.getByRole('combobox', { name: 'Pod' }).selectOption({ label: `${pod} (deleted)` });
  await expect(lines).toHaveText([listening]);

  await page.getByTitle('Inspect the namespace').click();
  const question = page.waitForEvent('dialog').then((dialog) => dialog.dismiss().then(() => dialog.message()));
  await page.getByRole('complementary', { name: 'Inspector' }).getByRole('button', { name: 'Delete' }).click();
  expect(await question).toBe('Delete the namespace default and every object in it?');
  await lines.filter({ hasText: 'listening' }).last().getByRole('button').click();
  await expect(page.getByRole('heading', { name: /^api-/ })).toBeVisible();
});
