// Installs conda-forge programs for tests with micromamba, each once, in its own folder in the user's cache.

import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { lockFolder } from '../../../base/lib/testing/lock-folder.ts';

export type Found = { path: string; missing?: undefined } | { path?: undefined; missing: string };

function make(folder: string, binary: string, ...spec: string[]): void {
  const unlock = lockFolder(folder);
  const work = `${folder}.${process.pid}`;
  try {
    if (existsSync(binary)) return;
    const args = ['create', '-y', '-q', '-p', work, '-c', 'conda-forge', ...spec];
    execFileSync('micromamba', args, { stdio: ['ignore', 'ignore', 'pipe'], timeout: 600_000 });
    // The rename makes the installation atomic.
    renameSync(work, folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
    unlock();
  }
}

function unavailable(name: string, error: unknown): Found {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return { missing: `neither ${name} nor micromamba is installed` };
  return { missing: `micromamba could not install ${name}: ${message.split('\n', 2).join(' ')}` };
}

/**
 * The path of a package's program, installed on first use, or the reason that it is unavailable.
 * A name that ends in `.exe` selects the package for Windows. `libraries` are further packages, as NAME=VERSION.
 */
export function condaProgram(name: string, packageName: string, version: string, ...libraries: string[]): Found {
  const cache = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache');
  const folder = join(cache, 'drydock', [`${name}-${version}`, ...libraries].join('-').replaceAll('=', '-'));
  const forWindows = name.endsWith('.exe');
  const path = join(folder, forWindows ? '' : 'bin', name);
  try {
    if (!existsSync(path))
      make(folder, path, `${packageName}=${version}`, ...libraries, ...(forWindows ? ['--platform=win-64'] : []));
    return { path };
  } catch (error) {
    return unavailable(name, error);
  }
}
