import type { NetworkInterfaceInfo } from 'node:os';
import { expect, test } from 'vitest';
import { servingNames } from './serving-names.ts';

const at = (address: string) => ({ address }) as NetworkInterfaceInfo;
const interfaces = { lo: [at('127.0.0.1'), at('::1')], eth0: [at('192.0.2.7'), at('fe80::1'), at('2001:db8::7')] };
const of = (bindAddress: string) => servingNames(bindAddress, interfaces, 'lab');

test("the certificate covers the bind address and the kubeconfig's host", () => {
  expect(of('127.0.0.1')).toMatchObject({ host: '127.0.0.1', addresses: ['127.0.0.1', '10.96.0.1'] });
  expect(of('192.0.2.7')).toMatchObject({ host: '192.0.2.7', addresses: ['127.0.0.1', '10.96.0.1', '192.0.2.7'] });
  expect(of('::1')).toMatchObject({ host: '[::1]', addresses: ['127.0.0.1', '10.96.0.1', '::1'] });
  expect(of('lab.example.com')).toMatchObject({ host: 'lab.example.com' });
  expect(of('lab.example.com').names).toContain('lab.example.com');
  for (const bindAddress of ['0.0.0.0', '::']) {
    const everywhere = of(bindAddress);
    expect(everywhere.host).toBe('127.0.0.1');
    expect(everywhere.names).toContain('lab');
    expect(everywhere.addresses).toEqual(['127.0.0.1', '10.96.0.1', '::1', '192.0.2.7', '2001:db8::7']);
  }
});
