import { readFileSync } from 'node:fs';
import { openDB } from 'idb';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { deepEqual } from '../../../lib/deep-equal.ts';
import { type Fault, stubBrowser } from '../testing/browser.ts';

vi.resetModules();
afterAll(() => void vi.resetModules());
const { openIndexedDbBlocks } = await import('../../../env/worker/indexeddb-blocks.ts');
const { openIndexedDbDisk } = await import('../../../env/worker/indexeddb-disk.ts');
const { backupOf, restoreBackup: restoreMember } = await import('../../../etcd/server/backup.ts');
const { collectLeftovers } = await import('../sandboxes/delete.ts');
const { withSandboxFiles } = await import('../files/files.ts');
const { createSandbox, importSandbox } = await import('../sandbox-file/import.ts');
const { importEntries } = await import('../../../files/archive.ts');
const { home, lessonStash } = await import('../../../files/path.ts');
const { exportSandbox } = await import('../sandbox-file/export.ts');
const { qualifiedId } = await import('../learner/imported-id.ts');
const { programsData } = await import('../learner/programs.ts');
const { adoptSandboxes, keysUnder, listSandboxes, requireSandbox, writeEntry } = await import('../sandboxes/list.ts');
const { settingsOf } = await import('../sandboxes/settings.ts');
const { backupWith, markerOf, writeOldSandbox } = await import('../testing/profile.ts');
const { createBackup } = await import('./create.ts');
const { digestOfObjects } = await import('./digest.ts');
const { openBackup, packBackup } = await import('./file.ts');
const { restoreBackup } = await import('./restore.ts');

const restore = async (from: Blob, options?: Parameters<typeof restoreBackup>[1]) =>
  restoreBackup(await openBackup(from), options);
const markers = async () => (await Promise.all(listSandboxes().map(markerOf))).sort();
const stored = () => Object.fromEntries(keysUnder('').map((key) => [key, localStorage.getItem(key)]));
const nothing = { added: [], unchanged: 2, merged: [] };

async function otherBrowser() {
  const faults = stubBrowser();
  await writeOldSandbox('own');
  adoptSandboxes();
  await withSandboxFiles({ id: 'drydock' }, () => {});
  localStorage.setItem('drydock/zoom', '3');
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
  adoptSandboxes();
  writeEntry({ ...requireSandbox('separate-exam'), owner: 'paper', disposable: true, previous: 'drydock' });
  const settings = {
    zoom: 2,
    class: { code: 'c', key: 'k', name: 'Ada' },
    bridge: 'server key',
    unknown: 1,
    'pki/drydock/net': 'CA',
    'lesson/pods': { passed: ['task'], started: true },
  };
  for (const [key, value] of Object.entries(settings)) localStorage.setItem(`drydock/${key}`, JSON.stringify(value));
  ({ file } = await createBackup({ onWarning: expect.unreachable }));
});
afterEach(() => void vi.unstubAllGlobals());

test('another browser gains everything once, and keeps its own', async () => {
  const exam = requireSandbox('separate-exam');
  await otherBrowser();
  const before = stored();
  const [main = '', copy = ''] = (await restore(file, { onWarning: expect.unreachable })).added.map(({ id }) => id);
  expect(await markers()).toEqual(['exam', 'main', 'own']);
  expect(requireSandbox(copy)).toEqual({ ...exam, id: copy, previous: main, disposable: undefined });
  expect(await settingsOf(main)).toMatchObject({ [`drydock/pki/${main}/net`]: '"CA"', 'drydock/unknown': '1' });
  const after = stored();
  expect(after).toMatchObject({ ...before, 'drydock/class': expect.stringContaining('Ada') });
  expect(JSON.parse(after['drydock/lesson/pods'] ?? '')).toMatchObject({ passed: ['task'], sandbox: main });
  expect(await restore(file)).toEqual(nothing);
  expect(stored()).toEqual(after);
});

test.each<[string, () => unknown]>([
  ['file', () => withSandboxFiles({ id: 'drydock' }, (tree) => tree.remove('/home/you/a.txt'))],
  ['setting', () => localStorage.setItem('drydock/exam-sitting', '{}')],
  ['volume', changeVolume],
])('the browser that wrote it gains a copy only after a %s has changed', async (_what, change) => {
  localStorage.setItem('drydock/rewind', '{}');
  expect(await restore(file)).toEqual(nothing);
  await change();
  const { added } = await restore(file);
  expect(added.map(({ title }) => title)).toEqual(['My sandbox (restored)']);
  expect(await markerOf(added[0]!)).toBe('main');
  expect(await restore(file)).toEqual(nothing);
});

test('a backup that 6e5f1c1c wrote is restored, and its sandboxes then count as unchanged', async () => {
  const released = new Blob([readFileSync(new URL('../testing/6e5f1c1c.backup', import.meta.url))]);
  stubBrowser();
  await restore(released, { onWarning: expect.unreachable });
  expect(await markers()).toEqual(['exam', 'main']);
  expect(await restore(released)).toEqual(nothing);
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
    'drydock/shell-history': '["kubectl get pods"]',
    'drydock/shell-aliases': '{"kgp":"kubectl get pods"}',
    'drydock/dotfile/.bashrc': '"alias k=kubectl\\n"',
    'drydock/dotfile/.vimrc': '"set number\\n"',
  };
  stubBrowser();
  await restore(released, { onWarning: expect.unreachable });
  expect(stored()).toMatchObject(settings);

  const backup = await createBackup({ onWarning: expect.unreachable });
  stubBrowser();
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
  stubBrowser();
  await restore(await packBackup({ ...backup, sandboxes }));
  expect(await markers()).toEqual(Array(100).fill('main'));
}, 60_000);

test('programs follow their lesson if another source has its ID here', async () => {
  const importFrom = (name: string) =>
    localStorage.setItem('drydock/lessons-brought', JSON.stringify({ name, texts: { 'a/lesson.md': name } }));
  importFrom('theirs');
  localStorage.setItem('drydock/lesson-files', '{"operator.ts":"~a"}');
  const program = { type: 'file', mode: 0o644, mtime: 1, content: Uint8Array.of(65) } as const;
  const entries = [`${home}/operator.ts`, `${lessonStash}/~a/scheduler.ts`].map((path) => ({ ...program, path }));
  await withSandboxFiles({ id: 'drydock' }, (tree) => importEntries(tree, entries));
  const [backup, sandbox] = [(await createBackup()).file, await exportSandbox('drydock')];
  const moved = { versions: [{ lesson: qualifiedId('~a', 'theirs') }] };
  for (const open of [() => importSandbox(sandbox, { title: 'File' }), () => restore(backup)]) {
    stubBrowser();
    importFrom('mine');
    await open();
    expect(await programsData.export()).toMatchObject([moved, moved]);
  }
  expect(await restore(backup)).toEqual(nothing);
});

test("a lesson's state follows it if another lesson has its source and ID here", async () => {
  const importTitled = (title: string) =>
    localStorage.setItem(
      'drydock/lessons-brought',
      JSON.stringify({ name: 'week.zip', texts: { 'a/lesson.md': `title: ${title}` } }),
    );
  importTitled('Week 1');
  localStorage.setItem('drydock/lesson-state/~a/week.zip', '{"started":true}');
  const [backup, sandbox] = [(await createBackup()).file, await exportSandbox('drydock')];
  const restoreFirst = async () => (await restore(backup)).added[0]!;
  for (const open of [() => importSandbox(sandbox, { title: 'File' }), restoreFirst]) {
    stubBrowser();
    importTitled('Week 2');
    const keys = Object.keys(await settingsOf((await open()).id));
    expect(keys.filter((key) => key.includes('/~a/'))).toEqual(['drydock/lesson-state/~a/week.zip (version 2)']);
  }
  expect(await restore(backup)).toEqual(nothing);
});

test('a disposable sandbox that stands in for a restored one is kept', async () => {
  expect(await restore(file)).toEqual(nothing);
  expect(requireSandbox('separate-exam').disposable).toBeUndefined();
});

test('a backup that the browser cannot read is not called something else', async () => {
  const error = new DOMException('the file has changed', 'NotReadableError');
  vi.spyOn(Blob.prototype, 'text').mockRejectedValueOnce(error);
  await expect(openBackup(file)).rejects.toBe(error);
});

test('unreadable imported lessons do not keep sandboxes or progress out of a backup', async () => {
  (await openDB('drydock-learner/lessons', 2)).close();
  const backup = await openBackup((await createBackup()).file);
  expect(backup.warnings[0]).toContain('lacks your imported lessons');
  stubBrowser();
  expect((await restoreBackup(backup)).merged).toContain('lesson progress');
  expect(await markers()).toEqual(['exam', 'main']);
});

test.each([
  ['drydock/exam-results/a', null, 'did not return its value'],
  ['drydock/exam-results/a', '{"paper":', 'damaged'],
  ['drydock/lesson/pods', null, 'did not return its value'],
  ['drydock-clusters/separate-exam', null, 'did not return its value'],
  ['drydock-clusters/separate-exam', '{', 'damaged'],
  ['separate-exam/drydock/unknown', null, 'did not return its value'],
])('a backup names %s if it is listed but reads as %s', async (key, value, reason) => {
  const { getItem } = localStorage;
  localStorage.setItem(key, '{}');
  localStorage.getItem = (name) => (name === key ? value : getItem(name));
  const { warnings } = await openBackup((await createBackup()).file);
  expect(warnings).toEqual([expect.stringMatching(`${key}: .*${reason}`)]);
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
  for (let at = 0; at < bytes.length; at += at < 100 ? 1 : 37)
    for (const damaged of [bytes.slice(0, at), bytes.with(at, bytes[at]! ^ 1)])
      await expect(restore(new Blob([damaged]))).rejects.toThrow(/truncated or damaged|not a Drydock backup/);
  await expect(restore(new Blob(['DrydockBackup 2 \n']))).rejects.toThrow('newer version');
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
  await collectLeftovers(0);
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
      injected.inject();
      await collectLeftovers(0);
      // Most faults leave no trace, and one retry from that state stands for them all.
      if (at > 0 && deepEqual([stored(), await indexedDB.databases()], [before, databases])) {
        expect(await markers(), `operation ${at}`).toEqual(['own']);
        expect(reached).toBe(true);
        continue;
      }
      await restore(file);
      expect(await markers(), `operation ${at}`).toEqual(['exam', 'main', 'own']);
      expect(stored()).toMatchObject({ ...before, 'drydock/lesson/pods': expect.stringContaining('task') });
    }
  },
  120_000,
);

test('a backup needs no free space', async () => {
  faults.inject({ fault: 'full', at: 0 });
  const backup = await createBackup({ onWarning: expect.unreachable });
  stubBrowser();
  await restore(backup.file);
  expect(await markers()).toEqual(['exam', 'main']);
});

test('unreadable sandboxes are named, keep their files and do not block the rest', async () => {
  await createSandbox({ title: 'Never started' });
  const invalid = await createSandbox({ title: 'Invalid' });
  localStorage.setItem(`${invalid.id}/drydock/config`, '{"kind":"Other"}');
  localStorage.setItem('drydock/etcd', '{}');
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
  stubBrowser();
  const onWarning = vi.fn();
  const { added } = await restoreBackup(backup, { onWarning });
  expect(added.map(({ title }) => title)).toEqual(['My sandbox', 'Never started', 'lesson (without objects)']);
  expect(onWarning.mock.calls).toEqual([[expect.stringContaining('“Invalid” was not restored')]]);
  expect(await markerOf(added[0]!), 'the objects from before the move').toBe('main');
  expect(await withSandboxFiles(added[2]!, (tree) => tree.readFile('/home/you/a.txt'))).toHaveLength('exam'.length);
  expect((await restoreBackup(backup)).added).toEqual([]);
}, 20_000);

test('a backup neither holds nor grants access to the local server', async () => {
  expect(await file.text()).not.toContain('server key');
  const backup = await openBackup(file);
  const keys = ['bridge', 'board', 'docker', 'docker/cluster', 'etcd', 'hosts/x', 'arriving'].map(
    (name) => `drydock/${name}`,
  );
  const settings = Object.fromEntries([...keys, 'drydock-clusters/x'].map((key) => [key, 'edited']));
  const sandboxes = backup.sandboxes.map((each) => ({ ...each, settings, entry: { ...each.entry, isolated: false } }));
  stubBrowser();
  const { added } = await restore(await packBackup({ ...backup, sandboxes, learner: { preferences: settings } }));
  expect(JSON.stringify(stored())).not.toContain('edited');
  expect(added.map(({ isolated }) => isolated)).toEqual([false, true]);
});
