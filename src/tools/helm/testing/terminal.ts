// Our Helm in a shell with in-memory files, and real Helm to compare it with.

import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { condaProgram } from '../../../kubernetes/api/testing/conda.ts';
import type { ShellIo } from '../../../shell/command.ts';
import { Shell } from '../../../shell/shell.ts';
import { createKubeconfig } from '../../kubectl/kubeconfig.ts';

export interface Result {
  code: number;
  stdout: string;
  stderr: string;
}

export function openTerminal(initial: Record<string, string | Uint8Array> = {}, overrides: Partial<ShellIo> = {}) {
  const files = new TextFiles(initial);
  const shell = new Shell();
  const io: Omit<ShellIo, 'stdout' | 'stderr'> = {
    fetch: () => Promise.reject(new Error('no cluster')),
    files: files.io,
    clock: new ScaledClock(),
    config: createKubeconfig(),
    ...overrides,
  };
  async function run(line: string, signal?: AbortSignal): Promise<Result> {
    const result = { code: 0, stdout: '', stderr: '' };
    const into = (stream: 'stdout' | 'stderr') => (data: string | Uint8Array) => {
      result[stream] += Buffer.from(data).toString();
    };
    result.code = await shell.run(line, { ...io, signal, stdout: into('stdout'), stderr: into('stderr') });
    return result;
  }
  return { files, run, ok: async (line: string) => outputOf(await run(line)) };
}

export function outputOf({ code, stdout, stderr }: Result): string {
  if (code !== 0) throw new Error(`exit code ${code}: ${stderr}`);
  return stdout;
}

export function readTree(directory: string): Record<string, Uint8Array> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.isFile());
  return Object.fromEntries(files.map((name) => [name.replaceAll(sep, '/'), readFileSync(join(directory, name))]));
}

export const findHelm = () => condaProgram('helm', 'kubernetes-helm', '4.2.0');

/** `directory` is also its home, so it sees neither the user's clusters nor their repositories. */
export function runRealHelm(binary: string, args: string[], directory: string): Promise<Result> {
  const env = { HOME: directory, KUBECONFIG: join(directory, 'kubeconfig'), TZ: 'UTC' };
  return new Promise((resolve) => {
    execFile(binary, args, { cwd: directory, env, maxBuffer: 2 ** 28 }, (error, stdout, stderr) =>
      resolve({ code: error ? 1 : 0, stdout, stderr }),
    );
  });
}
