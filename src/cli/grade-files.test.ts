import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findFiles } from './grade-files.ts';

test('a file is listed once, even if several arguments include it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-grade-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const paths = ['a.ts', 'b.ts'].map((name) => join(folder, name));
  for (const path of paths) writeFileSync(path, '');
  expect(findFiles([folder, ...paths, `${folder}/`]).map(({ path }) => path)).toEqual(paths);
});
