import { expect, test } from 'vitest';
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
      ingressGateway: false,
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
  ['profil=demo', 'unknown field "profil"'],
  ['meshConfig.outboundTrafficPolicy.mode=NONE', 'must be ALLOW_ANY or REGISTRY_ONLY'],
  ['meshConfig.trustDomainAliases[9999999]=a', 'out of range'],
  ['values.global.proxy.includeIPRanges=all', "failed parsing cidr 'all'"],
])('rejects --set %s', (flag, message) => {
  expect(() => parseInstallOptions({ sets: [flag] })).toThrow(message);
});
