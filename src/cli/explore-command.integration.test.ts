import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needsPosix } from '../base/lib/testing/posix.ts';

// The first test may have to bundle the command.
vi.setConfig({ testTimeout: 300_000 });

const configMap = '{ apiVersion: v1, kind: ConfigMap, metadata: { name: web } }';
const node = (script: string) => [process.execPath, '--eval', script];

/** `leftovers` are the temporary files that remain after the exit. */
function explore(...args: string[]) {
  const temporary = mkdtempSync(join(tmpdir(), 'drydock-command-'));
  const child = spawn(process.execPath, [resolve('scripts/drydock.mjs'), 'explore', '-f', '-', ...args], {
    env: { ...process.env, TMPDIR: temporary, TEMP: temporary },
  });
  child.stdin.end(configMap);
  onTestFinished(() => {
    child.kill('SIGKILL');
    rmSync(temporary, { recursive: true });
  });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk) => (output[name] += chunk));
  const result = once(child, 'close').then(([code]) => ({ code, ...output, leftovers: readdirSync(temporary) }));
  return { child, result };
}

test('a failure is reported with the log of the command', async () => {
  const command = [process.execPath, resolve('src/cli/bridge/explore/testing/controller.ts'), '--strict'];
  const { code, stdout, leftovers } = await explore('--quiet-period=500ms', '--threads=2', '--', ...command).result;
  expect({ code, leftovers }).toEqual({ code: 1, leftovers: [] });
  expect(stdout).toContain('It cannot continue: it exits with code 1 after every restart.');
  expect(stdout).toMatch(/\(fault: crashes after its creation of Secret\/web\)\n.*\(replica-1 starts\)\n.*create: 409/);
});

test('a command that cannot start is bad input, with its output as text', async () => {
  const [missing, failing] = await Promise.all([
    explore('--', 'no-such-command').result,
    explore('--', ...node('console.error("no \\x1b[2Jconfig"); process.exit(3)')).result,
  ]);
  expect(missing).toMatchObject({ code: 2, stderr: 'drydock explore: no-such-command: command not found\n' });
  expect(failing).toEqual({
    code: 2,
    stdout: '',
    stderr:
      'drydock explore: the command exits with code 3 before it sends any request\nIts last output:\n  no  [2Jconfig\n',
    leftovers: [],
  });
});

test.each([
  [['--'], 'missing command after --'],
  [['program.ts', '--', 'python3'], 'unexpected argument "program.ts"'],
  [['--quiet-period=0', '--', 'python3'], '--quiet-period must be at least 200ms, not 0'],
  [['--quiet-period=1s', 'program.ts'], '--quiet-period is only for a command'],
])('%j is bad usage', async (args, message) => {
  expect(await explore(...args).result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

for (const signal of ['SIGINT', 'SIGKILL'] as const)
  needsPosix('signals').test(`${signal} leaves no child of the command running`, async () => {
    await using server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    // The connection lasts as long as the process.
    const script = `require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1')`;
    const { child, result } = explore('--', 'sh', '-c', '"$@" & wait', 'sh', ...node(script));
    const [socket] = await once(server, 'connection');
    const closed = once(socket.resume(), 'close');
    child.kill(signal);
    await closed;
    const { leftovers } = await result;
    expect(child.signalCode).toBe(signal);
    if (signal === 'SIGINT') expect(leftovers).toEqual([]);
  });
