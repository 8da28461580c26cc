import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { validate } from './index.ts';

const check = (kind: string, spec: string) =>
  validate({
    apiVersion: 'any.istio.io/v1',
    kind,
    metadata: { name: 'web', namespace: 'default' },
    spec: parse(`{${spec}}`),
  });
const route = 'route: [{destination: {host: web}}]';
const rule = (fields: string) => `hosts: [web], http: [{${route}, ${fields}}]`;

test.each([
  ['VirtualService', 'hosts: [web]', 'http, tcp or tls must be provided'],
  ['VirtualService', `hosts: ["*"], http: [{${route}}]`, 'wildcard host * is not allowed'],
  ['VirtualService', `hosts: ["web:80"], http: [{${route}}]`, 'label "web:80" invalid'],
  [
    'VirtualService',
    'hosts: [web], tcp: [{route: [{destination: {host: a}}, {destination: {host: b}}]}]',
    'weight = 0',
  ],
  ['VirtualService', rule('redirect: {uri: /}'), 'both route and redirect'],
  ['VirtualService', rule('match: [{uri: {regex: "(?!a)"}}]'), 'Istio uses RE2'],
  ['VirtualService', rule('fault: {abort: {httpStatus: 99}}'), 'not in range 200-599'],
  ['VirtualService', rule('retries: {attempts: 1, retryOn: "503,4xx"}'), '"4xx" is not a valid retryOn'],
  ['VirtualService', rule('headers: {request: {set: {a: "b\\nc"}}}'), 'header value configuration'],
  ['DestinationRule', 'host: web, subsets: [{name: v1.0}]', 'subset name is invalid: v1.0'],
  [
    'DestinationRule',
    'host: web, trafficPolicy: {connectionPool: {tcp: {maxConnections: -1}}}',
    'max connections must',
  ],
  ['Gateway', 'servers: [{hosts: ["*"], port: {name: a, number: 443, protocol: HTTPS}}]', 'must have TLS settings'],
  ['ServiceEntry', 'hosts: [a.example], resolution: STATIC, endpoints: [{address: b}]', 'not a valid IP address'],
  ['Sidecar', 'egress: [{hosts: [web]}]', 'host must be of form namespace/dnsName'],
  ['AuthorizationPolicy', 'action: DENY', 'without `rules` is meaningless'],
  ['AuthorizationPolicy', 'rules: [{from: [{source: {}}]}]', '`from.source` must not be empty'],
  ['AuthorizationPolicy', 'rules: [{when: [{key: user, values: [a]}]}]', 'unknown attribute: user'],
  ['RequestAuthentication', 'jwtRules: [{issuer: a, jwks: b}]', 'jwks parse error'],
])('rejects %s {%s}', (kind, spec, message) => {
  expect(check(kind, spec).errors).toEqual([expect.stringContaining(message)]);
});

test.each([
  ['VirtualService', rule('retries: {attempts: 1, retryOn: envoy-ratelimited}'), 'has no effect'],
  ['ServiceEntry', 'hosts: [a.example], resolution: STATIC, endpoints: [{address: "unix:///a"}]', 'Unix sockets'],
  [
    'Gateway',
    'servers: [{hosts: ["*"], port: {name: a, number: 443, protocol: HTTPS}, tls: {mode: SIMPLE, credentialNames: [a, b]}}]',
    'only the first certificate',
  ],
  ['WasmPlugin', 'url: oci://plugin, failStrategy: FAIL_OPEN', 'WasmPlugin is stored and not acted on'],
  [
    'DestinationRule',
    'host: web, subsets: [{name: a, trafficPolicy: {tunnel: {}}}]',
    'spec.subsets[0].trafficPolicy.tunnel:',
  ],
  ['EnvoyFilter', 'configPatches: [{applyTo: CLUSTER, patch: {operation: MERGE, value: {}}}]', 'spec.configPatches[0]'],
  [
    'AuthorizationPolicy',
    'action: DENY, rules: [{to: [{operation: {methods: [GET]}}]}]',
    'deny all traffic to TCP ports',
  ],
])('warns about %s {%s}', (kind, spec, message) => {
  expect(check(kind, spec)).toEqual({ errors: [], warnings: [expect.stringContaining(message)] });
});
