import { expect, it } from 'vitest';
import type { Namespace, NetworkPolicy, NetworkPolicySpec, Pod } from '../../api/generated/types.ts';
import { buildPolicyRules } from './rules.ts';

const pod = (name: string, ip: string, labels: Record<string, string>, namespace = 'shop', nodeName = 'node-1') =>
  ({
    metadata: { name, namespace, labels },
    spec: { nodeName, containers: [{ name: 'main', ports: [{ name: 'http', containerPort: 8080 }] }] },
    status: { podIP: ip, phase: 'Running' },
  }) as unknown as Pod;

const policy = (name: string, spec: NetworkPolicySpec) =>
  ({ metadata: { name, namespace: 'shop' }, spec }) as NetworkPolicy;
const namespaces = [
  { metadata: { name: 'shop', labels: { team: 'a' } } },
  { metadata: { name: 'other', labels: { team: 'b' } } },
] as unknown as Namespace[];
const pods = [
  pod('web', '10.244.1.2', { app: 'web' }),
  pod('db', '10.244.1.3', { app: 'db' }),
  pod('far', '10.244.2.2', { app: 'web' }, 'shop', 'node-2'),
  pod('guest', '10.244.2.3', { app: 'web' }, 'other', 'node-2'),
];

/** The rules of the chain that a pod's connections go through; undefined if there is none. */
function chain(direction: string, name: string, ...policies: NetworkPolicy[]): string[] | undefined {
  const script = buildPolicyRules('node-1', { policies, pods, namespaces });
  const found = new RegExp(`chain ${direction}-\\w+-shop/${name} \\{\\n([^}]*(?:\\{[^}]*\\}[^}]*)*?)\\n  \\}`).exec(
    script,
  );
  return found?.[1]?.split('\n').map((line) => line.trim());
}

it('no policy, no rules; a policy that denies all leaves only the drop', () => {
  expect(chain('ingress', 'db')).toBeUndefined();
  expect(chain('ingress', 'db', policy('deny', { podSelector: {} }))).toEqual(['counter drop comment "deny"']);
  expect(chain('egress', 'db', policy('deny', { podSelector: {} }))).toBeUndefined();
  expect(chain('egress', 'db', policy('deny', { podSelector: {}, policyTypes: ['Egress'] }))).toHaveLength(1);
});

it('peers in the same namespace, with a port', () => {
  const rules = chain(
    'ingress',
    'db',
    policy('db', {
      podSelector: { matchLabels: { app: 'db' } },
      ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }], ports: [{ port: 5432 }] }],
    }),
  );
  expect(rules).toEqual([
    'ip saddr { 10.244.1.2, 10.244.2.2 } meta l4proto tcp th dport { 5432 } return',
    'counter drop comment "db"',
  ]);
});

it('peers in other namespaces, both selectors together, and policies that add up', () => {
  const from = (peer: object) => ({ podSelector: { matchLabels: { app: 'db' } }, ingress: [{ from: [peer] }] });
  const rules = chain(
    'ingress',
    'db',
    policy(
      'a',
      from({ namespaceSelector: { matchLabels: { team: 'b' } }, podSelector: { matchLabels: { app: 'web' } } }),
    ),
    policy('b', from({ ipBlock: { cidr: '172.18.0.0/16', except: ['172.18.0.9/32'] } })),
  );
  expect(rules).toEqual([
    'ip saddr { 10.244.2.3 } return',
    'ip saddr 172.18.0.0/16 ip saddr != { 172.18.0.9/32 } return',
    'counter drop comment "a, b"',
  ]);
});

it('ports by name, ranges and protocols; egress to anywhere on one port', () => {
  const rules = chain(
    'ingress',
    'web',
    policy('web', {
      podSelector: { matchLabels: { app: 'web' } },
      ingress: [{ ports: [{ port: 'http' }, { port: 9000, endPort: 9010 }, { port: 53, protocol: 'UDP' }] }],
    }),
  );
  expect(rules?.slice(0, 2)).toEqual([
    'meta l4proto tcp th dport { 8080, 9000-9010 } return',
    'meta l4proto udp th dport { 53 } return',
  ]);
  expect(
    chain(
      'egress',
      'web',
      policy('dns', { podSelector: {}, policyTypes: ['Egress'], egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }] }),
    ),
  ).toEqual(['meta l4proto udp th dport { 53 } return', 'counter drop comment "dns"']);
});

it('a rule without peers or ports allows everything; a selector without matches allows nothing', () => {
  expect(chain('ingress', 'db', policy('open', { podSelector: {}, ingress: [{}] }))?.[0]).toBe('return');
  const nobody = { podSelector: {}, ingress: [{ from: [{ podSelector: { matchLabels: { app: 'none' } } }] }] };
  expect(chain('ingress', 'db', policy('none', nobody))).toEqual(['counter drop comment "none"']);
});

it('ignores the stale IP of a pod that lost its sandbox', () => {
  const [db] = pods.filter(({ metadata }) => metadata.name === 'db') as [Pod];
  const lost = pod('a', '10.244.1.3', { app: 'web' });
  const conditions = [{ type: 'PodReadyToStartContainers', status: 'False' }];
  const policies = [
    policy('web', { podSelector: {}, ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }] }),
  ];
  const build = (...here: Pod[]) => buildPolicyRules('node-1', { policies, pods: here, namespaces });
  const without = build({ ...lost, status: { ...lost.status, conditions } } as Pod, db);
  expect(without).toMatch(/ip daddr vmap \{ 10\.244\.1\.3 : jump ingress-\w+-shop\/db \}/);
  expect(without).not.toContain('ip saddr { 10.244.1.3 }');
  expect(build(lost, db).match(/10\.244\.1\.3 : jump/g)).toHaveLength(1);
});

it('IPv6 addresses and legacy CIDRs do not reach nft, which would reject or misread them', () => {
  const from = [
    { ipBlock: { cidr: '::/0', except: ['fd00::/8'] } },
    { ipBlock: { cidr: '010.0.0.1/8', except: ['::ffff:10.1.0.0/112'] } },
  ];
  expect(chain('ingress', 'db', policy('odd', { podSelector: {}, ingress: [{ from }] }))).toEqual([
    'ip saddr 10.0.0.0/8 ip saddr != { 10.1.0.0/16 } return',
    'counter drop comment "odd"',
  ]);
  const policies = [policy('all', { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] })];
  const withIpv6 = [...pods, pod('six', 'fd00::2', {})];
  expect(buildPolicyRules('node-1', { policies, pods: withIpv6, namespaces })).not.toContain('fd00');
});
