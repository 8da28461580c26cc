import { expect, test } from 'vitest';
import { fieldValue } from '../../base/lib/http/head.ts';
import { HttpHeaders } from '../../base/lib/http/message.ts';
import type { RouteMatch } from './model.ts';
import { regexError } from './regex.ts';
import { selectByDomain, selectRoute } from './route-table.ts';
import { listener } from './testing/config.ts';
import { normalizeTarget, redirectLocation, rewriteTarget } from './transform.ts';

const get = (target: string) => ({
  method: 'GET',
  target,
  headers: new HttpHeaders({ host: 'Shop.example:81', user: fieldValue('zoë') }),
});

test.each([
  ['a.b.example', 'a.b.example'],
  ['x.y.b.example', '*.b.example'],
  ['b.example', '*.example'],
  ['example', '*'],
  ['', '*'],
])('host %j selects %s', (host, domain) => {
  const entries = ['*.example', '*', '*.b.example', 'a.b.example'].map((pattern) => ({ domains: [pattern] }));
  expect(selectByDomain(entries, host)?.domains).toEqual([domain]);
});

test.each<[RouteMatch, string, boolean]>([
  [{ path: { type: 'exact', value: '/a' } }, '/a?b', true],
  [{ path: { type: 'exact', value: '/a' } }, '/a/', false],
  [{ path: { type: 'segmentPrefix', value: '/a/' } }, '/a', true],
  [{ path: { type: 'segmentPrefix', value: '/a' } }, '/ab', false],
  [{ path: { type: 'prefix', value: '/a' } }, '/ab', true],
  [{ path: { type: 'regex', value: '/a|/ab' } }, '/ab', true],
  [{ path: { type: 'regex', value: '/(a+)+' } }, `/${'a'.repeat(60)}!`, false],
  [{ path: { type: 'regex', value: '/(' } }, '/(', false],
  [{ path: { type: 'prefix', value: '/A' }, ignorePathCase: true }, '/ab', true],
  [{ headers: [{ name: ':authority', type: 'regex', value: '.*:81' }] }, '/', true],
  [{ withoutHeaders: [{ name: 'user', type: 'prefix', value: '' }] }, '/', false],
  [{ claims: [{ path: ['org', 'groups'], type: 'exact', value: 'ops' }] }, '/', true],
  [{ claims: [{ path: ['constructor', 'name'], type: 'prefix', value: '' }] }, '/', false],
  [{ method: 'POST' }, '/', false],
  [{ headers: [{ name: 'User', type: 'exact', value: 'zoë' }] }, '/', true],
  [{ headers: [{ name: 'absent', type: 'regex', value: '.*' }] }, '/', false],
  [{ query: [{ name: 'q', type: 'exact', value: 'a b' }] }, '/?q=a%20b&q=c', true],
  [{ query: [{ name: 'q', type: 'exact', value: 'a' }] }, '/?Q=a', false],
])('%j on %s: %s', (match, target, matches) => {
  const claims = { org: { groups: ['dev', 'ops'] } };
  expect(selectRoute(listener(80, { match }), get(target), { claims }) !== undefined).toBe(matches);
});

test.each([
  ['/a/%2e%2E/%62?x=/../', '/b?x=/../'],
  ['/../a/.', '/a/'],
  ['//a%2Fb', '//a%2Fb'],
])('normalizes %s to %s', (target, expected) => {
  expect(normalizeTarget(get(target))).toBe(expected);
});

test.each([
  ['/old/a?q', '/old', '/new/', '/new/a?q'],
  ['/old/', '/old/', '/new', '/new/'],
  ['/old', '/old', '', '/'],
  ['/old/a', '/old', '/', '/a'],
  ['/a', '/', '/new', '/new/a'],
  ['/old', '/old', '/a b\r\n', '/a%20b%0D%0A'],
])('rewrites %s from %s to %j', (target, prefix, value, expected) => {
  expect(rewriteTarget(get(target), { type: 'segmentPrefix', value: prefix }, { type: 'prefix', value })).toBe(
    expected,
  );
});

test.each([
  [{ host: 'new.example' }, 'http://new.example:8080/a?q'],
  [{ keepPort: true }, 'http://shop.example:81/a?q'],
  [{ keepPort: true, host: 'new.example' }, 'http://new.example/a?q'],
  [{ keepPort: true, host: 'new.example:82', port: 83 }, 'http://new.example:83/a?q'],
  [{ scheme: 'https' }, 'https://shop.example/a?q'],
  [{ scheme: 'https', port: 80 }, 'https://shop.example:80/a?q'],
])('redirects with %j to %s', (redirect, location) => {
  expect(redirectLocation(get('/a?q'), undefined, { status: 302, ...redirect }, { scheme: 'http', port: 8080 })).toBe(
    location,
  );
});

test.each([
  ['^/(\\w+)/(.*)$', '/\\2/\\1', '/two/one?q'],
  ['o', '$0', '/$0ne/tw$0?q'],
  ['(.*)', '/v1\\1', '/v1/one/two?q'],
  ['three', 'x', '/one/two?q'],
])('rewrites by the regex %s', (pattern, value, expected) => {
  expect(rewriteTarget(get('/one/two?q'), undefined, { type: 'regex', pattern, value })).toBe(expected);
});

test('limits the size of a regex and of its result', () => {
  expect(regexError('/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/.{1,255}')).toBeUndefined();
  expect(regexError('(abc){1000}')).toContain('max program size');
  expect(regexError(`(${'a'.repeat(1000)}){1000}`)).toContain('too large');
  const rewrite = { type: 'regex', pattern: '.+', value: '\\0'.repeat(1000) } as const;
  expect(() => rewriteTarget(get('/a'.repeat(100)), undefined, rewrite)).toThrow('too long');
});
