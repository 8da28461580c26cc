import { expect, test } from 'vitest';
import { parseRoster, readRoster, rosterEntries } from './roster.ts';

const ada = { name: 'Ada Lovelace', id: '00123' };

test('a Canvas gradebook gives its students, and leaves the kind of ID to the teacher', () => {
  const roster = parseRoster(
    [
      'Student,ID,SIS User ID,SIS Login ID,Section,Quiz (12)',
      ',,,,,Manual Posting',
      '    Points Possible,,,,,10.00',
      '"Lovelace, Ada",7,00123,a+b@x,A,9.00',
      'Points Possible,8,00124,p@x,A,',
    ].join('\n'),
  );
  expect(roster.suggested).toEqual({ name: 0 });
  expect(rosterEntries(roster, { name: 0, id: 2 })).toEqual([
    { name: 'Lovelace, Ada', id: '00123', canvasId: '7' },
    { name: 'Points Possible', id: '00124', canvasId: '8' },
  ]);
});

test.each([
  ['Moodle', '"First name","Last name","ID number"\nAda,Lovelace,00123\n'],
  ['semicolons and a title', 'Course 101, autumn\n\nFirst name;Surname;ID number\n Ada ;Lovelace;00123\n;;\n'],
  ['a text formula', 'Name,ID\nAda Lovelace,"=""00123"""\n'],
  ['invisible characters', 'Name,ID\nAda\u00a0Lovelace,\u200b00123\n'],
  ['a total', 'Name,ID\nAda Lovelace,00123\nTotal,1\n'],
  ['summaries in the ID column', 'ID,Name,Quiz\n00123,Ada Lovelace,7\n,,\nTotal:,1 students,\n,Overall average,7.0\n'],
  ['a repeated row', 'Name\tID\nAda Lovelace\t00123\nAda Lovelace\t00123'],
])('%s', (_, text) => {
  const roster = parseRoster(text);
  expect(rosterEntries(roster, { name: -1, id: -1, ...roster.suggested })).toEqual([ada]);
});

test('pasted cells without a header keep their first row', () => {
  const roster = parseRoster('Lovelace, Ada\t1\nTuring, Alan\t2\n');
  expect(roster.suggested).toEqual({});
  expect(rosterEntries(roster, { name: 0, id: 1 }).map(({ name }) => name)).toEqual(['Lovelace, Ada', 'Turing, Alan']);
});

test.each([
  ['', 'a column of names and a column of IDs'],
  ['00123\n00124\n', 'a column of names and a column of IDs'],
  ['Name,ID\n', 'no students'],
  ['Name,ID\nAlan,1\n"Ada,2\nGrace,3\n', 'Row 3 has a misplaced or unclosed quotation mark'],
  ['Name,ID\nAlan,1\nLovelace, Ada,2\n', 'Row 3 has more cells than row 1'],
  ['PK\x03\x04,\x01', 'not a text file'],
])('%j is rejected', async (text, reason) => {
  await expect(readRoster(new Blob([text]))).rejects.toThrow(reason);
});

test('a legacy encoding is read, with a warning', async () => {
  const roster = await readRoster(new Blob([Buffer.from('Name,ID\r\nJosé,1\r\n', 'latin1')]));
  expect(roster).toMatchObject({ rows: [['José', '1']], warning: expect.stringContaining('not UTF-8') });
});

test('a summary is named, and a student is not taken for one', () => {
  expect(parseRoster('Name,ID\nAda,1\nTotal,\n').warning).toContain('“Total”');
  expect(parseRoster('Last name,First name,ID\nLi,Ada,1\nSum,Wei,2\n').rows).toHaveLength(2);
});
