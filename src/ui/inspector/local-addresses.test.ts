import { expect, test } from 'vitest';
import type { Service } from '../../kubernetes/api/generated/types.ts';
import { localAddressesOf } from './local-addresses.ts';

const ports = [{ port: 80 }, { port: 443, nodePort: 30443 }, { port: 5432, nodePort: 30432 }];
const service = { metadata: { namespace: 'default', name: 'web' }, spec: { ports } } as Service;
const published = (port: number, localPort = port, owner = 'Service default/web') =>
  ({ protocol: 'TCP', ip: '', title: '', port, localPort, owner }) as const;

test("lists a Service's own local ports, with the scheme of the port behind each", () => {
  const all = [published(80, 20080), published(30443), published(30432), published(81, 81, 'Service shop/web')];
  expect(localAddressesOf(service, all).map(({ text }) => text)).toEqual([
    'http://localhost:20080',
    'https://localhost:30443',
    'localhost:30432',
  ]);
});
