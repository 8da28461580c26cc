import { expect, test } from 'vitest';
import { nameLabel, podOutside, policyDifference } from '../../../../lessons/_helpers/network-policy.ts';
import type * as api from '../../../../src/kubernetes/api/generated/types.ts';

type Spec = api.NetworkPolicy['spec'];

const app = (name: string, more = {}) => ({ matchLabels: { app: name, ...more } });
const where = (key: string, operator: string, ...values: string[]) => ({
  matchExpressions: [{ key, operator, values }],
});
const namespaces = ['shop', 'default'].map((name) => ({
  metadata: { name, labels: { [nameLabel]: name, team: name } },
})) as unknown as api.Namespace[];
const web = { podSelector: app('web') };
const http = { port: 80, endPort: 81 };

const allow = (peers: api.NetworkPolicyPeer[] = [web], ports: api.NetworkPolicyPort[] = [http]): Spec => ({
  podSelector: app('api'),
  policyTypes: ['Ingress', 'Egress'],
  ingress: [{ from: peers, ports }],
  egress: [{ to: peers, ports }],
});

/** The difference from `allow()` in each direction. */
function differences(specs: Spec[]) {
  const policies = specs.map(
    (spec, index) => ({ metadata: { name: `p${index}`, namespace: 'shop' }, spec }) as api.NetworkPolicy,
  );
  return (['Ingress', 'Egress'] as const).map((side) =>
    policyDifference({ policy: policies[0]!, policies, namespaces, wanted: allow(), side }),
  );
}

test.each<[string, ...Spec[]]>([
  ['a range as single ports', allow([web], [{ port: 81 }, { port: 80 }])],
  ['the namespace by name', allow([{ ...web, namespaceSelector: where(nameLabel, 'In', 'shop') }])],
  ['the namespace by its own label', allow([{ ...web, namespaceSelector: where('team', 'In', 'shop') }])],
  [
    'complementary peers',
    allow(['Exists', 'DoesNotExist'].map((each) => ({ podSelector: { ...app('web'), ...where('tier', each) } }))),
  ],
  ['a peer that matches nothing', allow([web, { podSelector: { ...app('db'), ...where('app', 'DoesNotExist') } }])],
  ['a policy for other pods', allow(), { ...allow([], []), podSelector: app('db') }],
  ['a default deny', allow(), { podSelector: {}, policyTypes: ['Ingress', 'Egress'] }],
])('accepts %s', (_, ...specs) => expect(differences(specs)).toEqual([undefined, undefined]));

test.each<[string, ...Spec[]]>([
  ['10.0.0.0/24', allow([web, { ipBlock: { cidr: '10.0.0.0/24' } }])],
  ['2001:db8::/64', allow([web, { ipBlock: { cidr: '2001:db8::/64' } }])],
  ['any IP address', allow([])],
  ['role=frontend', allow([web, { podSelector: where('role', 'In', 'frontend') }])],
  ['app=<other>', allow([{ podSelector: where('app', 'Exists') }])],
  ['no label app', allow([{ podSelector: where('app', 'NotIn', 'db', 'api') }])],
  ['no label tier', allow([{ podSelector: app('web', { tier: 'front' }) }])],
  ['in default', allow([{ ...web, namespaceSelector: {} }])],
  ['project=x', allow([web, { namespaceSelector: where('project', 'In', 'x') }])],
  ['name=staging', allow([{ ...web, namespaceSelector: where(nameLabel, 'In', 'shop', 'staging') }])],
  ['name=<other>', allow([{ ...web, namespaceSelector: where(nameLabel, 'NotIn', 'default') }])],
  ['port 81 is not allowed', allow([web], [{ port: 80 }])],
  ['port 79 is allowed', allow([web], [{ port: 79, endPort: 81 }])],
  ['port 1 is allowed', allow([web], [{ protocol: 'TCP' }])],
  ['port metrics is allowed', allow([web], [http, { port: 'metrics' }])],
  ['SCTP port 80', allow([web], [http, { port: 80, protocol: 'SCTP' }])],
  ['UDP is allowed', allow([web], [])],
  ['NetworkPolicy p1', allow(), { ...allow([]), podSelector: where('debug', 'Exists') }],
  ['does not apply', { ...allow(), podSelector: app('api', { role: 'db' }) }],
])('reports "%s"', (words, ...specs) =>
  expect(differences(specs)).toEqual([expect.stringContaining(words), expect.stringContaining(words)]),
);

test('rules count only for the policy types', () => {
  expect(differences([{ ...allow(), policyTypes: ['Ingress'] }])).toEqual([
    undefined,
    expect.stringContaining('Egress'),
  ]);
  expect(differences([allow(), { ...allow([]), policyTypes: ['Egress'] }])).toEqual([
    undefined,
    expect.stringContaining('to any IP address'),
  ]);
});

test('podOutside compares selectors by the pods that they can match', () => {
  expect(podOutside(where('app', 'In', 'api'), app('api'))).toBeUndefined();
  expect(podOutside(where('app', 'In', 'api', 'db'), app('api'))).toBe('a pod with app=db');
});
