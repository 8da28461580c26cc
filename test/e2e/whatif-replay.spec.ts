// A cell of `whatif` as a replay: its tab, stepping, a reload, and what becomes of its sandbox.

import { expect, type Page } from '@playwright/test';
import { apply, ok, openPage, patiently, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

// A page that starts on a phone has hollow nodes.
test.use({ viewport: { width: 390, height: 844 } });

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: nginx}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
`;

const nodeOfPod = (page: Page) => ok(page, 'get pods -o jsonpath={.items[*].spec.nodeName}');

/** For each replay in the list of sandboxes, whether it is disposable. */
const replays = (page: Page) =>
  page.evaluate(() =>
    Object.entries(localStorage)
      .filter(([key, entry]) => key.startsWith('drydock-clusters/') && entry.includes('"slot":"replay"'))
      .map(([, entry]) => entry.includes('disposableAs')),
  );

test('a lost node is replayed in a new tab, step by step', async ({ page, context }) => {
  test.setTimeout(240_000);
  await openPage(page);
  await apply(page, manifest);
  await waitFor(page, 'get pods', (stdout) => stdout.includes('1/1'));
  const node = await nodeOfPod(page);
  await page.setViewportSize({ width: 1366, height: 680 });
  await page.getByRole('button', { name: 'Faults' }).click();
  await page.getByRole('button', { name: 'What if…' }).click();
  await page.getByLabel('Seeds').fill('1');
  await page.getByRole('button', { name: 'Run', exact: true }).click();
  await page
    .getByRole('row', { name: `Lose ${node}` })
    .getByRole('gridcell')
    .first()
    .click();
  const opening = context.waitForEvent('page');
  await page.getByRole('button', { name: 'Open the replay' }).click();
  const replay = await opening;
  await replay.setViewportSize({ width: 1366, height: 680 });

  const banner = replay.getByRole('region', { name: 'Replay', exact: true });
  await patiently(banner).toContainText('Paused just before the disruption');
  await expect(banner).toContainText('Deployment web, spec.replicas: 1');
  expect(await nodeOfPod(replay)).toBe(node);
  expect(await replay.evaluate(() => window.drydock.files.read('e2e.yaml'))).toBe(manifest);
  expect(await seriousProblems(replay)).toEqual([]);

  await banner.getByRole('button', { name: 'Inject and step' }).click();
  await expect(banner).toContainText('Service web is down, with dead traffic');
  // The pause may have caught a routine step.
  await expect(async () => {
    await banner.getByRole('button', { name: 'Next step' }).click();
    await expect(banner).toContainText(/After [3-6]\d s/, { timeout: 10_000 });
  }).toPass();
  await patiently(replay.getByRole('button', { name: 'Step: run the next step' })).toBeEnabled();
  expect(await ok(page, 'get pods')).toContain('1/1');

  await replay.reload();
  await expect(banner).toContainText('Start over to see it again');
  await banner.getByRole('button', { name: 'Start over' }).click();
  await patiently(banner).toContainText('Paused just before the disruption');
  await expect.poll(() => replays(replay)).toEqual([true]);
  await replay.evaluate(() => window.drydock.files.write('notes.txt', 'mine'));
  await expect.poll(() => replays(replay)).toEqual([false]);

  await banner.getByRole('button', { name: 'Table' }).click();
  await expect(replay.getByRole('row', { name: `Lose ${node}` })).toBeVisible();
  await replay.keyboard.press('Escape');
  const closing = replay.waitForEvent('close');
  await banner.getByRole('button', { name: 'Leave' }).click();
  await closing;
});
