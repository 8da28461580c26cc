import { expect, test } from 'vitest';
import { manifests } from './index.ts';
import { parseInstallOptions } from './values.ts';

test('flags override files, and settings without effect give warnings', () => {
  const components = {
    ingressGateways: [{ name: 'istio-ingressgateway', enabled: false }],
    egressGateways: [{ name: 'istio-egressgateway', enabled: false }],
  };
  const operators = [{ spec: { profile: 'demo', components, meshConfig: { enableAutoMtls: true } } }];
  const sets = [
    'meshConfig.enableAutoMtls=false',
    'meshConfig.trustDomainAliases[0]=old',
    'values.global.proxy.excludeOutboundPorts=5432',
    'components.cni.enabled=true',
  ];
  expect(parseInstallOptions({ operators, sets })).toEqual({
    values: {
      profile: 'demo',
      gateways: [],
      meshConfig: { enableAutoMtls: false, trustDomainAliases: ['old'] },
      injector: { global: { proxy: { excludeOutboundPorts: '5432' } } },
    },
    warnings: ['components.cni.enabled has no effect in this cluster'],
  });
});

test.each([
  ['profile', 'must be path=value'],
  ['profile=ambient', 'choose from default, demo, minimal'],
  ['meshConfig.meshMTLS.minProtocolVersion=TLSv1.3', 'TLSV1_2 or TLSV1_3'],
  ['components.egressGateways.enabled=true', 'expected a list'],
  ['profil=demo', 'unknown field "profil"'],
  ['meshConfig.outboundTrafficPolicy.mode=NONE', 'must be ALLOW_ANY or REGISTRY_ONLY'],
  ['meshConfig.trustDomainAliases[9999999]=a', 'out of range'],
  ['values.global.proxy.includeIPRanges=all', "failed parsing cidr 'all'"],
])('rejects --set %s', (flag, message) => {
  expect(() => parseInstallOptions({ sets: [flag] })).toThrow(message);
});

test('installs an egress gateway, and customizes the Service of a gateway', () => {
  const { values, warnings } = parseInstallOptions({
    sets: ['components.egressGateways[0].enabled=true', 'components.ingressGateways[0].k8s.service.type=NodePort'],
  });
  expect(warnings).toEqual([]);
  expect(manifests(values).filter(({ kind }) => kind === 'Service')).toMatchObject([
    { metadata: { name: 'istiod' } },
    { metadata: { name: 'istio-ingressgateway' }, spec: { type: 'NodePort' } },
    { metadata: { name: 'istio-egressgateway' }, spec: { type: 'ClusterIP', selector: { istio: 'egressgateway' } } },
  ]);
});
