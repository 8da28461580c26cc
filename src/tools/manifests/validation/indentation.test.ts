import { expect, test } from 'vitest';
import { runToEnd } from '../../../base/lib/run-to-end.ts';
import { parseManifests } from '../parse.ts';
import { indentationDiagnostics } from './indentation.ts';
import { missingTypeFields } from './kinds.ts';

const pod = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\nspec:\n  containers:\n  - name: a\n    image: nginx\n';

const diagnose = (text: string) => runToEnd(indentationDiagnostics(parseManifests('pod.yaml', text)));

test('marks the line that is indented too far, where the parser blames the one above', () => {
  expect(diagnose(`${pod}---\n${pod.replace('image', ' image')}`)).toMatchObject([
    {
      line: 17,
      column: 6,
      message: '`image` must be indented by 4 spaces, not 5.',
      fix: { label: 'Indent with 4 spaces', edits: [{ line: 17 }] },
    },
  ]);
});

test("marks a document's first line", () => {
  const text = `${pod}---\n ${pod}`;
  expect(diagnose(text)).toMatchObject([
    { line: 10, message: '`apiVersion` must not be indented.', fix: { label: 'Remove the indentation' } },
  ]);
  expect([...missingTypeFields(text)]).toEqual([]);
});

test('leaves other syntax errors to the parser', () => {
  expect(diagnose(pod.replace('nginx', '"nginx'))).toEqual([]);
  expect(diagnose(`${pod}    por`)).toEqual([]);
});

test('does not suggest moving a correct line out of its parent to hide an error on another', () => {
  const configMap = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n';
  expect(diagnose(`${configMap}  owner:Ravi\n  city: Pune\n`)).toEqual([]);
  expect(diagnose(`${configMap}  dishes: |\n  soup\n  salad\n`)).toEqual([]);
});
