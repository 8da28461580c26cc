import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { redirectTo, writeEntry } from '../../cluster/storage/sandboxes/list.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { returnHome } from '../../cluster/storage/testing/return-home.ts';
import { ScaledClock } from '../../env/scaled-clock.ts';
import { memoryFiles } from '../../files/memory-files.ts';
import { createKubeconfig } from '../../kubectl/kubeconfig.ts';
import { Shell } from '../../shell/shell.ts';
import { collect } from '../state/kubectl.ts';
import { readStored, writeStored } from '../state/local-storage.ts';
import { loadHistory, recordCommand, typedAliases } from './shell-profile.ts';

function enter(id: string, foreign = false) {
  writeEntry({ id, title: id, created: 0, opened: 0, foreign });
  redirectTo(id);
}

beforeEach(() => void stubBrowser());
afterEach(returnHome);

test('the history of an earlier release follows the learner', () => {
  enter('sandbox-home');
  writeStored('history', ['old']);
  expect(loadHistory()).toEqual(['old']);
  enter('sandbox-lesson');
  recordCommand('new');
  recordCommand('new');
  expect([loadHistory(), readStored('history', [])]).toEqual([['old', 'new'], ['new']]);
  enter('sandbox-home');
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

test('the history and aliases, as 0.7 stores them, stay readable', () => {
  localStorage.setItem('drydock/shell-history', '["kubectl get pods","for n in 1 2; do\\n  echo $n\\ndone"]');
  localStorage.setItem('drydock/shell-aliases', '{"kgp":"kubectl get pods","ll":"ls -l"}');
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
