// User code: written in the editor, run in the page, confined to its sandbox, and stopped if it never returns.

import { expect, type Page } from '@playwright/test';
import { kubectl, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);
test.setTimeout(240_000);

const statusOf = (page: Page) => page.locator('footer').getByRole('status');
const outputOf = (page: Page) => page.getByRole('log', { name: 'Output of mine.ts' });

async function newController(page: Page): Promise<void> {
  await openPage(page, { readyNodes: 0 });
  await page.getByRole('button', { name: 'Files', exact: true }).click();
  await page.getByRole('menuitem', { name: /New controller/ }).click();
  await expect.poll(() => page.evaluate(() => window.drydock.files.list())).toContain('controller.ts');
}

async function run(page: Page, source?: string): Promise<void> {
  if (source) await page.evaluate((text) => window.drydock.files.write('mine.ts', text), source);
  await page.getByRole('button', { name: /^Run( again)?$/ }).click({ timeout: 60_000 });
}

/** The body is on line 3. */
const reconciling = (body: string) => `import { controller } from 'drydock';
controller({ name: 'x', watches: 'Namespace', async reconcile(object, api) {
${body}
}});`;

test('a controller from the editor runs, can be stepped, and stops', async ({ page }) => {
  await newController(page);
  await run(page);
  await expect(statusOf(page)).toHaveText('Running.', { timeout: 60_000 });
  await ok(page, 'create namespace team-a');
  await waitFor(
    page,
    'get configmap welcome -n team-a -o jsonpath={.data.greeting}',
    (text) => text === 'Welcome to team-a',
  );
  await ok(page, 'delete configmap welcome -n team-a');
  await waitFor(page, 'get configmap welcome -n team-a', (text) => text.includes('welcome'));

  const conductor = await page.evaluateHandle(async () => (await window.drydock.ready).conductor);
  await conductor.evaluate((it) => it.stopAt(({ component, gate }) => component.endsWith('.ts') && gate === 'dequeue'));
  void kubectl(page, 'create namespace team-b');
  const waiting = () =>
    conductor.evaluate(({ state }) =>
      JSON.stringify(state.waiting.filter(({ event }) => event.component.endsWith('.ts'))),
    );
  await expect.poll(waiting).toContain('team-b');
  const step = async () => {
    if (!(await waiting()).includes('"reconcile"')) await conductor.evaluate((it) => it.step());
    return waiting();
  };
  await expect.poll(step, { intervals: [200] }).toContain('ensure that ConfigMap');
  await conductor.evaluate((it) => {
    it.stopAt(undefined);
    it.resume();
  });
  await waitFor(page, 'get configmaps -n team-b', (text) => text.includes('welcome'));

  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  await expect(statusOf(page)).toHaveText('Stopped.');
});

test("a program reaches none of the browser's APIs, also through prototypes and constructors", async ({ page }) => {
  await newController(page);
  await run(
    page,
    reconciling(`
  if (object.metadata.name !== 'default') return;
  const hostError = await api.get('Missing', 'a').catch((error) => error);
  const fromHost = [object, api, api.get, api.list('Node'), hostError, controller, console.log, setTimeout, crypto];
  const roots = fromHost.map((value) => value.constructor.constructor('return this')());
  roots.push(self, (0, eval)('this'), await (async () => {}).constructor('return this')());
  const names = ['indexedDB', 'fetch', 'navigator', 'caches', 'postMessage', 'importScripts', 'WebSocket', 'location'];
  const chain = (value) => (value ? [value, ...chain(Object.getPrototypeOf(value))] : []);
  const found = roots.flatMap(chain).flatMap((each) => names.filter((name) => Object.hasOwn(each, name)));
  const imported = await import('data:text/javascript,').then(() => 'yes', () => 'no');
  const evaluated = await (0, eval)('import("data:text/javascript,")').then(() => 'yes', () => 'no');
  api.log('globals:', new Set(roots).size, 'APIs:', found, 'imports:', imported, evaluated);`),
  );
  await expect(outputOf(page)).toContainText('globals: 1 APIs: [] imports: no no', { timeout: 60_000 });

  await run(page, '\nnavigator.storage.getDirectory();');
  await expect(statusOf(page)).toHaveText("Failed to run: line 2: ReferenceError: 'navigator' is not defined");
  // The editor knows the same globals.
  await page.evaluate(() => window.drydock.files.write('mine.ts', "fetch(btoa(new URL('a:b').href));"));
  await expect(page.locator('.squiggly-error')).toHaveCount(1, { timeout: 60_000 });
});

test('a program that does not end is stopped, and the cluster keeps working', async ({ page }) => {
  await newController(page);
  for (const [body, message] of [
    ['const = 3;', /line 3: Unexpected token/],
    ['while (Number.isNaN(NaN));', /near line 3: .* Look for a loop that does not end/],
    ['const all = []; for (;;) all.push(new Uint8Array(4e6));', /needed more than 128 MiB/],
    ['for (;;) await null;', /Look for a loop that does not end/],
    ["for (;;) api.get('Pod', 'a');", /near line 3: .* too many unfinished calls/],
    ["for (;;) console.log('again');", /Look for a loop that does not end/],
  ] as const) {
    await run(page, reconciling(body));
    await expect(statusOf(page), body).toHaveText(message, { timeout: 60_000 });
  }

  // The budget counts a built-in function as one step, so only the page can end this loop soon.
  await run(page, reconciling("const text = 'a'.repeat(1e7); for (;;) text.indexOf('b');"));
  await expect(statusOf(page)).toHaveText(/Not responding/, { timeout: 60_000 });
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  await expect(statusOf(page)).toHaveText('Stopped.');
  await ok(page, 'create namespace afterwards');
  await waitFor(page, 'get serviceaccounts -n afterwards', (text) => text.includes('default'));
});
