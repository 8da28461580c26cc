import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { needsPosix } from '../../src/base/lib/testing/posix.ts';
import { copyTree } from './copy.mjs';

function folders() {
  const root = mkdtempSync(join(tmpdir(), 'drydock-Zoé '));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const source = join(root, 'source');
  mkdirSync(join(source, 'été', 'empty'), { recursive: true });
  return { source, target: join(root, 'new', 'target') };
}

test('copies nested files and empty directories, and overwrites an earlier copy', () => {
  const { source, target } = folders();
  for (const text of ['first', 'second']) {
    writeFileSync(join(source, 'été', '.日本'), text);
    copyTree(source, target);
    expect(readFileSync(join(target, 'été', '.日本'), 'utf8')).toBe(text);
  }
  expect(readdirSync(join(target, 'été', 'empty'))).toEqual([]);
});

needsPosix('symlinks').test('keeps links relative, and leaves out what the filter rejects', () => {
  const { source, target } = folders();
  symlinkSync('été', join(source, 'link'));
  symlinkSync('missing', join(source, 'dangling'));
  copyTree(source, target, existsSync);
  expect(readdirSync(target)).toEqual(['link', 'été']);
  expect(readlinkSync(join(target, 'link'))).toBe('été');
});
