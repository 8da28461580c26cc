import { beforeAll, describe, expect, test } from 'vitest';
import type { CustomResourceDefinition } from '../../../kubernetes/api/generated/types.ts';
import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import { crds, named, object, until, withSpec } from '../../../kubernetes/apiserver/testing/definitions.ts';
import { type Harness, startHarness } from '../../../kubernetes/apiserver/testing/harness.ts';
import { parseManifests } from '../parse.ts';
import { complete, describeField } from './assist.ts';
import { SchemaCatalog } from './catalog.ts';
import { schemaDiagnostics } from './diagnostics.ts';
import { manifestSkeletons, toolSkeletons } from './skeletons.ts';

let api: Harness;
let isDown = false;
const fetch = (path: string) => (isDown ? Promise.reject(new TypeError('fetch failed')) : api.raw('GET', path));
const sleep = (milliseconds: number) => new Promise<void>((resolve) => setTimeout(resolve, milliseconds));
const catalog = new SchemaCatalog(sleep, fetch, () => {});
const preserve = { 'x-kubernetes-preserve-unknown-fields': true };
const fields = {
  mode: { type: 'string', enum: ['On', 'Auto'], default: 'Auto', description: 'How it runs.' },
  port: { 'x-kubernetes-int-or-string': true },
  ratio: { type: 'number' },
  code: { type: 'string', pattern: '^(a+)+$' },
  free: object({ known: { type: 'string' } }, preserve),
  inner: object({ data: { type: 'string' } }, { 'x-kubernetes-embedded-resource': true }),
};
const widgets = named('widgets', 'Widget', withSpec(object(fields, { required: ['mode'] })));
const head = (apiVersion: string, kind: string) => `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\n`;
const widget = head('example.com/v1', 'Widget');
const pod = head('v1', 'Pod');
const container = `${pod}spec:\n  containers:\n  - name: a\n    image: nginx\n    `;
const expand = (snippet: string) => snippet.replace(/\$\{1:(\w+)\}/g, '$1');

beforeAll(async () => {
  api = await startHarness();
  await api.call('POST', crds, widgets);
  await api.call('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  await until(api, '/apis/example.com/v1/widgets', true);
});

async function check(text: string, name = 'a.yaml', from = catalog): Promise<string[]> {
  const project = [parseManifests('prod/kustomization.yaml', 'patches:\n- path: ../common/size.yaml\n')];
  const found = await schemaDiagnostics(parseManifests(name, text), project, from);
  return found.map(({ line, severity, message }) => `${line} ${severity}: ${message}`);
}

function create(text: string) {
  const { object } = parseManifests('a.yaml', text).manifests[0]!;
  const { apiVersion, kind } = object;
  const { plural = 'widgets', namespaced = true } =
    resources.find((each) => each.kind === kind && groupVersion(each) === apiVersion) ?? {};
  const prefix = `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}${namespaced ? '/namespaces/default' : ''}`;
  return api.call('POST', `${prefix}/${plural}?dryRun=All&fieldValidation=Strict`, object);
}

describe('validation', () => {
  test.each([
    ['nulls', `${container}env:\n    resources: {limits: ~}`],
    ['numeric quantities', `${container}resources: {limits: {cpu: 0.5, memory: 129e6}}`],
    ['YAML 1.1', `${container}tty: yes\n  volumes: [{name: v, secret: {secretName: s, defaultMode: 0644}}]`],
    ['an empty enum value', `${container}imagePullPolicy: ""`],
    ['merge keys', `${container}<<: {tty: true}`],
    ['a status', `${container}\nstatus: {phase: Odd}`],
    [
      'int-or-string',
      `${head('v1', 'Service')}spec: {ports: [{name: a, port: 1, targetPort: a}, {name: b, port: 2, targetPort: 2}]}`,
    ],
    ['defaults and preserved fields', `${widget}spec: {port: 1, ratio: 1, code: null, free: {any: [1]}}`],
    ['embedded objects', `${widget}spec: {port: a, inner: {apiVersion: v1, kind: A, metadata: {name: a}}}`],
    [
      'a CRD',
      JSON.stringify(
        named(
          'others',
          'Other',
          object({ ...fields, list: { type: 'array', items: object({}, { additionalProperties: true }) } }),
        ),
      ),
    ],
    ...manifestSkeletons.map(({ kind, snippet }) => [`the ${kind} skeleton`, expand(snippet)]),
  ])('accepts %s, as the server does', async (_, text) => {
    expect(await create(text)).toMatchObject({ code: 201 });
    expect(await check(text)).toEqual([]);
  });

  test.each([
    [`${container}comand: [a]`, '8 error: Unknown field "comand". Did you mean "command"?'],
    [`${container}constructor:`, '8 error: Unknown field "constructor".'],
    [`${container}args: [no]`, '8 error: Incorrect type. Expected "string", found "boolean". Put the value in quotes.'],
    [`${container}env:\n      a: b`, '8 error: Incorrect type. Expected "array", found "object".'],
    [`${container}env:\n    - value: b`, '9 warning: Missing field "name".'],
    [`${widget}spec: {mode: auto}`, '4 error: Unsupported value. Valid values: "On", "Auto".'],
  ])('marks what the server rejects: %#', async (text, expected) => {
    expect((await create(text)).code).toBeGreaterThanOrEqual(400);
    expect(await check(text)).toEqual([expected]);
  });

  test.each([
    ['compose.yaml', 'services: {web: {image: nginx}}'],
    ['kubeconfig.yaml', 'apiVersion: v1\nkind: Config\nclusters: []'],
    ['not-installed.yaml', `${head('serving.knative.dev/v1', 'Service')}spec: {traffic: []}`],
    ['redefined.yaml', `${JSON.stringify(widgets)}\n---\n${widget}spec: {added: 1}`],
    ['backtracking.yaml', `${widget}spec: {code: ${'a'.repeat(100)}b}`],
    ['common/size.yaml', `${head('apps/v1', 'Deployment')}spec: {replicas: 3, strategy: {$patch: delete}}`],
    ['flux/kustomization.yaml', `${head('kustomize.toolkit.fluxcd.io/v1', 'Kustomization')}spec: {}`],
    ['kustomization.yaml', expand(toolSkeletons.Kustomization.snippet)],
    ['Chart.yaml', `${expand(toolSkeletons.Chart.snippet)}appVersion: 1.2\nannotations: {a: b}`],
  ])('does not mark %s', async (name, text) => expect(await check(text, name)).toEqual([]));

  test('marks a key that is level with its own fields', async () => {
    expect(await check(`${container}resources:\n    limits: {}`)).toEqual([
      '9 error: Unknown field "limits".',
      expect.stringContaining('8 warning: "resources" is empty'),
    ]);
  });

  test('is as strict as kustomize and Helm', async () => {
    expect(await check('resource: []\nnameprefix: a', 'kustomization.yaml')).toEqual([
      '1 error: Unknown field "resource". Did you mean "resources"?',
      '2 warning: Unknown field "nameprefix". Did you mean "namePrefix"?',
    ]);
    expect(await check('name: a\nengine: go', 'Chart.yaml')).toEqual([
      '2 warning: Unknown field "engine".',
      '1 warning: Missing field "version".',
    ]);
  });

  test('offers a fix only where the misspelled key is written', async () => {
    const file = parseManifests('a.yaml', `${container}livenessProbe: &p {exce: {}}\n    startupProbe: *p`);
    const found = await schemaDiagnostics(file, [], catalog);
    expect(found.map(({ fix }) => fix?.edits)).toEqual([
      [{ line: 8, column: 24, endLine: 8, endColumn: 28, text: 'exec' }],
      undefined,
    ]);
  });
});

describe('at the cursor', () => {
  const definitions = [widgets as CustomResourceDefinition];
  const at = (text: string, name = 'a.yaml') => ({
    name,
    text: text.replace('^', ''),
    offset: text.indexOf('^'),
    catalog,
    definitions,
  });
  const offered = async (text: string, name?: string) => (await complete(at(text, name))).map((each) => each.text);

  test.each([
    [`${container}res^\n    tty: true`, 'resources:\n      '],
    [`${container}^`, 'ports:\n      - '],
    [`${container}ports:\n    - ^`, 'containerPort: '],
    [`${container}ports:\n      ^`, '- containerPort: '],
    [`${container}co^mand: [a]`, 'command'],
    [`${container}resources: {^}`, 'limits'],
    [`${container}tty: ^`, 'true'],
    [`broken: [\n---\n${widget}spec:\n  mode: ^\n---\n${pod}`, '"On"'],
    ['{"apiVersion": "v1", "kind": "Pod", "spec": {"restartPolicy": "^"}}', 'Never'],
    ['apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: Secret\n  ^', 'type: '],
    ['apiVersion: example.com/^\nkind: Widget', 'example.com/v1'],
    ['apiVersion: example.com/v1\nkind: ^', 'Widget'],
    ['apiVersion: v1\nk^', 'kind: '],
    ['^', manifestSkeletons[0]!.snippet],
    [`${pod}---\n# next\nPo^`, manifestSkeletons[0]!.snippet],
  ])('completes %j', async (text, expected) => expect(await offered(text)).toContain(expected));

  test.each([`${container}# ^`, `${container}args:\n    - |\n      ^`, `${pod}spec: ^`, `${pod}--^`, 'services:\n  ^'])(
    'offers nothing in %j',
    async (text) => expect(await offered(text)).toEqual([]),
  );

  test('omits fields that are already set', async () =>
    expect(await offered(`${container}^`)).not.toContain('image: '));

  test('completes the files of tools', async () => {
    expect(await offered('images:\n- ^', 'kustomization.yaml')).toContain('newTag: ');
    expect(await offered('apiVersion: ^', 'web/Chart.yaml')).toEqual(['v2', 'v1']);
    expect(await offered('^', 'values.yaml')).toEqual([]);
  });

  test('describes a field', async () =>
    expect(await describeField(at(`${widget}spec: {mo^de: Auto}`))).toEqual([
      'mode <string>',
      'How it runs.',
      'Valid values: "On", Auto',
      'Default: Auto',
    ]));
});

test('uses the built-in schema if the server never responds', async () => {
  const silent = new SchemaCatalog(
    sleep,
    () => new Promise(() => {}),
    () => {},
  );
  expect(await check(`${pod}extra: 1`, 'a.yaml', silent)).toEqual(['4 error: Unknown field "extra".']);
});

test('follows a CRD, and keeps its schema while the server is down', async () => {
  const marks = () => {
    catalog.invalidate();
    return check(`${head('example.com/v1', 'Gadget')}extra: 1`);
  };
  const eventually = () => expect.poll(marks, { interval: 200, timeout: 10_000 });
  expect(await marks()).toEqual([]);
  await api.call('POST', crds, named('gadgets', 'Gadget', object({})));
  await eventually().toHaveLength(1);
  isDown = true;
  await api.call('DELETE', `${crds}/gadgets.example.com`);
  await marks();
  await until(api, '/apis/example.com/v1/gadgets', false);
  expect(await marks()).toHaveLength(1);
  isDown = false;
  await eventually().toEqual([]);
});
