import { expect, test } from 'vitest';
import type { Json } from '../../../base/env/env.ts';
import type { KubeObject } from '../../cluster-reader.ts';
import { createClusterReader } from '../../create-reader.ts';
import { explainReachability } from './reachability.ts';

type Labels = Record<string, string>;

const condition = { type: 'Ready', status: 'True' };
const pod = (name: string, labels: Labels, namespace = 'default') => ({
  metadata: { name, namespace, labels },
  spec: { nodeName: 'node-1', containers: [{ name: 'main' }] },
  status: {
    phase: 'Running',
    conditions: [condition],
    containerStatuses: [{ name: 'main', ready: true, state: { running: {} } }],
  },
});
const policy = (name: string, spec: { [key: string]: Json }) => ({ metadata: { name, namespace: 'default' }, spec });

const objects = (policies: object[]): Record<string, object[]> => ({
  Pod: [
    pod('web', { app: 'web' }),
    pod('api', { app: 'api' }),
    pod('db', { app: 'db' }),
    pod('dns', { 'k8s-app': 'kube-dns' }, 'kube-system'),
  ],
  Service: [
    { metadata: { name: 'db', namespace: 'default' }, spec: { selector: { app: 'db' }, ports: [{ port: 5432 }] } },
    { metadata: { name: 'gone', namespace: 'default' }, spec: { selector: { app: 'gone' }, ports: [{ port: 80 }] } },
  ],
  EndpointSlice: [
    {
      metadata: { name: 'db-1', namespace: 'default', labels: { 'kubernetes.io/service-name': 'db' } },
      endpoints: [{ addresses: ['10.0.0.3'], conditions: { ready: true } }],
    },
  ],
  Node: [{ metadata: { name: 'node-1' }, status: { conditions: [condition] } }],
  Namespace: [
    { metadata: { name: 'default', labels: { 'kubernetes.io/metadata.name': 'default' } } },
    { metadata: { name: 'kube-system', labels: { 'kubernetes.io/metadata.name': 'kube-system' } } },
  ],
  NetworkPolicy: policies,
});

async function reach(from: string, to: string, policies: object[]): Promise<string | undefined> {
  const known = objects(policies);
  const reader = createClusterReader({
    fetch: async () => new Response(null, { status: 404 }),
    now: 0,
    known: (kind) => (known[kind] ?? []) as KubeObject[],
  });
  const [kind = '', name = ''] = to.split(' ');
  const key = (each: string, what: string) => ({ kind: what, namespace: 'default', name: each });
  return (await explainReachability(reader, key(from, 'Pod'), key(name, kind)))?.sentence;
}

const onlyApi = policy('db-for-api', {
  podSelector: { matchLabels: { app: 'db' } },
  ingress: [{ from: [{ podSelector: { matchLabels: { app: 'api' } } }] }],
});

test('a policy that allows only other clients', async () => {
  expect(await reach('web', 'Pod db', [onlyApi])).toBe(
    'The NetworkPolicy `db-for-api` allows ingress to db only from pods with `app=api` in the namespace default; web in default has the labels `app=web`.',
  );
  expect(await reach('api', 'Service db', [onlyApi])).toBe('No NetworkPolicy blocks its connections to db.');
});

test('a deny-all policy', async () => {
  expect(await reach('web', 'Pod db', [policy('deny-all', { podSelector: {}, policyTypes: ['Ingress'] })])).toMatch(
    /^The NetworkPolicy `deny-all` allows no ingress to db/,
  );
});

test('egress is allowed to the database but not to DNS', async () => {
  const egress = policy('out', {
    podSelector: { matchLabels: { app: 'web' } },
    policyTypes: ['Egress'],
    egress: [{ to: [{ podSelector: { matchLabels: { app: 'db' } } }] }],
  });
  expect(await reach('web', 'Service db', [egress])).toBe(
    'It may connect to db, but cannot resolve its name. DNS queries (UDP 53) are blocked. The NetworkPolicy `out` allows egress from web only to pods with `app=db` in the namespace default; dns in kube-system has the labels `k8s-app=kube-dns`.',
  );
  expect(await reach('web', 'Pod api', [egress])).toMatch(
    /^The NetworkPolicy `out` allows egress from web only to pods with `app=db` .*; api in default has/,
  );
});

test('a Service that serves no client is itself the cause', async () => {
  expect(await reach('web', 'Service gone', [])).toMatch(/^Service gone: Its selector `app=gone` matches 0 of/);
});

test('egress is allowed only to DNS; an allowed port is reachable', async () => {
  const only = (port: number, protocol: string) =>
    policy('some-ports', {
      podSelector: { matchLabels: { app: 'web' } },
      policyTypes: ['Egress'],
      egress: [{ ports: [{ port, protocol }] }, { ports: [{ port: 53, protocol: 'UDP' }] }],
    });
  expect(await reach('web', 'Service db', [only(53, 'TCP')])).toBe(
    'The NetworkPolicy `some-ports` allows egress from web to db only on TCP 53 and UDP 53; the connection arrives at the pod on TCP 5432.',
  );
  expect(await reach('web', 'Service db', [only(5432, 'TCP')])).toMatch(/^No NetworkPolicy blocks/);
});

test('reports egress when all ingress is allowed and all egress is denied', async () => {
  const egress = policy('stay', { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ingress: [{}] });
  expect(await reach('web', 'Pod db', [egress])).toMatch(/^The NetworkPolicy `stay` allows no egress from web/);
});
