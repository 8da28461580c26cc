// Knative Serving and Gateway API in the page: the chart, stepping, the preview, a fix and a reload.

import type { Page } from '@playwright/test';
import { apply, choose, patiently as expect, ok, openPage, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { linuxInRelease } from './options.ts';

test.use(linuxInRelease);
test.describe.configure({ mode: 'serial', timeout: 400_000 });

const service = `apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: demo}
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/target: "5", autoscaling.knative.dev/initial-scale: "0"}
    spec:
      containers: [{image: ghcr.io/knative/autoscale-go}]
`;

const gateway = `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec:
  gatewayClassName: nginx
  listeners: [{name: http, protocol: HTTP, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: public}]
  hostnames: [web.example.com]
  rules: [{backendRefs: [{name: web, port: 8080}]}]
`;

const url = 'http://demo.default.127.0.0.1.sslip.io';
const arithmetic = /[\d.]+ concurrent requests? \/ target 3\.5 = [1-9] pods?/;

let page: Page;
const scripts = new Set<string>();

const shell = (line: string) => page.evaluate((text) => window.drydock.shell(text), line);
const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const inspector = () => page.getByRole('complementary', { name: 'Inspector' });
const terminal = () => page.locator('section.terminal:not(.hidden) textarea');
const chart = () => page.getByRole('region', { name: 'Autoscaling chart' });

test.beforeAll(async ({ browser }) => {
  test.setTimeout(400_000);
  page = await browser.newPage({ viewport: { width: 1366, height: 680 } });
  page.on('request', (request) => /^http.*\.js$/.test(request.url()) && scripts.add(request.url()));
  await openPage(page);
});
test.afterAll(() => page.close());

test('the code of an add-on is loaded when it is enabled', async () => {
  // Strings from the autoscaler, the Gateway controller, the proxy and the cluster view's chips.
  const markers = ['entering panic mode', 'NoMatchingListenerHostname', 'x-drydock-hops', '`scaled to zero`'];
  const loaded = async () => {
    const texts = await Promise.all([...scripts].map(async (script) => (await fetch(script)).text()));
    return markers.filter((marker) => texts.some((text) => text.includes(marker)));
  };
  expect(await loaded()).toEqual([]);
  expect([...scripts].filter((script) => script.includes('/assets/addon-'))).toEqual([]);
  await expect(button('Autoscaling')).toBeHidden();
  expect(await shell('addons enable gateway-api knative-serving')).toMatchObject({ exitCode: 0 });
  await expect.poll(loaded).toEqual(markers);
});

test('a Knative Service without pods can be selected, and leads to its chart', async () => {
  await ok(page, `patch cm config-autoscaler -n knative-serving -p '{"data":{"allow-zero-initial-scale":"true"}}'`);
  await expect.poll(() => apply(page, service)).toMatchObject({ exitCode: 0 });
  await button('ksvc demo scaled to zero').click();
  await expect(inspector()).toContainText('RoutesReady');
  await button('Autoscaling chart').click();
  await button('Close the inspector').click();
  await expect(chart()).toContainText('Scaled to zero');
});

test('the chart follows a burst from hey in the terminal', async () => {
  await terminal().focus();
  await page.keyboard.type(`hey -z 5m -c 10 "${url}?sleep=1000"`);
  await page.keyboard.press('Enter');
  await expect(chart()).toContainText('Panic mode.');
  await expect(chart().getByRole('heading')).toHaveText(arithmetic);
  await expect(chart().getByRole('img', { name: /in flight: [1-9].*ready pods: [2-9]/ })).toBeInViewport({
    ratio: 0.95,
  });
  expect(await seriousProblems(page)).toEqual([]);
  await choose(page, 'Options', 'Show as text');
  await expect(chart().getByRole('cell', { name: 'panic', exact: true }).first()).toBeVisible();
  await choose(page, 'Options', 'Show as text');
  await button('Cluster').click();
});

test("stepping shows the autoscaler's pod and its arithmetic", async () => {
  await button('Pause the cluster').click();
  await page.evaluate(
    () => void window.drydock.kubectl(`patch cm config-autoscaler -n knative-serving -p '{"data":{"max-scale":"1"}}'`),
  );
  const decision = page
    .getByRole('region', { name: 'Pending steps' })
    .getByRole('listitem')
    .filter({ hasText: 'max-scale is 1' });
  // Steps by ID: a click on Step could release the decision just as it arrives.
  await expect
    .poll(async () => {
      await page.evaluate(() => {
        const conductor = window.drydock.cluster?.conductor;
        for (const { id, event } of conductor?.state.waiting ?? [])
          if (!JSON.stringify(event).includes('max-scale is 1')) conductor?.step(id);
      });
      return decision.count();
    })
    .toBe(1);
  await expect(decision).toContainText(arithmetic);
  await decision.getByRole('button', { name: /^Step: autoscaler-/ }).click();
  await expect(button(/^deploy demo-00001-deployment \d\/1$/)).toBeVisible();
  await button('Resume the cluster').click();
  await page.getByRole('tab', { name: 'Terminal' }).click();
  await terminal().press('Control+c');
});

test('one click has a Gateway of class nginx served', async () => {
  await ok(page, 'create deployment web --image=ghcr.io/knative/helloworld-go');
  await ok(page, 'expose deployment web --port=8080');
  await apply(page, gateway);
  await button(/^gtw public/).click();
  await inspector().getByRole('button', { name: 'Run', exact: true }).click();
  await expect(button(/^gtw public [\d.]+$/)).toBeVisible();
  await expect(button('httproute web web.example.com')).toBeVisible();
  await button('Close the inspector').click();
});

async function expectPreviews(): Promise<void> {
  for (const each of ['http://web.example.com', url])
    await expect.poll(() => shell(`curl -fsS -m 5 ${each}`), { timeout: 180_000 }).toMatchObject({ exitCode: 0 });
  await page.getByRole('tab', { name: 'Preview' }).click();
  const preview = page.getByRole('tabpanel', { name: 'Preview' });
  await preview.getByRole('combobox').selectOption({ label: 'web.example.com (Gateway)' });
  await expect(preview).toContainText('Hello World!');
  await preview.getByRole('combobox').selectOption({ label: `${new URL(url).host} (Knative)` });
  await preview.getByRole('textbox').fill('/?sleep=1');
  await page.keyboard.press('Enter');
  await expect(preview).toContainText('Slept for');
}

test('the preview reaches the Gateway and the Knative Service', expectPreviews);

test('both are reachable after a reload', { tag: '@release' }, async () => {
  await openPage(page);
  await expectPreviews();
});
