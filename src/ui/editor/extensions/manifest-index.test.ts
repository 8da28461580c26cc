import { expect, onTestFinished, test, vi } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { limits } from '../../../tools/manifests/limits.ts';
import { EditorFiles } from '../../state/files/files.svelte.ts';
import { ManifestIndex } from './manifest-index.svelte.ts';

const pod = 'apiVersion: v1\nkind: Pod\n';

function setUp() {
  vi.useFakeTimers();
  const files = new EditorFiles({ tree: new FileTree(), isNew: false });
  const index = new ManifestIndex(files);
  onTestFinished(() => {
    index.dispose();
    vi.useRealTimers();
  });
  return { files, index };
}

test('follows edits after a pause, and leaves out templates, binary and deleted files', async () => {
  const { files, index } = setUp();
  files.put('chart/templates/pod.yaml', `${pod}a: "{{ .b }}"`);
  files.put('binary.yaml', '\0');
  files.put('old.yaml', pod);
  files.put('pod.yaml', pod);
  await vi.runAllTimersAsync();
  const before = index.open!;
  expect(index.project).toHaveLength(2);
  files.remove('old.yaml');
  for (const key of 'abcde') {
    files.typed('pod.yaml', `${pod}# ${key}`);
    await vi.advanceTimersByTimeAsync(100);
  }
  expect(index.open).toBe(before);
  expect(index.isCurrent(before)).toBe(false);
  await vi.runAllTimersAsync();
  expect(index.project).toMatchObject([{ name: 'pod.yaml', text: `${pod}# e` }]);
});

test('lists the nearest files first, so that a hint does not name one from another exercise', async () => {
  const { files, index } = setUp();
  for (const name of ['lab1/namespace.yaml', 'lab2/namespace.yaml', 'lab2/pod.yaml']) files.put(name, pod);
  await vi.runAllTimersAsync();
  expect(index.project.map(({ name }) => name)).toEqual([
    'lab2/pod.yaml',
    'lab2/namespace.yaml',
    'lab1/namespace.yaml',
  ]);
});

test('a large project keeps the files nearest to the open one', async () => {
  const { files, index } = setUp();
  for (let i = 0; i < limits.files; i++) files.put(`far/${i}.yaml`, '');
  files.put('near/a.yaml', pod);
  files.put('near/b.yaml', pod);
  await vi.runAllTimersAsync();
  expect(index.skipped).toBe(2);
  expect(index.project.flatMap(({ manifests }) => manifests)).toHaveLength(2);
});
