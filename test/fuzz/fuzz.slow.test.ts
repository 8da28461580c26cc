// A few fixed seeds of every fuzz target. `npm run fuzz` runs more.

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { root } from '../../scripts/lib/run.mjs';
import { fuzz } from './supervise.ts';
import { targetNames } from './target-names.ts';

const seeds = 40;

// The caps apply to a whole process, so the targets run in one of their own.
test('no parser fails on the first seeds', { timeout: 600_000 }, () => {
  const args = ['test/fuzz/run.ts', `--seeds=${seeds}`];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
  const summaries = targetNames.map((name) => expect.stringMatching(`^${name}: [1-9]\\d* accepted, .* 0 failed$`));
  expect(stdout.trimEnd().split('\n'), stderr).toEqual(summaries);
});

test('the fuzzer reports each kind of fault, and continues after it', { timeout: 120_000 }, async () => {
  const target = new URL('faulty-target.ts', import.meta.url).href;
  const caps = { cpuSeconds: 2, heapMegabytes: 64, residentMegabytes: 400 };
  const { accepted, refused, failures } = await fuzz({ target, from: 1, to: 10 }, caps);
  expect({ accepted, refused }).toEqual({ accepted: 2, refused: 1 });
  expect(failures.map(({ seed, reason }) => `${seed}: ${reason}`)).toEqual([
    expect.stringContaining('3: RangeError: Maximum call stack'),
    expect.stringContaining('4: Error: wrapped'),
    '5: never finished',
    '6: took over 2 s of CPU time',
    '7: used over 400 MB of memory',
    expect.stringMatching(/^8: .*out of memory/),
  ]);
});
