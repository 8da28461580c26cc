// Bundling on a fresh clone, before any file is generated.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyTree } from './copy.mjs';

test('npm start’s server can be bundled first', () => {
  const root = join(import.meta.dirname, '..', '..');
  const clone = mkdtempSync(join(tmpdir(), 'drydock-clone-'));
  onTestFinished(() => rmSync(clone, { recursive: true, force: true }));
  for (const name of ['package.json', 'tsconfig.json', 'scripts', 'src', 'workers'])
    copyTree(join(root, name), join(clone, name));
  rmSync(join(clone, 'src', 'kubernetes', 'api', 'generated'), { recursive: true, force: true });
  // A real directory, because bundles are cached in it.
  mkdirSync(join(clone, 'node_modules'));
  for (const name of readdirSync(join(root, 'node_modules')))
    if (name !== '.cache') symlinkSync(join(root, 'node_modules', name), join(clone, 'node_modules', name));
  const script = "import('./scripts/lib/bundle.mjs').then(({ bundle }) => bundle('src/cli/page.ts'))";
  const { status, stderr } = spawnSync(process.execPath, ['-e', script], { cwd: clone, encoding: 'utf8' });
  expect(stderr).toBe('');
  expect(status).toBe(0);
});
