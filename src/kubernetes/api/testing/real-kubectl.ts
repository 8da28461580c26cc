// The real kubectl, an oracle for tests: the machine's own, or conda-forge's.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { condaProgram, type Found } from './conda.ts';

/** The kubectl on the path, with its minor version. */
function kubectlOnPath(): { path: string; minor: number } | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter(isAbsolute);
  const path = folders.map((at) => join(at, 'kubectl')).find((at) => existsSync(at));
  if (!path) return undefined;
  try {
    const output = execFileSync(path, ['version', '--client'], { stdio: ['ignore', 'pipe', 'ignore'] });
    return { path, minor: Number(/Client Version: v1\.(\d+)/.exec(output.toString())?.[1] ?? 0) };
  } catch {
    return undefined;
  }
}

const install = () => condaProgram('kubectl', 'kubernetes-client', '1.34.3');

/** Path of a kubectl 1.30 or newer, or the reason that it is unavailable. */
export function findKubectl(): Found {
  const installed = kubectlOnPath();
  return installed && installed.minor >= 30 ? { path: installed.path } : install();
}

/** Finds kubectl 1.34, for tests that compare exact output, which differs between versions. */
export function findKubectl134(): Found {
  const installed = kubectlOnPath();
  return installed?.minor === 34 ? { path: installed.path } : install();
}
