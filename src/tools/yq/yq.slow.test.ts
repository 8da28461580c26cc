// yq.cases.json holds command lines with the output and exit code of the real yq v4.53.2.

import { expect, test } from 'vitest';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { collector } from '../../shell/interpreter/streams.ts';
import { Shell } from '../../shell/shell.ts';
import { createKubeconfig } from '../kubectl/kubeconfig.ts';
import recorded from './yq.cases.json' with { type: 'json' };

async function run(line: string) {
  const [stdout, stderr] = [collector(), collector()];
  const code = await new Shell().run(line, {
    fetch: () => Promise.reject(new Error('no cluster')),
    stdout: stdout.write,
    stderr: stderr.write,
    clock: { now: () => 1, after: () => () => {} },
    config: createKubeconfig(),
    files: memoryFiles(recorded.files),
  });
  return { code, stdout: stdout.text(), stderr: stderr.text() };
}

test.each(recorded.cases as [string, string, number][])('%s', { timeout: 60_000 }, async (line, stdout, code) => {
  expect(await run(line)).toMatchObject({ stdout, code });
});

test('collects a long list of paths', async () => {
  expect(await run(`yq '[${Array(60).fill('.base.x')}] | length' a.yaml`)).toMatchObject({ stdout: '60\n' });
});

test('-i converts UTF-16, and leaves a file with invalid bytes unchanged', async () => {
  const edit = (bytes: string, show: string) => run(`printf '${bytes}' > f; yq -i .b=1 f; ${show} f`);
  expect(await edit(String.raw`\xff\xfea\0:\0 \0\xe9\0`, 'cat')).toMatchObject({ stdout: 'a: é\nb: 1\n' });
  expect(await edit(String.raw`a: \xe9`, 'xxd -p')).toMatchObject({
    stdout: '613a20e9\n',
    stderr: expect.stringContaining("bad file 'f': invalid UTF-8 octet"),
  });
});

test('-i keeps anchors and merge keys', async () => {
  const { stdout } = await run("yq -i '.base.x = 5 | .use.z *= 2' a.yaml; cat a.yaml");
  expect(stdout).toBe('base: &b\n  x: 5\n  l: [3, 1, 3]\nuse:\n  <<: *b\n  z: 4\n');
});

test.each([
  ['.use as $u | $u.x', '1\n'],
  ['[.base, .use] | sort_by(.x) | length', '2\n'],
  ['(.a, .b) = 1 | .b', '1\n'],
  ['.missing, .base.x', 'null\n1\n'],
  ['.missing // .base | length', '2\n'],
  ['.missing, has("use")', 'null\ntrue\n'],
  ['{"a": length, "b": .missing}', 'a: 2\nb: null\n'],
  ['"0644" | to_number', '0644\n'],
  ['explode(.) | . * load("o.yaml") | .use.l[0]', '3\n'],
  ['del(.use.missing, .use) | length', '1\n'],
])('%s passes the checks for aliases and missing keys', async (expression, stdout) => {
  expect(await run(`yq '${expression}' a.yaml`)).toEqual({ code: 0, stdout, stderr: '' });
});

test.each([
  ['yq r d.yaml kind', 'v3 syntax'],
  ['yq \'.kind style="double"\' d.yaml', '"style"'],
  [`echo '[on, "on"]' | yq '{"a": .[0]}'`, 'both on and "on"'],
  ["yq ea 'select(fi == 0).a = select(fi == 1)' a.yaml o.yaml", 'combining documents'],
  ["yq 'map(key)' a.yaml", 'inside map'],
  ["yq '.base | to_string' a.yaml", 'converting a map'],
  [`echo 2030-05-06 | yq '. + "24h"'`, 'date arithmetic'],
  ['echo über | yq upcase', 'non-ASCII'],
  ['yq -o xml d.yaml', 'unsupported format'],
  ["echo 'a: &a [*a]' | yq", 'contains itself'],
])('%s says why it fails', async (line, message) => {
  expect(await run(line)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
});

test.each([
  ["yq '.use.x = 2' a.yaml", 'an alias shares'],
  ["yq -oj '.base.x = 2' a.yaml", 'an alias shares'],
  ["yq '.base.x = 2 | .copy = .use.x' a.yaml", 'an alias shares'],
  ["yq 'del(.base.x) | .use.x' a.yaml", 'an alias shares'],
  ["yq '.use.z = 3 | .use | keys' a.yaml", 'merge key'],
  ["yq '.use as $u | .base.x = 2 | $u.x' a.yaml", 'an alias shares'],
  ["yq '[.use] | .[0].x = 2' a.yaml", 'copy of an alias'],
  ["yq '.copy = .use | .copy.x = 2' a.yaml", 'copy of an alias'],
  ["echo '[&p 80, *p]' | yq '.[1] as $p | $p == 80'", 'copy of an alias'],
  ["echo '[{n: &p 80}, {n: *p}]' | yq 'sort_by(.n)'", 'examining the alias'],
  ["echo '[&p 80, *p]' | yq '.[1] + 1'", 'examining the alias'],
  ["yq '.missing, .' a.yaml", 'missing key .missing'],
  ["yq '.base | [., .x, .y.z]' a.yaml", 'missing key .y.z'],
  ["yq '.missing // .' a.yaml", 'missing key .missing'],
  ["yq '.base.y, (.base | keys)' a.yaml", 'missing key .base.y'],
  [`yq '{"a": .missing, "b": .}' a.yaml`, 'missing key .missing'],
  ["yq '.missing | parent' a.yaml", 'missing key .missing'],
  ["yq '.copy = .base.l[4]' o.yaml", 'missing item .base.l.4'],
  ["yq 'with(.base; .l | .[0] = 1)' o.yaml", 'ends at another node'],
  ["echo '[&p web, *p]' | yq '.[1] | upcase'", 'examining the alias'],
  ["echo '[&p false, *p]' | yq '.[1] // 1'", 'examining the alias'],
  [`yq '. * load("o.yaml")' a.yaml`, 'merging the anchor'],
  [`echo '{a: &a {x: 1}, base: *a}' | yq '. * load("o.yaml")'`, 'merging the alias'],
  ["yq '.base * .use' a.yaml", 'merge key'],
  ["yq '[..]' a.yaml", 'merge key'],
  ["echo '<<: {port: 80}' | yq -oj", 'directly after <<'],
  ["echo '[&p 80, *p]' | yq '.[1] == 80'", 'examining the alias'],
  ["echo '[1, null, ~]' | yq unique", 'null as text'],
  ["yq ea '.kind + .kind' m.yaml", 'combining documents'],
  ["yq -n '.a = 1, .b = 2'", 'an assignment next to'],
  ['echo é | yq \'test("\\b")\'', 'non-ASCII'],
])('%s runs with a warning', async (line, message) => {
  const { code, stdout, stderr } = await run(line);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/\S/)]);
  expect(stderr).toMatch(/^warning: /);
  expect(stderr).toContain(message);
});

const merged = '{base: &b {cpu: 1}, web: {<<: *b, image: nginx}}';

test.each([
  [merged, '.. | select(has("image")) | .image', 'nginx', true],
  [merged, '.web | length', '2', false],
  ['a: 1', '.missing // .', 'a: 1', true],
  ['{name: a, labels: ~}', String.raw`"\(.namespace)/\(.name)"`, 'null/a', true],
  ['café 1', String.raw`sub("\s", "-")`, 'café-1', false],
  ['café 1', String.raw`sub("\W", "-")`, 'caf--1', false],
  ['café.1', String.raw`sub("[\w\.]", "-")`, '---é--', false],
])('%s | %s gives %s', async (input, expression, result, warns) => {
  const { code, stdout, stderr } = await run(`echo '${input}' | yq '${expression}'`);
  expect([code, stdout, stderr !== '']).toEqual([0, `${result}\n`, warns]);
});
