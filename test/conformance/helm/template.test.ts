// Templates, functions, values and subcharts give the same output as in real Helm.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { shellSplit } from '../../../src/base/lib/shell-commands.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findHelm, openTerminal, outputOf, runRealHelm } from '../../../src/tools/helm/testing/terminal.ts';

const helm = findHelm();
const metadata = (name: string) => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`;

async function both(given: Record<string, string>, line: string, prepare = 'true') {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-helm-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const terminal = openTerminal({ 'Chart.yaml': metadata('app'), ...given });
  await terminal.ok(prepare);
  for (const name of terminal.files.keys()) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), terminal.files.bytes(name));
  }
  return Promise.all([terminal.run(`helm ${line}`), runRealHelm(helm.path!, shellSplit(line), directory)]);
}

async function expectSame(...args: Parameters<typeof both>) {
  const [ours, real] = await both(...args);
  expect(outputOf(ours)).toBe(outputOf(real));
}

const snippets = String.raw`
{{ .Values.big }} {{ int .Values.big }} {{ .Values.map }} {{ .Values.none }} {{ (.Values.none).x }} {{ 0x1f }} {{ 'a' }} {{ 1e3 }} {{ 0x1.8p-1 }}
{{ range $i, $v := until 9 }}{{ if eq $v 1 }}{{ continue }}{{ else if gt $v 3 }}{{ break }}{{ end }}{{ $i }}{{ end }}
{{ $a := 1 }}{{ with 0 }}{{ else with 2 }}{{ $a = . }}{{ $a := 3 }}{{ end }}{{ $a }} {{ range list }}{{ else }}none{{ end }}
{{ and 0 (fail "no") }} {{ or "" "x" }} {{- /* }} */ -}} {{ "}}" }} {{ block "b" 4 }}{{ . }}{{ end }} {{ len "é" }}
{{ printf "%05d|%-4s|%q|%.2f|%x|%d|%s|%v|%s" -3 "a" "\t\"" 1.234 "hi" 1.5 nil (list 1 nil) }} {{ print 1 2 "a" 3 }}
{{ tpl "{{ define \"t\" }}{{ .Chart.Name }}{{ end }}{{ include \"t\" . }}" . }} {{ .Files.Lines "a.txt" }} {{ (.Files.Glob "*.{txt,md}").AsSecrets }}
{{ merge (dict "a" false "m" (dict "x" 1) "s" "a") (dict "a" true "m" (dict "x" 2 "y" 2) "n" nil "s" (dict "k" 1) "e" "") }}
{{ mergeOverwrite (dict "a" true "l" (list 1) "n" 1 "m" (dict "x" 1)) (dict "a" false "l" list "n" nil "m" dict) }}
{{ uniq (list 1 1 (list 2) (list 2)) }} {{ chunk 2 (list 1 2 3) }} {{ slice (list 1 2 3) 1 }} {{ dig "a" "none" .Values.map }} {{ has 1 nil }}
{{ snakecase "myHTTPServer" }} {{ camelcase "a_b-c" }} {{ title "a b-c" }} {{ abbrevboth 5 10 "1234 5678 9123" }} {{ wrapWith 4 "|" "ab cd efghij" }}
{{ splitn "." 2 "a.b.c" }} {{ trimAll "ab" "abcba" }} {{ regexReplaceAll "(a)*" "baac" "<$1>" }} {{ regexSplit "," "a,b," -1 }} {{ quote nil 1 }}
{{ urlParse "https://u:p@h:1/a?b=c#d" }} {{ urlParse "https://h/a?b" | urlJoin }} {{ urlquery "a b&" }} {{ dir "a/../b/c" }}
{{ addf 0.1 0.2 }} {{ div 7 2 }} {{ round 1.555 1 }} {{ seq 5 -2 1 }} {{ int "1.5" }} {{ int "010" }} {{ max 1 "3" }}
{{ range list "^1.2" "~1.1" ">=1.2-0" "1.x" "<=1.2" ">1.2" "1.0 - 1.3" "!=1.2.3 || <1" ">= 1, <2" }}{{ semverCompare . "1.2.3" }}/{{ semverCompare . "v1.2.4-a" }} {{ end }}
{{ b32enc "abc" }} {{ b32dec "MFRGG===" }} {{ b64dec "/+8=" | b64enc }} {{ sha1sum "a" }} {{ adler32sum "a" }} {{ encryptAES "k" "x" | decryptAES "k" }}
{{ toDate "2006-01-02" "2024-02-09" | dateModify "13h" | date "Mon Jan _2 3:04PM Z07:00 06" }} {{ dateInZone "15 -0700" 0 "Asia/Tokyo" }} {{ duration "95" }}
{{ fromYaml "a: [yes, 010, ~]" | toJson }} {{ toToml (dict "a" 1) | quote }} {{ fromToml "a = 1" }} {{ toYaml .Values | quote }} {{ htpasswd "u" "p" | trunc 9 }}
`;

const subcharts = {
  'Chart.yaml': `${metadata('app')}dependencies:
- {name: db, version: 1.x, condition: db.enabled, import-values: [data, {child: auth, parent: imported}]}
- {name: db, version: 1.x, alias: replica, tags: [ha]}`,
  'values.yaml': 'global: {zone: a}\nimported: {user: parent}\nempty: null\nmap: {a: 1, b: 2}\ndb: {size: 2}',
  'templates/values.yaml': '{{ toYaml .Values }}',
  'charts/db/Chart.yaml': metadata('db'),
  'charts/db/values.yaml': 'size: 1\nglobal: {zone: b, own: c}\nauth: {user: u, role: r}\nexports: {data: {port: 1}}',
  'charts/db/templates/a.yaml': '{{ .Chart.Name }}: {{ toJson .Values }}',
};

skipIf(helm.missing).describe('helm template', { timeout: 60_000 }, () => {
  test('syntax and functions', () =>
    expectSame(
      {
        'values.yaml': 'big: 12000000\nmap: {a: [1.5]}',
        'a.txt': 'x\ny\n',
        'templates/a.yaml': snippets.replaceAll('\n', '\n# '),
      },
      'template .',
    ));

  test.each([
    '',
    '--set db.enabled=false,tags.ha=false',
    '--set map.a=null,db.auth.role=null,global.zone=z',
    String.raw`--set 'l[1].a=007,k\.x=a\,b,s={1,b},e=' --set-string t=true --set-json 'j={"a":[1,2]},i=2' --set-literal 'r=a,b'`,
  ])('subcharts and values: %s', (flags) => expectSame(subcharts, `template . ${flags}`));

  test.each([
    '{{ .Values.a.b }}',
    '{{ required "set a" .Values.a }}',
    '{{ nope }}',
    '{{ upper .Values.a }}',
    'a: b\n  c: d',
  ])('the error of %j', async (text) => {
    const [ours, real] = await both({ 'templates/a.yaml': text }, 'template .');
    expect(ours).toEqual({ ...real, code: 1 });
  });

  test('line breaks at the end of a file', () =>
    expectSame(
      { 'templates/a.yaml': 'a: |+\n  x\n\n---\nb: |+\n  x\n\n', 'templates/b.yaml': 'c: 1\n\n' },
      'template .',
    ));

  test('our scaffold, packaged', () =>
    expectSame(
      {},
      'template web-0.1.0.tgz --set ingress.enabled=true,httpRoute.enabled=true,autoscaling.enabled=true',
      'helm create web; helm package web',
    ));

  test('real Helm accepts our Chart.lock', () => {
    const parent = `${metadata('app')}dependencies: [{name: db, version: ">=1", repository: "file://db", tags: [a]}]`;
    return expectSame({ 'Chart.yaml': parent, 'db/Chart.yaml': metadata('db') }, 'dependency build', 'helm dep up');
  });
});
