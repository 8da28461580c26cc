import { describe, expect, test } from 'vitest';
import type { AuthorizationPolicy, AuthorizationRule } from '../security.ts';
import type { Attributes } from './attributes.ts';
import { authorize } from './authorize.ts';
import { compileAuthorizationPolicy, securityWarnings } from './compile.ts';

const tcp: Attributes = {
  principal: 'new.test/ns/shop/sa/frontend',
  sourceIp: '10.244.1.5',
  remoteIp: '192.0.2.7',
  destinationIp: '10.244.2.9',
  destinationPort: 8080,
  serverName: 'api.shop.test',
};
const headers: Record<string, string> = { host: 'API.shop:8000', 'x-key': 'hunter2', 'x-empty': '' };
const claims = { iss: 'https://login.test', sub: 'ana', aud: ['api'], azp: 'web', realm: { roles: ['dev', 'ops'] } };
const http = (path = '/orders/7/items'): Attributes => ({
  ...tcp,
  http: { method: 'GET', path, claims, header: (name) => headers[name] },
});

const policy = (spec: object, annotations = {}): AuthorizationPolicy => ({
  kind: 'AuthorizationPolicy',
  metadata: { namespace: 'shop', name: 'api', annotations },
  spec,
});
const allow = (...rules: object[]) => policy({ rules });
const deny = (...rules: object[]) => policy({ action: 'DENY', rules });
const run = (request: Attributes, ...policies: AuthorizationPolicy[]) =>
  authorize(
    policies.map((each) => compileAuthorizationPolicy(each, ['new.test', 'old.test'])),
    request,
  );
const from = (source: object): AuthorizationRule => ({ from: [{ source }] });
const to = (operation: object): AuthorizationRule => ({ to: [{ operation }] });
const when =
  (key: string) =>
  (fields: object): AuthorizationRule => ({ when: [{ key, ...fields }] });

test.each([
  ['principals', '*/sa/frontend', 'new.test/ns/*/sa/frontend', from],
  ['principals', 'cluster.local/ns/shop/sa/frontend', 'other.test/ns/shop/sa/frontend', from],
  ['principals', 'old.test/ns/shop/sa/*', 'spiffe://new.test/ns/shop/sa/frontend', from],
  ['namespaces', 's*o*p', 'sho*hop', from],
  ['serviceAccounts', 'frontend', 'default/frontend', from],
  ['trustDomains', 'old.test', 'new', from],
  ['requestPrincipals', 'https://login.test/*', '*/bob', from],
  ['ipBlocks', '10.244.1.0/24', '192.0.2.7', from],
  ['remoteIpBlocks', '192.0.2.7', '10.0.0.0/8', from],
  ['hosts', 'api.SHOP:*', 'api.shop', to],
  ['ports', '8080', '8000', to],
  ['methods', 'GET', 'get', to],
  ['paths', '/orders/*', '/orders/*/items', to],
  ['values', 'hunter*', 'hunter', when('request.headers[X-Key]')],
  ['values', '*', 'x', when('request.headers[x-empty]')],
  ['values', 'ops', 'admin', when('request.auth.claims[realm][roles]')],
  ['values', 'api', 'web', when('request.auth.audiences')],
  ['values', 'web', 'api', when('request.auth.presenter')],
  ['values', '10.244.2.9', '::/0', when('destination.ip')],
  ['values', '*.shop.test', 'shop.test', when('connection.sni')],
])('%s matches %s but not %s, and its negation does the reverse', (field, hit, miss, rule) => {
  const negation = `not${field[0]!.toUpperCase()}${field.slice(1)}`;
  const fields = [{ [field]: [miss, hit] }, { [field]: [miss] }, { [negation]: [miss, hit] }, { [negation]: [miss] }];
  expect(fields.map((each) => run(http(), allow(rule(each))).allowed)).toEqual([true, false, false, true]);
});

test.each([
  ['/a/{*}', ['/a/b'], ['/a', '/a/', '/a/b/c']],
  ['/a/{**}/z', ['/a/b/z', '/a//z', '/a/b/c/z'], ['/a/z', '/a/b/z/', '/b/c/z']],
  ['/{*}/b/{**}', ['/a/b/', '/a/b/c/d'], ['/a/b', '//b/c']],
])('path template %s', (template, hits, misses) => {
  expect([...hits, ...misses].filter((path) => run(http(path), allow(to({ paths: [template] }))).allowed)).toEqual(
    hits,
  );
});

test('DENY comes before ALLOW, and any ALLOW policy changes the default', () => {
  expect(run(http(), deny()).allowed).toBe(true);
  expect(run(http(), policy({}))).toMatchObject({ allowed: false, policyId: 'none' });
  expect(run(http(), policy({}), allow({})).allowed).toBe(true);
  expect(run(http(), allow({}), deny(to({ methods: ['PUT'] }), {}))).toMatchObject({
    allowed: false,
    policyId: 'ns[shop]-policy[api]-rule[1]',
    reasons: [{ rejected: true, source: { name: 'api', fieldPath: 'spec.rules[1]' } }],
  });
});

test('entries of a list are alternatives, and fields of an entry must all match', () => {
  const [get, port] = [{ methods: ['GET'] }, { ports: ['1'] }];
  expect(run(http(), allow({ to: [{ operation: port }, { operation: get }] })).allowed).toBe(true);
  expect(run(http(), allow(to({ ...get, ...port }))).allowed).toBe(false);
});

test('AUDIT and dry runs are recorded without effect', () => {
  const dryRun = policy({ action: 'DENY', rules: [{}] }, { 'istio.io/dry-run': 'true' });
  const verdict = run(http(), dryRun, policy({ action: 'AUDIT', rules: [{}] }));
  expect(verdict).toMatchObject({ allowed: true, shadow: [{ action: 'DENY', allowed: false }] });
  expect(verdict.reasons.map(({ message }) => message).join()).toMatch(/Marked for audit.*Denied by.*dry run/);
  expect(verdict.reasons.some(({ rejected }) => rejected)).toBe(false);
});

test('on TCP, an HTTP field voids an ALLOW rule and widens a DENY rule', () => {
  expect(
    run(tcp, allow({ to: [{ operation: { ports: ['8080'] } }, { operation: { notPaths: ['/x'] } }] })).allowed,
  ).toBe(false);
  expect(run(tcp, deny(to({ methods: ['PUT'] }))).allowed).toBe(false);
  expect(run(tcp, deny(to({ methods: ['PUT'], ports: ['80'] }))).allowed).toBe(true);
});

test('a denial names the field that failed in each rule, but no header value', () => {
  const rules = allow(from({ namespaces: ['*'] }), when('request.headers[x-key]')({ values: ['other'] }));
  const { reasons } = run({ ...http(), principal: undefined }, rules);
  expect(reasons.map(({ source }) => source?.fieldPath)).toEqual([
    'spec',
    'spec.rules[0].from[0].source.namespaces',
    'spec.rules[1].when[0].values',
  ]);
  expect(reasons[1]?.message).toContain('the client did not use mutual TLS');
  expect(JSON.stringify(reasons)).not.toContain('hunter2');
});

describe('what cannot be enforced fails closed and says so', () => {
  function expectClosed(object: AuthorizationPolicy, cause: string) {
    const { allowed, reasons } = run(http(), object);
    expect(allowed).toBe(false);
    expect(reasons.at(-1)?.message).toContain(cause);
    expect(securityWarnings(object)).toEqual([expect.stringContaining(cause)]);
  }
  test.each([
    ['experimental.envoy.filters.a[b]', when('experimental.envoy.filters.a[b]')({ notValues: ['c'] })],
    ['source.regions', from({ regions: ['eu'] })],
    ['to[0].tool', { to: [{ tool: {} }] }],
    ['rules[0].unless', { unless: [] }],
    ['10.0.0.0/99', from({ notIpBlocks: ['10.0.0.0/99'] })],
    ['/{**}/{*}', to({ paths: ['/{**}/{*}'] })],
  ])('%s', (cause, rule) => {
    expectClosed(allow(rule), cause);
    expectClosed(deny(rule), cause);
  });
  test('an unknown field of spec', () => expectClosed(policy({ action: 'DENY', expression: 'x' }), 'spec.expression'));
  test('CUSTOM, for the requests that it selects', () => {
    const custom = policy({ action: 'CUSTOM', provider: { name: 'opa' }, rules: [to({ paths: ['/orders*'] })] });
    expectClosed(custom, 'CUSTOM');
    expect(run(http('/health'), custom).allowed).toBe(true);
  });
});

test.each([
  ['https://idp/*', 'https://idp', 'team/ana', true],
  ['https://idp/*', 'https://idp/realms/other', 'ana', false],
  ['https://idp/re*', 'https://idp', 'rene', true],
  ['https://idp/re*', 'https://idp/realms/other', 'ana', false],
  ['https://idp/realm/ana', 'https://idp/realm', 'ana', true],
  ['https://idp/realm/ana', 'https://idp', 'realm/ana', false],
  ['*/ana', 'https://idp', 'ana', true],
  ['*/ana', 'https://idp', 'bob/ana', false],
  ['*.test/ana', 'idp', 'x.test/ana', false],
  ['*na', 'idp', 'ana', true],
  ['id*', 'idp', 'ana', true],
  ['idp', 'idp', 'ana', false],
  ['*', 'idp', '', false],
])('request principal %s with issuer %s and subject %j: %s', (pattern, iss, sub, matches) => {
  const request = { ...tcp, http: { ...http().http!, claims: { iss, sub } } };
  const rules = [
    from({ requestPrincipals: [pattern] }),
    when('request.auth.principal')({ values: [pattern] }),
    from({ notRequestPrincipals: [pattern] }),
  ];
  expect(rules.map((rule) => run(request, allow(rule)).allowed)).toEqual([matches, matches, !matches]);
});
