// Compares the output and exit codes of our shell and real bash on test/fixtures/corpus/scripts.txt.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { memoryFiles } from '../../../src/base/files/memory-files.ts';
import { openShell } from '../../../src/shell/index.ts';
import { createKubeconfig } from '../../../src/tools/kubectl/index.ts';

const scripts = readFileSync(new URL('../../fixtures/corpus/scripts.txt', import.meta.url), 'utf8')
  .split(/^%%\n/m)
  .filter((script) => script.trim() !== '');

interface ShellResult {
  out: string;
  err: string;
  code: number | null;
}

/** Errors begin with the script's name, and bash's with the line too. */
const bare = (text: string, script: string): string =>
  text.replaceAll(`${script}: `, '').replace(/^(bash: )?(line \d+: )?/gm, '');

function real(script: string): ShellResult {
  const home = mkdtempSync(join(tmpdir(), 'drydock-bash-'));
  const file = join(home, '.script');
  try {
    writeFileSync(file, script);
    const { stdout, stderr, status } = spawnSync('bash', [file], {
      cwd: home,
      env: { HOME: home, PATH: '/usr/bin:/bin', LC_ALL: 'C.UTF-8' },
      input: '',
      encoding: 'utf8',
    });
    const moved = (text: string) => text.replaceAll(home, '/home/you');
    return { out: moved(stdout), err: bare(moved(stderr), '/home/you/.script'), code: status };
  } finally {
    rmSync(home, { recursive: true });
  }
}

async function ours(script: string): Promise<ShellResult> {
  const { shell } = await openShell();
  const output = { out: '', err: '' };
  const into = (stream: 'out' | 'err') => (data: string | Uint8Array) => {
    output[stream] += typeof data === 'string' ? data : new TextDecoder().decode(data);
  };
  const code = await shell.run('bash ~/.script < /dev/null', {
    fetch: () => Promise.reject(new Error('no cluster')),
    files: memoryFiles({ '.script': script }),
    config: createKubeconfig(),
    clock: {
      now: Date.now,
      after: (milliseconds, callback) => {
        const timer = setTimeout(callback, milliseconds);
        return () => clearTimeout(timer);
      },
    },
    stdout: into('out'),
    stderr: into('err'),
  });
  return { out: output.out, err: bare(output.err, '/home/you/.script'), code };
}

test.each(scripts.map((script, i) => ({ script, number: i + 1 })))('$number: $script', async ({ script }) => {
  expect(await ours(script)).toEqual(real(script));
});
