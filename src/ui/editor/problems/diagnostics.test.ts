import { expect, test } from 'vitest';
import { applyDiagnostics } from './apply-diagnostics.ts';
import { afterEdit, applySource, mergeDiagnostics, type SourcedDiagnostic } from './diagnostics.ts';

const at = (line: number, column = 3, endColumn = 9) => ({ line, column, endLine: line, endColumn });
const from = (source: string, rest: Partial<SourcedDiagnostic> = {}): SourcedDiagnostic => ({
  ...at(5),
  source,
  severity: 'error',
  message: source,
  ...rest,
});
const fixAt = (line: number) => ({ label: 'Fix', edits: [{ ...at(line), text: 'web' }] });

test('one mistake gets one marker with its quick fix, in any order of arrival', () => {
  const all = [
    from(applySource),
    from('Kubernetes schema'),
    from('API server'),
    from('References', { severity: 'warning', fix: fixAt(5) }),
  ];
  for (const order of [all, all.toReversed()])
    expect(mergeDiagnostics(order)).toEqual([from('API server', { fix: fixAt(5) })]);
});

test('different mistakes on one line stay', () => {
  const all = [from('API server'), from('API server', { message: 'second' }), from('References', at(5, 20, 25))];
  expect(mergeDiagnostics(all)).toEqual(all);
});

test('an edit drops what it touches and moves what follows', () => {
  const all = [from('a', { ...at(1), fix: fixAt(5) }), from('b'), from('c', { ...at(7), fix: fixAt(7) })];
  expect(afterEdit(all, { line: 5, endLine: 5, added: 2 })).toEqual([
    from('a', at(1)),
    from('c', { ...at(9), fix: fixAt(9) }),
  ]);
});

test.each(['x\nb\nc\n', 'a\nb\nb\nc\n', 'a\nc\n', 'a\nb\nc\nd', ''])(
  'a fix from Apply becomes an edit that yields %j',
  (text) => {
    const before = 'a\nb\nc\n';
    const edit = applyDiagnostics(before, [{ ...at(1), message: '', fix: { label: '', text } }])[0]!.fix!.edits[0]!;
    const offset = (line: number, column: number) => (line - 1) * 2 + column - 1;
    expect(
      before.slice(0, offset(edit.line, edit.column)) + edit.text + before.slice(offset(edit.endLine, edit.endColumn)),
    ).toBe(text);
  },
);
