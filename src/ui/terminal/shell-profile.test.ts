import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { currentSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { redirectTo } from '../../cluster/storage/sandboxes/navigation.ts';
import { readStored, writeStored } from '../../cluster/storage/sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../cluster/storage/testing/entries.ts';
import { openPage } from '../../cluster/storage/testing/page.ts';
import { Shell } from '../../shell/shell.ts';
import { collect } from '../../tools/kubectl/collect.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import type { Features } from '../state/features.ts';
import { PromptShell } from './prompt-shell.ts';
import { loadHistory, recordCommand, typedAliases } from './shell-profile.ts';

function enter(id: string, foreign = false) {
  addEntry(id, { foreign });
  redirectTo(id);
}

beforeEach(() => void stubBrowser());
afterEach(unstubBrowser);

test('the history of an earlier release follows the learner', async () => {
  localStorage.setItem('drydock/history', '["old"]');
  await openPage();
  expect(loadHistory()).toEqual(['old']);
  enter('sandbox-lesson');
  recordCommand('new');
  recordCommand('new');
  expect([loadHistory(), readStored('history', [])]).toEqual([['old', 'new'], ['new']]);
  enter('drydock');
  expect(loadHistory()).toEqual(['old', 'new']);
});

test('a foreign sandbox has only its own history, and no aliases cross in either direction', () => {
  enter('sandbox-home');
  recordCommand('private');
  typedAliases.store('mine', 'ls');
  enter('sandbox-received', true);
  writeStored('history', ['theirs']);
  recordCommand('typed there');
  typedAliases.store('kubectl', 'theirs');
  expect([loadHistory(), [...typedAliases.load()]]).toEqual([['theirs', 'typed there'], []]);
  enter('sandbox-home');
  expect([loadHistory(), [...typedAliases.load()]]).toEqual([['private'], [['mine', 'ls']]]);
});

test("someone else's dotfiles are not read", async () => {
  const clock = new ScaledClock();
  const files = memoryFiles({ '.bashrc': 'echo sourced', '.vimrc': 'set nonumber' });
  const edit = vi.fn(async (text: string) => text);
  const terminal = { stdin: new ReadableStream(), tty: { columns: 80, rows: 24, onResize: () => () => {} }, edit };
  const io = { fetch, files, clock, config: createKubeconfig(), ...terminal, readsBashrc: true, ignoresDotfiles: true };
  const { stdout, stderr } = await collect((printing) => new Shell().run('vi a.txt; echo done', printing), io);
  expect([stdout, stderr]).toEqual(['done\n', expect.stringContaining('~/.bashrc: not run')]);
  expect(edit).toHaveBeenCalledWith('', expect.any(String), expect.objectContaining({ vimrc: [] }));
  clock.close();
});

test('the history and aliases, as 0.7 stores them, stay readable', async () => {
  localStorage.setItem('drydock/shell-history', '["kubectl get pods","for n in 1 2; do\\n  echo $n\\ndone"]');
  localStorage.setItem('drydock/shell-aliases', '{"kgp":"kubectl get pods","ll":"ls -l"}');
  await openPage();
  enter('sandbox-lesson');
  expect(loadHistory()).toEqual(['kubectl get pods', 'for n in 1 2; do\n  echo $n\ndone']);
  expect(Object.fromEntries(typedAliases.load())).toEqual({ kgp: 'kubectl get pods', ll: 'ls -l' });
});

test('only aliases that were typed at the prompt reach the next terminal', async () => {
  const clock = new ScaledClock();
  async function inNewTerminal(script: string, files: Record<string, string> = {}): Promise<string> {
    const io = { fetch, files: memoryFiles(files), clock, config: createKubeconfig(), readsBashrc: true, typedAliases };
    return (await collect((printing) => new Shell().run(script, printing), io)).stdout;
  }
  const files = { '.bashrc': 'alias rc=1', 'a.sh': 'alias script=1' };
  await inNewTerminal('alias kept="get pods" gone=1; unalias gone; (alias subshell=1); source a.sh; bash a.sh', files);
  expect(await inNewTerminal('alias')).toBe("alias k='kubectl'\nalias kept='get pods'\n");
  await inNewTerminal('unalias -a');
  expect(await inNewTerminal('alias')).toBe("alias k='kubectl'\n");
  clock.close();
});

/** Types a line in a new terminal, and resolves with what it printed. */
async function type(line: string): Promise<string> {
  recordCommand(line);
  const page = { commands: { loadKubectl: () => import('../../shell/index.ts') }, files: { tree: new FileTree() } };
  const shell = new PromptShell(page as unknown as Features, loadHistory());
  const clock = new ScaledClock();
  const io = { fetch, files: memoryFiles({}), clock, config: createKubeconfig() };
  const { stdout, stderr } = await collect((printing) => shell.run(line, printing), io).finally(() => clock.close());
  return stdout + stderr;
}

test.each([
  ['history', '    1  one\n    2  two\n    3  history\n'],
  ['history 2', '    2  two\n    3  history 2\n'],
  ['history 9 | head -1', '    1  one\n'],
  ['history 0', ''],
  ['history -w', ''],
  ['history x; echo $?', expect.stringMatching(/^1\n.*history: x: numeric argument required\n$/)],
  ['history 1 2', expect.stringContaining('history: too many arguments')],
  ['history -z; echo $?', expect.stringMatching(/^2\n.*-z: invalid option/)],
])('`%s` prints its part of the history, and deletes nothing', async (line, printed) => {
  for (const command of ['one', 'two']) recordCommand(command);
  expect(await type(line)).toEqual(printed);
  expect(loadHistory()).toEqual(['one', 'two', line]);
});

test("`history -c` deletes the history of this terminal and of all the learner's sandboxes", async () => {
  await openPage();
  recordCommand('export TOKEN=secret');
  enter('sandbox-lesson');
  recordCommand('ls');
  expect(await type('history -c; history')).toBe('');
  await openPage();
  expect([currentSandbox.id, loadHistory()]).toEqual(['sandbox-lesson', []]);
  enter('drydock');
  expect(loadHistory()).toEqual([]);
});

test("`history -c` in a foreign sandbox leaves the learner's history alone", async () => {
  enter('sandbox-home');
  recordCommand('mine');
  enter('sandbox-received', true);
  await type('history -c');
  expect(loadHistory()).toEqual([]);
  enter('sandbox-home');
  expect(loadHistory()).toEqual(['mine']);
});
