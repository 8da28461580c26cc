import { expect, test } from 'vitest';
import { etcdServers } from './etcd-servers.ts';

test('errors name the flag for an incomplete key pair or an invalid URL', () => {
  const here = import.meta.filename;
  expect(etcdServers({ 'etcd-servers': 'http://10.0.0.5:2379/,https://etcd.lan' }).servers).toEqual([
    'http://10.0.0.5:2379',
    'https://etcd.lan',
  ]);
  expect(() => etcdServers({ 'etcd-servers': '10.0.0.5:2379' })).toThrow('--etcd-servers must be URLs');
  expect(() => etcdServers({ 'etcd-cafile': `${here}.none` })).toThrow('--etcd-cafile: ENOENT');
  for (const name of ['etcd-certfile', 'etcd-keyfile'])
    expect(() => etcdServers({ [name]: here })).toThrow(
      '--etcd-certfile and --etcd-keyfile must be specified together',
    );
});
