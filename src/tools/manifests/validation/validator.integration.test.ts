import { beforeAll, expect, test, vi } from 'vitest';
import { singleControlPlane, useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import { backgroundFetch, withPageClock } from '../../../ui/editor/extensions/background-fetch.ts';
import { modifiedConfiguration } from '../../kubectl/apply/client-side.ts';
import type { KubeObject } from '../../kubectl/object.ts';
import { parseManifests } from '../parse.ts';
import { Validator } from './validator.ts';

const { cluster, pass, send } = useSimulatedCluster(singleControlPlane);
const fetch = vi.fn(backgroundFetch({ connection: { cluster } }));

function validate(
  text: string,
  {
    others = {} as Record<string, string>,
    validator = new Validator(withPageClock(fetch)),
    isEdit = false,
    line = 1,
    report = vi.fn(),
  } = {},
) {
  const file = parseManifests('app/web.yaml', text);
  const project = [file, ...Object.entries(others).map((other) => parseManifests(...other))];
  return cluster.simulation.finish(
    validator.validate({ file, project, namespace: 'default', isEdit }, new AbortController().signal, {
      line,
      report,
      turn: async () => {},
    }),
  );
}

/** Exactly the lines that end in `# SEVERITY: part of the message` must be marked. */
async function check(text: string, options?: Parameters<typeof validate>[1]): Promise<void> {
  const actual: Record<number, string> = {};
  for (const { line, severity, message } of await validate(text, options))
    actual[line] = `${actual[line] ?? ''}${severity}: ${message}\n`;
  const expected = text.split('\n').flatMap((line, index) => {
    const [, severity, part] = /# (\w+): (.*)/.exec(line) ?? [];
    return severity ? [[index + 1, expect.stringMatching(`${severity}: .*${part}`)]] : [];
  });
  expect(actual).toEqual(Object.fromEntries(expected));
}

const create = (path: string, text: string) =>
  send(
    'POST',
    path,
    modifiedConfiguration(parseManifests('live.yaml', text).manifests[0]?.object as KubeObject).object,
  );
const indent = (text: string) => text.replace(/^/gm, '  ');
const doc = (kind: string, name: string, body = '', apiVersion = 'v1') =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${body}\n`;
const podSpec = (container = '', rest = '') =>
  `spec:\n${indent(`containers:\n- name: a\n  image: nginx\n${indent(container)}\n${rest}`)}`;
const pod = (container = '', rest = '', name = 'new') => doc('Pod', name, podSpec(container, rest));
const workload = (name: string, spec = '', template = podSpec(), kind = 'Deployment') =>
  doc(
    kind,
    name,
    `spec:\n${indent(`${spec}\nselector:\n  matchLabels:\n    app: web\ntemplate:\n  metadata:\n    labels:\n      app: web\n${indent(template)}`)}`,
    'apps/v1',
  );
const inTeam = (name: string) => `${name}\n  namespace: team`;
const team = (level: string) => doc('Namespace', 'team', `  labels: {pod-security.kubernetes.io/enforce: ${level}}`);
const quota = (hard: string) => doc('ResourceQuota', 'small', `spec: {hard: {${hard}}}`);
const limits = doc('LimitRange', 'limits', 'spec: {limits: [{type: Container, max: {cpu: 1}}]}');
const crd = doc(
  'CustomResourceDefinition',
  'widgets.example.com',
  `spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer, maximum: 3}}}}}`,
  'apiextensions.k8s.io/v1',
);

beforeAll(async () => {
  await create('/api/v1/namespaces/default/pods', pod('workingDir: /a\nresources: {limits: {cpu: 0.1}}', '', 'live'));
  await create('/apis/apps/v1/namespaces/default/deployments', workload('live'));
  await create(
    '/apis/apps/v1/namespaces/default/statefulsets',
    workload('live', 'replicas: 0\nserviceName: a', podSpec(), 'StatefulSet'),
  );
  await pass(2);
});

test.each(
  Object.entries({
    'valid objects': pod() + workload('live') + workload('new', 'replicas: 3'),
    'invalid names': doc('ConfigMap', 'My_Map # error: RFC 1123') + doc('ConfigMap', 'a/b # error: cannot be'),
    'a mount without a volume': pod('volumeMounts:\n- mountPath: /a\n  name: data # error: Not found'),
    'a key without a value': pod('env:\n- name: a\n  valueFrom:\n    fieldRef: # error: must specify'),
    'a label value': doc('ConfigMap', 'a', '  labels:\n    a: b\n    example.com/c: d e # error: valid label'),
    'a template label': workload('new').replace('    spec:', '        b c: d # error: name part\n    spec:'),
    'a request above its limit': pod(
      'resources:\n  limits: {cpu: 100m}\n  requests:\n    memory: 1Mi\n    cpu: 0.5 # error: less than',
    ),
    'a quantity': pod('resources:\n  limits:\n    cpu: 1\n    memory: 1GB # error: Invalid quantity'),
    base64: doc('Secret', 'a', 'data:\n  a: YQ==\n  b: secret! # error: base64'),
    'a key of stringData': doc('Secret', 'a', 'stringData:\n  a b: c # error: valid config key'),
    'a cluster IP': doc('Service', 'a', 'spec:\n  ports: [{port: 80}]\n  clusterIP: 192.0.2.1 # error: range'),
    'a path without its index': pod(
      'volumeMounts:\n- {name: v, mountPath: /a, subPath: a}\n- {name: v, mountPath: /b, subPath: /b} # error: relative',
      'volumes: [{name: v}]',
    ),
    'a selector': workload('new').replaceAll('web', 'web # error: does not match').replace('web', 'wbe'),
    'an immutable selector': workload('live')
      .replaceAll('web', 'api')
      .replace('app: api', 'app: api # error: immutable'),
    'an immutable pod field': pod(
      'workingDir: /b # error: may not change\nresources: {limits: {cpu: 0.1}}',
      '',
      'live',
    ).replace('nginx', 'httpd'),
    'an immutable StatefulSet field': workload(
      'live',
      'replicas: 1\nserviceName: b # error: forbidden',
      podSpec(),
      'StatefulSet',
    ),
    'a list item without its merge key': workload('live', '', podSpec('env:\n- value: a # error: `name` is missing')),
    'an empty list item': workload('live', '', podSpec('env:\n- # error: `name` is missing')),
    'a mounted claim template': workload(
      'new',
      'volumeClaimTemplates: [{metadata: {name: v}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]',
      podSpec('volumeMounts: [{name: v, mountPath: /a}]'),
      'StatefulSet',
    ),
    'what the schema reports':
      pod('imagee: a') + pod('ports: 80') + workload('live', 'replica: 1') + workload('live', 'replicas: two'),
    'an invalid value beside an unknown field or a wrong type':
      pod('imagee: a', '', 'A # error: RFC 1123') +
      pod('ports: 80\nargs: [1]', '', 'B # error: RFC 1123') +
      workload('live', 'replica: 1\nminReadySeconds: -1 # error: greater'),
    'no consequences of a misspelled field':
      pod().replace('image', 'imagee') + workload('new').replace('matchLabels', 'matchLables'),
    'Pod Security':
      team('baseline') +
      pod(
        'ports:\n- containerPort: 80\n  hostPort: 80 # error: hostPort\nsecurityContext:\n  capabilities:\n    add:\n    - CHOWN\n    - NET_ADMIN # error: capabilities',
        'hostPID: true # error: host namespaces\nvolumes:\n- name: v\n  hostPath: {path: /} # error: hostPath',
        inTeam('a'),
      ),
    'Pod Security in a template':
      team('restricted') +
      workload(
        inTeam('a'),
        '',
        podSpec('securityContext: # warning: seccompProfile\n  runAsUser: 0 # warning: pods would be rejected'),
      ),
    'a LimitRange':
      limits +
      pod('resources:\n  limits:\n    cpu: 2 # error: maximum cpu') +
      workload('new', '', podSpec('resources:\n  limits:\n    cpu: 2 # warning: maximum cpu')),
    'an exceeded quota': quota('requests.cpu: 1') + pod('resources:\n  requests:\n    cpu: 2 # error: exceeded quota'),
    'a quota that needs a limit': quota('limits.cpu: 1') + pod('resources: {} # error: must specify') + limits + pod(),
    'more replicas than the quota allows':
      quota('pods: 2') + workload('new', 'replicas: 3 # warning: room for 2 of the 3'),
    'a full quota and no new pods': quota('pods: 0') + workload('live'),
    'earlier prerequisites':
      team('privileged') +
      doc('ServiceAccount', inTeam('app')) +
      pod('', 'serviceAccountName: app\nhostname: A # error: RFC 1123', inTeam('a')),
    'missing prerequisites':
      pod(
        '',
        'serviceAccountName: app # error: does not exist\nhostname: A # error: RFC 1123',
        `${inTeam('a')} # error: defined later`,
      ) + team('privileged'),
    'an earlier CRD':
      crd +
      doc('Widget', 'a', 'size: 3', 'example.com/v1') +
      doc('Widget', 'b', 'size: 4 # error: less than', 'example.com/v1') +
      doc('Widget', 'c', 'sise: 3 # error: unknown field', 'example.com/v1'),
    'unknown kinds':
      doc('Servce # error: Did you mean', 'a') +
      doc('Ingress', 'a', '', 'extensions/v1beta1 # error: removed') +
      doc('Widget # error: Install', 'a', '', 'example.com/v1') +
      doc('VirtualService # error: addons enable', 'a', '', 'networking.istio.io/v1'),
    'a numeric apiVersion': doc('Pod', 'a', '', '1 # error: must be a string'),
    'a misspelled kind key': pod() + pod().replace('kind: Pod', 'knd: Pod # error: `kind` is missing'),
    "a tool's configuration": doc('Cluster', 'a', '', 'kind.x-k8s.io/v1alpha4') + doc('Config', 'a'),
    generateName: pod('', 'hostname: A # error: RFC 1123').replace(
      'name: new',
      'generateName: a- # info: kubectl create',
    ),
  }),
)('marks the exact lines: %s', (_, text) => check(text));

test('considers the other files', async () => {
  await check(doc('ConfigMap', `${inTeam('a')} # info: Apply team.yaml first`), {
    others: { 'team.yaml': team('baseline') },
  });
  const patch = doc('Deployment', 'new', 'spec: {replicas: 2}', 'apps/v1');
  await check(patch, { others: { 'prod/kustomization.yaml': 'patches: [{path: ../app/web.yaml}]' } });
  await check(patch.replace('}', '} # warning: Unless kustomize'), {
    others: { 'app/kustomization.yaml': 'resources: [web.yaml]\ncommonLabels: {a: b}' },
  });
});

test('kubectl edit removes defaulted fields and ignores the resourceVersion', async () => {
  const live = await send('GET', '/apis/apps/v1/namespaces/default/deployments/live');
  live.metadata.resourceVersion = '1';
  live.spec.strategy = { type: 'Recreate' };
  await check(JSON.stringify(live), { isEdit: true });
  await check(`${JSON.stringify(live)} # error: has been modified`);
});

test('offers the fixes of kubectl advice', async () => {
  expect(await validate(doc('ConfigMap', 'a') + doc('ConfigMap', 'My_Map'))).toMatchObject([
    { fix: { edits: [{ line: 11, column: 9, endLine: 11, endColumn: 15, text: 'my-map' }] } },
  ]);
});

test.each([
  ['apps/v1', 'Deployment', '', 'Add the selector'],
  ['apps/v1', 'Deployment', 'selector: {matchLabels: {app: other}}, ', 'Correct the labels'],
  ['batch/v1', 'Job', '', 'Add restartPolicy: Never'],
])('offers a fix for a %s %s with "%s": %s', async (apiVersion, kind, selector, label) => {
  const template = '{metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: a}]}}';
  const text = `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: fixable}\nspec: {${selector}template: ${template}}\n`;
  expect((await validate(text)).flatMap(({ fix }) => fix?.label ?? [])).toEqual([label]);
});

test('repeats a dry run only after a relevant change', async () => {
  const validator = new Validator(withPageClock(fetch));
  const text = doc('ConfigMap', 'a', '  namespace: late');
  await validate(text, { validator });
  fetch.mockClear();
  expect(validator.invalidate({ kind: 'Lease', name: 'a' })).toBe(false);
  expect(await validate(text, { validator })).toHaveLength(1);
  expect(fetch).not.toHaveBeenCalled();
  await create('/api/v1/namespaces', doc('Namespace', 'late'));
  await pass(1);
  expect(validator.invalidate({ kind: 'Namespace', name: 'late' })).toBe(true);
  await check(text, { validator });
});

test('reports the nearest object first, after its prerequisites, and keeps the other marks meanwhile', async () => {
  const [validator, report] = [new Validator(withPageClock(fetch)), vi.fn()];
  const text = doc('ConfigMap', 'A') + team('baseline') + pod('', 'hostPID: true', inTeam('a'));
  const reported = () => report.mock.calls.map(([all]) => all.map(({ line }: { line: number }) => line));
  await validate(text, { validator, report, line: 20 });
  expect(reported()).toEqual([[], [24], [5, 24]]);
  report.mockClear();
  validator.invalidate();
  await validate(text, { validator, report, line: 20 });
  expect(reported()).toEqual(Array(3).fill([5, 24]));
});

test('one failed dry run leaves the marks of the other objects', async () => {
  const report = vi.fn();
  const validator = new Validator(
    withPageClock((path, init) =>
      String(path).includes('/secrets') ? Promise.reject(new TypeError('fetch failed')) : fetch(path, init),
    ),
  );
  await expect(validate(doc('Secret', 'a') + doc('ConfigMap', 'B'), { validator, report })).rejects.toThrow();
  expect(report.mock.lastCall).toMatchObject([[{ line: 11 }]]);
});

test('does not call webhooks', async () => {
  const webhooks = `webhooks:
- name: a.example.com
  clientConfig: {service: {namespace: default, name: absent}}
  rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
  sideEffects: None
  admissionReviewVersions: [v1]`;
  await create(
    '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
    doc('MutatingWebhookConfiguration', 'a', webhooks, 'admissionregistration.k8s.io/v1'),
  );
  await pass(1);
  await check(doc('Secret # info: only when you apply', 'A # warning: Unless a webhook'));
});

test('has no verdict while the API server is down', async () => {
  cluster.faults.kill('kube-apiserver-1');
  await expect(validate(pod())).rejects.toThrow('refused');
});
