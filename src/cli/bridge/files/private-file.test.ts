import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { expectPrivateFile, needsPosix } from '../../../base/lib/testing/posix.ts';
import { writePrivateFile } from './private-file.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'private-file-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('creates a private file and its directories, and leaves no temporary file', () => {
  const path = join(folder, 'a', 'b', 'key');
  writePrivateFile(path, 'one');
  writePrivateFile(path, 'two');
  expect(readFileSync(path, 'utf8')).toBe('two');
  expectPrivateFile(path);
  expect(readdirSync(join(folder, 'a', 'b'))).toEqual(['key']);
});

needsPosix('POSIX error codes').test('keeps the old file if the new one cannot be written', () => {
  const path = join(folder, 'key');
  writePrivateFile(path, 'one');
  mkdirSync(`${path}.new`);
  expect(() => writePrivateFile(path, 'two')).toThrow('EISDIR');
  expect(readFileSync(path, 'utf8')).toBe('one');
});
