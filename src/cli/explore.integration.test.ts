// `drydock explore`, as a checkout runs it. The terminal's tests have the cases that the two commands share.

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { exampleFiles, exampleToken } from '../experiments/explore/testing/manual-example.ts';

vi.setConfig({ testTimeout: 240_000 });

const cwd = mkdtempSync(join(tmpdir(), 'drydock-explore-'));
afterAll(() => rmSync(cwd, { recursive: true }));

// As Windows PowerShell saves them.
for (const [name, text] of Object.entries(exampleFiles))
  writeFileSync(join(cwd, name), `\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

function drydock(args: string[], input = '') {
  return new Promise<{ code: number | null; stdout: string; stderr: string }>((done) => {
    const words = [resolve('scripts/drydock.mjs'), 'explore', ...args];
    const child = execFile(process.execPath, words, { cwd }, (_, stdout, stderr) =>
      done({ code: child.exitCode, stdout, stderr }),
    );
    child.stdin!.end(input);
  });
}

test("two threads find the manual's failure, in files from Windows and a pipe", async () => {
  const args = ['backup.ts', '-f', 'config.yaml', '-f', '-', '--faults=1', '--threads=2', '--budget=1h', '-o', 'json'];
  const { code, stdout, stderr } = await drydock(args, exampleFiles['config.yaml']);
  expect(stderr).toBe('Trying every schedule with up to 1 fault, within a budget of 3600 s.\n');
  expect(JSON.parse(stdout)).toMatchObject({
    changes: ['apply config.yaml', 'apply standard input'],
    failure: { token: exampleToken, faults: [{ kind: 'crash', line: 10 }] },
  });
  expect(code).toBe(1);
});

test.each([
  [['backup.ts', '-f', 'config.yaml', '--threads=0'], '--threads must be a whole number'],
  [['backup.ts', '-f', 'https://example.test/a.yaml'], '-f does not download'],
  [['backup.ts', '-f', 'config.yaml', '--delete=widget\x1b/web'], 'resource type "widget "'],
])('exits with 2 and one line for %j', async (args, message) => {
  const { code, stdout, stderr } = await drydock(args);
  expect(stderr).toContain(message);
  expect(stderr).toMatch(/^drydock explore: \P{Cc}+\n$/u);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});
