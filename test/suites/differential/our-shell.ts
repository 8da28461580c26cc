// Runs a script in the terminal's shell, with an empty home directory.

import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { memoryFiles } from '../../../src/base/files/memory-files.ts';
import { home } from '../../../src/base/files/path.ts';
import type { Headless } from '../../../src/cli/bridge/headless/headless.ts';
import { runShell } from '../../../src/shell/run-shell.ts';
import { createKubeconfig } from '../../../src/tools/kubectl/index.ts';
import { exitLogPath } from './exit-codes.ts';
import { describeFile, type Outcome, scriptPath, timeout } from './outcome.ts';

export async function runOurs(script: string, cluster?: Headless): Promise<Outcome> {
  const files = memoryFiles({ [scriptPath]: script, [exitLogPath]: '' });
  const clock = new ScaledClock();
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  const hangup = new AbortController();
  const code = await runShell(`bash ${scriptPath} < /dev/null`, {
    fetch: (path, init) => cluster?.fetch(path, init) ?? Promise.reject(new Error('no cluster')),
    config: createKubeconfig(cluster && { context: 'drydock', server: cluster.url }),
    stdout: (data) => stdout.push(Buffer.from(data)),
    stderr: (data) => stderr.push(Buffer.from(data)),
    signal: AbortSignal.timeout(timeout),
    hangup: hangup.signal,
    recentWrites: [],
    files,
    clock,
  }).finally(() => {
    hangup.abort();
    clock.close();
  });
  const entries = (await files.readdir(home, { recursive: true })).map(async ({ name, type, mode }) => {
    if (type === 'directory') return describeFile(name, mode);
    return describeFile(name, mode, await (type === 'file' ? files.readFile(name) : files.readlink(name)));
  });
  const text = (chunks: Buffer[]) => Buffer.concat(chunks).toString();
  const exitLog = new TextDecoder().decode(await files.read(exitLogPath));
  return { code, exitLog, stdout: text(stdout), stderr: text(stderr), files: await Promise.all(entries) };
}
