// The storage tests that firefox.spec.ts and webkit.spec.ts share. Each continues with what the one before has stored.

import { randomUUID } from 'node:crypto';
import { test } from '@playwright/test';
import { splitLessons } from '../../src/cluster/learner/imported-lesson.ts';
import { type Fault, type StaticHost, startStaticHost } from '../support/static-host.ts';
import { dist } from './as-release.ts';
import { patiently as expect } from './drydock.ts';
import { leavePage, readRecords } from './learner-database.ts';
import { storedNames, unlistedNames } from './stored-names.ts';

export interface BrowserTab {
  goto(url: string): Promise<unknown>;
  evaluate<Argument, Result>(code: (argument: Argument) => Result, argument?: Argument): Promise<Awaited<Result>>;
  close(): Promise<unknown>;
  prepareToLeave?(): Promise<unknown>;
}

/** Repeats an action until it succeeds, also across a navigation. */
const eventually = (action: () => Promise<unknown>) => expect(action).toPass({ timeout: 90_000, intervals: [250] });

const textOf = (tab: BrowserTab) => tab.evaluate(() => document.body.textContent.replace(/\s+/g, ' '));
const shows = (tab: BrowserTab, text: RegExp) => eventually(async () => expect(await textOf(tab)).toMatch(text));
const themeOf = (tab: BrowserTab) => tab.evaluate(() => document.documentElement.dataset['theme']);
const setHash = (tab: BrowserTab, hash: string) => tab.evaluate((to) => location.assign(to), hash);
const readFile = (tab: BrowserTab, name: string) => tab.evaluate((path) => window.drydock.files.read(path), name);

/**
 * Replaces the document with `url`, or reloads it. Puppeteer's `goto` and `reload` can miss the end of a navigation in
 * Firefox if the page starts another one, as it does for a lesson's sandbox.
 */
async function load(tab: BrowserTab, url?: string): Promise<void> {
  const identify = () => tab.evaluate(() => ({ began: performance.timeOrigin, state: document.readyState }));
  const { began } = await identify();
  await tab.prepareToLeave?.();
  await tab.evaluate((to) => void setTimeout(() => (to ? location.replace(to) : location.reload())), url);
  await eventually(async () => {
    const now = await identify();
    expect(now.began).not.toBe(began);
    expect(now.state).toBe('complete');
  });
}

/** Clicks the enabled button or menu item whose label begins with `label`. */
const click = (tab: BrowserTab, label: string) =>
  eventually(() =>
    tab.evaluate((text) => {
      const all = document.querySelectorAll<HTMLElement>(':is(button, [role^=menuitem]):not(:disabled)');
      const found = [...all].find((each) => (each.ariaLabel ?? each.textContent).trim().startsWith(text));
      if (!found) throw new Error(`no button "${text}"`);
      // After this call has returned, because the click may navigate.
      setTimeout(() => found.click());
    }, label),
  );

/** Fills in a field of the open dialog and submits its form. */
const submit = (tab: BrowserTab, label: string, value: string) =>
  eventually(() =>
    tab.evaluate(
      ({ label, value }) => {
        const input = document.querySelector<HTMLInputElement>(`dialog[open] input[aria-label="${label}"]`)!;
        input.value = value;
        input.dispatchEvent(new Event('input', { bubbles: true }));
        setTimeout(() => input.form?.requestSubmit());
      },
      { label, value },
    ),
  );

const run = (tab: BrowserTab, script: string) =>
  eventually(async () => {
    const { exitCode, stderr } = await tab.evaluate((text) => window.drydock.shell(text), script);
    expect(exitCode, `${script}\n${stderr}`).toBe(0);
  });

// Many and random, because Firefox loads localStorage in parts if it is large when compressed.
const notes = Object.fromEntries(
  Array.from({ length: 40 }, (_, i) => [`note-${i}.txt`, Array.from({ length: 30 }, () => randomUUID()).join()]),
);

const homework = `---
title: Week 1 homework
summary: One object.
minutes: 5
---

## Create a ConfigMap

- [ ] \`first\` Create it.
  - check: ConfigMap/first
`;

/** As release 0.7 stored it, except for the files, which releases up to 0.3 kept in localStorage. */
const oldProfile = {
  values: {
    'drydock-clusters/drydock': { format: 2, name: 'drydock', title: 'Thesis', created: 1, opened: 1 },
    'drydock/student-name': 'Ada',
    'drydock/layout': { theme: 'dark' },
    'drydock/shell-aliases': { mine: 'ls' },
    'drydock/lesson/07-the-control-loop': { format: 4, started: true, passed: ['surplus-gone'] },
    'drydock/files': Object.keys(notes),
    ...Object.fromEntries(Object.entries(notes).map(([name, text]) => [`drydock/file/${name}`, text])),
  },
  lessons: splitLessons({ 'homework/lesson.md': homework }, 'week-1.zip'),
};

/** Runs in the page. */
async function storeOldProfile({ values, lessons }: typeof oldProfile): Promise<void> {
  for (const [key, value] of Object.entries(values)) localStorage.setItem(key, JSON.stringify(value));
  const opening = indexedDB.open('drydock-learner/lessons');
  opening.onupgradeneeded = () => {
    const store = opening.result.createObjectStore('lessons', { keyPath: 'id' });
    for (const lesson of lessons) store.put(lesson);
  };
  await new Promise((onsuccess, onerror) => Object.assign(opening, { onsuccess, onerror }));
  opening.result.close();
}

const withoutLinux: Fault = async (request, next) =>
  request.url.endsWith('/node/manifest.json') ? new Response('Not found', { status: 404 }) : next(request);

const oldProgress = /Controllers and reconciliation 1 of \d+ tasks/;
const newProgress = /from manifest to process 1 of \d+ tasks/;

export function testStorage(openTab: () => Promise<BrowserTab>): void {
  test.describe('storage', () => {
    let host: StaticHost;
    let tab: BrowserTab;

    test.beforeAll(async () => {
      host = await startStaticHost(dist, [withoutLinux]);
      tab = await openTab();
    });
    test.afterEach(async () => expect(unlistedNames(await tab.evaluate(storedNames))).toEqual([]));
    test.afterAll(async () => {
      await tab?.close();
      await host?.stop();
    });

    /** Replaces the page, because in WebKit one in the back/forward cache delays the deletion of its databases. */
    async function visit(hash = ''): Promise<void> {
      await load(tab, `${host.url}icon.svg`);
      await load(tab, host.url + hash);
    }

    test("an earlier release's profile is converted", async () => {
      await leavePage(tab, host.url);
      await tab.evaluate(storeOldProfile, oldProfile);
      await tab.goto(`${host.url}#lessons`);
      for (const text of [/Ada Not you\?/, /Thesis/, oldProgress, /Week 1 homework/]) await shows(tab, text);
      expect(await themeOf(tab)).toBe('dark');
      await visit();
      await run(tab, 'true');
      for (const [name, text] of Object.entries(notes)) expect(await readFile(tab, name)).toBe(text);
      expect(await readRecords(tab, 'settings')).toMatchObject({ 'shell-aliases': { mine: 'ls' } });
    });

    test('progress and settings survive a reload', async () => {
      await visit('#lesson/first-deployment/1');
      await shows(tab, /\(open\)/);
      await run(tab, 'kubectl apply -f greeter.yaml');
      await shows(tab, /\(passed\)/);
      await click(tab, 'Menu');
      await click(tab, 'Light');
      await eventually(async () => expect(await themeOf(tab)).toBe('light'));
      // Without this copy, the theme can only come from the database.
      await eventually(async () => expect(await tab.evaluate(() => localStorage['drydock/layout'])).toContain('light'));
      await tab.evaluate(() => localStorage.removeItem('drydock/layout'));
      await load(tab);
      await shows(tab, /\(passed\)/);
      expect(await themeOf(tab)).toBe('light');
      await visit('#lessons');
      for (const text of [oldProgress, newProgress]) await shows(tab, text);
    });

    test("two tabs see each other's changes", async () => {
      await visit();
      await run(tab, 'true');
      const second = await openTab();
      await second.goto(host.url);
      await shows(second, /This tab is read-only/);
      await click(tab, 'Sandbox: Thesis');
      await click(tab, 'Rename: Thesis');
      await submit(tab, 'Sandbox name', 'Dissertation');
      await shows(second, /Dissertation/);
      await click(second, 'Not you?');
      await click(second, 'Correct my name');
      // The form before it has a field with the same label.
      await shows(second, /Correct your name/);
      await submit(second, 'Your name', 'Ada L');
      await shows(tab, /Ada L Not you\?/);
      await second.close();
    });

    test('a second learner sees nothing of the first', async () => {
      await visit();
      await run(tab, 'kubectl create configmap of-ada --dry-run=client -o yaml | kubectl apply -f -');
      await click(tab, 'Not you?');
      await submit(tab, 'Your name', 'Bob');
      await shows(tab, /Bob Not you\?/);
      await run(tab, 'kubectl get configmap kube-root-ca.crt && ! kubectl get configmap of-ada');
      await run(tab, 'test ! -e note-0.txt && echo mine > bob.txt');
      await setHash(tab, '#lessons');
      await shows(tab, /Controllers and reconciliation/);
      for (const text of [/Ada/, /Dissertation/, oldProgress, newProgress, /Week 1 homework/])
        expect(await textOf(tab)).not.toMatch(text);
    });

    test("erasing deletes all of one learner's data, and none of the other's", async () => {
      const learnersData = async () =>
        (await tab.evaluate(storedNames)).indexedDB.filter((name) => /^drydock(-data|-learners)?\//.test(name));
      await visit();
      await click(tab, 'Not you?');
      await click(tab, 'I am Ada L');
      await shows(tab, /Ada L Not you\?/);
      await run(tab, 'kubectl get configmap of-ada && test -f note-0.txt');
      const owners = ['first', ...Object.keys(await readRecords(tab, 'sandboxes'))];
      const before = await learnersData();
      const ofBob = before.filter((name) => !owners.includes(name.split('/')[1]!));
      expect(owners).toHaveLength(3);

      await click(tab, 'Not you?');
      await click(tab, 'Erase my data');
      await click(tab, 'Erase everything');
      await shows(tab, /Who are you\? I am Bob Someone else/);
      await eventually(async () => expect((await learnersData()).sort()).toEqual(ofBob.sort()));
      await click(tab, 'I am Bob');
      await shows(tab, /Bob Not you\?/);
      expect(await readFile(tab, 'bob.txt')).toBe('mine\n');
    });
  });
}
