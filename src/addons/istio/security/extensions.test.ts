import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { defaultMeshConfig, istioResources } from '../api/index.ts';
import { authorize } from '../api/security/authorize.ts';
import { securityConfigFor } from '../api/security/select.ts';
import { builder, envoyFilter, sidecar } from '../model/testing/objects.ts';
import { validate } from '../validation/index.ts';

/** Where a workload with the label app=api denies traffic. */
function denied(...objects: KubernetesObject[]): string {
  const lists = Object.entries(istioResources).map(([name, { kind }]) => [
    name,
    objects.filter((each) => each.kind === kind),
  ]);
  const snapshot = { ...Object.fromEntries(lists), mesh: defaultMeshConfig };
  const config = (isGateway: boolean) =>
    securityConfigFor(snapshot, { namespace: 'default', labels: { app: 'api' }, isGateway });
  const sides = {
    in: config(false).authorization,
    out: config(false).outboundAuthorization,
    gateway: config(true).authorization,
  };
  return Object.entries(sides)
    .flatMap(([side, policies]) =>
      [80, 443]
        .filter((destinationPort) => !authorize(policies, { sourceIp: '', destinationIp: '', destinationPort }).allowed)
        .map((port) => `${side}:${port}`),
    )
    .join(' ');
}

const everywhere = 'in:80 in:443 out:80 out:443 gateway:80 gateway:443';
const plugin = builder('WasmPlugin', 'extensions.istio.io/v1alpha1');
const extension = builder('TrafficExtension', 'extensions.istio.io/v1alpha1');
const patch = (value: Record<string, unknown>, match = {}, applyTo = 'HTTP_FILTER', operation = 'INSERT_BEFORE') =>
  envoyFilter('auth', { configPatches: [{ applyTo, match, patch: { operation, value } }] });
const rbac = { name: 'envoy.filters.network.rbac' };
const jwt = { '@type': 'type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication' };
const workloadSelector = { labels: { app: 'api' } };
const tls = sidecar('tls', {
  workloadSelector,
  ingress: [{ port: { number: 80 } }, { port: { number: 443 }, tls: { mode: 'MUTUAL' } }],
});

test.each([
  ['a deprecated filter name', patch({ name: 'envoy.ext_authz' }), everywhere],
  [
    'a filter with a custom name',
    patch({ name: 'login', typedConfig: jwt }, { context: 'GATEWAY' }),
    'gateway:80 gateway:443',
  ],
  ['a nested filter', patch({ filters: [rbac] }, {}, 'FILTER_CHAIN', 'ADD'), everywhere],
  ['one port', patch(rbac, { context: 'SIDECAR_OUTBOUND', listener: { portNumber: 80 } }), 'out:80'],
  [
    'the virtual listener',
    patch(rbac, { context: 'SIDECAR_INBOUND', listener: { portNumber: 15006 } }),
    'in:80 in:443',
  ],
  ['a mesh-wide WasmPlugin', plugin('istio-system/auth', { phase: 'AUTHN' }), everywhere],
  [
    'a TrafficExtension',
    extension('auth', { phase: 'AUTHZ', match: [{ mode: 'SERVER', ports: [{ number: 80 }] }] }),
    'in:80 gateway:80',
  ],
  ['a WasmPlugin without a phase', plugin('firewall', {}), everywhere],
  ['a Wasm filter', patch({ name: 'envoy.filters.http.wasm' }), everywhere],
  ['Lua that rejects requests', patch({ name: 'envoy.lua', inlineCode: 'handle:respond(denied, "")' }), everywhere],
  ['such Lua in a TrafficExtension', extension('key', { lua: { inlineCode: 'handle:respond(no, "")' } }), everywhere],
  ['TLS on a Sidecar port', tls, 'in:443'],
])('fails closed and warns for %s', (_, object, where) => {
  expect(denied(object)).toBe(where);
  const { warnings } = validate(object);
  expect(warnings[0]).toContain('so the traffic that it would protect is denied');
  expect(warnings.join()).not.toContain('requests pass');
});

test.each([
  ['another phase', plugin('stats', { phase: 'STATS' })],
  ['a module that fails open', extension('tag', { wasm: { failStrategy: 'FAIL_OPEN' } })],
  ['Lua that rejects nothing', extension('tag', { lua: { inlineCode: 'handle:headers():add("a", "b")' } })],
  ['another namespace', plugin('team/auth', { phase: 'AUTHN' })],
  ['another workload', plugin('auth', { phase: 'AUTHN', selector: { matchLabels: { app: 'db' } } })],
  ['the removal of a filter', patch(rbac, {}, 'NETWORK_FILTER', 'REMOVE')],
  ['route settings', patch({ typed_per_filter_config: { login: jwt } }, {}, 'HTTP_ROUTE', 'MERGE')],
  ['code that mentions a filter', patch({ name: 'envoy.lua', inlineCode: 'get("envoy.filters.http.jwt_authn")' })],
])('denies nothing for %s', (_, object) => expect(denied(object)).toBe(''));

test('only the Sidecar in effect counts', () => {
  expect(denied(sidecar('older', { workloadSelector }), tls)).toBe('');
});
