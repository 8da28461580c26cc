// Kustomizations for the parity test. Each has app.yaml as its resource, unless it lists its own. A file named `error`
// holds the part of the message that both programs must print.

import { groupVersion, resources } from '../../../src/kubernetes/api/resources.ts';

const object = (type: string, metadata: string, body = '') => {
  const [kind, apiVersion = 'v1'] = type.split(' ');
  return `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${metadata}}\n${body}\n`;
};
const deployment = (podSpec: string) =>
  object('Deployment apps/v1', 'web', `spec:\n  template:\n    spec:\n      ${podSpec}`);
const builtin = (kind: string, body: string) => object(`${kind} builtin`, 'a, namespace: moved', body);
const rbac = 'rbac.authorization.k8s.io/v1';
const widget = (body: string) => object('Widget test.example/v1', 'w', body);
const service = (ports: string) => object('Service', 'web', `spec: {ports: [${ports}]}`);

const app =
  deployment(`serviceAccountName: robot
      volumes: [{name: v, configMap: {name: conf}}, {name: t, emptyDir: {}}]
      containers:
      - {name: app, image: "nginx:1.25", args: [a], env: [{name: A, value: a}, {name: B, value: b}], ports: [{containerPort: 80}]}
      - {name: side, image: "host:5000/box:1@sha256:ab"}`) +
  service('{name: a, port: 80}, {name: b, port: 81}') +
  widget('spec: {config: conf, list: [{name: a}], map: {a: 1}, gone: {a: 1}}');
const accounts =
  object('ServiceAccount', 'robot') +
  object(`Role ${rbac}`, 'r', 'rules: [{resources: [configmaps], resourceNames: [conf, other]}]') +
  object(
    `RoleBinding ${rbac}`,
    'r',
    `roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: r}
subjects: [{kind: ServiceAccount, name: robot}, {kind: ServiceAccount, name: robot, namespace: far}, {kind: ServiceAccount, name: default}, {kind: User, name: robot}]`,
  );
const annotated = object('Pod', 'a, annotations: {a: x, b: x}, labels: {a: x, b: x}');
const conf = 'configMapGenerator: [{name: conf, literals: [a=1], options: {labels: {a: b}}}]\n';
const base = { 'base/kustomization.yaml': `resources: [app.yaml]\n${conf}`, 'base/app.yaml': app };

type Case = [kustomization: string, files?: Record<string, string>];
const patched = (patch: string, resources = app): Case => [
  'patches: [{path: p.yaml}]',
  { 'p.yaml': patch, 'app.yaml': resources },
];
const jsonPatch = (operations: string, kind = 'Deployment') =>
  `[{target: {kind: ${kind}, name: w.*}, patch: "- ${operations.replaceAll('; ', '\\n- ')}"}]`;

const cases: Record<string, Case> = {
  scalars: [
    '',
    {
      'app.yaml': object(
        'Widget a/v1',
        'w, annotations: {a: 1.20, b: true, c: null}',
        'spec:\n  on: [yes, off, y, True, 0755, 1_000, 1.0, 2020-01-02, "2020-01-02", ~]\n  a: &a {x: 1, z: 1}\n  b: {x: 2, <<: *a}\n  text: |\n    end',
      ).trimEnd(),
    },
  ],
  'merge-order': patched(
    deployment(
      'containers: [{name: new, image: a}, {name: side, image: b}, {name: app, args: [b], env: [{name: B, value: c}], ports: [{containerPort: 90}]}]',
    ) + service('{port: 81, name: c}, {port: 82}'),
  ),
  'merge-directives': patched(
    deployment(
      '{serviceAccountName: null, typo: {a: null, b: 1}, volumes: [{name: t, hostPath: {path: /}}], containers: [{name: side, $patch: delete}, {name: app, env: [{$patch: replace}, {name: C}]}]}',
    ) + widget('spec: {list: [{name: b}], map: {$patch: replace, b: 2}, gone: {$patch: delete}}'),
  ),
  'merge-empty': patched(deployment('{volumes: [], containers: [{name: app, args: [], env: null}]}')),
  'merge-nulls': patched(widget('spec: {d: 1}'), widget('spec:\n  a: null\n  c: {e: ~}')),
  'merge-protocols': patched(
    service('{port: 53, protocol: UDP, name: c}, {port: 54, protocol: TCP}'),
    service('{port: 53, protocol: TCP, name: a}, {port: 53, protocol: UDP, name: b}'),
  ),
  'merge-scalars': patched(object('Pod', 'p, finalizers: [c, b]'), object('Pod', 'p, finalizers: [a, b]')),
  'json-patch': [
    `patches: ${jsonPatch('{op: add, path: /metadata/annotations/team, value: 1}; {op: replace, path: /spec/paused, value: yes}')}`,
  ],
  'json-patch-order': [
    `namePrefix: a-\nnamespace: b\npatchesJson6902: ${jsonPatch('{op: replace, path: /metadata/namespace, value: c}')}`,
  ],
  images: ['Images: [{name: ngin., newtag: "2"}, {name: "host:5000/box", newName: box}]\nreplicas: [{name: web}]'],
  generated: [
    `generatorOptions: {immutable: true}
configMapGenerator: [{name: conf, envs: [e], options: {immutable: false}}, {name: empty}, {name: conf, namespace: far, literals: ['a="<b>"']}]
secretGenerator: [{name: long, literals: [a=${'x'.repeat(120)}]}, {name: empty}]`,
    { e: '\ufeffA="1" \r\nFLAG\r\n  # no\nB=c=d' },
  ],
  'generated-over-plain': [
    'configMapGenerator: [{name: a, behavior: merge, literals: [b=2]}]\nsecretGenerator: [{name: a, behavior: merge, literals: [b=2]}]',
    { 'app.yaml': object('ConfigMap', 'a', 'data: {a: "1"}') + object('Secret', 'a', 'type: own\nstringData: {a: b}') },
  ],
  'generated-replaced': [
    'resources: [base]\nconfigMapGenerator: [{name: conf, behavior: replace, literals: [b=2], options: {disableNameSuffixHash: true}}]',
    base,
  ],
  references: [
    `namespace: shop\nnamePrefix: a-\n${conf}`,
    {
      'app.yaml':
        app +
        accounts +
        object('Namespace', 'old') +
        object(
          'ValidatingWebhookConfiguration admissionregistration.k8s.io/v1',
          'v',
          'webhooks: [{clientConfig: {service: {name: web, namespace: default}}}]',
        ) +
        object('APIService apiregistration.k8s.io/v1', 's', 'spec: {service: {name: web}}'),
    },
  ],
  'references-elsewhere': ['configMapGenerator: [{name: conf, namespace: far}]'],
  'two-overlays': [
    'resources: [a, b]\nnameSuffix: -z',
    {
      ...base,
      'a/kustomization.yaml': 'resources: [../base]\nnamePrefix: a-',
      'b/kustomization.yaml': 'resources: [../base]\nnamePrefix: b-',
    },
  ],
  configurations: [
    `${conf}configurations: [c.yaml]\nlabels: [{pairs: {a: b}, includeSelectors: true}, {pairs: {c: d}, fields: [{kind: Widget, path: spec/map}]}]`,
    {
      'c.yaml':
        'nameReference: [{kind: ConfigMap, fieldSpecs: [{kind: Widget, path: spec/config}]}]\ncommonLabels: [{kind: Widget, path: spec/pods/labels, create: true}]',
    },
  ],
  builtins: [
    `generators: [g.yaml]\ntransformers: [t.yaml, ${JSON.stringify(builtin('SuffixTransformer', 'suffix: -inline\nfieldSpecs: [{path: metadata/name}]'))}]`,
    {
      'app.yaml': app + accounts,
      'g.yaml': builtin('ConfigMapGenerator', 'literals: [a=b]'),
      't.yaml': [
        builtin('LabelTransformer', 'labels: {a: b}\nfieldSpecs: [{path: metadata/labels, create: true}]'),
        builtin('AnnotationsTransformer', 'annotations: {a: b}\nfieldSpecs: [{kind: Widget, path: spec/map}]'),
        builtin('NamespaceTransformer', 'unsetOnly: true\nsetRoleBindingSubjects: allServiceAccounts'),
        builtin(
          'PrefixSuffixTransformer',
          'prefix: a-\nsuffix: -z\nfieldSpecs: [{kind: Service, path: metadata/name}]',
        ),
        builtin('ImageTagTransformer', 'imageTag: {name: nginx, tagSuffix: -alpine}'),
        builtin(
          'ReplicaCountTransformer',
          'replica: {name: web, count: 4}\nfieldSpecs: [{kind: Deployment, path: spec/replicas, create: true}]',
        ),
        builtin('PatchTransformer', 'target: {kind: Widget}\npatch: "- {op: remove, path: /spec/gone}"'),
        builtin('PatchJson6902Transformer', 'target: {name: w}\njsonOp: "- {op: remove, path: /spec/list}"'),
        builtin('PatchStrategicMergeTransformer', `patches: ${JSON.stringify(widget('spec: {new: 1}'))}`),
        builtin(
          'ReplacementTransformer',
          'replacements: [{source: {kind: Service}, targets: [{select: {kind: Widget}, fieldPaths: [spec.config]}]}]',
        ),
      ].join(''),
    },
  ],
  'merge-new-list': patched(
    deployment(
      '{initContainers: [{name: a, env: [{name: A, $patch: delete}]}], tolerations: [{key: a, value: null}], securityContext: {}}',
    ),
  ),
  'merge-renamed': [
    `${conf}patches: [{path: p.yaml, target: {kind: ConfigMap, namespace: default}, options: {allowNameChange: true}}]`,
    { 'p.yaml': object('Other', 'renamed, namespace: far', 'data: {a: 2, b: yes}') },
  ],
  'merge-quoted': patched(
    widget('spec: {a: 1.20, b: true, c: "3", d: 4}'),
    widget('spec: {a: "1", b: "false", c: 1, d: text}'),
  ),
  'merge-list': patched(
    '{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Service, metadata: {name: web, labels: {a: b}}}]}',
  ),
  'json-patch-annotations': [
    `namePrefix: a-\n${conf}patches: ${jsonPatch('{op: add, path: /metadata/annotations, value: {a: b}}; {op: copy, from: /metadata/name, path: /spec/a}; {op: add, path: /spec/template/spec/containers/0/args/-, value: b}')}`,
  ],
  'json-patch-last': [`patches: ${jsonPatch('{op: remove, path: /spec/template/spec/containers/-1}')}`],
  'knative-labels': [
    'labels: [{pairs: {a: b}, includeSelectors: true}]',
    {
      'app.yaml':
        object('Service serving.knative.dev/v1', 'a') +
        object('StatefulSet apps/v1', 'a') +
        object('CronJob batch/v1', 'a') +
        object('Deployment other/v2', 'a') +
        object('Service other/v2', 'a'),
    },
  ],
  scopes: [
    'namespace: shop',
    {
      'app.yaml': ['IngressClass networking.k8s.io/v1', 'GatewayClass gateway.networking.k8s.io/v1', 'PersistentVolume']
        .map((type) => object(type, 'a'))
        .join(''),
    },
  ],
  'replacement-of-hashed': [
    `${conf}replacements: [{source: {kind: ConfigMap}, targets: [{select: {}, reject: [{labelSelector: a=b}], fieldPaths: [metadata.labels.c], options: {create: true}}]}]`,
  ],
  'replacement-by-name': [
    'replacements: [{source: {kind: Widget, fieldPath: "spec.list.[name=a].v"}, targets: [{select: {kind: Widget}, fieldPaths: ["spec.list.[name=b].v"]}]}]',
    { 'app.yaml': widget('spec: {list: [{name: ab, v: 1}, {name: a, v: 2}, {name: b, v: 3}]}') },
  ],
  order: [
    '',
    {
      'app.yaml':
        object('Pod', 'a') +
        object('Pod', 'b, namespace: z') +
        object('Job batch/v1', 'a') +
        app +
        object('Pod', 'c, annotations: {config.kubernetes.io/local-config: "true"}'),
    },
  ],
  'cluster-scoped': [
    'namespace: moved\nsortOptions: {order: fifo}',
    {
      'app.yaml': resources
        .map((each) => (each.namespaced ? '' : object(`${each.kind} ${groupVersion(each)}`, 'a')))
        .join(''),
    },
  ],
  'empty-fields': patched(
    deployment('hostname: h'),
    deployment(`volumes:
      affinity: null
      tolerations:
      - value:
      containers:
      - name: app
        env:
        args: ~`) + widget('spec:\n  unpatched:'),
  ),
  'quoted-words': patched(
    widget('spec: {a: 1.20, b: true, c: 3, d: "new"}') + widget('spec: {b: 5, d: 4}'),
    widget(`spec: {a: "word", b: 'word', c: word}`),
  ),
  'null-annotation': patched(object('Pod', 'a, annotations: {a: null}, labels: {a: null}'), annotated),
  'order-fifo': ['sortOptions: {order: fifo}'],
  'order-custom': ['sortOptions: {order: legacy, legacySortOptions: {orderFirst: [Widget], orderLast: [Deployment]}}'],
  'numeric-tag': ['images: [{name: nginx, newTag: 1.20}]'],
  'integer-tag': ['images: [{name: nginx, newTag: 2}]'],
  'numbers-in-plugins': [
    'transformers: [t.yaml]',
    {
      't.yaml':
        builtin('ImageTagTransformer', 'imageTag: {name: nginx, newTag: 1.20}') +
        builtin('LabelTransformer', 'labels: {a: 1, b: true}\nfieldSpecs: [{path: metadata/labels, create: true}]'),
    },
  ],
  'json-patch-in-two-documents': [
    'patches: [{target: {kind: Service}, path: p.yaml}]',
    { 'p.yaml': '- {op: add, path: /spec/ports/-, value: {port: 1}}\n---\n- {op: remove, path: /spec}' },
  ],
  outside: ['resources: [../order/app.yaml]', { error: 'is not in or below' }],
  'directory-as-file': ['configMapGenerator: [{name: a, files: [d]}]', { 'd/a': 'a', error: 'must resolve to a file' }],
  'typed-config-map': ['configMapGenerator: [{name: a, type: b}]'],
  'wrong-kind': ['kind: Other', { error: 'kind should be Kustomization or Component' }],
  'wrong-version': ['apiVersion: v1', { error: 'apiVersion for Kustomization should be' }],
  'component-as-resource': ['resources: [../component]', { error: "expected kind != 'Component'" }],
  'base-as-component': ['components: [../order]', { error: "expected kind 'Component'" }],
  'patch-without-namespace': [
    'patches: [{path: p.yaml}]',
    { 'app.yaml': object('Pod', 'a, namespace: z'), 'p.yaml': object('Pod', 'a') },
  ],
  'merge-without-namespace': [
    'configMapGenerator: [{name: a, behavior: merge}]',
    { 'app.yaml': object('ConfigMap', 'a, namespace: z'), error: 'does not exist; cannot merge or replace' },
  ],
  'patch-without-name': [
    'patches: [{target: {kind: Service}, path: p.yaml}]',
    { 'p.yaml': 'kind: Service', error: 'unable to parse SM or JSON patch' },
  ],
  'patches-with-one-target': [
    'patches: [{target: {kind: Service}, path: p.yaml}]',
    { 'p.yaml': object('Service', 'a') + object('Service', 'b'), error: 'Multiple Strategic-Merge Patches' },
  ],
  'unknown-nested': ['images: [{name: nginx, tag: "2"}]'],
  'numeric-label': ['labels: [{pairs: {version: 1.0}}]'],
  'not-a-list': ['resources: app.yaml'],
  nameless: ['', { 'app.yaml': 'apiVersion: v1\nkind: Service\nmetadata:\nname: s\n', error: 'missing metadata.name' }],
  repeated: [
    '',
    { 'app.yaml': object('Pod', 'a') + object('Pod', 'a, namespace: default'), error: 'already registered id' },
  ],
};

export const caseFiles: Record<string, string> = Object.fromEntries(
  Object.entries(cases).flatMap(([name, [text, files]]) =>
    Object.entries({
      'kustomization.yaml': text.startsWith('resources:') ? text : `resources: [app.yaml]\n${text}`,
      'app.yaml': app,
      ...files,
    }).map(([file, content]) => [`${name}/${file}`, content]),
  ),
);
