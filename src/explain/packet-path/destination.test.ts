import { expect, test } from 'vitest';
import { parseDestination } from './destination.ts';

test.each([
  ['web', { host: 'web', port: 80, http: { tls: false, authority: 'web', path: '/' } }],
  ['web:8080/a b?c=d#e', { host: 'web', port: 8080, http: { tls: false, authority: 'web:8080', path: '/a%20b?c=d' } }],
  ['HTTPS://Web.Shop./', { host: 'web.shop.', port: 443, http: { tls: true, authority: 'web.shop.', path: '/' } }],
  ['db:80', { host: 'db', port: 80 }],
  [' tcp://10.244.1.5:5432 ', { host: '10.244.1.5', port: 5432 }],
])('parses %j', (destination, target) => {
  expect(parseDestination(destination)).toEqual(target);
});

test.each([
  ['', 'expected a URL'],
  ['http:///path', 'expected a URL'],
  ['web;reboot', 'expected a URL'],
  ['web:http', 'expected a URL'],
  ['a..b', 'expected a URL'],
  ['user@web', 'expected a URL'],
  ['10.244.1.999', 'expected a URL'],
  ['web/\nHost: other', 'expected a URL'],
  ['ftp://web', 'the scheme must be'],
  ['tcp://web', 'needs a port'],
  ['web:0', 'between 1 and 65535'],
  ['http://web:70000/', 'between 1 and 65535'],
  ['[::1]:80', 'no IPv6'],
  [`web/${'a'.repeat(2000)}`, 'longer than 2000'],
])('rejects destination %#', (destination, message) => {
  expect(() => parseDestination(destination)).toThrow(message);
});
