// The course with the Orca screen reader. Every action is a key, and every assertion is on Orca's speech.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type BrowserContext, expect, type Page } from '@playwright/test';
import { hasOrca } from '../../scripts/lib/browsers.ts';
import { tieredTest as test } from './fixtures.ts';
import { storeLessons } from './learner-database.ts';
import { launchOn } from './orca/browser.ts';
import { type Desktop, startDesktop } from './orca/desktop.ts';
import { Listener } from './orca/listener.ts';
import { isReleaseTier } from './tier.ts';

test.describe.configure({ timeout: 600_000 });
test.skip(isReleaseTier && !hasOrca, 'Orca, Xvfb, D-Bus, Openbox or xdotool is not installed');

let directory: string | undefined;
let desktop: Desktop | undefined;
let context: BrowserContext | undefined;
let user: Listener;

async function open(path: string): Promise<Page> {
  // D-Bus has a socket in this folder, so its path must be short.
  directory = mkdtempSync(join(tmpdir(), 'orca-'));
  desktop = await startDesktop(directory);
  context = await launchOn(desktop, join(directory, 'profile'));
  user = new Listener(desktop);
  const page = context.pages()[0]!;
  await page.goto(new URL(path, test.info().project.use.baseURL).href);
  await page.bringToFront();
  return page;
}

test.afterEach(async () => {
  await test.info().attach('speech', { body: desktop?.speech().join('\n') ?? '' });
  await context?.close();
  desktop?.close();
  if (directory) rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  directory = undefined;
  desktop = undefined;
  context = undefined;
});

const nodesReady = /\d nodes ready/;
const toTerminal = () => user.find('F6', /Terminal input/);
const toLesson = () => user.find('F6', /region Lesson/);
const nextStep = (title: RegExp) => user.choose(/^Next push button/m, title);

test('the first lesson, with its prediction and a quiz', { tag: '@release' }, async () => {
  await open('/');
  await user.hears(nodesReady);
  await user.choose(/Learn push button/, /Learn/);
  await user.choose(/Start the course/, /1\. Serve a web page heading/);
  await user.hears(nodesReady);
  expect(await user.press('Down')).toContain('Kubernetes runs programs for you');

  await user.choose(/Run kubectl create/, /welcome created/);
  await user.hearsOnce(/deployment\.apps\/welcome created/);
  await toLesson();
  await user.choose(/Run kubectl expose/, /Task passed/);
  await user.hearsOnce(/service\/welcome exposed/);
  await user.hearsOnce(/Task passed: Start the web server/);
  await user.hearsNothingFor(10);

  await toLesson();
  await nextStep(/2\. Images and containers heading/);
  await toTerminal();
  const pod = /welcome-\S+/.exec(await user.run('kubectl get pods', /Running/))![0];
  await user.hearsOnce(/NAME +READY/);
  await user.press('F2', /Terminal as text.*kubectl get pods/s);
  await user.find('Down', new RegExp(pod));
  expect(await user.press('Escape', /Terminal input/)).not.toContain(pod);
  await toLesson();
  await user.find('Tab', /Pod name entry/);
  await user.type('welcome');
  await user.press('Return');
  await user.hearsOnce(/Copy the whole entry/);
  await user.type(pod.slice('welcome'.length));
  await user.press('Return', /Task passed/);

  await nextStep(/3\. Clusters and nodes heading/);
  await nextStep(/4\. What Kubernetes adds heading/);
  await user.find('Tab', /You delete the pod/);
  await user.find('r', /served by a new pod/);
  await user.press('space', /Complete the tasks to test your prediction/);
  await toTerminal();
  await user.run(`kubectl delete pod ${pod}`, /Task passed: Delete/);
  await user.hearsOnce(/Your prediction was correct/);

  await toLesson();
  await nextStep(/5\. Exercise/);
  await toTerminal();
  await user.run('kubectl create deployment apache --image=httpd', /apache created/);
  await user.run('kubectl expose deployment apache --port=80', /Task passed: Run the image/);

  await toLesson();
  await nextStep(/6\. Read a program.s log heading/);
  await toTerminal();
  await user.run('kubectl create deployment shop --image=drydock.dev/shop:1.0', /shop created/);
  await user.run('until kubectl logs deployment/shop 2>&1 | grep must; do sleep 2; done', /must be one of/);
  await toLesson();
  await user.find('Tab', /Accepted value entry/);
  await user.type('catalog');
  await user.press('Return', /All tasks of the lesson are complete/);

  await nextStep(/7\. When to use Kubernetes heading/);
  await user.find('Tab', /Which of these gains the most/);
  for (const wrong of [/A blog/, /Two founders/]) {
    await user.find('r', wrong);
    await user.press('space');
    await user.hearsOnce(/Incorrect\. Try again/);
  }
  await user.find('r', /A retailer/);
  await user.press('space');
  await user.hearsOnce(/Correct\.\s+Many applications/);
});

test('a checkpoint in the editor', { tag: '@release' }, async () => {
  await open('/#lesson/checkpoint-fundamentals');
  await user.hears(nodesReady);
  await toTerminal();
  const generate = 'kubectl create deployment storefront --image=nginx --dry-run=client -o yaml';
  const relabel = "sed -E 's/^( *)app: .*/\\1app: bookshop\\n\\1component: storefront/'";
  await user.run(`${generate} | ${relabel} > bookshop-1.yaml`, /dollar/);
  await toLesson();
  await user.choose(/bookshop-1\.yaml push button/, /YAML editor.*F6 leaves the editor/s);

  await user.tap('ctrl+Home');
  await user.find('Down', /replicas colon +1/);
  await user.tap('End');
  await user.press('BackSpace', /1/);
  await user.type('three ');
  await user.hears(/error.*F8 reads them/);
  await user.press('F8', /Line \d+: /);
  await user.press('ctrl+Return', /Failed\.\sLine \d+: /);

  await user.tap('End');
  await user.tap('ctrl+BackSpace');
  await user.type('3 ');
  await user.press('ctrl+Return', /Task passed/);
  await user.hearsOnce(/deployment\.apps\/storefront created/);
  await user.hearsOnce(/Task passed: Run three ready replicas/);
});

test('stepping through a rollout, and a fault', { tag: '@release' }, async () => {
  const page = await open('/');
  await user.hears(nodesReady);
  await toTerminal();
  await user.run('kubectl apply -f web.yaml && kubectl rollout status deployment/web', /successfully rolled out/);
  await user.run('watch date', /Every 2/);
  await user.hears(/The pods are ready|Every 2/);
  await user.hearsNothingFor(8);
  await user.press('ctrl+c', /dollar/);

  await user.find('F6', /region Cluster/);
  await user.choose(/Pause the cluster/, /The cluster is paused/, 'shift+b');
  await page.evaluate(() => void window.drydock.kubectl('rollout restart deployment/web'));
  await user.hears(/Next step: /);
  await user.find('shift+Tab', /Step: run the next step/);
  const steps: string[] = [];
  while (steps.length < 4) {
    steps.push(await user.press('Return', /Next step: /));
    await user.hearsOnce(/Next step: /);
  }
  expect(steps.join('\n')).toMatch(/Deployment controller.*ReplicaSet controller.*scheduler/s);
  await user.choose(/Resume the cluster/, /The cluster is running/);

  await user.find('F6', /region Cluster/);
  await user.choose(/Faults push button/, /Inject a fault dialog/, 'b');
  await user.choose(/Kill etcd-/, /Fault: /);
  await user.hearsOnce(/Fault: etcd-\d is stopped/);
  await user.hearsNothingFor(15);
  await user.choose(/Start etcd-/, /No fault is active/, 'shift+b');
});

const task = `---
title: Create a ConfigMap
summary: One object.
minutes: 2
domains: {ckad: environment}
revisit: first-deployment
---

## Task

Create the ConfigMap \`settings\` in \`@{ns}\`.

- [ ] \`exists\` It exists.
  - check: ConfigMap/settings in @{ns}
`;

test('an exam task', { tag: '@release' }, async () => {
  const page = await open('/icon.svg');
  await storeLessons(page, { 'settings/lesson.md': task }, new URL('/', page.url()).href);
  await page.goto(new URL('/#exam/ckad/week-3/~', page.url()).href);
  await user.hears(/heading level 3/);
  await user.choose(/Start in a new cluster/, /Task 1 heading/);
  await user.hears(/the timer has started/);
  await user.hears(nodesReady);

  await user.find('Tab', /settings push button/);
  const namespace = /^\S+(?= push button)/m.exec(await user.press('Tab'))![0];
  // The clock runs meanwhile.
  await user.hearsNothingFor(8);
  await toTerminal();
  await user.run(`kubectl create configmap settings -n ${namespace}`, /settings created/);
  await toLesson();
  // A listener keeps Playwright from dismissing the browser's own dialog.
  page.on('dialog', () => {});
  await user.choose(/End exam/, /End the exam with/);
  await user.press('Return', /100 ?(%|percent)/);
});
