import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { applyPatch, pathOf, programsOf, readProgram } from './programs.ts';

const assignments = readdirSync(pathOf('.')).filter((name) => !name.includes('.'));
const header = 'fails: pack capacity\n--- scheduler/correct/best-fit.ts\n';

test.each(assignments)('every wrong program of %s is a patch that applies and yields a distinct program', (id) => {
  const wrong = programsOf(id, 'wrong');
  expect(wrong.filter(({ fails }) => !fails)).toEqual([]);
  const sources = [...wrong, ...programsOf(id, 'correct')].map(({ source }) => source);
  expect(new Set(sources).size).toBe(sources.length);
});

test('a hunk is located by its content', () => {
  const { source } = applyPatch('p', `${header}@@ -1 +1 @@\n controller({\n-  name: 'packer',\n+  name: 'other',\n`);
  expect(source).toContain("controller({\n  name: 'other',\n  watches");
});

test.each([
  [`${header}@@\n-missing\n`, /hunk 1 matches .* 0 times/],
  [`${header}@@\n-}\n`, /hunk 1 matches .* [2-9] times/],
  [`${header}@@\ncontroller({\n`, /has a line without/],
  ['@@\n-controller({\n', /needs the lines/],
])('rejects the patch %j', (patch, message) => {
  expect(() => applyPatch('p', patch)).toThrow(message);
});

test('a comment in a program does not declare an expected failure', () => {
  const folder = mkdtempSync(join(tmpdir(), 'program-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'mine.ts'), '// fails: pack capacity\n');
  expect(readProgram(join(folder, 'mine.ts')).fails).toBeUndefined();
});
