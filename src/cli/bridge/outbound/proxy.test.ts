import { expect, test } from 'vitest';
import { proxyFor } from './proxy.ts';

test.each([
  ['', 'example.test', true],
  ['', 'localhost:5000', false],
  ['', '127.0.0.2', false],
  ['', '[::1]', false],
  ['*', 'example.test', false],
  ['other.test, EXAMPLE.test,', 'example.test', false],
  ['example.test', 'a.example.test', false],
  ['example.test', 'badexample.test', true],
  ['.example.test', 'example.test', true],
  ['*.example.test', 'a.example.test', false],
  ['example.test:443', 'example.test', false],
  ['example.test:5000', 'example.test', true],
  ['10.0.0.0/8', '10.1.2.3:5000', false],
  ['10.0.0.0/16,10.0.0.0/99,10.0.0.0/,2.3', '10.1.2.3', true],
  ['fd00::/8', '[fd00::1]', false],
  ['[fd00:0::1]:443', '[fd00::1]', false],
])('with no_proxy=%s, %s is proxied: %s', (no_proxy, host, proxied) => {
  const proxy = proxyFor(new URL(`https://${host}`), { https_proxy: 'proxy.test:3128', no_proxy });
  expect(proxy?.href).toBe(proxied ? 'http://proxy.test:3128/' : undefined);
});

test('each scheme has its own variable, and upper case wins', () => {
  const env = { HTTPS_PROXY: 'upper.test', https_proxy: 'lower.test' };
  expect(proxyFor(new URL('https://example.test'), env)?.host).toBe('upper.test');
  expect(proxyFor(new URL('http://example.test'), env)).toBeUndefined();
});

test.each(['socks5://me:secret@proxy.test', 'http://me:secret@'])('%s is rejected without being quoted', (value) => {
  expect(() => proxyFor(new URL('https://example.test'), { HTTPS_PROXY: value })).toThrow(
    /^HTTPS_PROXY must be an http:\/\/ or https:\/\/ URL$/,
  );
});
