import Papa from 'papaparse';
import { expect, test } from 'vitest';
import type { GradeRow } from './grade-sheet.ts';
import { groupById, idProblem, lmsCsv } from './lms-csv.ts';
import { defaultTarget, type Target } from './target.ts';

const moodle = defaultTarget;
const canvas: Target = { ...moodle, lms: 'canvas' };
const columns = [
  { id: 'pods', title: 'Pods' },
  { id: 'exam', title: 'CKA paper 1' },
];

const row = (name: string, grades: Record<string, number> = {}): GradeRow => ({
  key: name,
  name,
  label: name,
  grades: new Map(Object.entries(grades)),
});

function exported(students: [GradeRow, string][], target: Target, chosen = columns): string {
  const ids = new Map(students.map(([{ key }, id]) => [key, id]));
  const rows = students.map(([each]) => each);
  return lmsCsv(groupById(rows, ids, target).recipients, chosen, target);
}

const cellsOf = (csv: string) => Papa.parse<string[]>(csv, { delimiter: ',', skipEmptyLines: true }).data;

const students: [GradeRow, string][] = [
  [row('Ada', { pods: 50, exam: 71 }), '00123'],
  [row('Zoë', { pods: 0 }), 'a+b@x'],
];

test('Moodle gets exact IDs, numbers, and a hyphen for no grade', () => {
  expect(exported(students, moodle)).toBe(
    '\ufeffID,Name,Drydock: Pods,Drydock: CKA paper 1\r\n00123,Ada,50,71\r\na+b@x,Zoë,0,-\r\n',
  );
});

test('Canvas gets its leading columns and the maximum grades', () => {
  expect(exported(students, canvas).split('\r\n')).toEqual([
    '\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,Drydock: Pods,Drydock: CKA paper 1',
    'Points Possible,,,,,100,100',
    'Ada [00123],,00123,,,50,71',
    'Zoë [a+b@x],,a+b@x,,,0,',
    '',
  ]);
  expect(exported(students, { ...canvas, canvasField: 'SIS Login ID' })).toContain('Ada [00123],,,00123,,50');
});

test.each([moodle, canvas])('names stay text in $lms', (target) => {
  const names = ['=1+1', 'a;@SUM(A1)', 'x"\r\n9,y', '-', 'Points Possible', 'Points\nPossible'];
  const csv = exported(
    names.map((name, index) => [row(name, { pods: 10 }), `s${index}`]),
    target,
  );
  const [header = [], ...rows] = cellsOf(csv);
  const body = rows.slice(-names.length);
  expect(csv.trimEnd().split(/\r|\n/).filter(Boolean)).toHaveLength(rows.length + 1);
  expect(body.map((cells) => cells[header.indexOf('Drydock: Pods')])).toEqual(names.map(() => '10'));
  for (const cells of body) {
    expect(cells[target === moodle ? 1 : 0]).not.toMatch(/(^|;)[=+@-]/);
    expect(cells[0]).not.toContain('Points Possible');
  }
});

test('headers are distinct, and have no special meaning for Canvas', () => {
  const titles = ['Final Score', 'Probes (2)', 'Section', 'Pods', 'Pods'];
  const chosen = titles.map((title, index) => ({ id: `l${index}`, title }));
  expect(cellsOf(exported(students, canvas, chosen))[0]?.slice(5)).toEqual([
    'Drydock: final score',
    'Drydock: Probes [2]',
    'Drydock: Section',
    'Drydock: Pods [l3]',
    'Drydock: Pods [l4]',
  ]);
});

test('rows with one ID become one row with the best grades', () => {
  const twice: [GradeRow, string][] = [
    [row('Ada', { pods: 50, exam: 71 }), 'ada@x'],
    [row('Ada L', { pods: 100 }), 'Ada@x'],
  ];
  expect(cellsOf(exported(twice, moodle)).slice(1)).toEqual([['ada@x', 'Ada', '100', '71']]);
});

test('rows without a usable ID are reported', () => {
  const rows = [row('a'), row('b'), row('c')];
  const { recipients, unidentified } = groupById(rows, new Map(Object.entries({ a: '1', b: '=2' })), moodle);
  expect(recipients).toEqual([{ id: '1', rows: [rows[0]] }]);
  expect(unidentified).toEqual(rows.slice(1));
});

test.each<[string, Target, string]>([
  ['+49', moodle, 'formula'],
  ['1.23E+11', moodle, 'rounded'],
  ['1001.0', moodle, 'added decimals'],
  ['0', moodle, 'does not accept 0'],
  ['12ab', { ...canvas, canvasField: 'ID' }, 'digits'],
  ['1.234.567', canvas, 'decimal number'],
  ['123.', canvas, 'decimal number'],
])('the ID %s would not arrive as it is', (id, target, reason) => {
  expect(idProblem(id, target)).toContain(reason);
});
