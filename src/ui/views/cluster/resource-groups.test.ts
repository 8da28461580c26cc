import { describe, expect, test } from 'vitest';
import { isolatedPairs } from '../../../explain/diagnose/network/isolation.ts';
import type { ViewObjects } from './objects.ts';
import { Places } from './pod-groups.ts';
import { groupResources } from './resource-groups.ts';
import { searchFor } from './search.ts';

// biome-ignore lint/suspicious/noExplicitAny: only the fields that matter are written down
type Any = any;

const ownedBy = (by: Any) => ({
  ownerReferences: [{ kind: by.kind, name: by.metadata.name, uid: by.metadata.uid, controller: true }],
});
const object = (kind: string, name: string, rest: Any = {}): Any => ({
  kind,
  ...rest,
  metadata: { name, namespace: 'default', uid: `${kind}-${name}`, ...rest.metadata },
});
const pod = (name: string, { labels = {}, by, ...rest }: Any = {}): Any =>
  object('Pod', name, {
    metadata: { labels, ...(by ? ownedBy(by) : {}) },
    spec: { containers: [{ name: 'main', image: 'busybox' }], ...rest },
    status: { phase: 'Running', podIP: '10.244.1.2' },
  });

const web = object('Deployment', 'web', { spec: { replicas: 2 }, status: { readyReplicas: 1 } });
const set = object('ReplicaSet', 'web-7d4b9c6f5', { metadata: ownedBy(web), spec: { replicas: 2 }, status: {} });
const hourly = object('CronJob', 'hello', { spec: { schedule: '0 * * * *' } });
const job = object('Job', 'hello-29960304', { metadata: ownedBy(hourly), spec: {}, status: {} });
const pods = [
  pod('web-7d4b9c6f5-x7k2p', { by: set, labels: { app: 'web' } }),
  pod('hello-29960304-abcde', { by: job }),
  pod('db-0', {
    labels: { app: 'db' },
    nodeName: 'node-1',
    volumes: [
      { name: 'a', persistentVolumeClaim: { claimName: 'data' } },
      { name: 'b', configMap: { name: 'settings' } },
    ],
  }),
];
const policy = object('NetworkPolicy', 'db-from-web', {
  spec: {
    podSelector: { matchLabels: { app: 'db' } },
    ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }],
  },
});
const objects: ViewObjects = {
  Pod: pods,
  Deployment: [web],
  ReplicaSet: [set],
  CronJob: [hourly],
  Job: [job, object('Job', 'pi', { spec: {}, status: { conditions: [{ type: 'Failed', status: 'True' }] } })],
  Service: [
    object('Service', 'web', { spec: { clusterIP: '10.96.0.7', selector: { app: 'web' }, ports: [{ port: 80 }] } }),
  ],
  EndpointSlice: [
    object('EndpointSlice', 'web-1', {
      metadata: { labels: { 'kubernetes.io/service-name': 'web' } },
      endpoints: [{ addresses: [], targetRef: { kind: 'Pod', name: 'web-7d4b9c6f5-x7k2p' } }],
    }),
  ],
  Ingress: [
    object('Ingress', 'site', {
      spec: { rules: [{ host: 'shop.example', http: { paths: [{ backend: { service: { name: 'web' } } }] } }] },
    }),
  ],
  NetworkPolicy: [policy],
  PersistentVolumeClaim: [
    object('PersistentVolumeClaim', 'data', { spec: { volumeName: 'pv' }, status: { phase: 'Bound' } }),
  ],
  PersistentVolume: [
    object('PersistentVolume', 'pv'),
    object('PersistentVolume', 'spare', { status: { phase: 'Available' } }),
  ],
  ConfigMap: [object('ConfigMap', 'settings', { data: { a: '1' } }), object('ConfigMap', 'kube-root-ca.crt')],
  Secret: [object('Secret', 'elsewhere', { metadata: { namespace: 'other' } })],
};

test('groups list every visible object other than pods, with its summary and its pods', () => {
  const { resourceGroups } = groupResources(objects, (namespace) => namespace !== 'other');
  const lines = resourceGroups.flatMap(({ title, chips }) =>
    chips.map(
      ({ short, name, note, tone, pods: own }) => `${title}: ${short} ${name} ${note} ${tone} <${own.join(' ')}>`,
    ),
  );
  expect(lines).toEqual([
    'Workloads: deploy web 1/2 short <default/web-7d4b9c6f5-x7k2p>',
    'Workloads: cj hello 0 * * * * plain <default/hello-29960304-abcde>',
    'Workloads: job pi failed failed <>',
    'Network: svc web 10.96.0.7:80 plain <default/web-7d4b9c6f5-x7k2p>',
    'Network: ing site shop.example to web plain <default/web-7d4b9c6f5-x7k2p>',
    'Network: netpol db-from-web selects 1 pod plain <default/db-0>',
    'Storage: pvc data  Bound good <default/db-0>',
    'Storage: pv spare  Available plain <>',
    'Configuration: cm settings 1 key plain <default/db-0>',
  ]);
});

test('a NetworkPolicy separates the clients it denies', () => {
  expect(isolatedPairs(policy, [policy], pods, [])).toEqual([
    { from: 'default/hello-29960304-abcde', to: 'default/db-0' },
  ]);
  const all = object('NetworkPolicy', 'open', { spec: { podSelector: {}, ingress: [{}] } });
  expect(isolatedPairs(policy, [policy, all], pods, [])).toEqual([]);
  const range = object('NetworkPolicy', 'range', {
    spec: {
      podSelector: { matchLabels: { app: 'web' } },
      policyTypes: ['Egress'],
      egress: [{ to: [{ ipBlock: { cidr: '10.245.0.0/16' } }] }],
    },
  });
  expect(isolatedPairs(range, [range], pods, [])).toHaveLength(2);
});

describe('Places', () => {
  test("pods are grouped by node, under the name of the user's workload", () => {
    const places = new Places(pods);
    expect(places.at('node-1').groups.map(({ owner }) => owner)).toEqual(['db-0']);
    expect(places.at('').groups.map(({ owner }) => owner)).toEqual(['hello', 'web']);
    expect([places.detail, places.manyNamespaces]).toEqual(['blocks', false]);
  });
  test('more pods are drawn in less detail', () => {
    const many = (count: number) => new Places(Array.from({ length: count }, (_, i) => pod(`p-${i}`))).detail;
    expect([many(60), many(61), many(1001)]).toEqual(['blocks', 'squares', 'heat']);
  });
});

test('search requires all words to match', () => {
  const find = (text: string) => pods.filter((each) => searchFor(text)?.pod(each)).map(({ metadata }) => metadata.name);
  expect(find('app=db node-1')).toEqual(['db-0']);
  expect(find('BUSYBOX hello')).toEqual(['hello-29960304-abcde']);
  expect(searchFor('  ')).toBeUndefined();
});
