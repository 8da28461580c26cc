import { readFileSync } from 'node:fs';
import { openDB } from 'idb';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Fault } from '../testing/browser.ts';

vi.resetModules();
afterAll(() => void vi.resetModules());
const { openIndexedDbBlocks } = await import('../../../base/env/worker/indexeddb-blocks.ts');
const { openIndexedDbDisk } = await import('../../../base/env/worker/indexeddb-disk.ts');
const { backupOf, restoreBackup: restoreMember } = await import('../../../kubernetes/etcd/server/backup.ts');
const { collectLeftovers } = await import('../sandboxes/delete.ts');
const { withSandboxFiles } = await import('../files/files.ts');
const { createSandbox, importSandbox } = await import('../sandbox-file/import.ts');
const { importEntries } = await import('../../../base/files/archive.ts');
const { home, lessonStash } = await import('../../../base/files/path.ts');
const { exportSandbox } = await import('../sandbox-file/export.ts');
const { qualifiedId } = await import('../../learner/imported-id.ts');
const { attemptOf } = await import('../../learner/progress.ts');
const { lessonProgress } = await import('../learner/progress.ts');
const { learnerStores, records } = await import('../learner/records.ts');
const { learnerSettings } = await import('../learner/settings.ts');
const { allPrograms } = await import('../learner/programs.ts');
const { listSandboxes, requireSandbox, updateSandbox } = await import('../sandboxes/list.ts');
const { settingsOf, writeStored } = await import('../sandboxes/settings.ts');
const { serverKeys } = await import('../site/server-keys.ts');
const { stubBrowser, unstubBrowser } = await import('../testing/browser.ts');
const { closePage } = await import('../testing/close-page.ts');
const { openPage } = await import('../testing/page.ts');
const { backupWith, markerOf, writeOldSandbox } = await import('../testing/profile.ts');
const { createBackup } = await import('./create.ts');
const { digestOfObjects } = await import('./digest.ts');
const { openBackup, packBackup } = await import('./file.ts');
const { restoreBackup } = await import('./restore.ts');

const restore = async (from: Blob, options?: Parameters<typeof restoreBackup>[1]) =>
  restoreBackup(await openBackup(from), options);
const markers = async () => (await Promise.all(listSandboxes().map(markerOf))).sort();
const reload = () => openPage({ enters: false });
const nothing = { added: [], unchanged: 2, trashed: 0, merged: [] };

/** The learner's records, by store and key. */
const stored = () =>
  Object.fromEntries(
    learnerStores.flatMap((store) => records.entries(store).map(([key, record]) => [`${store} ${key}`, record])),
  );

async function newBrowser() {
  stubBrowser();
  await reload();
}

async function otherBrowser() {
  const faults = stubBrowser();
  await writeOldSandbox('own');
  localStorage.setItem('drydock/zoom', '3');
  await reload();
  return faults;
}

async function changeVolume() {
  const volume = await openIndexedDbBlocks('drydock/drydock/disks/').open('pvc-1');
  await volume.write(0, Uint8Array.of(1));
  await volume.close();
}

let file: Blob;
let faults: ReturnType<typeof stubBrowser>;
beforeEach(async () => {
  faults = stubBrowser();
  await writeOldSandbox('main');
  await writeOldSandbox('exam', 'lesson');
  const settings = {
    zoom: 2,
    class: { code: 'c', key: 'k', name: 'Ada' },
    bridge: 'server key',
    unknown: 1,
    'pki/drydock/net': 'CA',
    'lesson/pods': { passed: ['task'], started: true },
  };
  for (const [key, value] of Object.entries(settings)) localStorage.setItem(`drydock/${key}`, JSON.stringify(value));
  await reload();
  updateSandbox('separate-exam', { owner: 'paper', disposable: true, previous: 'drydock' });
  ({ file } = await createBackup({ onWarning: expect.unreachable }));
});
afterEach(unstubBrowser);

test('another browser gains everything once, and keeps its own', async () => {
  const exam = requireSandbox('separate-exam');
  await otherBrowser();
  const before = stored();
  const [main = '', copy = ''] = (await restore(file, { onWarning: expect.unreachable })).added.map(({ id }) => id);
  await reload();
  expect(await markers()).toEqual(['exam', 'main', 'own']);
  expect(requireSandbox(copy)).toEqual({ ...exam, id: copy, previous: main, disposable: undefined });
  expect(settingsOf(main)).toMatchObject({ [`drydock/pki/${main}/net`]: '"CA"', 'drydock/unknown': '1' });
  const after = stored();
  expect(after).toMatchObject({ ...before, 'settings name': 'Ada', 'settings class': { code: 'c', key: 'k' } });
  expect(attemptOf(lessonProgress.get('pods'))).toMatchObject({
    passed: ['task'],
    bookmark: { value: { sandbox: main } },
  });
  expect(await restore(file)).toEqual(nothing);
  expect(stored()).toEqual(after);
});

test.each<[string, () => unknown]>([
  ['file', () => withSandboxFiles({ id: 'drydock' }, (tree) => tree.remove('/home/you/a.txt'))],
  ['setting', () => writeStored('exam-sitting', {})],
  ['volume', changeVolume],
])('the browser that wrote it gains a copy only after a %s has changed', async (_what, change) => {
  writeStored('rewind', {});
  expect(await restore(file)).toEqual(nothing);
  await change();
  const { added } = await restore(file);
  expect(added.map(({ title }) => title)).toEqual(['My sandbox (restored)']);
  expect(await markerOf(added[0]!)).toBe('main');
  expect(await restore(file)).toEqual(nothing);
});

test("a sandbox that is already here gets the backup's trash, once", async () => {
  const trashOf = (id: string) =>
    withSandboxFiles({ id }, async (tree) =>
      (await tree.trash.export()).map(({ path, content }) => `${path} ${new TextDecoder().decode(content)}`).sort(),
    );
  const discard = (id: string, text: string) =>
    withSandboxFiles({ id }, (tree) => {
      tree.writeFile(`${home}/note`, text);
      tree.remove(`${home}/note`);
    });
  await discard('drydock', 'there');
  const later = (await createBackup()).file;

  await newBrowser();
  const { id } = (await restore(file)).added[0]!;
  await discard(id, 'here');
  expect(await restore(later, { onWarning: expect.unreachable })).toEqual({ ...nothing, trashed: 1 });
  expect(await restore(later)).toEqual(nothing);
  expect(await trashOf(id)).toEqual([`${home}/note here`, `${home}/note there`]);
});

test('a backup of format 1, which 6e5f1c1c wrote, is restored, and its sandboxes are then already here', async () => {
  const released = new Blob([readFileSync(new URL('../testing/6e5f1c1c.backup', import.meta.url))]);
  expect(await released.text()).toMatch(/^DrydockBackup 1 /);
  await newBrowser();
  await restore(released, { onWarning: expect.unreachable });
  expect(await markers()).toEqual(['exam', 'main']);
  await reload();
  const before = stored();
  expect(await restore(released, { onWarning: expect.unreachable })).toEqual(nothing);
  expect(stored()).toEqual(before);
});

test('the shell history, aliases and dotfiles in a backup of 0.7 are restored, and backed up again', async () => {
  const released = new Blob([
    'DrydockBackup 1 265 sha256:d177ecb99ddbe5fa68262407b15376c79aa20ceb06489f0fe18b4f5780f47d83\n',
    '{"created":1800000000000,"warnings":[],"learner":{"shellProfile":{',
    '"drydock/shell-history":["kubectl get pods"],',
    '"drydock/shell-aliases":{"kgp":"kubectl get pods"},',
    '"drydock/dotfile/.bashrc":"alias k=kubectl\\n",',
    '"drydock/dotfile/.vimrc":"set number\\n"',
    '}},"sandboxes":[]}',
  ]);
  const settings = {
    'settings shell-history': ['kubectl get pods'],
    'settings shell-aliases': { kgp: 'kubectl get pods' },
    'settings dotfile/.bashrc': 'alias k=kubectl\n',
    'settings dotfile/.vimrc': 'set number\n',
  };
  await newBrowser();
  await restore(released, { onWarning: expect.unreachable });
  expect(stored()).toMatchObject(settings);

  const backup = await createBackup({ onWarning: expect.unreachable });
  await newBrowser();
  await restore(backup.file, { onWarning: expect.unreachable });
  expect(stored()).toMatchObject(settings);
});

test('a sandbox has changed if the objects of any one etcd member have', async () => {
  const members = [{ name: 'etcd-2', client: 'etcd-2:2379' }];
  const disk = openIndexedDbDisk('drydock/drydock/etcd-2');
  await restoreMember(disk, backupWith('another cluster'), { name: 'etcd-2', members });
  const withBoth = (await createBackup()).file;
  expect(await restore(withBoth)).toEqual(nothing);
  await disk.wipe();
  expect((await restore(withBoth)).added).toHaveLength(1);
});

test('a log that cannot be replayed is backed up, and never counts as unchanged', async () => {
  await (await openIndexedDbDisk('drydock/drydock/etcd-1').openLog('wal')).append(Uint8Array.of(1));
  const backup = await createBackup({ onWarning: expect.unreachable });
  expect((await restore(backup.file)).added.map(({ title }) => title)).toEqual(['My sandbox (restored)']);
});

test('a hundred sandboxes are restored at once', async () => {
  const backup = await openBackup(file);
  const saved = backup.sandboxes[0]!;
  const sandboxes = Array.from({ length: 100 }, (_, at) => ({
    ...saved,
    entry: { ...saved.entry, id: `sandbox-${at}` },
  }));
  await newBrowser();
  await restore(await packBackup({ ...backup, sandboxes }));
  expect(await markers()).toEqual(Array(100).fill('main'));
}, 60_000);

/** Imports the lesson "~a" as an earlier release did. */
function importOld(name: string, text: string): Promise<void> {
  localStorage.setItem('drydock/lessons-brought', JSON.stringify({ name, texts: { 'a/lesson.md': text } }));
  return reload();
}

test('programs follow their lesson if another source has its ID here', async () => {
  const importFrom = (name: string) => importOld(name, name);
  await importFrom('theirs');
  writeStored('lesson-files', { 'operator.ts': '~a' });
  const program = { type: 'file', mode: 0o644, mtime: 1, content: Uint8Array.of(65) } as const;
  const entries = [`${home}/operator.ts`, `${lessonStash}/~a/scheduler.ts`].map((path) => ({ ...program, path }));
  await withSandboxFiles({ id: 'drydock' }, (tree) => importEntries(tree, entries));
  const [backup, sandbox] = [(await createBackup()).file, await exportSandbox('drydock')];
  const moved = { versions: [{ lesson: qualifiedId('~a', 'theirs') }] };
  for (const open of [() => importSandbox(sandbox, { title: 'File' }), () => restore(backup)]) {
    await newBrowser();
    await importFrom('mine');
    await open();
    expect(await allPrograms()).toMatchObject([moved, moved]);
  }
  expect(await restore(backup)).toEqual(nothing);
});

test("a lesson's state follows it if another lesson has its source and ID here", async () => {
  const importTitled = (title: string) => importOld('week.zip', `title: ${title}`);
  localStorage.setItem('drydock/lesson-state/~a/week.zip', '{"started":true}');
  await importTitled('Week 1');
  const [backup, sandbox] = [(await createBackup()).file, await exportSandbox('drydock')];
  const restoreFirst = async () => (await restore(backup)).added[0]!;
  for (const open of [() => importSandbox(sandbox, { title: 'File' }), restoreFirst]) {
    await newBrowser();
    await importTitled('Week 2');
    const keys = Object.keys(settingsOf((await open()).id));
    expect(keys.filter((key) => key.includes('/~a/'))).toEqual(['drydock/lesson-state/~a/week.zip (version 2)']);
  }
  expect(await restore(backup)).toEqual(nothing);
});

test('a disposable sandbox that stands in for a restored one is kept', async () => {
  expect(await restore(file)).toEqual(nothing);
  expect(requireSandbox('separate-exam').disposable).toBe(false);
});

test('a backup that the browser cannot read is not called something else', async () => {
  const error = new DOMException('the file has changed', 'NotReadableError');
  vi.spyOn(Blob.prototype, 'text').mockRejectedValueOnce(error);
  await expect(openBackup(file)).rejects.toBe(error);
});

test("an earlier release's damaged records do not keep sandboxes or progress out of a backup", async () => {
  stubBrowser();
  await writeOldSandbox('main');
  await writeOldSandbox('exam', 'lesson');
  (await openDB('drydock-learner/lessons', 2)).close();
  localStorage.setItem('drydock-clusters/lesson', '{');
  localStorage.setItem('drydock/exam-results/a', '{"paper":');
  localStorage.setItem('drydock/lesson/pods', '{"passed":["task"]}');
  await reload();
  const backup = await createBackup();
  await newBrowser();
  expect((await restore(backup.file)).merged).toEqual(['lesson progress']);
  expect(await markers()).toEqual(['exam', 'main']);
});

test('objects differ by their desired state', async () => {
  const digest = (spec: number, time: number) => {
    const pair = { createRevision: 2, modRevision: time, version: 1, lease: '0' };
    const lease = { ...pair, key: '/registry/leases/kube-system/a', value: String(time) };
    const pod = { ...pair, key: '/registry/pods/a/b', value: JSON.stringify({ metadata: {}, spec, status: time }) };
    return digestOfObjects({ store: backupOf(time, [lease, pod, { ...lease, key: 'history_notes' }], []) });
  };
  expect(await digest(1, 2)).toBe(await digest(1, 3));
  expect(await digest(1, 2)).not.toBe(await digest(2, 2));
});

test('a truncated or corrupt file writes nothing', async () => {
  const writes = await otherBrowser();
  writes.inject({ fault: 'crash', at: 0 });
  const bytes = new Uint8Array(await file.arrayBuffer());
  const formatAt = 'DrydockBackup '.length;
  for (let at = 0; at < bytes.length; at += at < 100 ? 1 : 37)
    for (const damaged of [bytes.slice(0, at), bytes.with(at, bytes[at]! ^ 1)])
      await expect(restore(new Blob([damaged]))).rejects.toThrow(
        at === formatAt ? /truncated or damaged|newer version/ : /truncated or damaged|not a Drydock backup/,
      );
  await expect(restore(new Blob(['DrydockBackup 3 \n']))).rejects.toThrow('newer version');
  expect(writes.count).toBe(0);
});

test('cancelling stops a backup, and discards all sandboxes of a restore', async () => {
  const cancelLate = () => {
    const controller = new AbortController();
    const onProgress = (done: number, total: number) => done > total * 0.7 && controller.abort();
    return { signal: controller.signal, onProgress, onWarning: expect.unreachable };
  };
  await expect(createBackup(cancelLate())).rejects.toThrow('aborted');
  await otherBrowser();
  const before = [stored(), await indexedDB.databases()];
  await expect(restore(file, cancelLate())).rejects.toThrow('aborted');
  await collectLeftovers();
  expect([stored(), await indexedDB.databases()]).toEqual(before);
});

test.each<Fault>(['full', 'crash'])(
  'a %s fault at any write loses nothing, and a retry completes the restore',
  async (fault) => {
    for (let at = 0, reached = true; reached; at++) {
      const injected = await otherBrowser();
      const before = stored();
      const databases = await indexedDB.databases();
      injected.inject({ fault, at });
      await restore(file).catch(() => {});
      reached = injected.count > at;
      closePage();
      injected.inject();
      await reload();
      await collectLeftovers();
      // Most faults leave no trace, and one retry from that state stands for them all.
      if (at > 0 && deepEqual([stored(), await indexedDB.databases()], [before, databases])) {
        expect(await markers(), `operation ${at}`).toEqual(['own']);
        expect(reached).toBe(true);
        continue;
      }
      await restore(file);
      expect(await markers(), `operation ${at}`).toEqual(['exam', 'main', 'own']);
      expect(stored()).toMatchObject(before);
      expect(attemptOf(lessonProgress.get('pods')).passed).toEqual(['task']);
    }
  },
  120_000,
);

test('a backup needs no free space', async () => {
  faults.inject({ fault: 'full', at: 0 });
  const backup = await createBackup({ onWarning: expect.unreachable });
  await newBrowser();
  await restore(backup.file);
  expect(await markers()).toEqual(['exam', 'main']);
});

test('unreadable sandboxes are named, keep their files and do not block the rest', async () => {
  await createSandbox({ title: 'Never started' });
  const invalid = await createSandbox({ title: 'Invalid' });
  writeStored('config', { kind: 'Other' }, invalid.id);
  writeStored('etcd', {});
  void navigator.locks.request('drydock/separate-exam', () => new Promise(() => {}));
  const { transaction } = IDBDatabase.prototype;
  const spy = vi.spyOn(IDBDatabase.prototype, 'transaction').mockImplementation(function (this: IDBDatabase, ...args) {
    if (this.name.startsWith('drydock/separate-exam/etcd')) throw new DOMException('unreadable', 'UnknownError');
    return transaction.apply(this, args);
  });
  const backup = await openBackup((await createBackup().finally(() => spy.mockRestore())).file);
  expect(backup.warnings).toEqual(
    ['external etcd', 'another tab', 'not its Kubernetes objects'].map((text) => expect.stringContaining(text)),
  );
  await newBrowser();
  const onWarning = vi.fn();
  const { added } = await restoreBackup(backup, { onWarning });
  expect(added.map(({ title }) => title)).toEqual(['My sandbox', 'Never started', 'lesson (without objects)']);
  expect(onWarning.mock.calls).toEqual([[expect.stringContaining('“Invalid” was not restored')]]);
  expect(await markerOf(added[0]!), 'the objects from before the move').toBe('main');
  expect(await withSandboxFiles(added[2]!, (tree) => tree.readFile('/home/you/a.txt'))).toHaveLength('exam'.length);
  expect((await restoreBackup(backup)).added).toEqual([]);
}, 20_000);

test('a backup neither holds nor grants access to the local server', async () => {
  learnerSettings.set('board', 'board secret');
  const saved = (await createBackup()).file;
  expect(await saved.text()).not.toMatch(/server key|board secret/);
  const backup = await openBackup(saved);
  const keys = ['bridge', 'board', 'docker', 'docker/cluster', 'etcd', 'hosts/x', 'arriving'].map(
    (name) => `drydock/${name}`,
  );
  const settings = Object.fromEntries([...keys, 'drydock-clusters/x'].map((key) => [key, 'edited']));
  const sandboxes = backup.sandboxes.map((each) => ({ ...each, settings, entry: { ...each.entry, isolated: false } }));
  await newBrowser();
  const learner = { ...backup.learner, settings: { ...settings, board: 'edited', 'home-sandbox': 'edited' } };
  const { added } = await restore(await packBackup({ ...backup, sandboxes, learner }));
  expect(JSON.stringify([stored(), serverKeys.entries('keys'), localStorage])).not.toContain('edited');
  expect(added.map(({ isolated }) => isolated)).toEqual([false, true]);
});
