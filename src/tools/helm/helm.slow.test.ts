// The commands that need no cluster, on a mock repository and on bad input.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { DownloadError } from '../../base/lib/http/download-error.ts';
import { pack } from './chart/archive.ts';
import { openTerminal } from './testing/terminal.ts';
import { readYaml } from './yaml.ts';

vi.setConfig({ testTimeout: 120_000 });

const metadata = 'apiVersion: v2\nname: app\nversion: 1.0.0\n';
const chart = (template: string, files = {}) =>
  openTerminal({ 'Chart.yaml': metadata, 'templates/a.yaml': template, ...files });

test("a course's repository needs neither repo add nor the internet", async () => {
  const server = chart('kind: ConfigMap');
  await server.ok('helm package . && helm repo index .');
  const url = 'https://school.example/cloud/course/charts';
  const fetch = async (file: string) => new Response((await server.files.io.read(file.slice(url.length + 1)))?.slice());
  const { ok, run } = openTerminal({}, { courseCharts: { url, fetch } });
  expect(await ok('helm repo update && helm search repo')).toContain('course/app');
  expect(await ok('helm template course/app')).toContain('kind: ConfigMap');
  expect(await ok(`helm repo add mine ${url} && grep name: ~/.config/helm/repositories.yaml`)).not.toContain('course');
  expect((await run('helm repo remove course')).stderr).toContain('cannot be removed');
  expect((await run(`helm pull ${url}/../app.tgz`)).stderr).toContain('only the cluster can be reached');
});

test('an unreachable repository gets the reason, and advice that fits a chart', async () => {
  const { run } = openTerminal({}, { web: () => Promise.reject(new DownloadError('charts.example is blocked')) });
  expect((await run('helm repo add demo https://charts.example')).stderr).toMatch(
    /reached: charts\.example is blocked\. Download the chart.*helm install NAME FILE\.tgz\n$/,
  );
});

test.each(['', '--json'])('a repository and its dependents, with repo index %s', async (format) => {
  const server = openTerminal();
  const publish = (version: string) =>
    server.ok(`helm package web --version ${version} && helm repo index . ${format}`);
  await server.ok('helm create web && helm lint web --strict');
  for (const version of ['1.9.0', '1.10.0', '2.0.0-rc.1']) await publish(version);
  const web = async (url: string) => {
    const body = await server.files.io.read(url.replace('https://charts.example/stable/', ''));
    return new Response(body?.slice(), { status: body ? 200 : 404 });
  };
  const parent = `${metadata}dependencies: [{name: web, version: ^1, repository: "@mock"}]`;
  const { ok, run, files } = openTerminal({ 'app/Chart.yaml': parent }, { web });
  expect((await run('helm repo add mock https://charts.example')).stderr).toContain('not a valid chart repository');
  await ok('helm repo add mock https://charts.example/stable');
  expect(await ok('helm search repo web -l')).toMatch(/^NAME.*\nmock\/web\t1.10.0.*\nmock\/web\t1.9.0.*\n$/);
  expect(await ok('helm show chart mock/web --devel')).toContain('version: 2.0.0-rc.1');
  await ok('helm pull mock/web --version 1.9 --untar');
  expect(files.get('web/Chart.yaml')).toContain('version: 1.9.0');

  expect((await run('helm template app')).stderr).toContain('missing in charts/ directory: web');
  await ok('helm dependency update app');
  await publish('1.11.0');
  expect(await ok('helm repo update && helm dependency build app && helm template app')).toContain('web-1.10.0');
  expect(await ok('helm dependency update app && helm dependency list app')).toMatch(/@mock\s+ok/);
  expect([...files.keys()].filter((name) => name.endsWith('.tgz'))).toEqual(['app/charts/web-1.11.0.tgz']);
  files.set('app/Chart.yaml', parent.replace('^1', '^2'));
  expect((await run('helm dependency build app')).stderr).toContain('out of sync');
});

test.each(['  - null\n', '  -\n', '  - ~\n  other: null\n'])(
  'a repository with a query string, build metadata and %j in its index',
  async (empty) => {
    const server = chart('');
    await server.ok('helm package . --version 1.0.0+a && helm package . --version 1.0.0+b');
    const entries = ['a', 'b'].map(
      (build) => `  - name: app\n    version: 1.0.0+${build}\n    urls: [app-1.0.0+${build}.tgz]\n`,
    );
    server.files.set('index.yaml', `apiVersion: v1\nentries:\n  app:\n${entries.join('')}${empty}`);
    const web = async (url: string) => {
      const body = await server.files.io.read(/\/private\/(.+)\?token=a\/b$/.exec(url)?.[1] ?? 'missing');
      return new Response(body?.slice(), { status: body ? 200 : 404 });
    };
    const { ok } = openTerminal({}, { web });
    await ok('helm repo add mock "https://charts.example/private?token=a/b" && helm search repo app');
    for (const version of ['1.0.0+a', '1.0.0+b'])
      expect(await ok(`helm show chart mock/app --version ${version}`)).toContain(`version: ${version}`);
  },
);

test.each(['toJson', 'toRawJson', 'toPrettyJson', 'toYaml', 'toYamlPretty', 'toToml'])(
  '%s keeps 64-bit integers',
  async (name) => {
    const { ok } = chart(`v: {{ ${name} .Values | quote }}`);
    expect(await ok('helm template . --set id=123456789012345678')).toContain('123456789012345678');
  },
);

test('values.schema.json', async () => {
  const schema = {
    required: ['name'],
    additionalProperties: false,
    properties: { name: { pattern: '^(a+)+$' }, ports: { items: { $ref: '#/$defs/port' } } },
    $defs: { port: { type: 'integer', minimum: 1 } },
  };
  const { ok, run } = chart('', { 'values.schema.json': JSON.stringify(schema) });
  await ok('helm template . --set name=aa && helm template . --skip-schema-validation');
  expect((await run(`helm template . --set name=${'a'.repeat(60)}b`)).stderr).toContain('does not match pattern');
  expect((await run("helm template . --set 'ports={0,x},typo=1'")).stderr).toContain(`app:
- at '': missing property 'name'
- at '/ports/0': minimum: got 0, want 1
- at '/ports/1': got string, want integer
- at '': additional properties 'typo' not allowed`);
});

test('genSignedCert issues a certificate that its CA verifies', async () => {
  const { ok } = chart(
    '{{ $ca := genCA "ca" 1 }}{{ dict "ca" $ca "leaf" (genSignedCert "api" nil (list "api.svc") 1 $ca) | toJson }}',
  );
  const { ca, leaf } = readYaml(await ok('helm template .')) as Record<'ca' | 'leaf', { Cert: string; Key: string }>;
  const certificate = new X509Certificate(leaf.Cert);
  expect(certificate.verify(new X509Certificate(ca.Cert).publicKey)).toBe(true);
  expect(certificate.checkPrivateKey(createPrivateKey(leaf.Key))).toBe(true);
  expect(certificate.subjectAltName).toBe('DNS:api.svc');
});

test.each([
  ['{{ define "a" }}{{ include "a" . }}{{ end }}{{ include "a" . }}', 'maximum template depth'],
  ['{{ define "a" }}{{ template "a" }}{{ end }}{{ template "a" }}', 'maximum template depth'],
  ['{{ tpl "{{ tpl .t . }}" (dict "t" "{{ tpl .t . }}") }}', 'maximum template depth'],
  ['{{ range 99999999999 }}{{ $_ := repeat 9999 "a" }}{{ end }}', 'endless loop'],
  ['{{ until 2000000000 }}', 'exceeds the limit'],
  ['{{ $a := "a" }}{{ range 64 }}{{ $a = print $a $a }}{{ end }}', 'exceeds the limit'],
  ['{{ $a := 1 }}{{ range 64 }}{{ $a = list $a $a }}{{ end }}{{ toYaml $a }}', 'exceeds the limit'],
  ['{{ set .Values "a" .Values | toJson }}', 'error calling toJson'],
])('%s fails with a short error', async (template, message) => {
  const { stderr } = await chart(template).run('helm template .');
  expect(stderr).toContain(message);
  expect(stderr.length).toBeLessThan(1000);
});

test.each([
  ['```yaml\na: 1\n```', /Line 1: .* code fence/],
  ['a: 1\nb:\u00a02\nc: 3', /Line 2: .* no-break space/],
])('pasted values name their defect: %j', async (values, message) => {
  expect((await chart('', { 'values.yaml': values }).run('helm template .')).stderr).toMatch(message);
});

const archive = (path: string, text = metadata) => pack('app', new Map([[path, toBytes(text)]]), 0);

test.each([
  ['references parent directory', () => archive('../../.bashrc')],
  ['name "../x" is invalid', () => archive('Chart.yaml', metadata.replace('app', '../x'))],
  ['larger than the maximum size', () => Buffer.concat(Array(4096).fill(gzipSync(new Uint8Array(2 ** 20))))],
  ['unexpected EOF', async () => (await archive('Chart.yaml')).slice(0, 60)],
  ['gzipped archive', () => toBytes('<html>')],
])('a bad archive writes nothing: %s', async (message, make) => {
  const { run, files } = openTerminal({}, { web: async () => new Response(new Uint8Array(await make())) });
  expect((await run('helm pull https://charts.example/app.tgz --untar')).stderr).toContain(message);
  expect(files.keys().length).toBe(0);
});

test.each(['plugin list', 'registry login registry.example', 'package . --sign'])(
  'helm %s says that it is unsupported',
  async (line) => {
    expect((await chart('').run(`helm ${line}`)).stderr).toContain('not supported');
  },
);

test.each([
  ['Chart.yaml', '', 'cannot load Chart.yaml'],
  ['values.yaml', '', 'cannot load values.yaml'],
  ['charts/app/values.yaml', '', 'subchart app: cannot load values.yaml'],
  ['mine.yaml', '-f mine.yaml', 'failed to parse mine.yaml'],
])('%s is read as UTF-16, and refused in a code page', async (file, flags, message) => {
  const text = `${metadata}description: café au lait\n`;
  const render = (bytes: Uint8Array) =>
    chart('kind: ConfigMap', { 'charts/app/Chart.yaml': metadata, [file]: bytes }).run(`helm template . ${flags}`);
  expect(await render(Buffer.from(`\ufeff${text}`, 'utf16le'))).toMatchObject({ code: 0 });
  const { stderr } = await render(Buffer.from(text, 'latin1'));
  expect(stderr).toContain(`${message}: invalid UTF-8 octet. Save the file as UTF-8`);
});
