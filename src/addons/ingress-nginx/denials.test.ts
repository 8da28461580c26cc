// A restriction is enforced or denies its routes, and the Ingress's Event names it.

import { expect, test } from 'vitest';
import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import { annotationPrefix } from '../../kubernetes/api/support/ingress-annotations.ts';
import { withDefaults } from './access.ts';
import { denialMessage } from './denials.ts';
import { sitesOf } from './routes.ts';

type Values = Record<string, string>;

function ingress(name: string, options: Values, path = '/', host = 'shop.test'): Ingress {
  const annotations = Object.fromEntries(
    Object.entries(options).map(([key, value]) => [annotationPrefix + key, value]),
  );
  const backend = { service: { name, port: { number: 80 } } };
  const rules = [{ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } }];
  return { metadata: { name, namespace: 'shop', annotations }, spec: { rules } } as Ingress;
}

function load(stored: Ingress[], settings: Values = {}, leftOut: Ingress[] = []) {
  const ingresses = stored.map((each) => withDefaults(each, settings));
  const objects = { ingresses, settings, leftOut, secrets: [], services: [], slices: [] };
  const routes = sitesOf(objects).flatMap((site) => site.routes);
  return {
    routes,
    denied: routes.filter(({ shut }) => shut).map(({ service }) => service),
    events: [...ingresses, ...leftOut].flatMap((each) => denialMessage(each, objects) ?? []),
  };
}

test.each([
  ['auth-type', 'digest'],
  ['auth-url', 'auth.shop/check'],
  ['auth-url', ''],
  ['auth-urls', 'http://auth.shop/check'],
  ['auth-method', 'get'],
  ['auth-response-headers', 'X-User; deny'],
  ['auth-proxy-set-headers', 'shop/roles'],
  ['auth-tls-secret', 'shop/ca'],
  ['auth-tls-match-cn', 'CN=ann'],
  ['auth-snippet', 'return 403;'],
  ['configuration-snippet', 'deny all;'],
  ['server-snippet', 'deny all;'],
  ['modsecurity-snippet', 'SecRuleEngine On'],
  ['enable-modsecurity', 'true'],
  ['enable-owasp-core-rules', 'true'],
  ['denylist-source-range', 'office'],
  ['whitelist-source-ranges', '10.0.0.0/8'],
  ['satisfy', 'both'],
  ['limit-rps', '1.5'],
  ['cors-allow-origin', 'shop.test'],
  ['force-ssl-redirect', 'yes'],
  ['ssl-ciphers', 'HIGH'],
  ['backend-protocol', 'GRPCS'],
  ['proxy-ssl-verify', 'on'],
])('%s: %j denies', (name, value) => {
  const { denied, events } = load([ingress('web', { [name]: value })]);
  expect(denied).toEqual(['web']);
  expect(events).toEqual([expect.stringContaining(`its annotation \`${name}\``)]);
});

test.each([
  ['auth-cache-key', '$remote_user'],
  ['auth-tls-verify-client', 'off'],
  ['enable-modsecurity', 'false'],
  ['configuration-snippet', ''],
  ['force-ssl-redirect', 'True'],
  ['limit-whitelist', '10.0.0.0/8'],
  ['proxy-buffering', 'on'],
])('%s: %j restricts nothing that is not enforced', (name, value) => {
  expect(load([ingress('web', { [name]: value })])).toMatchObject({ denied: [], events: [] });
});

test('basic authentication without its Secret denies', () => {
  const { denied, events } = load([ingress('web', { 'auth-type': 'basic', 'auth-secret': 'users' })]);
  expect([denied, events]).toEqual([['web'], [expect.stringContaining('auth-secret')]]);
});

test("only a host's annotations deny the other Ingresses of that host", () => {
  const others = [ingress('web', {}), ingress('blog', {}, '/', 'blog.test')];
  const { denied, events } = load([ingress('admin', { 'auth-tls-secret': 'shop/ca' }, '/admin'), ...others]);
  expect(denied).toEqual(['admin', 'web']);
  expect(events[1]).toContain('`auth-tls-secret` of the Ingress `shop/admin`');
  expect(load([ingress('admin', { 'auth-snippet': 'x' }, '/admin'), ...others]).denied).toEqual(['admin']);
});

test('the paths of a protected Ingress that nginx rejects do not fall to another Ingress', () => {
  const others = [ingress('web', {}), ingress('blog', {}, '/', 'blog.test')];
  const { denied, events } = load(others, {}, [ingress('admin', { 'auth-url': 'http://$typo/' }, '/admin')]);
  expect([denied, events]).toEqual([['web'], [expect.stringContaining('nginx rejects')]]);
  expect(load(others, {}, [ingress('admin', { 'use-regex': 'true' }, '/a(')]).denied).toEqual([]);
});

test.each<[Values, Values, boolean]>([
  [{ 'auth-url': 'http://a/' }, {}, false],
  [{ 'auth-url': 'http://a/' }, { 'auth-url': 'http://b/' }, false],
  [{ 'auth-snippet': 'x' }, {}, false],
  [{ 'auth-url': 'http://a/' }, { 'auth-url': 'http://a/' }, true],
  [{ 'backend-protocol': 'HTTP' }, { 'auth-url': 'http://a/' }, true],
])('a canary with %j and a primary with %j: it is served is %s', (own, primary, isServed) => {
  const { routes, events } = load([ingress('web', primary), ingress('next', { canary: 'true', ...own })]);
  expect(routes[0]?.canary !== undefined).toBe(isServed);
  expect(events).toEqual(isServed ? [] : [expect.stringContaining('The canary receives no traffic')]);
});

test("the ConfigMap's restrictions apply unless an Ingress has its own or opts out", () => {
  const settings = {
    'global-auth-url': 'http://global/',
    'global-auth-method': 'POST',
    'whitelist-source-range': '10.0.0.0/8',
    'allow-snippet-annotations': 'true',
  };
  const own = { 'auth-url': 'http://own/', 'whitelist-source-range': '10.1.0.0/16' };
  const ingresses = [ingress('a', {}, '/a'), ingress('b', own, '/b'), ingress('c', { 'enable-global-auth': 'false' })];
  const { routes, denied } = load(ingresses, settings);
  expect(denied).toEqual([]);
  expect(Object.fromEntries(routes.map(({ service, options }) => [service, options]))).toEqual({
    a: { 'auth-url': 'http://global/', 'auth-method': 'POST', 'whitelist-source-range': '10.0.0.0/8' },
    b: own,
    c: { 'enable-global-auth': 'false', 'whitelist-source-range': '10.0.0.0/8' },
  });
});

test.each([
  ['global-auth-url', 'auth'],
  ['global-auth-snippet', 'return 403;'],
  ['denylist-source-range', 'office'],
  ['block-user-agents', 'curl'],
  ['location-snippet', 'deny all;'],
  ['enable-modsecurity', 'true'],
])("the ConfigMap's %s: %j denies", (key, value) => {
  const { denied, events } = load([ingress('web', {})], { [key]: value });
  expect([denied, events]).toEqual([['web'], [expect.stringContaining(`the key \`${key}\``)]]);
});
