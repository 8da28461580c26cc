// Builds an earlier release from Git history, once.

import { existsSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cacheDirectory } from '../../../scripts/lib/browsers.ts';
import { copyTree } from '../../../scripts/lib/copy.mjs';
import { must, npm, npmInstall } from '../../../scripts/lib/run.mjs';

const lockedPackages = (checkout: string): Record<string, { version?: string }> =>
  JSON.parse(readFileSync(join(checkout, 'package-lock.json'), 'utf8')).packages;

function hasPackagesOf(checkout: string): boolean {
  const installed = lockedPackages('.');
  return Object.entries(lockedPackages(checkout)).every(
    ([path, { version }]) => path === '' || installed[path]?.version === version,
  );
}

/** The `drydock` command of a build that has the layout of the package. */
export const commandOf = (build: string): string => join(build, '..', 'cli', 'drydock.mjs');

/** Returns the folder of the built page. */
export async function buildRelease(release: string, currentBuild: string, withCommand = false): Promise<string> {
  const built = join(cacheDirectory, `release-${release}`);
  const page = withCommand ? join(built, 'dist') : built;
  if (existsSync(page)) return page;
  const cwd = `${built}-source`;
  rmSync(cwd, { recursive: true, force: true });
  await must('git', ['clone', '--quiet', '--shared', '--no-checkout', '.', cwd]);
  await must('git', ['checkout', '--quiet', release], { cwd });
  if (hasPackagesOf(cwd)) symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'), 'junction');
  else await npmInstall(cwd);
  // The release rebuilds these only if they differ from its own.
  for (const images of ['node', 'images']) copyTree(join(currentBuild, images), join(cwd, 'public', images));
  const [program, ...flags] = npm;
  await must(program, [...flags, 'run', 'image', '--', '--ready'], { cwd });
  await must(program, [...flags, 'run', 'build', '--', '--logLevel=warn'], { cwd });
  if (withCommand) {
    const script = "await (await import('./scripts/lib/command.mjs')).buildCommand(process.argv[1])";
    await must(process.execPath, ['--input-type=module', '--eval', script, join(built, 'cli')], { cwd });
  }
  renameSync(join(cwd, 'dist'), page);
  rmSync(cwd, { recursive: true });
  return page;
}
