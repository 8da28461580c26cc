import { expect, test } from 'vitest';
import { matchNames } from './match-names.ts';
import type { RosterEntry } from './roster.ts';

const roster = [
  { name: 'Lovelace, Ada', id: '1' },
  { name: 'Li, Wei', id: '2' },
  { name: 'Wei, Li', id: '3' },
  { name: 'José García', id: 'jg@x' },
  { name: 'Alan Turing', id: '' },
];

/** For each open row, its ID if that is certain, or else the suggested IDs. A row's key is its index. */
function match(names: string[], ids: Record<string, string> = {}) {
  const rows = names.map((name, index) => ({ key: `${index}`, name, label: name, grades: new Map() }));
  const matches = matchNames(rows, new Map(Object.entries(ids)), roster);
  return [...matches.values()].map((each) => (each.kind === 'certain' ? each.id : each.candidates.map(({ id }) => id)));
}

test('case, spacing, word order and Unicode form do not matter', () => {
  expect(match(['ada  LOVELACE', 'José García'.normalize('NFD')])).toEqual(['1', 'jg@x']);
});

test('a name from the wrong code page is only a suggestion', () => {
  expect(match(['Josй Garcнa', 'José Garcнa'])).toEqual([[], ['jg@x']]);
});

test('an ID that was typed as the name matches', () => {
  expect(match(['JG@x'])).toEqual(['jg@x']);
});

test('similar and shared names are only suggested', () => {
  expect(match(['Jose Garcia', 'Ada', 'Wei Li', 'Alan Turing', 'Nobody'])).toEqual([
    ['jg@x'],
    ['1'],
    ['2', '3'],
    [],
    [],
  ]);
});

test('only the most similar students are suggested, and those without a row first', () => {
  expect(match(['Ada L'])).toEqual([['1']]);
  expect(match(['Lovelace', 'L'], { 0: '1' })).toEqual([['2', '3', '1']]);
});

test('a single letter does not make names similar', () => {
  expect(match(["L'Estrange, Bella", 'John G'])).toEqual([[], []]);
  expect(match(['J. G.'])).toEqual([['jg@x']]);
});

test('two rows never get the same ID automatically', () => {
  expect(match(['Ada Lovelace', 'Lovelace Ada'])).toEqual([['1'], ['1']]);
  expect(match(['A. L.', 'Ada Lovelace'], { 0: '1' })).toEqual([['1']]);
});

test('an ID that the teacher entered is kept', () => {
  expect(match(['Ada Lovelace', 'Wei Li', 'Pepe Garcia'], { 0: '1', 1: '3', 2: 'jg@x' })).toEqual([]);
});

test.each<[string, string, string, string[]]>([
  ['Ada Lovelace', '2', 'another ID for this name', ['1']],
  ['Ada Lovelace', '99', 'another ID for this name', ['1']],
  ['Ada', '99', 'not in the roster', ['1']],
  ['Grace Hopper', '2', 'another name for this ID', []],
])('the roster contradicts %s with the ID %s', (name, id, reason, suggested) => {
  const row = { key: 'a', name, label: name, grades: new Map() };
  expect(matchNames([row], new Map([['a', id]]), roster).get('a')).toEqual({
    kind: 'contradicted',
    reason: expect.stringContaining(reason),
    candidates: roster.filter((entry) => suggested.includes(entry.id)),
  });
});

test.each(['7', ''])('a shared first name does not confirm an ID if another name (ID "%s") is closer', (id) => {
  const row = { key: 'a', name: 'Alex Kim', label: 'Alex Kim', grades: new Map() };
  const students = [
    { name: 'Alex Jones', id: '5' },
    { name: 'Alexander Kim', id },
  ];
  expect(matchNames([row], new Map([['a', '5']]), students).get('a')).toMatchObject({
    kind: 'contradicted',
    candidates: id ? [students[1]] : [],
  });
});

test('a name that is equally similar to two others confirms neither ID', () => {
  const row = { key: 'a', name: 'Alex Kim', label: 'Alex Kim', grades: new Map() };
  const students = [
    { name: 'Alex Jones', id: '5' },
    { name: 'Min-jun Kim', id: '7' },
  ];
  expect(matchNames([row], new Map([['a', '5']]), students).get('a')).toMatchObject({
    kind: 'contradicted',
    candidates: [],
  });
});

test('two spellings of one student in the roster are not a tie', () => {
  const row = { key: 'a', name: 'Alex Kim', label: 'Alex Kim', grades: new Map() };
  const students = ['Alexander Kim', 'Kim, Alexander'].map((name) => ({ name, id: '7' }));
  expect(matchNames([row], new Map([['a', '7']]), students).has('a')).toBe(false);
});

const canvasRoster = [
  { name: 'Lovelace, Ada', id: 's1', canvasId: '12' },
  { name: 'Li, Wei', id: 's2', canvasId: '13' },
  { name: 'Li, Wei', id: 's3', canvasId: '14' },
];

function matchFiles(name: string, files: string[], students: RosterEntry[], id?: string) {
  const row = { key: 'a', name, label: name, files, grades: new Map() };
  const found = matchNames([row], new Map(id ? [['a', id]] : []), students).get('a');
  return found?.kind === 'certain' ? found.id : found?.candidates.map((entry) => entry.id);
}

test.each<[string, RosterEntry[], string | string[]]>([
  ['submissions/lovelaceada_12_345_replicaset-1.ts', canvasRoster, 's1'],
  ['liwei_LATE_14_13_lab_1_2_replicaset.ts', canvasRoster, 's3'],
  ['liwei_99_13_replicaset.ts', canvasRoster, []],
  ['anon_12_345_replicaset.ts', canvasRoster, []],
  ['replicaset_12_2_final.ts', canvasRoster, []],
  ['garcíajosé_2_345_replicaset.ts', roster, 'jg@x'],
  ['liwei_3_345_replicaset.ts', roster, '3'],
  ['liwei_77_345_replicaset.ts', roster, ['2', '3']],
  ['Ada Lovelace_13_assignsubmission_file/replicaset.ts', canvasRoster, 's1'],
  ['Ada Lovelace_2_assignsubmission_file_replicaset.ts', roster, '1'],
])('the student who handed in %s is found', (file, students, expected) => {
  expect(matchFiles(file, [file], students)).toEqual(expected);
});

test('a file name tells namesakes apart, and exposes a typed name that is another student’s', () => {
  const files = ['liwei_14_345_progress.json'];
  expect(matchFiles('Wei Li', files, canvasRoster)).toBe('s3');
  expect(matchFiles('Ada Lovelace', files, canvasRoster)).toEqual(['s3', 's1']);
  expect(matchFiles('Ada Lovelace', files, canvasRoster, 's1')).toEqual(['s3']);
  expect(matchFiles('Ada Lovelace', files, canvasRoster, 's3')).toBeUndefined();
});
