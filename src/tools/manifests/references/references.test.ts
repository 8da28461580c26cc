import { describe, expect, test } from 'vitest';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { runToEnd } from '../../../base/lib/run-to-end.ts';
import { parseManifests } from '../parse.ts';
import { isAtImage, isAtReference, markCursor, suggestionsAt } from './completion.ts';
import { FileEntries } from './entries.ts';
import { readKustomizations } from './kustomizations.ts';
import { definitionAt, usagesAt } from './navigation.ts';
import { Resolver } from './resolver.ts';
import { selectorMatchesIn } from './selector-matches.ts';
import { danglingReferences } from './warnings.ts';

/** `type` is a kind, optionally followed by a group. `name` can be followed by more metadata. */
function doc(type: string, name: string, body = '') {
  const [kind, group] = type.split(' ');
  return `---\napiVersion: ${group ? `${group}/` : ''}v1\nkind: ${kind}\nmetadata: {name: ${name}}\n${body}\n`;
}
const pod = (spec: string) => doc('Pod', 'client', `spec: {${spec}}`);
const env = (ref: string) => pod(`containers: [{env: [{valueFrom: {configMapKeyRef: {${ref}}}}]}]`);
const service = (spec: string) => doc('Service', 'front', `spec: {${spec}}`);
const route = (spec: string) => doc('HTTPRoute gateway.networking.k8s.io', 'r', `spec: {${spec}}`);
const virtualService = (spec: string) => doc('VirtualService networking.istio.io', 'v', `spec: {${spec}}`);
const template =
  'template: {metadata: {labels: {app: shop, v: "1"}}, spec: {containers: [{ports: [{name: http, containerPort: 80}]}]}}';
const settings = doc('ConfigMap', 'settings', 'data: {colour: red}');
const library = [
  settings,
  doc('Deployment', 'shop', `spec: {${template}}`),
  doc('Service', 'shop', 'spec: {selector: {app: shop}, ports: [{name: http, port: 80}]}'),
  doc('ServiceAccount', 'builder'),
  doc('Gateway gateway.networking.k8s.io', 'public', 'spec: {listeners: [{name: https}]}'),
  doc('Gateway networking.istio.io', 'edge'),
  doc('DestinationRule networking.istio.io', 'd', 'spec: {host: shop, subsets: [{name: canary}]}'),
].join('');
const live = parseManifests(
  'cluster',
  [
    doc('Namespace', 'default'),
    doc('Namespace', 'prod, labels: {team: sales}'),
    doc('Node', 'node-1, labels: {disk: fast}'),
    doc('StorageClass', 'standard'),
    doc('ClusterRole', 'view'),
    doc('Secret', 'token, namespace: default'),
    doc('Pod', 'db-0, namespace: prod, labels: {app: database}'),
    ...[1, 2].map((index) => doc('Pod', `api-${index}, namespace: default, labels: {app: api}`)),
  ].join(''),
).manifests.map(({ object }) => object);

/** Opens `text` as app/open.yaml, with the cursor at "|". */
function open(text: string, others: Record<string, string> = { 'library.yaml': library }, isConnected = true) {
  const before = text.split('|')[0]!.split('\n');
  const position = { line: before.length, column: before.at(-1)!.length + 1 };
  const file = parseManifests('app/open.yaml', text.replace('|', ''));
  const entries = new FileEntries(
    'default',
    readKustomizations(Object.keys(others), (name) => others[name]),
  );
  const project = Object.entries(others).map(([name, content]) => parseManifests(name, content));
  const resolver = (first = file) =>
    new Resolver([first, ...project], entries, (kind) =>
      isConnected ? live.filter((object) => qualifiedKind(object) === kind) : undefined,
    );
  const cursor = markCursor(file.name, file.text, position);
  expect(file.manifests.length + cursor.file.manifests.length).toBeGreaterThan(0);
  return {
    cursor,
    warnings: runToEnd(danglingReferences(resolver(), file)),
    lenses: runToEnd(selectorMatchesIn(resolver(), file)).map(({ title }) => title),
    suggestions: () => suggestionsAt(resolver(cursor.file), cursor).map((each) => each.text),
    definitions: () => definitionAt(resolver(), file, position)?.targets,
    usages: () => usagesAt(resolver(), file, position).map((each) => each.file),
  };
}
const messages = (...args: Parameters<typeof open>) => open(...args).warnings.map(({ message }) => message);

test('also marks a declaration that is narrowly missed, unless something uses it', () => {
  const [typo, user] = [doc('ConfigMap', 'setings'), env('name: settings')];
  expect(messages(typo, { 'app/pod.yaml': user })).toEqual([
    'Nothing refers to "setings", but pod.yaml refers to "settings".',
  ]);
  expect(messages(typo, { 'other/pod.yaml': user })).toEqual([]);
  expect(messages(typo, { 'app/pod.yaml': user, 'other/pod.yaml': env('name: setings') })).toEqual([]);
  expect(messages(pod('volumes: [{name: daat}],\n  containers: [{volumeMounts: [{name: data}]}]'))).toContain(
    'Nothing refers to "daat", but line 6 refers to "data".',
  );
  expect(messages(doc('Pod', 'a, labels: {app: crat}') + service('selector: {app: cart}'))).toContain(
    'Nothing refers to "crat", but line 10 refers to "cart".',
  );
});

test('knows what add-ons provide', () => {
  const peer = '{namespaceSelector: {}, podSelector: {matchLabels: {k8s-app: kube-dns}}}';
  expect(messages(doc('NetworkPolicy', 'a', `spec: {egress: [{to: [${peer}]}]}`))).toEqual([]);
  expect(messages(doc('Ingress', 'a', 'spec: {ingressClassName: nginx}'))).toEqual([
    expect.stringContaining('addons enable ingress-nginx'),
  ]);
});

/** Each has "%" in place of one reference, then its correct and its mistaken value. */
const cases = [
  [env('name: %, key: colour'), 'settings', 'setings'],
  [env('name: settings, key: %'), 'colour', 'color'],
  [pod('volumes: [{name: data}], containers: [{volumeMounts: [{name: %}]}]'), 'data', 'date'],
  [pod('containers: [{ports: [{name: http}], livenessProbe: {httpGet: {port: %}}}]'), 'http', 'htp'],
  [pod('serviceAccountName: %'), 'builder', 'biulder'],
  [pod('nodeSelector: {disk: %}'), 'fast', 'fats'],
  [doc('Pod', 'a, namespace: %'), 'prod', 'prd'],
  [
    doc('CronJob', 'a', 'spec: {jobTemplate: {spec: {template: {spec: {volumes: [{secret: {secretName: %}}]}}}}}'),
    'token',
    'tokens',
  ],
  [doc('DaemonSet', 'a', `spec: {selector: {matchLabels: {app: %}}, ${template}}`), 'shop', 'shp'],
  [doc('StatefulSet', 'a', 'spec: {serviceName: %}'), 'shop', 'shp'],
  [service('selector: {v: "1", app: %}'), 'shop', 'shpo'],
  [service('selector: {%: shop}'), 'app', 'ap'],
  [service('selector: {app: shop}, ports: [{targetPort: %}]'), 'http', 'https'],
  [service('selector: {app: shop}, ports: [{targetPort: %}]'), '80', '8080'],
  [doc('PersistentVolumeClaim', 'a', 'spec: {storageClassName: %}'), 'standard', 'standart'],
  [doc('RoleBinding', 'a', 'roleRef: {kind: ClusterRole, name: %}'), 'view', 'viewer'],
  [doc('HorizontalPodAutoscaler', 'a', 'spec: {scaleTargetRef: {kind: Deployment, name: %}}'), 'shop', 'shp'],
  [
    doc('PodDisruptionBudget', 'a', 'spec: {selector: {matchExpressions: [{key: app, operator: In, values: [%]}]}}'),
    'shop',
    'shp',
  ],
  [
    doc(
      'NetworkPolicy',
      'a',
      'spec: {egress: [{to: [{namespaceSelector: {matchLabels: {team: sales}}, podSelector: {matchLabels: {app: %}}}]}]}',
    ),
    'database',
    'databse',
  ],
  [doc('Ingress', 'a', 'spec: {defaultBackend: {service: {name: shop, port: {number: %}}}}'), '80', '81'],
  [
    doc('ValidatingWebhookConfiguration', 'a', 'webhooks: [{clientConfig: {service: {namespace: default, name: %}}}]'),
    'shop',
    'shp',
  ],
  [route('parentRefs: [{name: public, sectionName: %}]'), 'https', 'http'],
  [route('rules: [{backendRefs: [{name: %, port: 80}]}]'), 'shop', 'shp'],
  [virtualService('http: [{route: [{destination: {host: shop, subset: %}}]}]'), 'canary', 'canery'],
  [virtualService('gateways: [mesh, %]'), 'edge', 'egde'],
  [
    doc(
      'Service serving.knative.dev',
      'a',
      'spec: {template: {metadata: {name: a-blue}}, traffic: [{revisionName: %}]}',
    ),
    'a-blue',
    'a-bleu',
  ],
].map(([text = '', right = '', wrong = '']) => ({ text, right, wrong, kind: /kind: (\w+)/.exec(text)?.[1] }));

test.each(cases)('$kind: marks $wrong, and fixes, completes and resolves $right', ({ text, right, wrong }) => {
  const correct = open(text.replace('%', `|${right}`));
  expect(correct.warnings).toEqual([]);
  expect(correct.definitions()).toHaveLength(1);
  const { warnings, cursor, suggestions } = open(text.replace('%', `${wrong}|`));
  expect(warnings).toMatchObject([{ ...cursor.place, fix: { edits: [{ ...cursor.place, text: right }] } }]);
  expect(isAtReference(cursor)).toBe(true);
  expect(suggestions()).toContain(right);
});

test('any field can have any type', () => {
  const entries = new FileEntries('default', readKustomizations([], String));
  for (const { text, right } of cases) {
    const manifest = parseManifests('case', text.replace('%', right)).manifests[0]!;
    for (const [, key] of text.matchAll(/(?<=[{ ])(\w+):/g))
      for (const value of [null, 'constructor', [null, [1]], { toString: 1 }]) {
        if (key === 'kind') continue;
        const json = JSON.stringify(manifest.object, (name, original) => (name === key ? value : original));
        const file = { name: 'case', text, manifests: [{ ...manifest, object: JSON.parse(json) }] };
        expect(() => danglingReferences(new Resolver([file], entries, () => []), file), json).not.toThrow();
      }
  }
});

describe('warnings', () => {
  test.each([
    ['an optional reference', env('name: absent, key: a, optional: true')],
    ['a target with a syntax error', service('selector: {a: b}') + doc('Pod', 'a, labels: {a: b}', 'spec: [')],
    ['a placeholder', env('name: $NAME')],
    ['the default ServiceAccount', pod('serviceAccountName: default')],
    [
      'a port of pods that declare none',
      doc('Pod', 'a, labels: {a: b}', 'spec: {containers: [{}]}') +
        service('selector: {a: b}, ports: [{targetPort: 1}]'),
    ],
    [
      'static binding',
      ['PersistentVolume', 'PersistentVolumeClaim']
        .map((kind) => doc(kind, 'a', 'spec: {storageClassName: manual}'))
        .join(''),
    ],
    [
      "a StatefulSet's claims and pod labels",
      doc(
        'StatefulSet',
        'db',
        'spec: {volumeClaimTemplates: [{metadata: {name: data}}], template: {spec: {containers: [{volumeMounts: [{name: data}]}]}}}',
      ) +
        pod('volumes: [{persistentVolumeClaim: {claimName: data-db-0}}]') +
        service('selector: {statefulset.kubernetes.io/pod-name: db-0}'),
    ],
  ])('none for %s', (_, text) => expect(messages(text)).toEqual([]));

  test('none about objects while the cluster is unknown', () => {
    expect(messages(env('name: absent'), {}, false)).toEqual([]);
  });

  test('name the namespace that has the object', () => {
    expect(messages(doc('Pod', 'a, namespace: prod', 'spec: {serviceAccountName: builder}'))).toEqual([
      'ServiceAccount "builder" is not in namespace prod, but in default.',
    ]);
  });

  test('a fix keeps the namespace of a qualified name', () => {
    expect(open(virtualService('gateways: [default/egde]')).warnings[0]?.fix?.edits[0]?.text).toBe('default/edge');
  });

  test('any file of several can supply a key, unless the open file defines the object', () => {
    const [user, empty] = [env('name: settings, key: colour'), doc('ConfigMap', 'settings')];
    expect(messages(user, { 'a.yaml': empty, 'b.yaml': settings })).toEqual([]);
    expect(messages(user + empty)).toEqual(['ConfigMap "settings" has no key "colour".']);
  });

  test('follow generators, namespaces and patches through cyclic kustomizations', () => {
    const files = {
      'app/kustomization.yaml': 'resources: [open.yaml, ../prod]',
      'prod/kustomization.yaml':
        'namespace: prod\nresources: [../app]\nconfigMapGenerator: [{name: made, literals: [a=1/2], files: [x/b], envs: [.env]}]',
      'prod/.env': '# comment\nc=1',
    };
    expect(messages(env('name: made, key: other') + service('selector: {app: database}'), files)).toEqual([
      'ConfigMap "made" has no key "other". Available: a, b, c.',
    ]);
    expect(open(env('name: |made'), files).definitions()).toMatchObject([
      { file: 'prod/kustomization.yaml', place: { line: 3 } },
    ]);
    const patch = pod('containers: [{volumeMounts: [{name: data}]}]');
    expect(messages(patch, { 'app/kustomization.yaml': 'patches: [{path: open.yaml}]' })).toEqual([]);
  });

  test('stop at a limit, with a note', () => {
    expect(messages(env('name: absent').repeat(60)).slice(50)).toEqual([expect.stringMatching(/^Only the first 50/)]);
  });
});

test('completes whole labels, empty and quoted values, and recognizes images', () => {
  const selector = (lines: string) => open(doc('Service', 'a', `spec:\n  selector:\n    ${lines}`)).suggestions();
  expect(selector('x: z\n    a|')).toEqual(['app: shop', 'v: "1"', 'app: api']);
  expect(selector('v: |')).toEqual(['"1"']);
  expect(selector('v: "|"')).toEqual(['1']);
  expect(isAtImage(open(pod('containers: [{image: nginx:|}]')).cursor)).toBe(true);
  expect(isAtImage(open(pod('containers: [{name: ng|}]')).cursor)).toBe(false);
});

test('the definition is in the nearest file, or else in the cluster', () => {
  const files = { 'other/a.yaml': settings, 'app/a.yaml': settings, 'app/v2/a.yaml': settings };
  expect(open(env('name: settings, key: col|our'), files).definitions()).toMatchObject([
    { file: 'app/a.yaml', place: { line: 5, column: 8 } },
  ]);
  expect(open(pod('nodeName: |node-1')).definitions()).toEqual([{ kind: 'Node', name: 'node-1' }]);
});

test('finds the usages of a name, a key and a label', () => {
  const files = {
    'name.yaml': env('name: settings'),
    'key.yaml': env('name: settings, key: colour'),
    'shadowed.yaml': settings + env('name: settings'),
    'label.yaml': service('selector: {a: b}'),
  };
  const inApp = Object.fromEntries(Object.entries(files).map(([name, text]) => [`app/${name}`, text]));
  expect(open(settings.replace('settings', '|settings'), inApp).usages()).toEqual(['app/name.yaml', 'app/key.yaml']);
  expect(open(settings.replace('colour', '|colour'), inApp).usages()).toEqual(['app/key.yaml']);
  expect(open(doc('Pod', 'a, labels: {a: |b}'), inApp).usages()).toEqual(['app/label.yaml']);
});

test('counts what selectors match in the cluster', () => {
  const services = ['api', 'shop', 'database'].map((app) => service(`selector: {app: ${app}}`)).join('');
  expect(open(services + pod('nodeSelector: {disk: fast}')).lenses).toEqual([
    'matches 2 pods',
    'matches no pods yet',
    'matches no pods',
    'matches 1 node',
  ]);
});
