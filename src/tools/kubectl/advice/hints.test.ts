import { expect, test } from 'vitest';
import { memoryFiles } from '../../../base/files/memory-files.ts';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';
import { advise } from './advise.ts';

const text = `apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: a
    imagee: b
`;
const message =
  'Pod in version "v1" cannot be handled as a Pod: strict decoding error: unknown field "spec.containers[0].imagee"';
const refusal = { kind: 'Status', status: 'Failure', reason: 'BadRequest', message, code: 400 };

function terminal(files: Record<string, string>) {
  const { io, seen } = podsTerminal(async (_, init) =>
    init?.method === 'POST'
      ? Response.json(refusal, { status: 400 })
      : Response.json({ kind: 'Status', reason: 'NotFound' }, { status: 404 }),
  );
  const hints: string[] = [];
  const own = memoryFiles(files);
  return { io: { ...io, files: own, hint: (sentence: string) => void hints.push(sentence) }, seen, hints };
}

test("a rejected file prints kubectl's error, and then a hint with the line", async () => {
  const { io, seen, hints } = terminal({ 'web.yaml': text });
  expect(await runKubectl('create -f web.yaml', io)).toBe(1);
  expect(seen.err).toBe(`Error from server (BadRequest): error when creating "web.yaml": ${message}\n`);
  expect(hints).toEqual(['Line 8 of web.yaml: There is no field "imagee". Did you mean "image"?']);
});

test('hints cover syntax errors, and have no file name for stdin', async () => {
  const { io, hints } = terminal({});
  const stdin = new Blob([text.replace('  name: web', '\tname: web')]).stream() as ReadableStream<Uint8Array>;
  expect(await runKubectl('apply -f -', { ...io, stdin })).toBe(1);
  expect(hints[0]).toBe('Line 4: This line begins with a tab. YAML is indented with spaces only.');
});

test('nothing is added to errors that are not about a manifest', async () => {
  const { io, hints } = terminal({});
  expect(await runKubectl('create -f nope.yaml', io)).toBe(1);
  expect(await runKubectl('get nope', io)).toBe(1);
  expect(hints).toEqual([]);
});

test.each([
  ['{containers: [{name: a, image: b, nodeName: c}]}', 'It exists at an outer level, in a pod’s spec.'],
  ['{containers: [{name: a, image: b, runAsUser: 1}]}', 'It exists under "securityContext".'],
])('a field at the wrong level: %s', async (spec, place) => {
  const { io, hints } = terminal({ 'web.yaml': text.replace(/spec:.*/s, `spec: ${spec}\n`) });
  await runKubectl('create -f web.yaml', io);
  expect(hints[0]).toContain(place);
});

test.each(['Service', 'services'])('an error about %s points at that object, not at its namesake', (kind) => {
  const manifest = ['ServiceAccount', 'Service']
    .map((each) => `apiVersion: v1\nkind: ${each}\nmetadata: {name: web}\n`)
    .join('---\n');
  expect(advise(manifest, [{ refusal: { message: 'denied', details: { kind, name: 'web' } } }])).toMatchObject([
    { line: 6 },
  ]);
});

test.each([
  ['YWJj ZGVm', 1],
  ['admin', 1],
  ['"YWJj\\nZGU="', 0],
])('Secret data %s has %i base64 errors', (value, count) => {
  const found = advise(`apiVersion: v1\nkind: Secret\nmetadata: {name: db}\ndata:\n  key: ${value}\n`, []);
  expect(found.map((each) => each.message)).toEqual(Array(count).fill(expect.stringContaining('not valid base64')));
});

test('an empty document after a trailing separator is no mistake', () => {
  expect(advise('apiVersion: v1\nkind: Namespace\nmetadata:\n  name: a\n---\n# The end\n', [])).toEqual([]);
});
