// The resolver and connections are mocks, so these tests use no network.

import { expect, test } from 'vitest';
import { packageRegistries } from '../../../base/lib/http/package-registries.ts';
import { type Mirror, readMirror } from './mirrors.ts';
import { outboundRoute } from './route.ts';

/** On this network, every name has a private address. */
async function get(url: string, scope: string, mirrors: string[] = []) {
  const route = outboundRoute({
    allow: [new URL(url).host],
    mirrors: mirrors.map((flag) => readMirror(flag) as Mirror),
    lookup: async () => ['192.168.1.5'],
    connect: async () => new Response('content'),
  });
  return (await route(new Request(`http://localhost/fetch?url=${encodeURIComponent(url)}&${scope}`)))?.text();
}

test.each([`${packageRegistries.npm}/ms`, `${packageRegistries.pypi}/flask/`])(
  '--allow does not admit %s at a private address, and the advised flag does',
  async (url) => {
    const [, flag = ''] =
      /not a public address: .*--registry-mirror=(\S+)/.exec((await get(url, 'packages')) ?? '') ?? [];
    expect(flag).toMatch(/^(npm|pypi)=https:/);
    expect(await get(url, 'packages', [flag])).toBe('content');
  },
);

test.each([
  ['https://files.pythonhosted.org/a.whl', 'packages', /not a public address: .*--registry-mirror.* own host\n$/],
  [
    'https://github.com/a',
    'restricted',
    /not a public address: content from other people may use only public addresses\n$/,
  ],
])('no flag is advised that would not admit %s', async (url, scope, message) => {
  expect(await get(url, scope)).toMatch(message);
});
