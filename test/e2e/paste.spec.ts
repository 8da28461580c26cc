// Pastes corpus snippets into the real terminal, and tests what needs one: streaming in pipes and loops, continuation
// lines and the editor's files. `npm test -- corpus` pastes the whole corpus.

import type { Page } from '@playwright/test';
import { readSnippets, type Snippet, snippetFiles, unseen } from '../fixtures/corpus/snippets.ts';
import { patiently as expect, ok, openPage, screenOf, seeOnScreen } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial' });
test.setTimeout(600_000);

let page: Page;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  // tall, so that what a snippet prints is on the screen as a whole
  page = await browser.newPage({ viewport: { width: 1440, height: 3000 } });
  await openPage(page);
});
test.afterAll(() => page.close());

test.beforeEach(async () => {
  await page.locator('section.terminal:not(.hidden) .xterm').click();
  await page.keyboard.press('Control+c');
  await page.keyboard.press('Control+l');
  await seeOnScreen(page, /^(\S+ )?\$$/);
});

const paste = (text: string) =>
  page.evaluate((content) => {
    const data = new DataTransfer();
    data.setData('text/plain', content);
    document
      .querySelector('section.terminal:not(.hidden) textarea')
      ?.dispatchEvent(new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true }));
  }, text);

/** The screen once the prompt is stable. It appears only briefly between pasted lines. */
async function whenDone(): Promise<string> {
  const end = Date.now() + 180_000;
  for (let before = ''; ; await page.waitForTimeout(300)) {
    const screen = await screenOf(page);
    if (screen === before && /\n(\S+ )?\$$/.test(screen)) return screen;
    before = screen;
    if (Date.now() > end) await page.keyboard.press('Control+c');
  }
}

async function checkSnippets(snippets: Snippet[]): Promise<void> {
  for (const snippet of snippets) {
    await page.keyboard.press('Control+l');
    await seeOnScreen(page, /^(\S+ )?\$$/);
    await paste(snippet.text);
    const screen = await whenDone();
    expect.soft(unseen(snippet, screen), `${snippet.title}\n${screen}`).toBeUndefined();
  }
}

test('a paste can have CRLF line endings', async () => {
  const snippets = readSnippets('01-configuration.txt').filter(({ text }) => text.includes('\r\n'));
  expect(snippets).not.toEqual([]);
  await checkSnippets(snippets);
});

test('continuation lines get the "> " prompt, and Ctrl-C discards them', async () => {
  await page.keyboard.type('cat <<EOF\rone\r');
  await seeOnScreen(page, /\$ cat <<EOF\n> one\n>$/);
  await page.keyboard.press('Control+c');
  await seeOnScreen(page, /> \^C\n\$$/);
  await page.keyboard.type('echo \\\rjoined\r');
  await seeOnScreen(page, /\njoined\n\$$/);
});

test('long-running output streams through filters, and ends with Ctrl-C', async () => {
  await ok(
    page,
    'run ticker --image=busybox:1.36 --restart=Never -- sh -c "while true; do echo tick; echo tock; sleep 1; done"',
  );
  await ok(page, 'wait --for=condition=Ready pod/ticker --timeout=180s');
  await page.keyboard.type('kubectl logs -f ticker | grep tick | sed s/tick/TICK/\r');
  await seeOnScreen(page, /TICK\nTICK\nTICK/);
  await page.keyboard.press('Control+c');
  await seeOnScreen(page, /\^C\n\$$/);
  await page.keyboard.press('Control+l');
  await page.keyboard.type('while true; do kubectl get pod ticker --no-headers | cut -c1-6; sleep 1; done\r');
  await seeOnScreen(page, /\nticker\nticker\n/);
  await page.keyboard.press('Control+c');
  await seeOnScreen(page, /\^C\n\$$/);
  await page.keyboard.press('Control+l');
  await page.keyboard.type('watch -n1 kubectl get pod ticker\r');
  await seeOnScreen(page, /^Every 1\.0s: kubectl get pod ticker\n\nNAME[\s\S]*ticker/);
  await page.keyboard.press('Control+c');
  await seeOnScreen(page, /\^C\n\$$/);
});

test('exec -it within a loop takes keys, one shell after the other', async () => {
  await page.keyboard.type('for i in 1 2; do kubectl exec -it ticker -- sh; echo "left $i"; done\r');
  await seeOnScreen(page, /\/ #$/);
  await page.keyboard.type('exit\r');
  await seeOnScreen(page, /left 1\n[\s\S]*\/ #$/);
  await page.keyboard.type('exit\r');
  await seeOnScreen(page, /left 2\n\$$/);
});

test('short-lived pods lose no output', { tag: '@release' }, async () => {
  for (let i = 0; i < 4; i++) {
    await page.keyboard.press('Control+l');
    await page.keyboard.type(
      `kubectl run -i --rm quick-${i} --image=busybox:1.36 --restart=Never -- sh -c 'echo first; echo last'\r`,
    );
    const screen = await seeOnScreen(page, /pod "quick-\d" deleted[^\n]*\n\$$/);
    expect(screen).toMatch(/^first\nlast$/m);
  }
});

test('nano opens the editor; what is dropped on the page is a file of the shell', async () => {
  await page.keyboard.type('nano notes.yaml\r');
  await expect(page.getByRole('tab', { name: 'notes.yaml' })).toHaveAttribute('aria-selected', 'true');
  await page.evaluate(() => {
    const text = '\ufeffkind: ConfigMap\r\napiVersion: v1\r\nmetadata: {name: dropped}\r\n';
    const bytes = Uint8Array.from([...text].flatMap((char) => [char.charCodeAt(0) & 255, char.charCodeAt(0) >> 8]));
    const data = new DataTransfer();
    data.items.add(new File([bytes], 'from windows.yaml'));
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer: data, bubbles: true, cancelable: true }));
  });
  await expect(page.getByRole('tab', { name: 'from windows.yaml' })).toBeVisible();
  await page.locator('section.terminal:not(.hidden) .xterm').click();
  await page.keyboard.type('head -1 "from windows.yaml"; kubectl apply -f "from windows.yaml"\r');
  await seeOnScreen(page, /kind: ConfigMap\nconfigmap\/dropped created/);
  // The save picker is a native dialog, so substitute an OPFS file.
  await page.evaluate(() => {
    const chosen = async () =>
      (await navigator.storage.getDirectory()).getFileHandle('e2e-kept.yaml', { create: true });
    Object.assign(window, { showSaveFilePicker: chosen });
  });
  await page.getByRole('button', { name: 'Files', exact: true }).click();
  await page.getByRole('menuitem', { name: /Save this file/ }).click();
  await expect(page.getByText(/Saved from windows\.yaml as e2e-kept\.yaml on this computer/)).toBeVisible();
  const kept = await page.evaluate(async () => {
    const handle = await (await navigator.storage.getDirectory()).getFileHandle('e2e-kept.yaml');
    return (await handle.getFile()).text();
  });
  expect(kept).toBe('kind: ConfigMap\napiVersion: v1\nmetadata: {name: dropped}\n');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page
      .getByRole('button', { name: 'Files', exact: true })
      .click()
      .then(() => page.getByRole('menuitem', { name: /cluster's objects/ }).click()),
  ]);
  const { readFile } = await import('node:fs/promises');
  const text = await readFile(await download.path(), 'utf8');
  expect(text).toContain('name: dropped');
  expect(text).not.toMatch(/^(status| {2}uid| {2}resourceVersion| {2}managedFields):/m);
});

test('drydock.shell runs a script and remembers', async () => {
  const result = await page.evaluate(async () => {
    await window.drydock.shell('word=kept');
    return window.drydock.shell('echo $word; kubectl get ns default -o name; false');
  });
  expect(result).toEqual({ stdout: 'kept\nnamespace/default\n', stderr: '', exitCode: 1 });
  expect(await screenOf(page)).not.toContain('kept');
});

for (const file of snippetFiles())
  test(`pasted snippets of ${file} print their expected output`, { tag: '@release' }, async () => {
    test.setTimeout(1_800_000);
    // Snippets count pods, so each file has its own namespace.
    const namespace = `sitting-${file.slice(0, 2)}`;
    await paste(`cd; kubectl create ns ${namespace}; kubectl config set-context --current --namespace=${namespace}\n`);
    await whenDone();
    await checkSnippets(readSnippets(file));
  });
