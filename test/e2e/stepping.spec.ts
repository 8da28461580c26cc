// Scales a Deployment from 2 to 3 in a paused cluster, releasing each gate manually. The timeline then shows the whole
// chain from the write to the third container's process.

import type { Page } from '@playwright/test';
import { patiently as expect, ok, openWith, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { fullBrowser } from './options.ts';

test.use(fullBrowser);
test.describe.configure({ mode: 'serial' });
test.setTimeout(600_000);

let page: Page;

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: crew
spec:
  replicas: 2
  selector: {matchLabels: {app: crew}}
  template:
    metadata: {labels: {app: crew}}
    spec:
      containers:
      - name: main
        image: busybox:1.36
        command: ["sleep", "86400"]
`;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  page = await openWith(browser, deployment, 'crew');
});
test.afterAll(() => page.close());

const panel = () => page.getByRole('region', { name: 'Pending steps' });
const waiting = () => page.evaluate(() => window.drydock.cluster?.conductor.state.waiting.length ?? 0);
const containers = () =>
  page.evaluate(
    () =>
      window.drydock.cluster?.trace
        .events({ gates: ['container'] })
        .filter((event) => event.subject?.name.startsWith('crew-'))
        .filter((event) => event.intents?.[0]?.type === 'containerStarted').length ?? 0,
  );

test('each paused step shows its actor, observation, plan and reason; stepping leads to a third process', async () => {
  const before = await containers();
  await page.getByRole('button', { name: 'Pause the cluster' }).click();
  await expect(panel().getByRole('heading', { name: 'Paused' })).toBeVisible();
  // Not awaited, because the write blocks at its gate.
  await page.evaluate(() => void window.drydock.kubectl('scale deployment crew --replicas=3'));

  const write = panel().getByRole('listitem').filter({ hasText: 'Your request for Deployment crew passed admission' });
  await expect(write).toContainText('apiserver-1');
  await write.getByRole('button').first().click();
  await expect(write).toContainText('The API server is about to commit a new revision');
  await expect(write).toContainText('Because');
  expect(await seriousProblems(page)).toEqual([]);

  await panel().getByRole('checkbox', { name: 'Every step' }).check();
  const seen: string[] = [];
  for (let quiet = 0; quiet < 150 && (await containers()) === before;) {
    const count = await waiting();
    if (count === 0) {
      quiet++;
      await page.waitForTimeout(200);
      continue;
    }
    quiet = 0;
    seen.push(
      (await panel()
        .getByRole('listitem')
        .first()
        .textContent({ timeout: 2000 })
        .catch(() => '')) ?? '',
    );
    await page
      .getByRole('button', { name: 'Step: run the next step' })
      .click({ timeout: 2000 })
      .catch(() => {});
  }
  expect(await containers()).toBe(before + 1);
  const all = seen.join('\n');
  for (const [who, what] of [
    ['manager-', 'specifies 3 replicas instead of 2, so the Deployment controller plans to scale ReplicaSet crew-'],
    ['manager-', 'specifies 3 replicas and has 2, so the ReplicaSet controller plans to create 1'],
    ['scheduler-', 'The scheduler plans to assign Pod crew-'],
    ['node-', 'whose kubelet will start main'],
    ['node-', 'calls its container runtime to start container main'],
  ] as const)
    expect(all).toMatch(new RegExp(`${who}\\d.*${what}`));
  // The observation is shown next to the plan.
  expect(seen.find((text) => text.includes('plans to create 1'))).toMatch(
    /Observed state.*Replicas: 2 current, 3 desired.*Because.*Trace record.*wanted.*3/s,
  );
});

test('resumed, the third pod becomes ready', async () => {
  await page.getByRole('button', { name: 'Resume the cluster' }).click();
  await waitFor(page, 'get deployment crew', (stdout) => /\s3\/3\s/.test(stdout), 240_000);
});

test('the timeline describes the whole chain in sentences, and every row is a trace event', async () => {
  await page.getByRole('tab', { name: 'Timeline' }).click();
  await page.getByRole('searchbox', { name: 'Filter the timeline' }).fill('Deployment/scale');
  const write = page.locator('.event', { hasText: 'You scaled Deployment crew.' }).last();
  await write.getByRole('button', { name: 'Show effects' }).click();
  await expect(page.getByText('Effects of: You scaled Deployment crew.')).toBeVisible();

  const rows = page.locator('.event');
  // how many rows come after this one depends on which process reported last
  await expect(rows.filter({ hasText: 'Container main runs in Pod crew-' })).toBeVisible();
  const texts = await rows.evaluateAll((elements) =>
    elements.map((each) => (each.querySelector('.what')?.textContent ?? '').trim()),
  );
  const places = [
    /^You scaled Deployment crew\.$/,
    /^manager-\d received a watch event: Deployment crew was modified\.$/,
    /^Deployment crew specifies 3 replicas instead of 2, so the Deployment controller scaled ReplicaSet crew-\w+ to 3 replicas\.$/,
    /^manager-\d received a watch event: ReplicaSet crew-\w+ was modified\.$/,
    /^ReplicaSet crew-\w+ specifies 3 replicas and had 2, so the ReplicaSet controller created 1\.$/,
    /^scheduler-\d received a watch event: Pod crew-\S+ was added\.$/,
    /^The scheduler assigned Pod crew-\S+ to node-\d: 2 of 2 nodes passed filtering\.$/,
    /^node-\d received a watch event: Pod crew-\S+ was added\.$/,
    /^Pod crew-\S+ is assigned to node-\d, whose kubelet will start main\.$/,
    /^Container main runs in Pod crew-\S+\.$/,
  ].map((pattern) => texts.findIndex((text) => pattern.test(text)));
  expect(places, texts.join('\n')).not.toContain(-1);
  // Each step follows its cause.
  expect(places).toEqual([...places].sort((a, b) => a - b));
  // API paths and verbs appear only in the expanded record.
  expect(texts.filter((text) => !/^[A-Za-z].*\.$/.test(text) || /\/api|\b(GET|POST|PATCH)\b/.test(text))).toEqual([]);
  await rows.first().getByRole('button', { expanded: false }).first().click();
  await expect(rows.first()).toContainText('committed: patch Deployment/scale default/crew');

  const honest = await rows.evaluateAll((elements) => {
    const known = new Set(window.drydock.cluster?.trace.events().map(({ seq }) => seq));
    return elements.map((each) => known.has(Number((each as HTMLElement).dataset['seq'])));
  });
  expect(honest).not.toContain(false);
});

test('and backwards: why the process runs leads to the write', async () => {
  const runs = page.locator('.event', { hasText: 'Container main runs in Pod crew-' }).last();
  await runs.hover();
  await runs.getByRole('button', { name: 'Why?' }).click();
  await expect(page.getByText(/Why\? Container main runs in Pod crew-/)).toBeVisible();
  await expect(page.locator('.event', { hasText: 'You scaled Deployment crew.' })).toHaveCount(1);
  await expect(page.locator('.event').last()).toContainText('Container main runs');
  expect(await seriousProblems(page)).toEqual([]);
  await page.getByRole('button', { name: 'Back to all events' }).click();
});

test('the inspector asks the same question of a pod, and shows it whole', async () => {
  await page
    .getByRole('button', { name: /^Pod crew \w+ Running 1\/1/ })
    .first()
    .click();
  const inspector = page.getByRole('complementary', { name: 'Inspector' });
  await expect(inspector.getByText('busybox:1.36')).toBeVisible();
  for (const [about, answer] of [
    [
      'Node',
      /^It is bound to node-\d for its lifetime: .* It changed from none yet to node-\d, .*You \w+ Deployment crew/s,
    ],
    ['condition Ready', /^It (changed from False to True|was set).*You \w+ Deployment crew/s],
  ] as const) {
    const ask = inspector.getByRole('button', { name: `Why: ${about}`, exact: true });
    await ask.press('Enter');
    await expect(inspector.getByRole('region', { name: 'Why this value' })).toHaveText(answer);
    expect(await seriousProblems(page)).toEqual([]);
    await ask.press('Enter');
  }
  await inspector.getByRole('tab', { name: 'Why?' }).click();
  await expect(inspector.getByText(/^No problem found: It runs on node-\d and is ready/)).toBeVisible();
  await expect(inspector.getByRole('button', { name: /^You \w+ Deployment crew/ })).toBeVisible();
  await inspector.getByText(/^All \d+ trace events/).click();
  await expect(inspector.getByText(/so the ReplicaSet controller created /).first()).toBeVisible();
  await inspector.getByRole('tab', { name: 'YAML' }).click();
  await expect(inspector.getByText('apiVersion').first()).toBeVisible();
  await inspector.getByRole('tab', { name: 'Events' }).click();
  await inspector.getByRole('button', { name: /^Why: The scheduler assigned it to node-\d\.$/ }).click();
  await expect(inspector.getByRole('region', { name: 'Why this event' })).toHaveText(
    /^You \w+ Deployment crew.*Scheduled, default-scheduler: Successfully assigned/s,
  );
  await inspector.getByRole('tab', { name: 'Describe' }).click();
  await expect(inspector.getByText(/Controlled By: +ReplicaSet\/crew-/)).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
  await page.keyboard.press('Escape');
  await expect(inspector).toBeHidden();
});

test('everything is keyboard accessible', async () => {
  const pod = page.getByRole('button', { name: /^Pod crew \w+ Running 1\/1/ }).first();
  await pod.focus();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('complementary', { name: 'Inspector' })).toBeVisible();
  await page.locator('body').press('Escape');
  await page.getByRole('tab', { name: 'Timeline' }).focus();
  await page.keyboard.press('p');
  await expect(page.getByRole('button', { name: 'Resume the cluster' })).toBeVisible();
  await page.keyboard.press('p');
  await expect(page.getByRole('button', { name: 'Pause the cluster' })).toBeVisible();
  await page.keyboard.press('`');
  const terminal = page.locator('section.terminal:not(.hidden) textarea');
  await expect(terminal).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(page.locator('.page-hint').getByText('Tab leaves the terminal')).toBeVisible();
  await page.keyboard.press('Shift+Tab');
  await expect(terminal).not.toBeFocused();
  await page.locator('.monaco-editor').first().click();
  await page.keyboard.press('Escape');
  await page.keyboard.press('Tab');
  await expect(page.locator('.monaco-editor :focus')).toHaveCount(0);
  // A panel opened by keyboard takes focus, and returns it on close.
  await pod.focus();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('complementary').getByRole('heading', { level: 2 })).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(pod).toBeFocused();
});

test('offline, the page reloads and starts containers', async () => {
  const kept = () =>
    page.evaluate(async () => {
      const { active } = (await navigator.serviceWorker.getRegistration()) ?? {};
      return active?.state === 'activated' && (await caches.match('images/index.json')) !== undefined;
    });
  await expect.poll(kept).toBe(true);
  await page.context().setOffline(true);
  await page.reload();
  await waitFor(page, 'get deployment crew', (stdout) => /\s3\/3\s/.test(stdout), 240_000);
  await ok(page, 'create deployment late --image=busybox:1.36 -- sleep 86400');
  await waitFor(page, 'get deployment late', (stdout) => /\s1\/1\s/.test(stdout), 240_000);
  await expect(page.locator('.monaco-editor').first()).toBeVisible();
});

test('offline, a lesson that was never opened starts in a new cluster', async () => {
  await enterLesson(page, () => goToHash(page, '#lesson/first-deployment'));
  await ok(page, 'apply -f greeter.yaml');
  await expect(page.getByRole('list', { name: 'Tasks' })).toContainText('(passed)');
  await waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
});
