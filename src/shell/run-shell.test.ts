import { describe, expect, test } from 'vitest';
import { TextFiles } from '../base/files/testing/text-files.ts';
import { createKubeconfig } from '../tools/kubectl/kubeconfig.ts';
import type { ShellIo } from './command.ts';
import { commandNames } from './registry.ts';
import { runShell } from './run-shell.ts';

function terminal(initial: Record<string, string> = {}) {
  const files = new TextFiles(initial);
  const shown = { out: '', err: '' };
  const text = (data: string | Uint8Array) => (typeof data === 'string' ? data : new TextDecoder().decode(data));
  const io: ShellIo = {
    fetch: async () => new Response('{}', { status: 503 }),
    stdout: (data) => {
      shown.out += text(data);
    },
    stderr: (data) => {
      shown.err += text(data);
    },
    files: files.io,
    clock: { now: () => 0, after: () => () => {} },
    config: createKubeconfig(),
  };
  return { io, shown, files };
}

test.each([
  ['```sh\necho hi\n```', 1],
  ['```\r\necho hi\r\n```', 1],
  ["cat <<'END'\n```sh\necho hi\n```\nEND", 0],
  ['`echo true`', 0],
])('%j gets %i hints about a Markdown code fence', async (text, count) => {
  const hints: string[] = [];
  await runShell(text, { ...terminal().io, hint: (sentence) => hints.push(sentence) });
  expect(hints.filter((hint) => hint.includes('code fence'))).toHaveLength(count);
});

test.each(commandNames)('help %s prints help', async (name) => {
  const { io, shown } = terminal();
  expect(await runShell(`help '${name}'`, io)).toBe(0);
  // Like the real one, hey prints its usage to stderr.
  const [text, other] = name === 'hey' ? [shown.err, shown.out] : [shown.out, shown.err];
  expect(text).toMatch(/usage|^Utilities:|Drydock/i);
  expect(other).toBe('');
});

test.each([
  'sudo -Eu root',
  'sudo --user root --preserve-env=PATH -- A=1',
  'timeout --signal KILL -k1 5',
  'stdbuf -o L -eL',
  'env -iu HOME A=1',
  'env - A=1 --',
  'nohup --unknown',
])('%s runs the command after its flags', async (wrapper) => {
  const { io, shown } = terminal();
  await runShell(`${wrapper} echo -n ok`, io);
  expect(shown).toEqual({ out: 'ok', err: '' });
});

test.each([
  ['x=a=~; echo of=~/a --of=~/a "of=~" of=\\~ $x', 'of=/home/you/a --of=~/a of=~ of=~ a=~\n'],
  ['{ echo a; echo b >> log; echo c; } >> log; cat log', 'a\nb\nc\n'],
  [`bash --posix -c 'set -eT -o physical; shopt -s cdspell; echo ran'`, 'ran\n'],
])('%s', async (line, out) => {
  const { io, shown } = terminal();
  await runShell(line, io);
  expect(shown.out).toBe(out);
});

test('watch accepts combined flags', async () => {
  const { io, shown } = terminal();
  const stop = new AbortController();
  const done = runShell('watch -tn 1 echo ok', { ...io, signal: stop.signal });
  await expect.poll(() => shown.out).toBe('ok\n');
  stop.abort();
  await done;
});

describe('lines', () => {
  const f = { f: 'b 2\na 1\nc 10\n' };
  test.each([
    ['cat f | sort', 'a 1\nb 2\nc 10\n'],
    ['cat f | sort -k2 -nr | head -n 1', 'c 10\n'],
    ['grep -v a f | wc -l', '2\n'],
    ['grep -E "a|b" f', 'b 2\na 1\n'],
    ['grep -c . < f', '3\n'],
    ['grep -e a -e c f', 'a 1\nc 10\n'],
    ['grep -v -e a -e c f', 'b 2\n'],
    ["grep -E '^[[:alpha:]] [[:digit:]]$' f", 'b 2\na 1\n'],
    ["grep '1\\>' f", 'a 1\n'],
    ['head -n -1 f', 'b 2\na 1\n'],
    ['(cat f; echo d 2) | sort -k2,2nr -k1,1r', 'c 10\nd 2\nb 2\na 1\n'],
    ['(cat f; echo d 2) | sort -rn -k2', 'c 10\nd 2\nb 2\na 1\n'],
    ['tail -1 f', 'c 10\n'],
    ['echo a.YWI | cut -d . -f2 - | sort - | base64 --decode', 'ab'],
    ['cut -d" " -f2 f', '2\n1\n10\n'],
    ['grep zzz f || echo none', 'none\n'],
    ['grep a f && echo found', 'a 1\nfound\n'],
    ['false; echo $?', '1\n'],
    ['echo a; echo b', 'a\nb\n'],
    ['echo \'$?\' "$?"', '$? 0\n'],
  ])('%s', async (line, out) => {
    const { io, shown } = terminal({ ...f });
    await runShell(line, io);
    expect(shown.out).toBe(out);
  });

  test('lines from several files are prefixed with the file name', async () => {
    const { io, shown } = terminal({ ...f, g: 'a 3\n' });
    await runShell('grep a f g; grep -c a f g', io);
    expect(shown.out).toBe('f:a 1\ng:a 3\nf:1\ng:1\n');
  });

  test('output is redirected and appended to files', async () => {
    const { io, files } = terminal();
    expect(await runShell('echo a > x; echo b >> x', io)).toBe(0);
    expect(files.get('x')).toBe('a\nb\n');
  });

  test('exit codes of the last command, unknown commands and syntax errors', async () => {
    const { io, shown } = terminal();
    expect(await runShell('echo $?', io, 7)).toBe(0);
    expect(shown.out).toBe('7\n');
    expect(await runShell('frobnicate -rf /', io)).toBe(127);
    expect(await runShell('echo a |', io)).toBe(2);
    expect(await runShell('kubectl gett', io)).toBe(1);
    expect(shown.err).toContain('error: unknown command "gett" for "kubectl"\n\nDid you mean this?\n');
  });
});

test('kubectl-convert updates removed API versions', async () => {
  const manifest = (apiVersion: string, kind: string, spec: object) =>
    JSON.stringify({ apiVersion, kind, metadata: { name: 'a' }, spec });
  const template = { metadata: { labels: { app: 'a' } } };
  const { io, shown } = terminal({
    a: manifest('apps/v1beta1', 'Deployment', { rollbackTo: {}, template }),
    b: manifest('extensions/v1beta1', 'Ingress', { backend: { serviceName: 'a', servicePort: 80 } }),
    c: manifest('autoscaling/v2beta1', 'HorizontalPodAutoscaler', {}),
  });
  await runShell('kubectl-convert -f a -f b -o json', io);
  expect(
    JSON.parse(shown.out).items.map(({ apiVersion, spec }: Record<string, unknown>) => [apiVersion, spec]),
  ).toEqual([
    ['apps/v1', { template, selector: { matchLabels: { app: 'a' } }, revisionHistoryLimit: 2 }],
    ['networking.k8s.io/v1', { defaultBackend: { service: { name: 'a', port: { number: 80 } } } }],
  ]);
  expect(await runShell('kubectl convert -f c', io)).toBe(1);
  expect(shown.err).toContain('not supported here');
});
