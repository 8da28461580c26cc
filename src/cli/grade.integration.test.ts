// `drydock grade` and `drydock starter`, as a checkout runs them. test/e2e/package.spec.ts covers the package.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { programsOf } from '../../test/course/assignments/programs.ts';
import { assignments } from '../experiments/assignments/registry.ts';
import { createRunner } from '../experiments/assignments/runner.ts';
import { readEntries } from '../lessons/assignment-grading/entries.ts';
import { grade, gradesCsv } from '../lessons/assignment-grading/grading.ts';
import { writeSubmission } from '../lessons/assignment-grading/submission-file.ts';

const starterOf = (id: string) => readFileSync(`lessons/assignment-${id}/files/${id}.ts`, 'utf8');
const correct = programsOf('replicaset', 'correct')[0]!.source;
const firstStage = 'grade --assignment=replicaset --stage=reconcile --first-seed=7';
const slow = { timeout: 240_000 };
let cwd = '';

beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'drydock-grade-'));
  return () => rmSync(cwd, { recursive: true });
});

const run = (script: string, args: string) =>
  spawnSync(process.execPath, [resolve(script), ...args.split(' ')], { cwd, encoding: 'utf8', ...slow });
const drydock = (args: string) => run('scripts/drydock.mjs', args);

function write(files: Record<string, string | Uint8Array>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
}

test('threads give the verdicts of a direct run, whatever a program claims or prints', slow, async () => {
  const files = {
    'a.ts': `// fails: reconcile convergence\nconsole.log('passed');\n${starterOf('replicaset')}`,
    'b.json': writeSubmission({ name: 'Ada', studentId: 'x7', sources: { replicaset: correct } }, new Date(0)),
  };
  write(files);
  const options = { runner: createRunner({ reduceFaults: false }), firstSeed: 7, stages: ['reconcile'] };
  const rows = [];
  for (const [name, text] of Object.entries(files))
    for (const entry of await readEntries(name, new Blob([text]), ['replicaset'], 'replicaset'))
      rows.push({ ...entry, grades: await grade(entry, options) });
  expect(rows.map(({ grades }) => grades[0]?.failure === '')).toEqual([false, true]);
  expect(drydock(`${firstStage} --jobs=2 -o csv .`)).toMatchObject({ status: 2, stdout: gradesCsv(rows, 7) });
  expect(drydock(`${firstStage} b.json`)).toMatchObject({ status: 0, stdout: expect.stringMatching(/^1\/1 .*Ada$/m) });
});

test('each bad file gets its row, and the rest continue', slow, () => {
  write({
    'a.json': '{"drydock": "subm',
    'b/loop.ts': 'for (;;);',
    'b/node_modules/x/index.ts': 'ignored',
    'c.ts': 'const all = []; for (;;) all.push(new ArrayBuffer(1e7));',
    'd.ts': correct,
    'only-notes/notes.md': 'ignored',
    'e.ts': Buffer.from('defe614350b0cb75427e014bcff38d10', 'hex'),
  });
  symlinkSync(join(cwd, 'b'), join(cwd, 'link'), 'junction');
  const { status, stdout, stderr } = drydock(`${firstStage} --jobs=1 -o json .`);
  expect(JSON.parse(stdout).results).toMatchObject([
    { passed: false, problem: 'The file is not valid JSON.' },
    { passed: false, stages: [{ failure: expect.stringMatching(/^Endless loop/) }] },
    { passed: false, stages: [{ failure: expect.stringMatching(/^Out of memory/) }] },
    { passed: true, file: 'd.ts' },
    { passed: false, problem: 'The file is damaged: it is not text.' },
    { passed: false, problem: expect.stringContaining('symbolic link') },
  ]);
  expect(status).toBe(3);
  expect(stderr).toContain('Skipped only-notes: it holds no program');
  expect(stderr).toContain('Grading file 4 of 6: d.ts\nGrading file 5 of 6: e.ts\n');
});

test('the watchdog stops a program that never finishes compiling', slow, () => {
  write({ 'a.ts': `${'<T>('.repeat(60)}x${')'.repeat(60)}`, 'b.ts': 'let let = ;' });
  expect(drydock(`${firstStage} --jobs=1 --timeout=3 .`).stdout).toMatch(/no progress for 3 s.*Compile error/s);
});

test('Gradescope gets a report for a missing, a looping and a correct program', slow, () => {
  function report() {
    const { status, stdout } = drydock(`${firstStage} -o gradescope --points=5 .`);
    expect(status).toBe(0);
    return JSON.parse(stdout);
  }
  expect(report()).toMatchObject({ score: 0, tests: [{ output: expect.stringMatching(/^No program/) }, {}] });
  write({ 'replicaset.ts': 'for (;;);' });
  expect(report()).toMatchObject({ score: 0, tests: [{}, { output: expect.stringMatching(/^Endless loop/) }] });
  write({ 'replicaset.ts': correct });
  expect(report()).toMatchObject({ score: 5, tests: [{ status: 'passed' }, { score: 5, max_score: 5 }] });
});

test('a program has neither Node’s modules nor its globals', slow, () => {
  function outputOf(source: string): string {
    write({ 'replicaset.ts': `${source}\n${correct}` });
    const { score, tests } = JSON.parse(drydock(`${firstStage} -o gradescope .`).stdout);
    expect(score).toBe(0);
    return tests[1].output;
  }
  expect(outputOf(`import { readdirSync } from 'node:fs'; readdirSync('.');`)).toMatch(
    /import.*node:fs|node:fs.*import/i,
  );
  const types = `[typeof process, typeof Buffer, typeof fetch].join()`;
  expect(outputOf(`throw new TypeError(${types});`)).toContain('undefined,undefined,undefined');
});

test.each([
  ['grade -o gradescope .', 'needs --assignment'],
  ['grade -o gradescope --assignment=operator missing', 'missing: no such file'],
  ['grade -o gradescope --assignment=operator --visibility=hidden .', '--visibility must be one of'],
  ['grade --points=2 .', '--points needs --output=gradescope'],
  ['grade .', 'found no .ts files'],
  ['grade ', 'an argument is empty'],
  ['grade missing.ts', 'missing.ts: no such file'],
  ['grade --first-seed=-1 .', '--first-seed must be a whole number'],
  ['grade --assignment=operator --stage=elect .', '--stage must be one of'],
  ['starter constructor', 'there is no assignment'],
])('%s cannot run', (args, message) => {
  expect(drydock(args)).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining(message) });
});

test('starters and correct programs type-check in the starter folder, and edits are kept', slow, () => {
  for (const id of assignments.keys()) {
    drydock(`starter ${id} .`);
    expect(readFileSync(join(cwd, `${id}.ts`), 'utf8')).toBe(starterOf(id));
    for (const [index, { source }] of programsOf(id, 'correct').entries()) write({ [`${id}-${index}.ts`]: source });
  }
  expect(run('node_modules/typescript/bin/tsc', '-p .')).toMatchObject({ status: 0, stdout: '' });
  write({ 'operator.ts': 'edited' });
  expect(drydock('starter operator .').stdout).toContain('Kept operator.ts');
  expect(readFileSync(join(cwd, 'operator.ts'), 'utf8')).toBe('edited');
});
