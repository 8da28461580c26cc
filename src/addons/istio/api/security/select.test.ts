import { expect, test } from 'vitest';
import type { PeerAuthentication } from '../security.ts';
import { mtlsFor, policyApplies } from './select.ts';

const root = 'istio-system';
const workload = { namespace: 'shop', labels: { app: 'api', 'gateway.networking.k8s.io/gateway-name': 'edge' } };
const selector = { matchLabels: { app: 'api' } };
const policy = (namespace: string, spec: object, year = 2026) => ({
  metadata: { namespace, name: 'policy', creationTimestamp: `${year}-01-01T00:00:00Z` },
  spec,
});
const mtls = (mode: string) => ({ mtls: { mode } });
const modeOf = (...policies: PeerAuthentication[]) => mtlsFor(policies, workload, 8080, root).mode;

test('the narrowest PeerAuthentication that sets a mode wins', () => {
  const wider = [policy(root, mtls('STRICT')), policy('shop', mtls('DISABLE'))] as const;
  const withPort = (port: number, mode: string) =>
    policy('shop', { selector, ...mtls('PERMISSIVE'), portLevelMtls: { [port]: { mode } } });
  expect(modeOf()).toBe('PERMISSIVE');
  expect(modeOf(wider[0], policy('shop', mtls('UNSET')), policy('other', mtls('DISABLE')))).toBe('STRICT');
  expect(modeOf(...wider)).toBe('DISABLE');
  expect(modeOf(...wider, withPort(80, 'STRICT'))).toBe('PERMISSIVE');
  expect(modeOf(...wider, withPort(8080, 'UNSET'))).toBe('PERMISSIVE');
  expect(modeOf(...wider, withPort(8080, 'STRICT'))).toBe('STRICT');
});

test('only the oldest of a level counts, and none with a selector in the root namespace', () => {
  expect(modeOf(policy('shop', mtls('STRICT')), policy('shop', mtls('DISABLE'), 2025))).toBe('DISABLE');
  expect(modeOf(policy(root, { selector, ...mtls('STRICT') }))).toBe('PERMISSIVE');
});

test('an unknown mode or field means STRICT', () => {
  expect(modeOf(policy('shop', mtls('OPTIONAL')))).toBe('STRICT');
  expect(modeOf(policy('shop', { ...mtls('DISABLE'), exceptPorts: [8080] }))).toBe('STRICT');
});

const edge = { group: 'gateway.networking.k8s.io', kind: 'Gateway', name: 'edge' };
test.each([
  ['shop', {}, true],
  ['other', {}, false],
  [root, { selector }, true],
  ['shop', { selector: { matchLabels: { app: 'db' } } }, false],
  ['shop', { targetRef: edge }, true],
  ['shop', { targetRefs: [{ ...edge, name: 'other' }, edge] }, true],
  [root, { targetRefs: [edge] }, false],
  ['shop', { targetRefs: [{ kind: 'Service', name: 'edge' }] }, false],
])('a policy in %s with %j applies: %s', (namespace, spec, expected) => {
  expect(policyApplies(policy(namespace, spec), workload, root)).toBe(expected);
});
