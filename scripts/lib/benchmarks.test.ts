import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { benchmarks, runBenchmark } from './benchmarks.ts';
import { root } from './run.mjs';

afterEach(() => vi.restoreAllMocks());

test('every listed benchmark has a file', () => {
  const missing = [...benchmarks.keys()].filter((name) => !existsSync(join(root, 'test', 'bench', `${name}.ts`)));
  expect(missing).toEqual([]);
});

test('lists the benchmarks when none is named', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  expect(await runBenchmark([])).toBe(0);
  expect(log).toHaveBeenCalledWith(expect.stringMatching(/^ +etcd +Throughput/m));
});

test.each(['etdc', 'median'])('lists the benchmarks and fails for the unknown name %s', async (name) => {
  const error = vi.spyOn(console, 'error').mockImplementation(() => {});
  expect(await runBenchmark([name])).toBe(2);
  expect(error).toHaveBeenCalledWith(expect.stringMatching(/^Unknown benchmark.* etcd /s));
});

test('passes the arguments unchanged, and returns the exit code', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'drydock bench-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const source = `
    import { writeFileSync } from 'node:fs';
    const args: string[] = process.argv.slice(3);
    writeFileSync(process.argv[2], JSON.stringify(args));
    process.exitCode = 7;`;
  writeFileSync(join(folder, 'e2e.ts'), source);
  const output = join(folder, 'args.json');
  const args = ['--help', 'two words', '"a" & $b', ''];

  expect(await runBenchmark(['e2e', output, ...args], folder)).toBe(7);
  expect(JSON.parse(readFileSync(output, 'utf8'))).toEqual(args);
});
