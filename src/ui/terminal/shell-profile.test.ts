import { afterEach, beforeEach, expect, test } from 'vitest';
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

function enter(id: string) {
  writeEntry({ id, title: id, created: 0, opened: 0 });
  redirectTo(id);
}

beforeEach(() => void stubBrowser());
afterEach(returnHome);

test("the history of an earlier release follows the learner, and a sandbox's file gets only its own commands", () => {
  enter('sandbox-home');
  writeStored('history', ['old']);
  expect(loadHistory()).toEqual(['old']);
  enter('sandbox-lesson');
  recordCommand('new');
  recordCommand('new');
  expect([loadHistory(), readStored('history', [])]).toEqual([['old', 'new'], ['new']]);
  enter('sandbox-received');
  writeStored('history', ['theirs']);
  expect(loadHistory()).toEqual(['theirs', 'old', 'new']);
  enter('sandbox-home');
  expect(loadHistory()).toEqual(['old', 'new']);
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
  expect(await inNewTerminal('alias')).toBe("alias kept='get pods'\n");
  await inNewTerminal('unalias -a');
  expect(await inNewTerminal('alias')).toBe('');
  clock.close();
});
