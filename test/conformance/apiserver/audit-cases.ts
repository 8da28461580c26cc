// A policy that uses every selector, requests that reach each of its rules, and policies that are invalid.

import type { Call } from './pair.ts';

export const header = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';

export const policy = `${header}omitStages: [Panic]
omitManagedFields: true
unknownField: 1
rules:
- {level: None, users: [system:apiserver]}
- {level: None, users: [ann], verbs: [list], resources: [{resources: [services]}]}
- {level: None, userGroups: [system:unauthenticated], nonResourceURLs: [/livez*, /readyz]}
- {level: Request, userGroups: [dev], omitStages: [RequestReceived]}
- {level: RequestResponse, nonResourceURLs: [/version, /apis/*, /nothing]}
- {level: Metadata, resources: [{group: "", resources: [secrets]}], omitStages: [RequestReceived]}
- {level: None, resources: [{resources: [configmaps], resourceNames: [quiet]}]}
- {level: RequestResponse, resources: [{resources: [configmaps], resourceNames: [managed]}], omitManagedFields: false}
- {level: Request, namespaces: [""], resources: [{group: rbac.authorization.k8s.io}]}
- {level: RequestResponse, resources: [{group: apps, resources: ["*/scale"]}], omitStages: [RequestReceived]}
- {level: Request, resources: [{group: apps, resources: ["*"]}], verbs: [create, patch, delete]}
- {level: Metadata, resources: [{resources: [pods/log, pods/exec]}], omitStages: [ResponseStarted]}
- {level: Request, resources: [{resources: [serviceaccounts/*]}]}
- {level: RequestResponse, namespaces: [shop], omitStages: [RequestReceived]}
- {level: RequestResponse, resources: [{group: authorization.k8s.io}, {group: example.com}]}
- {level: Metadata, verbs: [get, list, watch, create, update, post]}
`;

export const tokens = [
  { token: 'pair', user: 'kubernetes-admin', groups: ['system:masters'] },
  { token: 'ann', user: 'ann', uid: 'u-1', groups: ['ops'] },
  { token: 'bob', user: 'bob', groups: ['dev', 'ops'] },
];

const call =
  (method: string) =>
  (path: string, body?: unknown, headers: Record<string, string> = {}) => ({
    method,
    path,
    body,
    headers,
  });
const [post, put, remove] = [call('POST'), call('PUT'), call('DELETE')];
const get = (path: string, headers: Record<string, string> = {}) => call('GET')(path, undefined, headers);
const patch = (path: string, type: string, body: unknown) =>
  call('PATCH')(path, body, { 'content-type': `application/${type}` });
const as = (token: string) => ({ authorization: token && `Bearer ${token}` });
const named = (name: string, rest = {}) => ({ metadata: { name }, ...rest });

const shop = '/api/v1/namespaces/shop';
const maps = `${shop}/configmaps`;
const deployments = '/apis/apps/v1/namespaces/shop/deployments';
const rbac = '/apis/rbac.authorization.k8s.io/v1';
const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const spec = { containers: [{ name: 'web', image: 'nginx:1.27' }] };
const labels = { app: 'web' };
const protobuf = { accept: 'application/vnd.kubernetes.protobuf' };
const levels = { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/audit': 'restricted' };
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };

export const calls: Call[] = [
  post('/api/v1/namespaces', { metadata: { name: 'shop', labels: levels } }),
  post(
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    named('widgets.example.com', {
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural: 'widgets', kind: 'Widget' },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    }),
  ),
  post(
    '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
    named('optional', {
      webhooks: [
        {
          name: 'absent.example.com',
          clientConfig: { service: { namespace: 'shop', name: 'absent' } },
          rules: [{ operations: ['CREATE'], apiGroups: ['apps'], apiVersions: ['*'], resources: ['deployments'] }],
          failurePolicy: 'Ignore',
          sideEffects: 'None',
          admissionReviewVersions: ['v1'],
        },
      ],
    }),
  ),
  post(`${shop}/serviceaccounts`, named('default', { automountServiceAccountToken: false })),
  post(`${shop}/serviceaccounts/default/token`, { spec: { audiences: ['vault'], expirationSeconds: 600 } }),
  post(`${rbac}/clusterroles`, named('read', { rules: [{ apiGroups: [''], resources: ['*'], verbs: ['get'] }] })),
  post(
    `${rbac}/namespaces/shop/rolebindings`,
    named('ops', { roleRef: { kind: 'ClusterRole', name: 'read' }, subjects: [{ kind: 'Group', name: 'ops' }] }),
  ),
  ...['a', 'a', 'quiet', 'managed', 'Not Valid'].map((name) => post(maps, named(name, { data: { k: '<v> é' } }))),
  post(`${maps}?dryRun=All`, 'metadata: {name: from-yaml}', { 'content-type': 'application/yaml' }),
  post(`${shop}/secrets?dryRun=All`, { metadata: { generateName: 'x-' } }),
  post(maps, '{"metadata": 1}'),
  post(maps, 'x', { 'content-type': 'text/html' }),
  ...['a', 'quiet', 'managed', 'missing'].map((name) => get(`${maps}/${name}`)),
  get(`${maps}/a`, { accept: 'application/yaml' }),
  get(`${maps}/a`, protobuf),
  get(`${maps}/missing`, protobuf),
  get(maps, protobuf),
  get(`${maps}?labelSelector=app%3Dweb&limit=500`),
  get(`${maps}?fieldSelector=metadata.name%3Dquiet`),
  get(maps, { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' }),
  get(`${maps}?watch=true&timeoutSeconds=1`),
  get('/api/v1/nodes?watch=1&timeoutSeconds=1'),
  get('/api/v1/nodes?watch=1', as('ann')),
  get(`${maps}/a?timeout=soon`),
  put(`${maps}/a`, named('a', { data: { k: '2' } })),
  put(`${maps}/a`, { metadata: { name: 'a', resourceVersion: '1' } }),
  put(`${maps}/a`, named('b')),
  patch(`${maps}/a`, 'merge-patch+json', { data: { k: null } }),
  patch(`${maps}/a`, 'json-patch+json', [{ op: 'add', path: '/data', value: { x: 'y' } }]),
  patch(`${maps}/c?fieldManager=m`, 'apply-patch+yaml', named('c', { apiVersion: 'v1', kind: 'ConfigMap' })),
  patch(`${maps}/missing`, 'strategic-merge-patch+json', {}),
  remove(`${maps}/c`),
  remove(`${maps}/missing`, { propagationPolicy: 'Background' }),
  remove(`${maps}?labelSelector=none`, { kind: 'DeleteOptions', apiVersion: 'v1', gracePeriodSeconds: 0 }),
  post(`${shop}/secrets`, named('key', { stringData: { password: 'secret' } })),
  get(`${shop}/secrets/key`, as('ann')),
  remove(`${shop}/secrets/key`, undefined, as('ann')),
  get(`${shop}/secrets/key`, as('bob')),
  post(`${shop}/secrets`, named('denied'), as('bob')),
  get('/api/v1/services', as('ann')),
  get('/api/v1/pods', as('ann')),
  remove(`${shop}/secrets/key`),
  post(`${shop}/pods`, named('web', { spec })),
  post(`${shop}/pods`, named('host', { spec: { ...spec, hostPID: true } })),
  get(`${shop}/pods/missing/log`),
  post(`${shop}/pods/web/exec?command=ls&stdout=true`, undefined, as('ann')),
  post(`${shop}/pods/web/eviction?dryRun=All`, named('web', { apiVersion: 'policy/v1', kind: 'Eviction' })),
  post(`${shop}/pods/web/binding`, named('web', { target: { name: 'node01' } })),
  post(
    deployments,
    named('web', { spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } }),
  ),
  get(`${deployments}/web/scale`),
  put(`${deployments}/web/scale`, named('web', { apiVersion: 'autoscaling/v1', kind: 'Scale', spec: { replicas: 2 } })),
  patch(`${deployments}/web/scale`, 'merge-patch+json', { spec: { replicas: 3 } }),
  patch(`${deployments}/web/status`, 'merge-patch+json', { status: { replicas: 1 } }),
  remove(`${deployments}/web`, { propagationPolicy: 'Background' }),
  get('/api/v1/namespaces/default/endpoints/missing'),
  get(shop),
  patch('/api/v1/nodes/missing', 'merge-patch+json', {}),
  get('/apis/none.example/v1/things'),
  post(widgets, named('w', { apiVersion: 'example.com/v1', kind: 'Widget', spec: { size: 1 } })),
  remove(`${widgets}/w`, { propagationPolicy: 'Background' }),
  post('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', { spec: { resourceAttributes: { verb: 'get' } } }),
  ...['/version', '/apis/batch', '/nothing', '/healthz', '/livez/ping'].map((path) => get(path)),
  ...['/version', '/livez', '/readyz', '/api', maps].map((path) => get(path, as(''))),
  post('/version', {}, as('ann')),
  ...['/version', '/api/v1/pods', maps, `${maps}?watch=1`].map((path) => get(path, as('wrong'))),
  get(`${shop}/secrets`, { 'impersonate-user': 'bob', 'impersonate-group': 'dev' }),
  get(`${maps}/a`, { 'impersonate-user': 'eve', 'impersonate-group': 'ops', 'impersonate-extra-scope': 'view' }),
  get('/api/v1/nodes', { 'impersonate-user': 'system:serviceaccount:shop:default' }),
  get('/api/v1/nodes', { 'impersonate-user': 'root', 'impersonate-uid': '0', 'impersonate-group': 'system:masters' }),
  get('/healthz', { 'x-forwarded-for': '192.0.2.1, 192.0.2.2', 'user-agent': 'long'.repeat(300) }),
];

/** What is left out of the events before they are compared, by the end of the request's URI. */
export const knownDifferences: Record<string, string[]> = {
  // Ours has no ID of the token, and omits the null.
  '/token': ['authentication.kubernetes.io/issued-credential-id', 'boundObjectRef'],
  // Ours logs a Scale as it was sent.
  '/scale': ['status'],
  // Our response differs.
  '/selfsubjectaccessreviews': ['creationTimestamp'],
  // The real server responds to an unknown path with text instead of a Status.
  '/things': ['status', 'message', 'reason', 'details'],
  '/nothing': ['status', 'message', 'reason', 'details', 'responseObject'],
};

export const invalidPolicies = [
  '',
  header,
  `${header}rules: []`,
  'rules: [{level: None}]',
  'kind: Policy\nrules: [{level: None}]',
  'apiVersion: audit.k8s.io/v1beta1\nkind: Policy\nrules: [{level: None}]',
  'apiVersion: v1\nkind: Policy\nrules: [{level: None}]',
  'apiVersion: audit.k8s.io/v1\nkind: AuditPolicy\nrules: [{level: None}]',
  `${header}rule: [{level: None}]`,
  `${header}rules: {level: None}`,
  `${header}rules: [Metadata]`,
  `${header}omitStages: RequestReceived\nrules: [{level: None}]`,
  `${header}omitStages: [Received]\nrules: [{level: metadata}, {verbs: [get]}, null]`,
  ...[
    'level: 1',
    'level: None, verbs: get',
    'level: None, namespaces: [1]',
    'level: None, omitManagedFields: "true"',
    'level: None, resources: [pods]',
    'level: None, resources: [{group: [""]}]',
    'level: None, resources: [{resources: pods}]',
    'level: None, resources: [{group: apps/v1}, {resourceNames: [a]}], omitStages: [complete]',
    'level: None, nonResourceURLs: [healthz, "/a*b", ""]',
    'level: None, nonResourceURLs: ["*"], namespaces: [a]',
  ].map((rule) => `${header}rules: [{${rule}}]`),
];

export const invalidFlags = [
  { 'audit-policy-file': '/missing/policy.yaml' },
  { 'audit-log-format': 'yaml' },
  { 'audit-log-maxage': -1 },
  { 'audit-log-maxsize': -5 },
];
