import { expect, test } from 'vitest';
import { parseManifests } from './parse.ts';

const config = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n';
const pod = `apiVersion: v1
kind: Pod
spec:
  containers:
  - name: web
    image:${' '}
    args: [a, b]
${'    '}
  hostNetwork: yes
`;
const parse = (text: string) => parseManifests('a.yaml', text).manifests;

test('locates keys, values and the ancestors of missing fields', () => {
  const manifest = parse(`${config}---\n${pod}`)[1]!;
  expect(manifest).toMatchObject({ line: 5, endLine: 13, object: { metadata: {}, spec: { hostNetwork: true } } });
  const container = ['spec', 'containers', 0];
  expect(manifest.locate([...container, 'name'], 'key')).toMatchObject({ line: 9, column: 5, endColumn: 9 });
  expect(manifest.locate([...container, 'name'], 'value')).toMatchObject({ line: 9, column: 11, endColumn: 14 });
  expect(manifest.locate(['spec', 'volumes', 0], 'value')).toEqual({ line: 7, column: 1, endLine: 7, endColumn: 6 });
});

test.each([
  [1, 1, 'apiVersion'],
  [5, 12, 'spec.containers.0.name'],
  [6, 12, 'spec.containers.0.image'],
  [7, 15, 'spec.containers.0.args.1'],
  [8, 5, 'spec.containers.0'],
  [8, 3, 'spec'],
  [11, 1, undefined],
])('the field at %i:%i is %s', (line, column, path) => {
  expect(parse(`${pod}---\n${config}`)[0]?.pathAt(line, column)?.join('.')).toBe(path);
});

test('a half-typed document does not affect the next, which is reused', () => {
  const { object } = parse(`${pod}---\n${config}`)[1]!;
  const typed = `${pod}  a: "{{ .b }}"\n  c: {{ .d }}\n  e: *f`;
  for (let length = 0; length <= typed.length; length++) {
    const start = typed.slice(0, length);
    const last = parse(`${start}\n---\n${config}`).at(-1);
    expect(last?.object).toBe(object);
    expect(last?.line).toBe(start.split('\n').length + 2);
  }
});

test('expands a List', () => {
  const list = 'apiVersion: v1\nkind: List\nitems:\n- 1\n- {apiVersion: v1, kind: Pod}';
  expect(parse(list)).toMatchObject([{ line: 5, object: { kind: 'Pod' } }]);
});

test('parses up to 500 documents', () => {
  expect(parse(`# comment\n---\n${`${config}---\n`.repeat(500)}`)).toHaveLength(500);
  expect(parse(`${config}---\n`.repeat(501))).toEqual([]);
});
