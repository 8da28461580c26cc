import { expect, test } from 'vitest';
import { builder, destinationRule, subsets } from './testing/objects.ts';
import { api, translate } from './testing/translate.ts';

const subset = (name: string) => `outbound|80|${name}|${api}`;

test("looks for rules in the client's, the service's and the root namespace", () => {
  const rules = [
    destinationRule('other/a', { host: api }),
    destinationRule('istio-system/a', { host: api }),
    destinationRule('a', { host: 'api' }),
    destinationRule('team/a', { host: '*.local' }),
  ];
  const source = (count: number, from = 'team') => translate(rules.slice(0, count), `${from}/client`).cluster()?.source;
  expect([4, 3, 2].map((count) => source(count)?.namespace)).toEqual(['team', 'default', 'istio-system']);
  expect(source(1)?.kind).toBe('Service');
  expect(source(4, 'istio-system')?.namespace).toBe('default');
});

test('merges rules for one host, and subsets inherit except at port level', () => {
  const loadBalancer = { simple: 'RANDOM' } as const;
  const { cluster } = translate([
    destinationRule('a', {
      host: 'api',
      subsets: [
        { ...subsets[0]!, trafficPolicy: { loadBalancer } },
        { name: 'port', trafficPolicy: { portLevelSettings: [{ port: { number: 80 }, loadBalancer }] } },
      ],
    }),
    destinationRule('b', {
      host: 'api',
      subsets,
      trafficPolicy: { loadBalancer: { simple: 'ROUND_ROBIN' }, outlierDetection: {} },
    }),
  ]);
  expect(cluster(subset('v1'))).toMatchObject({
    balancer: 'random',
    endpoints: [{ pod: 'default/api-v1' }],
    outlierDetection: {
      consecutive5xxErrors: 5,
      source: { name: 'b', fieldPath: 'spec.trafficPolicy.outlierDetection' },
    },
  });
  expect(cluster(subset('v2'))?.balancer).toBe('round-robin');
  expect(cluster(subset('port'))).toMatchObject({ balancer: 'random', outlierDetection: undefined });
});

test('mutual TLS is automatic for endpoints that accept it', () => {
  const disable = builder('PeerAuthentication')('a', {
    selector: { matchLabels: { version: 'v2' } },
    portLevelMtls: { 8080: { mode: 'DISABLE' } },
  });
  expect(translate([disable]).cluster()).toMatchObject({
    tls: { mode: 'AUTO', subjectAltNames: ['spiffe://cluster.local/ns/default/sa/api'] },
    endpoints: [{ mtls: true }, { mtls: false }],
  });
  expect(translate([], undefined, { enableAutoMtls: false }).cluster()?.tls).toBeUndefined();
});

test("credentialName needs a workloadSelector and a Secret in the proxy's namespace", () => {
  const secret = { kind: 'Secret', metadata: { namespace: 'default', name: 'key' }, data: { 'tls.key': btoa('KEY') } };
  const keyIn = (namespace: string, workloadSelector?: object) => {
    const rule = destinationRule(`${namespace}/a`, {
      host: api,
      workloadSelector,
      trafficPolicy: { tls: { mode: 'MUTUAL', credentialName: 'key' } },
    });
    const { cluster, problems } = translate([secret, rule], `${namespace}/client`);
    return cluster()?.tls?.privateKey ?? problems[0];
  };
  expect(keyIn('default', {})).toBe('KEY');
  expect(keyIn('default')).toContain('only if the rule has a workloadSelector');
  expect(keyIn('team', {})).toContain('Secret team/key not found');
});

test.each([{ credentialName: 'ca' }, { caCertificates: '/ca.pem', caCrl: '/ca.crl' }])(
  'trusts no CA that has a revocation list: %j',
  (tls) => {
    const data = { 'ca.crt': btoa('CA'), 'ca.crl': btoa('CRL') };
    const secret = { kind: 'Secret', metadata: { namespace: 'default', name: 'ca' }, data };
    const rule = destinationRule('a', {
      host: api,
      workloadSelector: {},
      trafficPolicy: { tls: { mode: 'SIMPLE', ...tls } },
    });
    const { cluster, problems } = translate([secret, rule]);
    expect(cluster()?.tls).toEqual({ mode: 'SIMPLE', source: expect.anything() });
    expect(problems).toEqual([expect.stringContaining('revocation list')]);
  },
);
