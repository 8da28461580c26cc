import { expect, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { Shell } from '../../shell/shell.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import { isTemplate } from '../../tools/manifests/limits.ts';
import { parseManifests } from '../../tools/manifests/parse.ts';
import { toolOf } from '../../tools/manifests/schema/tool-schemas.ts';
import { kustomizeRole } from '../../tools/manifests/validation/kustomize-patches.ts';
import { EditSession } from '../state/editor/edit-session.svelte.ts';
import { EditorFiles } from '../state/files/files.svelte.ts';
import { languageOf } from './monaco/language.ts';

function terminal() {
  const files = new EditorFiles({ tree: new FileTree(), isNew: false });
  files.put('a', 'old\n');
  const sessions: EditSession[] = [];
  const run = (line: string) =>
    new Shell().run(line, {
      fetch: async () => Response.json({}),
      files: files.forKubectl(),
      clock: new ScaledClock(),
      config: createKubeconfig(),
      stdin: new ReadableStream(),
      tty: { columns: 80, rows: 24, onResize: () => () => {} },
      stdout() {},
      stderr() {},
      edit(...request) {
        sessions.unshift(new EditSession(files, ...request));
        return sessions[0]!.result;
      },
    });
  async function edit(line: string, typed?: string) {
    const code = run(line);
    const session = await vi.waitUntil(() => sessions.pop(), 30_000);
    if (typed) files.typed(session.name, typed);
    session.updateSwap();
    return { code, session };
  }
  return { files, run, edit };
}

test(':q refuses to lose changes, and :q! creates no file', async () => {
  const { files, edit } = terminal();
  const { code, session } = await edit('sudo vi +3 new', 'text');
  session.quit();
  expect(session.message?.text).toMatch(/^E37/);
  session.quit(true);
  expect([await code, files.names, session.startup]).toEqual([0, ['a'], ['3']]);
});

test(':cq fails, and keeps what :w wrote', async () => {
  const { files, edit } = terminal();
  const { code, session } = await edit('vim a', 'new');
  expect(files.get('a')?.text).toBe('old\n');
  await session.write();
  files.typed(session.name, 'newer');
  session.quitWithError();
  expect([await code, files.get('a')?.text]).toEqual([1, 'new\n']);
});

test.each([
  ['vi b', 'a', 'E13'],
  ['vi b', 'a/b', 'E212'],
  ['vi b', 'new/b', 'mkdir -p new'],
  ['vi', '', 'E32'],
  ['vi -R a', '', 'E45'],
])('%s, then :wq %s gives %s and keeps the buffer', async (line, name, error) => {
  const { files, edit } = terminal();
  const { code, session } = await edit(line, 'new');
  await session.write({ name, quit: true });
  expect(session.message?.text).toContain(error);
  await session.write({ name: 'copy', quit: true });
  expect([await code, files.get('a')?.text, files.get('copy')?.text]).toEqual([0, 'old\n', 'new\n']);
});

test('warns once before overwriting a file that has changed', async () => {
  const { files, edit } = terminal();
  const { session } = await edit('vi a', 'mine');
  files.put('a', 'theirs');
  await session.save();
  expect(files.get('a')?.text).toBe('theirs');
  await session.save();
  expect(files.get('a')?.text).toBe('mine\n');
});

test('interrupted changes can be recovered, even after another edit', async () => {
  const { files, edit } = terminal();
  (await edit('vi a', 'first')).session.interrupt();
  (await edit('vi a', 'second')).session.cancel();
  const { session } = await edit('vi ./a');
  session.recover();
  await session.save();
  expect([files.names, files.get('a')?.text]).toEqual([['a'], 'first\n']);
});

test('kubectl edit gets the text of the last :w', async () => {
  const { files } = terminal();
  const session = new EditSession(files, 'live', 'kubectl-edit-pod-a.yaml');
  files.typed(session.name, 'written');
  await session.write();
  files.typed(session.name, 'discarded');
  session.quit(true);
  expect(await session.result).toBe('written');
});

test.each(['bash -c "vi b"', 'echo vi b > s; sh s', 'echo | vi b', 'vi b & wait', 'nano b'])(
  '%s does not wait',
  async (line) => {
    const { files, run } = terminal();
    expect([await run(line), files.openName]).toEqual([0, 'b']);
  },
);

test('the buffer stays open when :w creates a manifest', async () => {
  const { files, edit } = terminal();
  const { code, session } = await edit('vi new.yaml', 'a: 1');
  await session.write();
  expect(files.openName).toBe(session.name);
  session.quit();
  expect([await code, files.openName]).toEqual([0, 'new.yaml']);
});

test('a buffer has the type and the role of its file', async () => {
  const { edit } = terminal();
  const buffer = async (name: string) => (await edit(`vi app/${name}`)).session.name;
  const project = [parseManifests('app/kustomization.yaml', 'patches: [{path: p.yaml}]')];
  expect(toolOf(await buffer('Chart.yaml'))).toBe('Chart');
  expect(languageOf(await buffer('Dockerfile'), '').id).toBe('dockerfile');
  expect(isTemplate(await buffer('templates/t.yaml'), '{{ . }}')).toBe(true);
  expect(kustomizeRole(await buffer('p.yaml'), project)).toBe('patch');
});

test('commands do not list buffers', async () => {
  const { run, edit } = terminal();
  await edit('vi b.yaml');
  expect(await run('test "$(echo *)" = a')).toBe(0);
});

test('files with similar paths have separate swap files', async () => {
  const { edit } = terminal();
  (await edit('vi x/y+z', 'text')).session.interrupt();
  expect((await edit('vi x+y/z')).session.recoverable).toBeUndefined();
});

test('each interrupted edit is offered, newest first', async () => {
  const { edit } = terminal();
  for (const text of ['first', 'second']) (await edit('vi a', text)).session.interrupt();
  for (const text of ['second', 'first']) {
    const { session } = await edit('vi a');
    session.recover();
    expect(session.text).toBe(text);
    session.cancel();
  }
});

test("the swap file survives the removal of the buffer's file", async () => {
  const { files, edit } = terminal();
  const { session } = await edit('vi a', 'mine');
  await files.forKubectl().remove(session.name);
  expect(files.get(session.interrupt() ?? '')?.text).toBe('mine');
});

test('kubectl edit keeps its swap file after :w', async () => {
  const { files } = terminal();
  const session = new EditSession(files, 'live', 'kubectl-edit-pod-a.yaml');
  files.typed(session.name, 'written');
  await session.write();
  expect(files.get(session.interrupt() ?? '')?.text).toBe('written');
});
