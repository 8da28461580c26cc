// Packs whatever needs no page. The package has the same name as the full one, so that imports work with either.

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildCommand } from './command.mjs';
import { copyTree } from './copy.mjs';
import { npm, root } from './run.mjs';

/** Returns the path of the tarball. */
export async function packHeadless(directory) {
  const full = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { scripts, imports, devDependencies, prettier, ...shared } = full;
  const manifest = {
    ...shared,
    description: 'A Kubernetes cluster for tests and CI: Drydock without its page and images.',
    files: full.files.filter((name) => name !== 'dist'),
  };
  using folder = mkdtempDisposableSync(join(tmpdir(), 'drydock-headless-'));
  const source = folder.path;
  await buildCommand(join(source, 'cli'), { headless: true });
  for (const name of ['types', 'CHANGELOG.md', 'LICENSE', 'NOTICE']) copyTree(join(root, name), join(source, name));
  writeFileSync(join(source, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);

  const [program, ...flags] = npm;
  const pack = [...flags, 'pack', '--loglevel=error', '--pack-destination', source];
  execFileSync(program, pack, { cwd: source, stdio: ['ignore', 'ignore', 'inherit'] });
  const tarball = join(directory, `drydock-headless-${full.version}.tgz`);
  mkdirSync(directory, { recursive: true });
  copyFileSync(join(source, `drydock-${full.version}.tgz`), tarball);
  return tarball;
}
