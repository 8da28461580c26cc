import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mirrorSettings } from './apt-config.ts';

function settings(files: Record<string, string>, env = {}) {
  const apt = mkdtempSync(join(tmpdir(), 'drydock-apt-'));
  onTestFinished(() => rmSync(apt, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(apt, name)), { recursive: true });
    writeFileSync(join(apt, name), text.replace('$APT', apt));
  }
  return mirrorSettings(env, apt);
}

const stanza = (uri: string) =>
  `Types: deb\n# http://old.example/debian\nURIs: ${uri}\nSuites: trixie\nComponents: main\n`;

it.each([
  ['a.list', 'deb http://a.example/debian stable main\n', ['http://a.example/debian']],
  [
    'a.list',
    '# deb http://old.example/debian sid main\ndeb [arch=amd64] https://a.example/apt/ trixie main',
    ['https://a.example/apt'],
  ],
  ['a.sources', `${stanza('http://off.example')}Enabled: no\n\n${stanza('http://a.example')}`, ['http://a.example']],
  ['a.sources', stanza('mirror+file:$APT/mirrors'), ['http://listed.example/debian']],
  ['a.list.disabled', 'deb http://a.example/debian bookworm main\n', []],
  ['a.list', 'deb http://a.example/debian-security bookworm-security main\n', []],
  ['a.list', 'deb http://a.example/ubuntu noble main\n', []],
  ['a.list', 'deb https://vendor.example/linux/debian bookworm stable\n', []],
])('finds the mirrors in %s: %j', (name, text, found) => {
  const { mirrors } = settings({
    [`sources.list.d/${name}`]: text,
    mirrors: 'http://listed.example/debian\tpriority:1\n',
  });
  expect(mirrors).toEqual([...found, 'https://deb.debian.org/debian', 'https://archive.debian.org/debian']);
});

it('uses only the mirror that the user chose', () => {
  expect(settings({}, { DRYDOCK_DEBIAN_MIRROR: 'http://a.example/' }).mirrors).toEqual(['http://a.example']);
  expect(() => settings({}, { DRYDOCK_DEBIAN_MIRROR: 'a.example' })).toThrow('must be an http or https URL');
});

it("prefers the environment's proxies to apt's", () => {
  const files = {
    'apt.conf.d/01proxy': 'Acquire::http::Proxy "http://apt.example";\n// Acquire::http::Proxy "http://old.example";',
  };
  expect(settings(files)).toMatchObject({ httpProxy: 'http://apt.example', httpsProxy: '' });
  expect(
    settings(files, { http_proxy: 'a.example:3128', HTTPS_PROXY: 'http://b.example', NO_PROXY: '.lan' }),
  ).toMatchObject({
    httpProxy: 'http://a.example:3128',
    httpsProxy: 'http://b.example',
    noProxy: '.lan',
  });
});
