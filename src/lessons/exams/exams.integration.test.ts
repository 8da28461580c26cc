import { describe, expect, test } from 'vitest';
import { lessonFolders, loadTaskFolder, taskFolders } from '../../../scripts/lib/lesson-folders.ts';
import { readReport } from '../../cluster/learner/work-report.ts';
import { readImported } from '../format/imported.ts';
import { writeProgress } from '../progress/progress-file.ts';
import { readStudent } from '../progress/student.ts';
import { curricula, examNames } from './curricula.ts';
import { drawOf, readDraw } from './draw.ts';
import { faultOf } from './faults.ts';
import { clusterFor, createPaper, drawTasks, forHollowNodes, selectTasks } from './paper.ts';
import { formatPaperId, parsePaperId } from './paper-id.ts';
import { readResult, roundedWeights, scoreOf } from './result.ts';
import { tasksOfSitting } from './task-sets.ts';
import earlier from './testing/sitting-format-1.json' with { type: 'json' };
import { verifyFiles } from './verify.ts';

const bank = await Promise.all(taskFolders().map(loadTaskFolder));
const seeds = Array.from({ length: 40 }, (_, i) => `seed-${i}`);

test.each(bank)('$id parses in all its variations', (template) => {
  expect(() => verifyFiles(template, lessonFolders())).not.toThrow();
});

describe.each(examNames)('a %s paper', (exam) => {
  test('has 16 tasks by the weights of the domains, with no conflicts', () => {
    for (const seed of seeds) {
      const tasks = drawTasks(bank, exam, seed);
      expect(new Set(tasks).size).toBe(16);
      for (const [domain, { weight }] of Object.entries(curricula[exam].domains))
        expect(Math.abs(tasks.filter(({ domains }) => domains[exam] === domain).length - 0.16 * weight)).toBeLessThan(
          1,
        );
      const reserved = tasks.flatMap((task) => (faultOf(task) ? [] : task.reserves));
      expect([...new Set(reserved)].filter((name) => name !== 'cluster')).toEqual(reserved);
    }
  });

  test('has distinct namespaces, and weights that add up to 100', () => {
    const tasks = createPaper(drawTasks(bank, exam, 'a'), exam, 'a');
    expect(new Set(tasks.map(({ namespace }) => namespace)).size).toBe(16);
    expect(tasks.reduce((sum, { weight }) => sum + weight, 0)).toBeCloseTo(100);
    expect(roundedWeights(tasks).reduce((sum, weight) => sum + weight)).toBe(100);
  });

  test("does not depend on the bank's order, or on tasks that it does not draw", () => {
    for (const seed of seeds) {
      const tasks = drawTasks(bank, exam, seed);
      const others = bank.filter((each, i) => tasks.includes(each) || i % 2 === 0);
      expect(drawTasks(others.toReversed(), exam, seed)).toEqual(tasks);
    }
  });
});

test('every CKA paper starts with a cluster fault and has a node fault, also on hollow nodes', () => {
  const papers = Array.from({ length: 1000 }, (_, seed) => drawTasks(bank, 'cka', `${seed}`));
  const faultsIn = (tasks: typeof bank) =>
    `${faultOf(tasks[0]!)} ${tasks.slice(1).flatMap((task) => faultOf(task) ?? [])}`;
  expect(new Set(papers.map(faultsIn))).toEqual(new Set(['control-plane node', 'dns node']));
  expect(new Set(papers.map((tasks) => faultsIn(forHollowNodes(tasks, bank))))).toEqual(
    new Set(['control-plane node']),
  );
  const drawn = new Set(papers.flat());
  const runsAlone = (task: (typeof bank)[0]) => !faultOf(task) && (task.cluster || task.reserves.includes('cluster'));
  expect(bank.filter((task) => task.domains.cka && !drawn.has(task))).toEqual(bank.filter(runsAlone));
}, 60_000);

test('the node fault gets a worker that no other task reserves', () => {
  const templates = bank.filter(({ id }) => ['join-worker', 'node-not-ready'].includes(id));
  expect(createPaper(templates, 'cka', 'a').map(({ values }) => values['node2'])).toEqual(['node02', 'node03']);
  expect([templates, templates.slice(1)].map((each) => clusterFor('cka', each).nodes.length)).toEqual([4, 3]);
});

test('an unfinished CKA paper in format 1 keeps its tasks, variations, nodes and weights', () => {
  const paper = createPaper(tasksOfSitting(bank, [], earlier.sitting), 'cka', earlier.seed);
  expect(paper).toMatchObject(earlier.paper);
  expect(readDraw(drawOf(paper), bank, 'cka', 'another seed').map(({ files }) => files)).toEqual(
    paper.map(({ files }) => files),
  );
});

describe('an imported task', () => {
  const source = (fields: string, text = 'Use `@{tag}`.') =>
    `---\ntitle: Tags: a task\nsummary: S\nminutes: 3\n${fields}\n---\n\n## Task\n\n${text}\n\n- [ ] \`a\` A\n  - check: ~/@{ns}/a ~ x\n  - points: 3\n\n### Solution\n\nSecret.\n`;
  const read = (fields: string, text?: string) => readImported({ 'tags/lesson.md': source(fields, text) });

  test('forms a paper of its own, keeps values as written and hides its solution', () => {
    const { lessons, examTasks, errors } = read('domains: {cka: storage}\nvary: {tag: [1.10]}');
    expect([lessons, errors]).toEqual([[], []]);
    const templates = selectTasks([...bank, ...examTasks], { exam: 'cka', seed: 's', selection: '~' });
    expect(createPaper(templates, 'cka', 's')).toMatchObject([
      { text: 'Use `1.10`.', explanation: 'Secret.', weight: 100, criteria: [{ points: 3 }] },
    ]);
  });

  test.each([
    ['domains: {cka: design}', ':5: unknown cka domain "design"'],
    ['domains: ckad', ':5: domains must map'],
    ['domains: {cka: storage}', ':10: @{tag} is not defined'],
    ['domains: {cka: storage}\nvary: {tag: 5..2}', ':6: tag must be a range'],
    ['domains: {cka: storage}\nvary: {tag: ["@{tag}"]}', '@{tag} is nested too deeply'],
    ['domains: {cka: storage}\nvary: {tag: [a, {b: c}]}', '@{tag} is not defined'],
  ])('reports %j', (fields, message) => {
    expect(read(fields)).toMatchObject({ examTasks: [], errors: [expect.stringContaining(message)] });
  });
});

test('paper IDs round-trip, and others are refused', () => {
  for (const id of ['exam/cka/week-3', 'exam/ckad/1/~', 'exam/ckad/1/~my.task'])
    expect(formatPaperId(parsePaperId(id)!)).toBe(id);
  for (const id of ['exam/cks/1', 'exam/cka/', 'exam/cka/<b>']) expect(parsePaperId(id)).toBeUndefined();
});

test('a result in format 1 opens, with partial credit', () => {
  const mark = (points: number, passed: boolean) => ({ id: 'a', title: 'A', points, passed, found: '' });
  const task = { title: 'T', domain: 'design', revisit: '', text: '', solution: '' };
  const tasks = [
    { ...task, weight: 75, marks: [mark(2, true), mark(1, false)] },
    { ...task, weight: 25, marks: [mark(1, false)] },
  ];
  const stored = { format: 1, paper: 'exam/ckad/a', began: 1, ended: 2, notes: [], tasks };
  expect(scoreOf(readResult(stored)?.tasks ?? [])).toBe(50);
  expect(readResult({ ...stored, format: 2 })).toBeUndefined();
  expect(readResult({ ...stored, tasks: [{ ...tasks[0], marks: [null] }] })).toBeUndefined();
});

test('a progress file carries the scores of papers', () => {
  const exams = [
    { paper: 'exam/cka/week-3', score: 71 },
    { paper: '=1+1', score: 100 },
  ];
  const file = writeProgress('Ada', new Date(0), [], () => readReport({}), 'id', exams);
  expect(readStudent(file, []).exams).toEqual(['CKA paper week-3: 71%']);
});
