// A shared cluster contacts a registry only after the reader has allowed it. The registry is this file's mock.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { OciLayout, tarOf } from '../../src/nodes/image-store/testing/oci-layout.ts';
import {
  apply,
  choose,
  patiently as expect,
  ok,
  openPage,
  seeOnScreen,
  seriousProblems,
  shareLink,
  waitFor,
} from './drydock.ts';
import { test } from './fixtures.ts';

test.setTimeout(600_000);

const layout = new OciLayout();
const image = layout.image([await tarOf({ 'a.txt': 'a' })]);
const requests: string[] = [];
const registry = createServer(({ url = '' }, response) => {
  requests.push(url);
  const blob = layout.blobs.get(url.includes('/blobs/') ? url.replace(/.*\//, '') : image.digest);
  response.writeHead(200, { 'access-control-allow-origin': '*', 'access-control-allow-headers': '*' }).end(blob);
});
test.afterAll(() => void registry.close());

test('a pull waits for the approval of its host, which can be withdrawn', async ({ page, context }) => {
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
  // As on a static host, so that the nodes request the mock themselves.
  await context.route(/\/fetch\?url=/, (route) => route.fulfill({ status: 404 }));
  await openPage(page);
  await page.goto(await shareLink(page));
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Open cluster' }).click()]);
  await waitFor(page, 'get serviceaccount default', (text) => text.includes('default'));
  const shell = (line: string) => page.evaluate((text) => window.drydock.shell(text), line);
  const question = page.getByRole('status', { name: 'Internet access' });

  await ok(page, `run beacon --image=${host}/beacon:1 -- /a.txt`);
  await expect(question).toContainText(`Allow this sandbox to contact ${host}?`);
  expect(await seriousProblems(page)).toEqual([]);
  await waitFor(page, 'events --for pod/beacon', (text) => text.includes('WaitingForApproval'));
  expect((await shell('why pod/beacon')).stdout).toContain('needs your approval');
  expect(requests).toEqual([]);

  await page.locator('.xterm').click();
  await page.keyboard.type(`kubectl apply -f http://${host}/typed\n`);
  await expect.poll(() => requests).toEqual(['/typed']);

  await question.getByRole('button', { name: 'Allow' }).click();
  await waitFor(page, 'events --for pod/beacon', (text) => text.includes('Successfully pulled'));
  await ok(page, 'delete pod beacon --now');

  await choose(page, 'Menu', 'Sandboxes');
  await page.getByRole('button', { name: `Ask again for ${host}` }).click();
  await page.keyboard.press('Escape');
  requests.length = 0;
  await page.locator('.xterm').click();
  await page.keyboard.type(`clear; docker pull ${host}/other:1\n`);
  await seeOnScreen(page, /Waiting for you to allow or deny/);
  await question.getByRole('button', { name: 'Deny' }).click();
  await seeOnScreen(page, /is\s+blocked/);
  expect((await shell(`kubectl apply -f http://${host}/script`)).stderr).toContain('is blocked');
  expect(requests).toEqual([]);
});

test("the preview runs a shared pod's scripts only when the reader says so", async ({ page }) => {
  await openPage(page);
  const html = '<p id=a>static</p><script>a.textContent = "scripted"</script>';
  const command = JSON.stringify(['sh', '-c', `echo '${html}' > /tmp/index.html; exec httpd -f -h /tmp`]);
  const spec = `{containers: [{name: web, image: busybox, command: ${command}}]}`;
  await apply(page, `{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: ${spec}}`);
  await ok(page, 'expose pod web --port=80');
  await page.goto(await shareLink(page));
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Open cluster' }).click()]);
  await waitFor(page, 'get pod web', (text) => text.includes('1/1'));
  await page.getByRole('tab', { name: 'Preview' }).click();
  await page.getByLabel('Reload every 2 s').check();
  const shown = page.frameLocator('iframe[title="Preview of web"]').locator('p');
  await expect(shown).toHaveText('static');
  await page.getByLabel('Reload every 2 s').uncheck();
  await page.getByRole('button', { name: 'Run scripts' }).click();
  await expect(shown).toHaveText('scripted');
});
