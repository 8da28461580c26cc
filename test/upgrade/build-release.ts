// Builds an earlier release from Git history, once.

import { cpSync, existsSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cacheDirectory } from '../../scripts/lib/browsers.ts';
import { must } from '../../scripts/lib/run.mjs';

const lockedPackages = (checkout: string): Record<string, { version?: string }> =>
  JSON.parse(readFileSync(join(checkout, 'package-lock.json'), 'utf8')).packages;

function hasPackagesOf(checkout: string): boolean {
  const installed = lockedPackages('.');
  return Object.entries(lockedPackages(checkout)).every(
    ([path, { version }]) => path === '' || installed[path]?.version === version,
  );
}

/** Returns the folder of the built page. */
export async function buildRelease(release: string, currentBuild: string): Promise<string> {
  const built = join(cacheDirectory, `release-${release}`);
  if (existsSync(built)) return built;
  const cwd = `${built}-source`;
  rmSync(cwd, { recursive: true, force: true });
  await must('git', ['clone', '--quiet', '--shared', '--no-checkout', '.', cwd]);
  await must('git', ['checkout', '--quiet', release], { cwd });
  if (hasPackagesOf(cwd)) symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'), 'junction');
  else await must('npm', ['ci', '--ignore-scripts'], { cwd });
  // The release rebuilds these only if they differ from its own.
  for (const images of ['node', 'images'])
    cpSync(join(currentBuild, images), join(cwd, 'public', images), { recursive: true });
  await must('npm', ['run', 'image', '--', '--ready'], { cwd });
  await must('npm', ['run', 'build', '--', '--logLevel=warn'], { cwd });
  renameSync(join(cwd, 'dist'), built);
  rmSync(cwd, { recursive: true });
  return built;
}
