// What Linux refuses gets the real error and one hint. test/conformance/shell/parity.test.ts compares with real bash.

import { describe, expect, test } from 'vitest';
import { ScaledClock } from '../base/env/scaled-clock.ts';
import { memoryFiles } from '../base/files/memory-files.ts';
import { createKubeconfig } from '../tools/kubectl/kubeconfig.ts';
import { Shell } from './shell.ts';

/** The lines on the screen, with "→ " before a hint. */
async function run(line: string, files: Record<string, string> = {}) {
  let screen = '';
  const print = (data: string | Uint8Array) => {
    screen += typeof data === 'string' ? data : new TextDecoder().decode(data);
  };
  const code = await new Shell().run(line, {
    fetch: async () => Response.json({ items: [] }),
    web: async () => new Response('page\n'),
    files: { ...memoryFiles(files), show() {} },
    clock: new ScaledClock(),
    config: createKubeconfig(),
    stdout: print,
    stderr: print,
    hint: (sentence) => print(`→ ${sentence}\n`),
  });
  const lines = screen.split('\n').filter(Boolean);
  return { code, lines, hints: lines.filter((each) => each.startsWith('→ ')) };
}

const script = (firstLine: string) => `printf '${firstLine}\\necho ran\\n' > s; chmod +x s; ./s`;
const notFound = 'bash: ./s: cannot execute: required file not found';

test.each<[line: string, code: number, error: string, hint: string]>([
  ['echo 1 > a/b/f', 1, 'bash: a/b/f: No such file or directory', 'mkdir -p a/b'],
  ['tee /a/f < /dev/null', 1, 'tee: /a/f: No such file or directory', 'mkdir -p /a'],
  ['touch f; cp f a/f', 1, "cp: cannot create regular file 'a/f': No such file or directory", 'mkdir -p a'],
  ['touch "a b/f"', 1, "touch: cannot touch 'a b/f': No such file or directory", "mkdir -p 'a b'"],
  ['mkdir a/b', 1, 'mkdir: cannot create directory ‘a/b’: No such file or directory', 'mkdir -p a'],
  ['mkdir a; mkdir a', 1, 'mkdir: cannot create directory ‘a’: File exists', 'mkdir -p'],
  ['curl -sSo a/f https://example.com', 23, 'curl: (23) Failure writing output to destination', 'mkdir -p a'],
  ['openssl rand -out a/f 1', 1, `openssl: Can't open "a/f" for writing, No such file or directory`, 'mkdir -p a'],
  [
    'echo "resources: []" > kustomization.yaml; kubectl kustomize -o a/f',
    1,
    'error: open a/f: no such file or directory',
    'mkdir -p a',
  ],
  ['helm create a/c', 1, 'Error: stat /home/you/a: no such file or directory', 'mkdir -p a'],
  ['helm repo index a', 1, 'Error: open a/index.yaml: no such file or directory', 'mkdir -p a'],
  ['ssh-keygen -b 2048 -f a/k', 2, 'ssh-keygen: Saving key "a/k" failed: No such file or directory', 'mkdir -p a'],
  ['nano a/f', 2, "nano: Directory 'a' does not exist", 'mkdir -p a'],

  ['echo "echo ran" > s; ./s', 126, 'bash: ./s: Permission denied', 'chmod +x ./s'],
  ['echo "echo ran" > /usr/local/bin/s; s', 126, 'bash: /usr/local/bin/s: Permission denied', 'chmod +x'],
  [script('#!/bin/bsh'), 127, notFound, '#!/bin/bash'],
  [script('#!bash'), 127, notFound, '#!/bin/bash'],
  [script('#!/usr/bin/python3'), 127, notFound, 'FROM python'],
  [script('#!/bin/bash\\r'), 127, notFound, 'Windows line endings'],
  [script('#!/usr/bin/env bash\\r'), 127, '/usr/bin/env: ‘bash\\r’: No such file or directory', 'Windows line endings'],
  [script('#!/usr/bin/env bash -e'), 127, '/usr/bin/env: ‘bash -e’: No such file or directory', 'env -S bash -e'],
  ["printf 'echo a\\r\\n\\r\\n' > s; bash s", 127, "s: line 2: $'\\r': command not found", 'Windows line endings'],
  ["printf 'A=1\\r\\n\\r\\n' > s; . ./s", 127, "./s: line 2: $'\\r': command not found", 'Windows line endings'],
  ["printf 'ls\\u00a0-l' > s; bash s", 127, "s: line 1: $'ls\\u00a0-l': command not found", 'no-break'],

  ['f() { :; }; echo | xargs f', 127, 'xargs: f: No such file or directory', 'export -f f'],
  ['f() { :; }; export -f f; find . -exec f \\;', 0, 'find: ‘f’: No such file or directory', "bash -c 'f"],
  ['f() { :; }; timeout 1 f', 127, 'f: command not found', 'is a shell function'],
  ['alias ll=ls; echo ll > s; bash s', 127, 's: line 1: ll: command not found', 'is an alias'],
  ['echo k version > s; bash s', 127, 's: line 1: k: command not found', 'is an alias'],
  ['timeout 1 k version', 127, 'k: command not found', 'is an alias'],
  ['touch f; cp f a/', 1, "cp: cannot create regular file 'a/': Not a directory", 'mkdir -p a'],
  ["printf ':\\n: > a/f' > s; bash s", 1, 's: line 2: a/f: No such file or directory', 'mkdir -p a'],
  [
    "printf 'for i in 1 do\\n: a\\ndone' > s; bash s",
    2,
    "s: line 2: syntax error near unexpected token `a'",
    'semicolon before "do"',
  ],
  ["printf 'if [ a ] then\\n:\\nfi' > s; bash -n s", 2, 's: line 3: syntax error: unexpected end of file', '"then"'],
  ['for i in 1 do\n: a\ndone', 2, "bash: syntax error near unexpected token `a'", 'semicolon before "do"'],
  ['for i in $(seq $#) do\n: a\ndone', 2, "bash: syntax error near unexpected token `a'", 'semicolon before "do"'],
  ['alias ll=ls; sudo ll', 127, 'll: command not found', 'is an alias'],

  ['base64 -D', 1, "base64: invalid option -- 'D'", '-d'],
  ["echo ' YQ==' | base64 -d", 1, 'base64: invalid input', 'add -i'],
  ["cut -d ': ' -f1", 1, 'cut: the delimiter must be a single character', "awk -F ': '"],
  ['touch f; head f -3', 1, 'head: invalid trailing option -- 3', '-n 3'],
  ['touch f; tail -3 f f', 1, 'tail: option used in invalid context -- 3', '-n 3'],
  ["touch f; sed -i '' -e p f", 2, "sed: can't read : No such file or directory", "Remove the ''"],
  ['timeout 500ms true', 125, "timeout: invalid time interval '500ms'", 'such as 0.5'],
  ["printf '--- a'", 2, 'bash: printf: --: invalid option', 'printf -- FORMAT'],
  ["sed -E 's/(?:a)b//'", 1, 'sed: -e expression #1, char 10: Invalid preceding regular expression', 'Use (...)'],
  ["echo ab | grep -E '(?i)AB'", 1, 'grep: warning: ? at start of expression', 'use -i'],
])('%s is refused', async (line, code, error, hint) => {
  const result = await run(line);
  expect(result).toMatchObject({ code, hints: [expect.stringContaining(hint)] });
  expect(result.lines).toContain(error);
});

test.each([
  [script(':'), 'ran'],
  [script('#! /bin/sh -e '), 'ran'],
  [script('#!/bin/dash'), 'ran'],
  [script('#!/usr/bin/env -S bash -eu -o pipefail'), 'ran'],
  [script('#!/usr/bin/sed 1d'), 'echo ran'],
  [`f() { echo "$1"; }; export -f f; echo a | xargs bash -c 'f "$@"' _`, 'a'],
  ["alias sudo='sudo ' say='echo a'; sudo say b", 'a b'],
  ['curl -s --create-dirs -o a/b/f https://example.com; cat a/b/f', 'page'],
  ['wget -qP a/b https://example.com/f; cat a/b/f', 'page'],
  ['kubectl --kubeconfig a/config config set-cluster c > /dev/null; ls a', 'config'],
  ['helm create c > /dev/null; helm package c -d a/b > /dev/null; ls a/b', 'c-0.1.0.tgz'],
  ['helm create c > /dev/null; helm template c --output-dir a/b > /dev/null; ls a/b', 'c'],
  ['ssh-keygen -q -b 2048; stat -c %a .ssh/id_rsa', '600'],
  ['code a/f > /dev/null; ls a', 'f'],
  ['echo a | tee /var/tmp/f /var/log/f /etc/apt/keyrings/f /etc/bash_completion.d/f', 'a'],
  ['echo\u00a0pasted\r\n', 'pasted'],
  ['mkdir a; mkdir a 2> /dev/null || echo exists', 'exists'],
])('%s works', async (line, output) => {
  expect((await run(line)).lines).toEqual([output]);
});

test.each([
  ['set -u\necho $NOPE', 's: line 2: NOPE: unbound variable'],
  ['\n\ncd nowhere', 's: line 3: cd: nowhere: No such file or directory'],
  ['f() {\n  nope\n}\n\nf', 's: line 2: nope: command not found'],
  [':\n\nwhile read l; do :; done < nofile', 's: line 3: nofile: No such file or directory'],
  ['set -u\n\nfor i in $NOPE; do :; done', 's: line 3: NOPE: unbound variable'],
  [':\n:\neval nope', 's: line 3: nope: command not found'],
  ['f() {\n  nope\n}\neval f', 's: line 2: nope: command not found'],
  ['if [[ a ]] then\n  :\nfi\nfi', "s: line 4: syntax error near unexpected token `fi'"],
  ['f() {\n  :\n}\neval "f; nope"', 's: line 4: nope: command not found'],
  ['f() {\n  nope\n}\ntrap f EXIT\n:', 's: line 2: nope: command not found'],
  ['\na=$(nope)', 's: line 2: nope: command not found'],
])('an error in the script %j names its line', async (text, error) => {
  expect((await run('bash s', { s: text })).lines).toEqual([error]);
});

test.each(['cp nofile a/', 'mkdir d; cp d a/'])('%s gets no hint about its target', async (line) => {
  expect(await run(line)).toMatchObject({ code: 1, hints: [] });
});

test('a global flag of Compose after the subcommand gets its correction', async () => {
  const { lines } = await run('docker compose config -f compose.yaml');
  expect(lines.join()).toContain('unknown flag: -f. Put it before the subcommand.');
});

test("a lesson's script is executable", async () => {
  expect((await run('./s', { s: '#!/bin/sh\necho ran' })).lines).toEqual(['ran']);
});

describe("Perl's syntax", () => {
  test.each([
    [`sed -E 's/\\d+/N/'`, 'Use [0-9]'],
    [`sed -E 's/".*?"/X/'`, '*? is greedy'],
    [`sed '/[\\w-]/d'`, 'Use [[:alnum:]_]'],
    [`grep 'a\\tb'`, "$'\\t'"],
    [`sed -E 's/\\p{L}//'`, 'not a character class'],
    [`sed -E 's/[\\P{L}a]//'`, 'not a character class'],
    [`sed -E 's/(?m)^a//'`, 'modifier M'],
    [`egrep -e a -e 'a(?!b)\\d'`, 'grep -P'],
    [`awk '$1 ~ /\\bweb/'`, 'use \\y'],
    [`awk '/(?i)web/'`, 'tolower()'],
    [`find . -regex '.*\\.(yaml|yml)'`, '-regextype'],
    [`{ r='\\d'; [[ 1 =~ $r ]]; }`, 'Use [0-9]'],
  ])('%s gets one hint', async (line, hint) => {
    expect((await run(`echo | ${line} > /dev/null`)).hints).toEqual([expect.stringContaining(hint)]);
  });

  test.each([
    `grep -P '(?i)\\d+?'`,
    `grep -E '\\b\\w+\\s'`,
    `grep -F '\\d'`,
    `grep '(?:a*?\\\\d'`,
    `sed -E 's/\\d049\\t[*?]\\(?:/.*?/; y/*?/ab/; a /(?:/'`,
    `awk '{print 4 / 2 "\\b" 4 / 2} # /\\d/'`,
    `find . -regex '\\(a\\|b\\) (1)' -regextype egrep -regex '(a|b)'`,
  ])('%s gets no hint', async (line) => {
    expect((await run(`echo | ${line} > /dev/null`)).lines).toEqual([]);
  });
});
