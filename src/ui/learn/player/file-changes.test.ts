import { expect, test } from 'vitest';
import { FileChanges } from './file-changes.ts';

const action = (line: number, files: Record<string, string>) => ({
  line,
  why: '',
  command: '',
  instruction: '',
  files: Object.entries(files).map(([name, text]) => ({ name, text })),
});

function compare() {
  const files = new Map([
    ['web.yaml', 'mine'],
    ['db.yaml', 'given'],
  ]);
  const actions = [
    action(1, { 'web.yaml': 'v1', 'db.yaml': 'given' }),
    action(2, { 'web.yaml': 'v2', 'new.yaml': 'n' }),
  ];
  return { files, changes: new FileChanges(actions, (name) => files.get(name)) };
}

test("a file is compared with the learner's text, then with its previous version", () => {
  const { changes } = compare();
  expect([...changes.byLine().values()]).toEqual([
    [{ name: 'web.yaml', before: 'mine', text: 'v1' }],
    [
      { name: 'web.yaml', before: 'v1', text: 'v2' },
      { name: 'new.yaml', before: undefined, text: 'n' },
    ],
  ]);
  expect(changes.pending()).toEqual({ created: ['new.yaml'], replaced: ['web.yaml'] });
});

test("the comparison follows the learner's edits, and outlasts saving the solution", () => {
  const { files, changes } = compare();
  changes.byLine();
  files.set('web.yaml', 'edited').set('db.yaml', 'also edited');
  const edited = changes.byLine();
  expect(edited.get(1)?.map(({ before }) => before)).toEqual(['edited', 'also edited']);
  expect(changes.pending().replaced).toEqual(['web.yaml', 'db.yaml']);
  files.set('web.yaml', 'v2').set('db.yaml', 'given').set('new.yaml', 'n');
  expect(changes.byLine()).toEqual(edited);
});
