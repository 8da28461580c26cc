import { expect, test } from 'vitest';
import type { EndpointSlice, Service } from '../api/generated/types.ts';
import type { ProxyMode } from './backend.ts';
import { explainRules } from './explain-rules.ts';
import { routesOf } from './routes.ts';

const node = { nodeName: 'node-1', nodeIp: '172.18.0.2', clusterCidr: '10.244.0.0/16' };

function explain(mode: ProxyMode, addresses: string[], spec = {}): string[] {
  const metadata = { namespace: 'default', name: 'web', labels: { 'kubernetes.io/service-name': 'web' } };
  const service = { metadata, spec: { clusterIP: '10.96.0.5', ports: [{ port: 80 }], ...spec } };
  const slice = {
    metadata,
    addressType: 'IPv4',
    ports: [{ port: 81 }],
    endpoints: addresses.map((each) => ({ addresses: [each] })),
  };
  return routesOf([service as unknown as Service], [slice as unknown as EndpointSlice], node)
    .flatMap((route) => explainRules(mode, route, node))
    .map(({ sentence, rules }) => `${sentence} | ${rules}`);
}

const like = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

test.each(['nftables', 'iptables'] as const)('%s: each explanation comes with its rules', (mode) => {
  expect(explain(mode, ['10.244.1.2', '10.244.2.2'])).toEqual(
    like(/is virtual.*\|.*10\.96\.0\.5/, /One of 2 endpoints.*\|.*random/, /destination.*\|.*dnat.*10\.244\.2\.2:81/i),
  );
  expect(explain(mode, [])).toEqual(like(/refused.*\|.*reject/i));
  expect(explain(mode, ['10.244.2.2'], { internalTrafficPolicy: 'Local' })).toEqual(
    like(/this node has no endpoint.*\|.*drop/i),
  );
});

test('userspace: the kernel only redirects to the proxy', () => {
  expect(explain('userspace', ['10.244.1.2'])).toEqual(like(/dport 80 redirect/, /round-robin/));
});
