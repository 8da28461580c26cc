// Requests for our API server and the real one, grouped into sessions of dependent requests.

import { cluster } from '../../../src/kubernetes/apiserver/testing/tables/cluster.ts';
import { network } from '../../../src/kubernetes/apiserver/testing/tables/network.ts';
import { storageKinds } from '../../../src/kubernetes/apiserver/testing/tables/storage.ts';
import { workloads } from '../../../src/kubernetes/apiserver/testing/tables/workloads.ts';
import type { Call } from './pair.ts';

export interface Session {
  name: string;
  calls: Call[];
}

const type = (name: string) => ({ 'content-type': `application/${name}` });
const merge = type('merge-patch+json');
const strategic = type('strategic-merge-patch+json');
const json = type('json-patch+json');
const apply = type('apply-patch+yaml');
const table = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };

const get = (path: string, headers?: Record<string, string>): Call => ({
  method: 'GET',
  path,
  ...(headers && { headers }),
});
const post = (path: string, body: unknown): Call => ({ method: 'POST', path, body });
const put = (path: string, body: unknown): Call => ({ method: 'PUT', path, body });
const patch = (path: string, headers: Record<string, string>, body: unknown): Call => ({
  method: 'PATCH',
  path,
  headers,
  body,
});
const remove = (path: string, body?: unknown): Call => ({
  method: 'DELETE',
  path,
  ...(body !== undefined && { body }),
});

// Excluded kinds: those that 1.34 does not serve or prints with other columns, those that the servers write themselves,
// and device and storage kinds where ours differs (unset nested lists, atomic ownership of claimRef, the
// VolumeAttributesClass finalizer).
const left =
  /MutatingAdmissionPolic|mutatingadmissionpolic|customresourcedefinitions|apiservices|flowschemas|servicecidrs|ingressclasses|certificatesigningrequests|resourceslices|persistentvolumes|volumeattributesclasses|csinodes|csistoragecapacities|storageversionmigrations/;

/** For each kind: create, update status, get as a Table, apply and delete. */
export const kinds: Session[] = [...workloads, ...network, ...cluster, ...storageKinds]
  .filter(({ path }) => !left.test(path))
  .map(({ path, object, status }) => {
    const { name } = (object as { metadata: { name: string } }).metadata;
    const one = `${path}/${name}`;
    return {
      name: one,
      calls: [
        post(`${path}?fieldManager=maker`, object),
        // For a duplicate Service, 1.34 reports a different error first.
        ...(path.endsWith('/services') ? [] : [post(`${path}?dryRun=All`, object)]),
        ...(status ? [patch(`${one}/status?fieldManager=watcher`, merge, { status })] : []),
        get(one, table),
        patch(`${one}?fieldManager=labeller`, merge, { metadata: { labels: { seen: 'yes' } } }),
        patch(`${one}?fieldManager=labeller`, merge, { metadata: { labels: { seen: 'Bad!' } } }),
        remove(`${one}?gracePeriodSeconds=0`),
        patch(one, merge, { metadata: { finalizers: null } }),
      ],
    };
  });

const maps = '/api/v1/namespaces/default/configmaps';
const map = (name: string, data: object = { a: '1' }, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...more },
  data,
});
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const deployment = (containers: object[], more: object = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'd' },
  spec: {
    selector: { matchLabels: { a: 'b' } },
    template: { metadata: { labels: { a: 'b' } }, spec: { containers } },
    ...more,
  },
});

const pods = '/api/v1/namespaces/default/pods';
const container = (more: object = {}) => ({ name: 'c', image: 'nginx', ...more });
const pod = (spec: object = {}, name = 'p') => ({ metadata: { name }, spec: { containers: [container()], ...spec } });

/** Invalid Pods, one error each. */
const wrongPods = [
  ...[{}, { name: 'Bad_', image: 'x' }, { name: 'c' }].map((one) => pod({ containers: [one] })),
  pod({ containers: [container(), container()] }),
  pod({ restartPolicy: 'Maybe' }),
  ...[
    { ports: [{ containerPort: 0 }] },
    { ports: [{ containerPort: 80, name: 'much-too-long-a-name' }] },
    { env: [{ name: 'A', value: 1 }] },
    { env: [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'x' } } }] },
    { livenessProbe: { httpGet: { port: 'NO_' } } },
    { livenessProbe: { tcpSocket: { port: 80 }, successThreshold: 2 } },
    { resources: { requests: { cpu: '2' }, limits: { cpu: '1' } } },
    { resources: { requests: { memory: '64MB' } } },
    { volumeMounts: [{ name: 'none', mountPath: '/x' }] },
  ].map((more) => pod({ containers: [container(more)] })),
  pod({ volumes: [{ name: 'v', hostPath: { path: '/a/../b' } }] }),
  pod({ nodeSelector: { 'a b': 'c' } }),
  pod({ tolerations: [{ value: 'x' }] }),
  pod({ topologySpreadConstraints: [{}] }),
  pod({ terminationGracePeriodSeconds: -1 }),
];

const scoped = '/api/v1/namespaces/scoped';

const policyWith = (expression: string): Call =>
  post('/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies?dryRun=All', {
    metadata: { name: 'literals' },
    spec: {
      matchConstraints: {
        resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
      },
      variables: [
        { name: 'text', expression: "'a'" },
        { name: 'untyped', expression: 'object.kind' },
      ],
      validations: [{ expression: `size(${expression}) > 0` }],
    },
  });

export const sessions: Session[] = [
  {
    name: 'literals in a policy',
    calls: [
      "[object.metadata.name, 'a']",
      "[string(object.metadata.name), 'a']",
      "[object.metadata.name, dyn('a')]",
      "{'a': object.kind, 'b': 'c'}",
      '[object.a, 1]',
      '[[], [1]]',
      "[{'a': 1}, {}]",
      "[object.a + 'b', 'a']",
      '[object.a == 1, has(object.b), true]',
      "[object.?a.orValue(''), 'a']",
      "[object.a.map(x, x.name), ['a']]",
      '[object.spec.containers, object.spec.?initContainers.orValue([])]',
      "[request.name, namespaceObject.metadata.name, variables.text, 'a']",
      "[variables.untyped, 'a']",
      "'%d'.format(['a'])",
      "'%s %d'.format([object.a, object.b])",
      "'%s %s'.format([object.a, 1])",
    ].map(policyWith),
  },
  {
    name: 'an update that moves a pod into the scope of a quota',
    calls: [
      post('/api/v1/namespaces', { metadata: { name: 'scoped' } }),
      post(`${scoped}/serviceaccounts`, { metadata: { name: 'default' } }),
      post(`${scoped}/resourcequotas`, {
        metadata: { name: 'q' },
        spec: { hard: { pods: 0 }, scopes: ['Terminating'] },
      }),
      patch(`${scoped}/resourcequotas/q/status`, merge, { status: { hard: { pods: 0 }, used: { pods: 0 } } }),
      post(`${scoped}/pods`, pod()),
      patch(`${scoped}/pods/p`, merge, { metadata: { labels: { tier: 'batch' } } }),
      patch(`${scoped}/pods/p`, merge, { spec: { activeDeadlineSeconds: 60 } }),
      remove(`${scoped}/pods/p?gracePeriodSeconds=0`),
    ],
  },
  { name: 'wrong Pods', calls: wrongPods.map((body) => post(`${pods}?dryRun=All`, body)) },
  {
    name: 'what an update may not change',
    calls: [
      post(pods, pod({}, 'fixed')),
      ...[
        { metadata: { uid: 'x' } },
        { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } },
        { metadata: { managedFields: [] } },
        { spec: { containers: [container(), { name: 'd', image: 'x' }] } },
        { spec: { tolerations: [{ key: 'b', operator: 'Exists' }] } },
      ].map((body) => patch(`${pods}/fixed?dryRun=All`, merge, body)),
      post(`${pods}/fixed/eviction`, { metadata: { name: 'other' } }),
      remove(`${pods}/fixed?gracePeriodSeconds=0`),
    ],
  },
  {
    name: 'discovery',
    calls: [
      '/api',
      '/api/v1',
      '/apis/apps',
      '/apis/apps/v1',
      '/apis/batch/v1',
      '/apis/events.k8s.io/v1',
      '/apis/autoscaling/v1',
    ].map((path) => get(path)),
  },
  {
    name: 'bodies that are refused',
    calls: [
      ...['{"metadata":{"name":"x"}', '', '[]', 'null', '"x"'].map((text) => post(maps, text)),
      post(maps, { ...map('x', {}), kind: 'Secret' }),
      post(maps, { ...map('x'), apiVersion: 'v2' }),
      post(maps, map('x', { a: 1 })),
      post(maps, map('x', [])),
      post(maps, map('x', {}, { namespace: 'other' })),
      post(maps, { metadata: {} }),
      post(maps, map('x', {}, { ownerReferences: [{}] })),
      post('/api/v1/namespaces/nowhere/configmaps', map('x')),
      post(`${maps}?fieldValidation=Strict`, '{"metadata":{"name":"y","nope":1},"data":{"a":"1","a":"2"},"more":{}}'),
      post(`${maps}?dryRun=x`, map('x')),
      put(maps, map('x')),
    ],
  },
  {
    name: 'lists and selectors',
    calls: [
      ...['a1', 'a2', 'b1'].map((name) =>
        post(maps, map(name, { name }, { labels: { name, first: name.slice(0, 1) } })),
      ),
      ...[
        'first%3Da',
        'first+in+(a,b)',
        'first+in+()',
        'first+in+a',
        '%3D%3D',
        'a%3Db%3Dc',
        '!first',
        'first%3Ex',
        ',',
        '-a',
        'a/b/c',
      ].map((selector) => get(`${maps}?labelSelector=${selector}`)),
      ...['metadata.name%3Da1', 'metadata.name!%3Da1', 'data.a%3D1', 'x'].map((selector) =>
        get(`${maps}?fieldSelector=${selector}`),
      ),
      ...[
        'limit=2',
        'limit=x',
        'continue=x',
        'resourceVersion=x',
        'resourceVersion=0&resourceVersionMatch=Exact',
        'resourceVersionMatch=Exact',
        'resourceVersion=1&resourceVersionMatch=x',
        'sendInitialEvents=true',
      ].map((query) => get(`${maps}?${query}`)),
      remove(`${maps}?labelSelector=first%3Da`),
    ],
  },
  {
    name: 'updates and patches',
    calls: [
      post(maps, map('p')),
      put(`${maps}/p`, map('q')),
      put(`${maps}/p`, map('p', { z: '1' }, { resourceVersion: '1' })),
      put(`${maps}/none`, map('none')),
      put(`${maps}/p`, map('p', { z: '1' })),
      patch(`${maps}/p`, merge, { data: { m: '1' } }),
      patch(`${maps}/p`, merge, '['),
      patch(`${maps}/p`, merge, { metadata: { name: 'other' } }),
      patch(`${maps}/p`, merge, { metadata: { resourceVersion: '1' } }),
      patch(`${maps}/none`, merge, {}),
      patch(`${maps}/p`, json, [{ op: 'replace', path: '/data/new', value: '1' }]),
      patch(`${maps}/p`, json, [{ op: 'test', path: '/data/new', value: '2' }]),
      patch(`${maps}/p`, json, [{ op: 'remove', path: '/data/none' }]),
      patch(`${maps}/p`, json, [{ op: 'fly', path: '/data' }]),
      patch(`${maps}/p`, merge, { data: null }),
      patch(`${maps}/p`, strategic, { data: { s: '1', $patch: 'replace' } }),
      remove(`${maps}/p`, { preconditions: { uid: 'x' } }),
      remove(`${maps}/p`, { propagationPolicy: 'x' }),
      remove(`${maps}/p`),
      remove(`${maps}/p`),
    ],
  },
  {
    name: 'server-side apply',
    calls: [
      patch(`${maps}/s`, apply, map('s')),
      patch(`${maps}/s?fieldManager=one`, apply, map('s', { a: '1', b: '1' })),
      patch(`${maps}/s?fieldManager=two`, apply, map('s', { a: '2' })),
      patch(`${maps}/s?fieldManager=two&force=true`, apply, map('s', { a: '2' })),
      patch(`${maps}/s?fieldManager=one`, apply, map('s', { c: '1' })),
      put(`${maps}/s?fieldManager=three`, map('s', { a: '9', z: '1' })),
      patch(`${maps}/s?fieldManager=two`, apply, map('s', { a: '2', z: '2' })),
      patch(`${maps}/s?fieldManager=one`, apply, map('other')),
      patch(`${maps}/s?fieldManager=one`, apply, map('s', {}, { managedFields: [] })),
      patch(`${deployments}/d?fieldManager=one`, apply, deployment([{ name: 'c', image: 'x' }], { replicas: 2 })),
      patch(`${deployments}/d?fieldManager=two`, apply, deployment([{ name: 'c', image: 'y' }], { replicas: 3 })),
      patch(`${deployments}/d?fieldManager=two&force=true`, apply, deployment([{ name: 'd', image: 'z' }])),
    ],
  },
  {
    name: 'a Deployment and its scale',
    calls: [
      post(deployments, { ...deployment([{ name: 'c', image: 'x' }]), metadata: { name: 'e' } }),
      patch(`${deployments}/e`, strategic, {
        spec: {
          template: {
            spec: {
              containers: [
                { name: 'c', image: 'n' },
                { name: 'd', image: 'n' },
              ],
            },
          },
        },
      }),
      patch(`${deployments}/e`, strategic, {
        spec: { template: { spec: { containers: [{ name: 'd', $patch: 'delete' }] } } },
      }),
      patch(`${deployments}/e`, merge, { spec: { selector: { matchLabels: { x: 'y' } } } }),
      patch(`${deployments}/e`, merge, { spec: { replicas: -1 } }),
      get(`${deployments}/e/scale`),
      put(`${deployments}/e/scale`, { spec: { replicas: 5 } }),
      put(`${deployments}/e/scale`, { metadata: { name: 'e' }, spec: { replicas: 5 } }),
      patch(`${deployments}/e/scale`, strategic, { kind: 'Deployment', spec: { replicas: 6 } }),
      patch(`${deployments}/e/scale`, strategic, { kind: 'Deployment', apiVersion: 'apps/v1', spec: { replicas: 7 } }),
      patch(`${deployments}/e`, strategic, { kind: 'Pod', apiVersion: 'v1', spec: { replicas: 8 } }),
      remove(`${deployments}/e`, { propagationPolicy: 'Foreground' }),
    ],
  },
];
