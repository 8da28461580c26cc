import { expect, test } from 'vitest';
import { parseNetConf } from './net-conf.ts';

const withBackend = (Backend: unknown) => JSON.stringify({ Network: '10.244.0.0/16', Backend });

test('reads options in any case, and lists those without effect', () => {
  const backend = { type: 'vxlan', vni: 7, Port: 4789, mtu: 1400, DirectRouting: true, GBP: true, Learning: false };
  expect(parseNetConf(withBackend(backend))).toEqual({
    network: '10.244.0.0/16',
    backend: 'vxlan',
    vni: 7,
    port: 4789,
    mtu: 1400,
    directRouting: true,
    ignored: ['Backend.GBP'],
  });
  expect(parseNetConf(withBackend({ Type: 'host-gw', MTU: 1400 })).ignored).toEqual(['Backend.MTU']);
});

test.each([
  ['{"Network": ', 'net-conf.json is not valid JSON'],
  ['null', 'net-conf.json: invalid value null'],
  ['{}', 'Network: is missing'],
  ['{"Network": "10.244.0.0"}', 'Network: invalid value "10.244.0.0"'],
  ['{"Network": "fd00::/64"}', 'Network: invalid value'],
  [withBackend('vxlan'), 'Backend: invalid value "vxlan"'],
  [withBackend({ Type: 'wireguard' }), 'Backend.Type: invalid value "wireguard": must be "vxlan" or "host-gw"'],
  [withBackend({ Type: 'vxlan', VNI: '1' }), 'Backend.VNI: invalid value "1"'],
  [withBackend({ Type: 'vxlan', Port: 70_000 }), 'Backend.Port'],
  [withBackend({ Type: 'vxlan', MTU: 9000 }), 'Backend.MTU: invalid value 9000: must be an integer from 576 to 1500'],
  [withBackend({ Type: 'vxlan', DirectRouting: 'yes' }), 'Backend.DirectRouting'],
])('rejects %s', (text, message) => {
  expect(() => parseNetConf(text)).toThrow(message);
});
