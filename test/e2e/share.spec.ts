// Share links: another browser gets the same cluster with the same faults, and can return to its own.

import { gunzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import {
  apply,
  choose,
  patiently as expect,
  kubectl,
  ok,
  openPage,
  openSandbox,
  seriousProblems,
  shareLink,
  waitFor,
} from './drydock.ts';
import { test } from './fixtures.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);

/** A page with a ConfigMap. Nothing here needs a node. */
async function openHolding(page: Page, name: string): Promise<void> {
  await openPage(page, { readyNodes: 0 });
  await waitFor(page, 'get namespace default', (text) => text.includes('Active'));
  const data = 'greeting: ahoy <b>';
  const { stderr } = await apply(page, `{apiVersion: v1, kind: ConfigMap, metadata: {name: ${name}}, data: {${data}}}`);
  expect(stderr).toBe('');
}

test('a broken cluster is shared by link and fixed by the recipient, whose own cluster is preserved', async ({
  browser,
}) => {
  test.setTimeout(600_000);
  const sender = await browser.newPage();
  await openHolding(sender, 'letter');
  await sender.evaluate(() => window.drydock.cluster?.faults.kill('etcd-2'));
  await choose(sender, 'Menu', 'Share this cluster');
  const field = sender.getByLabel('Link', { exact: true });
  await expect(field).toHaveValue(/#sandbox=[\w-]{100,}$/);
  const withoutMessage = await field.inputValue();
  await sender.getByLabel('Message (optional)').fill('Fix <b>it</b>');
  await expect.poll(async () => [withoutMessage, ''].includes(await field.inputValue())).toBe(false);
  const link = await field.inputValue();
  await sender.context().close();

  const context = await browser.newContext();
  const page = await context.newPage();
  await openHolding(page, 'my-own');
  await page.goto(link);
  const dialog = page.getByRole('dialog', { name: 'Open this cluster?' });
  await expect(dialog).toContainText('Fix <b>it</b>');
  await expect(dialog).toContainText('ConfigMap letter');
  await expect(dialog).toContainText('Then it kills etcd-2.');
  expect((await kubectl(page, 'get configmap letter')).exitCode).toBe(1);
  await dialog.getByRole('button', { name: 'Open cluster' }).click();

  await waitFor(page, 'get configmap letter -o jsonpath={.data.greeting}', (text) => text === 'ahoy <b>');
  expect((await kubectl(page, 'get configmap my-own')).stderr).toContain('not found');
  await expect(page.getByRole('complementary', { name: 'Shared cluster' })).toContainText('Fix <b>it</b>');
  await expect(page.getByRole('region', { name: 'First steps' })).toHaveCount(0);
  const state = () =>
    page.evaluate(() => window.drydock.cluster?.processes().find(({ name }) => name === 'etcd-2')?.state);
  await expect.poll(state, { timeout: 60_000 }).toBe('killed');

  await openSandbox(page, 'My sandbox');
  await waitFor(page, 'get configmap my-own', (text) => text.includes('my-own'));
  expect((await kubectl(page, 'get configmap letter')).exitCode).toBe(1);
  await ok(page, 'get nodes');
  await context.close();
});

test('a link reproduces a stuck rollout, with the same names and IP addresses', async ({ browser }) => {
  test.setTimeout(300_000);
  const open = async () => {
    const page = await browser.newPage();
    await openPage(page);
    await waitFor(page, 'get nodes -o jsonpath={..taints}{..podCIDR}', (text) => /^10\S+ 10\S+$/.test(text));
    return page;
  };
  const sender = await open();
  await ok(sender, 'create deployment web --image=nginx:1.22');
  await ok(sender, 'expose deployment web --port=80 --type=NodePort');
  await ok(sender, 'rollout status deployment/web');
  await ok(sender, 'set image deployment/web nginx=nginx:does-not-exist');
  await waitFor(sender, 'get pods', (text) => /ErrImagePull|ImagePullBackOff/.test(text));
  await ok(sender, 'cordon node-1');
  await sender.evaluate(() => window.drydock.cluster?.faults.setTrouble('etcd-3', { frozen: true }));
  const all =
    'get pods,services,nodes -o custom-columns=:.metadata.name,:.spec.clusterIP,:.spec.unschedulable,:.status.phase';
  const made = await ok(sender, all);
  const link = await shareLink(sender);
  await sender.context().close();

  const page = await open();
  await page.goto(link);
  const dialog = page.getByRole('dialog', { name: 'Open this cluster?' });
  await expect(dialog).toContainText(
    /It creates .*Node node-1.*Deployment web.*Then it updates Deployment web.*Then it freezes etcd-3\./s,
  );
  await dialog.getByRole('button', { name: 'Open cluster' }).click();
  await expect.poll(async () => (await kubectl(page, all).catch(() => undefined))?.stdout).toBe(made);
  await expect
    .poll(() => page.evaluate(() => window.drydock.cluster?.faults.troubles?.get('etcd-3')))
    .toEqual({ frozen: true });
  await page.context().close();
});

test('a link and its embed code hold exactly the files and Secrets that are ticked', async ({ page }) => {
  await openHolding(page, 'letter');
  const script = `echo MARK-env > .env; echo '# MARK-bashrc' > .bashrc; echo MARK-note > note
    for name in gone kept; do kubectl create secret generic $name --from-literal=pw=MARK-$name; done`;
  await page.evaluate((text) => window.drydock.shell(text), script);
  await page.evaluate(() => window.drydock.cluster?.clock.fastForward(2000));
  await ok(page, 'delete secret gone');
  await shareLink(page);
  const markersIn = async (label: string) => {
    const [, code] = /#sandbox=([\w-]+)/.exec(await page.getByLabel(label, { exact: true }).inputValue()) ?? [];
    const text = code ? gunzipSync(Buffer.from(code, 'base64url')).toString() : '';
    const has = (marker: string) => text.includes(marker) || text.includes(btoa(marker));
    return ['env', 'bashrc', 'note', 'gone', 'kept'].filter((name) => has(`MARK-${name}`));
  };
  const item = (name: RegExp) => page.getByRole('region', { name: 'Contents' }).getByRole('checkbox', { name });
  expect(await markersIn('Link')).toEqual(['note', 'kept']);
  await expect(item(/^default\/kept/)).toBeChecked();
  await expect(item(/^default\/gone/)).toHaveCount(0);
  await expect(item(/^\.bashrc/)).not.toBeChecked();
  expect(await seriousProblems(page)).toEqual([]);

  await item(/^\.env/).click();
  await item(/^default\/kept/).click();
  await expect.poll(() => markersIn('Link')).toEqual(['env', 'note']);
  await page.getByLabel('Replay my actions').check();
  await expect(item(/^default\/gone deleted/)).toBeChecked();
  await page.getByText('Embed in a web page').click();
  await expect.poll(() => markersIn('Embed code')).toEqual(['env', 'note', 'gone']);
});

test('an embedded page shows the parts named in its URL', async ({ page }) => {
  await page.goto('/?show=picture,terminal');
  await expect(page.getByRole('region', { name: 'Cluster' })).toBeVisible();
  await expect(page.getByRole('tab', { name: 'kubectl' })).toBeVisible();
  await expect(page.getByRole('region', { name: 'Editor' })).toHaveCount(0);
  await expect(page.getByRole('tab', { name: 'Timeline' })).toHaveCount(0);
});

test('a truncated link is rejected with a message', async ({ page }) => {
  await page.goto('/#sandbox=H4sIAAAA');
  await expect(page.getByRole('dialog')).toContainText('The link is truncated or corrupted');
  await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
});

test('an item stays unticked when the dialog is opened again', async ({ page }) => {
  await openHolding(page, 'letter');
  const item = page.getByRole('checkbox', { name: /ConfigMap .*letter/ });
  await choose(page, 'Menu', 'Share this cluster');
  await item.uncheck();
  await page.keyboard.press('Escape');
  await choose(page, 'Menu', 'Share this cluster');
  await expect(item).not.toBeChecked();
});
