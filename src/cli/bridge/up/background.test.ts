import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import { buildOf, findRunning, spawnBackground, stopRunning } from './background.ts';
import { lockUpFiles } from './lock.ts';
import { type Launch, UpRun } from './run.ts';
import { UpFiles } from './state.ts';

function newFiles(): { state: string; files: UpFiles } {
  const state = mkdtempSync(join(tmpdir(), 'up-background-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  return { state, files: new UpFiles(state) };
}

/** A process that has the lock, and its own temporary folder. */
async function startHolder(state: string) {
  const script = `
    const { lockUpFiles } = await import(${JSON.stringify(import.meta.resolve('./lock.ts'))});
    const { UpFiles } = await import(${JSON.stringify(import.meta.resolve('./state.ts'))});
    const files = new UpFiles(${JSON.stringify(state)});
    globalThis.release = lockUpFiles(files);
    files.writeRunning({ pid: process.pid, phase: 'ready' });
    console.log('held');
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], { env: { TMPDIR: state } });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child.stdout, 'data');
  return child;
}

test('a build is told by its code, not by its date', () => {
  const entry = pathToFileURL(join(newFiles().state, 'drydock.mjs'));
  writeFileSync(entry, 'first');
  const first = buildOf(entry);
  utimesSync(entry, 1, 1);
  expect(buildOf(entry)).toBe(first);
  writeFileSync(entry, 'second');
  expect(buildOf(entry)).not.toBe(first);
});

test('finds the running process, and none after it was killed', async () => {
  const { state, files } = newFiles();
  const child = await startHolder(state);
  expect(await findRunning(files, vi.fn())).toEqual({ pid: child.pid, phase: 'ready' });
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(await findRunning(files, vi.fn())).toBeUndefined();
  expect(files.readRunning()).toBeUndefined();
});

test('stops the process, and keeps the lock', async () => {
  const { state, files } = newFiles();
  const child = await startHolder(state);
  const onSignal = vi.fn();
  const release = await stopRunning(files, 'SIGTERM', { onWait: vi.fn(), onSignal });
  expect(onSignal.mock.calls).toEqual([[child.pid]]);
  expect(lockUpFiles(files)).toBeUndefined();
  release();
});

test('never signals the process ID that a crash has left', async () => {
  const { files } = newFiles();
  files.writeRunning({ pid: process.pid, build: '', isForeground: false, phase: 'ready' });
  const onSignal = vi.fn();
  (await stopRunning(files, 'SIGTERM', { onWait: vi.fn(), onSignal }))();
  expect(onSignal).not.toHaveBeenCalled();
});

test('waits for another command that has the lock', async () => {
  const { files } = newFiles();
  const release = lockUpFiles(files)!;
  expect(await findRunning(files, release)).toBeUndefined();
});

test('names a lock file that it cannot use', () => {
  const { files } = newFiles();
  writeFileSync(files.lock, 'damaged');
  expect(() => lockUpFiles(files)).toThrow(files.lock);
});

test('the process finds a state directory that is given as a relative path', async () => {
  const { state, files } = newFiles();
  vi.stubEnv('XDG_STATE_HOME', relative('.', state));
  onTestFinished(() => void vi.unstubAllEnvs());
  const entry = join(state, 'entry.mjs');
  writeFileSync(entry, 'console.log(process.env.XDG_STATE_HOME)');
  await once(spawnBackground(files, pathToFileURL(entry), {} as Launch).child, 'exit');
  expect(readFileSync(files.log, 'utf8')).toBe(`${state}\n`);
});

test('a new cluster does not replace one that was created after its plan', () => {
  const { files } = newFiles();
  files.writeCluster({ id: '0123456789ab', socketPath: '/engine', port: 4173 });
  expect(() => new UpRun(files, { id: 'ba9876543210', isNew: true } as Launch, vi.fn())).toThrow('in the meantime');
});
