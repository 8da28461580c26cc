import { beforeEach, expect, test } from 'vitest';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { createKubeconfig } from '../../../tools/kubectl/index.ts';
import { openShell } from '../../index.ts';

const files = new TextFiles();
let shell: Awaited<ReturnType<typeof openShell>>['shell'];

beforeEach(async () => {
  files.clear();
  files.set('pods.json', '{"items": [{"name": "a", "n": 1}, {"name": "b", "n": 2}]}');
  files.set('more.json', '1 2');
  files.set('names.jq', '.items[].name');
  ({ shell } = await openShell());
});

async function run(line: string): Promise<{ stdout: string; stderr: string; code: number }> {
  let stdout = '';
  let stderr = '';
  const text = (data: string | Uint8Array) => (typeof data === 'string' ? data : new TextDecoder().decode(data));
  const code = await shell.run(line, {
    fetch: () => Promise.reject(new Error('no cluster')),
    files: files.io,
    config: createKubeconfig(),
    clock: { now: Date.now, after: () => () => {} },
    stdout: (data) => {
      stdout += text(data);
    },
    stderr: (data) => {
      stderr += text(data);
    },
  });
  return { stdout, stderr, code };
}

test.each([
  // A field whose parent is missing.
  [`echo '{}' | jq -c '.metadata.labels.app = "web"'`, '{"metadata":{"labels":{"app":"web"}}}\n'],
  [`jq -r '.items[].name' pods.json`, 'a\nb\n'],
  [`jq -r -f names.jq pods.json`, 'a\nb\n'],
  [`jq -rf names.jq pods.json`, 'a\nb\n'],
  [`jq -j '.items[].name' pods.json`, 'ab'],
  [`jq -s -c '. | length' pods.json more.json`, '3\n'],
  [`jq --arg name b '.items[] | select(.name == $name).n' pods.json`, '2\n'],
  [`jq -n --slurpfile all more.json --rawfile raw more.json -c '[$all, $raw]'`, '[[1,2],"1 2"]\n'],
  [`jq -n -c '$ARGS.positional' --args x 'y z'`, '["x","y z"]\n'],
  [`jq -n -c '[$v, $ARGS]' --arg v 1 --jsonargs 2 '{"a":3}'`, '["1",{"positional":[2,{"a":3}],"named":{"v":"1"}}]\n'],
  [`echo '"2026-01-02T03:04:05Z"' | jq 'fromdate | todate | test("^2026")'`, 'true\n'],
  [`printf 'a\\nb\\n' | jq -R -s -c 'split("\\n")'`, '["a","b",""]\n'],
  [`echo 7 | jq`, '7\n'],
])('%s', async (line, stdout) => {
  expect(await run(line)).toEqual({ stdout, stderr: '', code: 0 });
});

test.each([
  [`echo '{' | jq .`, 5, /^jq: parse error: /],
  [`jq .a nope.json`, 2, /^jq: error: Could not open file nope\.json: No such file or directory\n$/],
  [`echo 1 | jq '.a['`, 3, /syntax error/],
  [`echo 1 | jq .a`, 5, /^jq: error \(at <stdin>:\d+\): Cannot index number with .*"a".*\n$/],
  [`echo null | jq -e .`, 1, /^$/],
  [`jq --nonsense .`, 2, /Unknown option --nonsense/],
])('%s ends with %i', async (line, code, stderr) => {
  const result = await run(line);
  expect(result.stderr).toMatch(stderr);
  expect(result.code).toBe(code);
});
