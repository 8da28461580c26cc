// The service mesh in the page: the graph, a trace, the explanation of a denial, and a reload.

import type { Page } from '@playwright/test';
import { shopService } from '../integration/addons/istio/support.ts';
import { apply, patiently as expect, ok, openPage, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { linuxInRelease } from './options.ts';

test.use(linuxInRelease);
test.describe.configure({ mode: 'serial', timeout: 400_000 });

const routing = `apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: shop}
spec:
  selector: {istio: ingressgateway}
  servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ["*"]}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: shop}
spec:
  hosts: ["*"]
  gateways: [shop]
  http: [{route: [{destination: {host: frontend}}]}]
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default}
spec: {mtls: {mode: STRICT}}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: no-admin}
spec:
  action: DENY
  rules: [{to: [{operation: {ports: ["8080"], paths: [/admin]}}]}]
`;

let page: Page;
const errors: Error[] = [];

const shell = (line: string) => page.evaluate((text) => window.drydock.shell(text), line);
const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const mesh = () => page.getByRole('region', { name: 'Service mesh' });
const lastEdge = () => button(/^catalog v1 to inventory v1:.*rps.*p95.*s mTLS$/);

async function statusOf(path: string): Promise<string> {
  const ip =
    "$(kubectl get svc -n istio-system istio-ingressgateway -o jsonpath='{.status.loadBalancer.ingress[0].ip}')";
  return (await shell(`curl -s -m 20 -o /dev/null -w '%{http_code}' http://${ip}${path}`)).stdout;
}

const sendUntilGraphed = () =>
  expect.poll(async () => [await statusOf('/'), await lastEdge().count()], { timeout: 240_000 }).toEqual(['200', 1]);

test.beforeAll(async ({ browser }) => {
  test.setTimeout(400_000);
  page = await browser.newPage({ viewport: { width: 1366, height: 680 } });
  page.on('pageerror', (error) => errors.push(error));
  await openPage(page);
});
test.afterEach(() => expect(errors).toEqual([]));
test.afterAll(() => page.close());

test('the graph shows live traffic from the gateway through three services', async () => {
  await expect(button('Mesh')).toBeHidden();
  expect(await shell('istioctl install -y && istioctl dashboard kiali')).toMatchObject({ exitCode: 0 });
  await expect(mesh()).toContainText('No running pod has a sidecar');
  await ok(page, 'label namespace default istio-injection=enabled');
  const items = ['frontend', 'catalog', 'inventory'].flatMap((name) => shopService(name));
  for (const manifest of [routing, JSON.stringify({ apiVersion: 'v1', kind: 'List', items })])
    await expect.poll(() => apply(page, manifest)).toMatchObject({ exitCode: 0 });
  await ok(page, 'wait deploy --all --for=condition=Available --timeout=5m');
  await sendUntilGraphed();
  await expect(lastEdge()).toBeInViewport();
  expect(await seriousProblems(page)).toEqual([]);
});

test('an edge leads to its requests, and a request to its trace', async () => {
  await lastEdge().click();
  await mesh().getByRole('searchbox').fill('200');
  await button(/^GET inventory/)
    .first()
    .click();
  await expect(mesh()).toContainText('spiffe://cluster.local/ns/default/sa/catalog');
  await button('Show its trace').click();
  await expect(mesh().getByRole('table', { name: 'Spans' }).getByRole('button')).toContainText([
    /ingressgateway/,
    'frontend v1',
    '→ catalog',
    'catalog v1',
    '→ inventory',
    'inventory v1',
  ]);
});

test('a denied request links to the rule that denied it', async () => {
  await expect.poll(() => statusOf('/admin')).toBe('403');
  await button('Requests').click();
  await mesh().getByRole('searchbox').fill('403');
  await button(/^GET .*\/admin$/)
    .first()
    .click();
  await expect(mesh()).toContainText('The proxy of frontend v1 responded with 403');
  await button(/^AuthorizationPolicy no-admin/).click();
  const rule = page.getByRole('complementary', { name: 'Inspector' }).locator('mark');
  await expect(rule).toContainText('/admin');
  await expect(rule).toBeInViewport();
  expect(await seriousProblems(page)).toEqual([]);
});

test('after a reload, the mesh serves traffic and enforces its policy again', { tag: '@release' }, async () => {
  await openPage(page);
  await button('Mesh').click();
  await sendUntilGraphed();
  await expect.poll(() => statusOf('/admin')).toBe('403');
});
