import { expect, test } from 'vitest';
import { allNodes, defaultClusterConfig, racksConfig, zoneLabel } from './config.ts';
import { parseClusterConfig } from './parse-config.ts';

const controlPlane = { role: 'control-plane' };
const worker = (rack?: unknown) => ({ role: 'worker', rack });
const parse = (fields: object) =>
  parseClusterConfig(
    JSON.stringify({
      kind: 'Cluster',
      apiVersion: defaultClusterConfig.apiVersion,
      racks: [{ name: 'a' }],
      nodes: [controlPlane, worker('a')],
      ...fields,
    }),
  );

function placed(fields: object): string[] {
  const parsed = parse(fields);
  if ('errors' in parsed) throw new Error(parsed.errors.join('\n'));
  expect(parsed.config.networking.disableDefaultCNI).toBe(true);
  return allNodes(parsed.config).map(({ name, ip, labels }) => `${name} ${ip} ${labels?.[zoneLabel]}`);
}

test('the preset round-trips', () => {
  expect(parse(racksConfig())).toEqual({ config: racksConfig() });
});

test("nodes get their rack's addresses in order, and its zone", () => {
  const racks = [{ name: 'a' }, { name: 'b', subnet: '192.168.7.8/29', zone: 'east' }];
  expect(placed({ racks, nodes: [controlPlane, worker('b'), worker('a'), worker('b')] })).toEqual([
    'node-1 192.168.7.10 east',
    'node-2 172.18.1.2 a',
    'node-3 192.168.7.11 east',
  ]);
  expect(placed({ kubeadm: {}, nodes: [worker('a'), { ...controlPlane, rack: 'a' }] })).toEqual([
    'controlplane 172.18.1.2 a',
    'node01 172.18.1.3 a',
  ]);
});

const withSubnet = (subnet: unknown) => ({ racks: [{ name: 'a', subnet }] });
test.each<[object, RegExp]>([
  [{ racks: [] }, /^racks: .* 1 to 8 racks/],
  [{ racks: [{ name: 'a' }, {}] }, /^racks\[1\].name: Required/],
  [{ racks: [{ name: 'a' }, { name: 'a' }] }, /^racks\[1\].name: Duplicate/],
  [{ racks: [{ name: 'a' }, { name: 'node-9' }] }, /^racks\[1\].name: .* reserved/],
  [{ racks: [{ name: 'a', zone: 'no good' }] }, /^racks\[0\].zone: /],
  [{ racks: [{ name: 'a', subnet: '172.18.2.128/25' }, { name: 'b' }] }, /^racks\[1\].subnet: .* overlaps racks\[0\]/],
  [withSubnet('10.244.3.0/24'), /^racks\[0\].subnet: .* overlaps networking.podSubnet/],
  [withSubnet('10.96.0.0/16'), /overlaps networking.serviceSubnet/],
  [withSubnet('172.18.0.0/24'), /overlaps the API server's address/],
  [withSubnet('172.18.1.5/24'), /must be a network address: 172.18.1.0\/24/],
  [withSubnet('fd00::/24'), /must be an IPv4 network/],
  [withSubnet(7), /must be an IPv4 network/],
  [
    { ...withSubnet('10.0.0.0/29'), nodes: [controlPlane, ...Array(6).fill(worker('a'))] },
    /^racks\[0\].subnet: .* addresses for 5 nodes, but the rack has 6/,
  ],
  [{ nodes: [controlPlane, worker('b')] }, /^nodes\[1\].rack: Unsupported value: "b": supported values: "a"/],
  [{ nodes: [controlPlane, worker()] }, /^nodes\[1\].rack: Required/],
  [{ nodes: [{ ...controlPlane, rack: 'a' }] }, /^nodes\[0\].rack: Forbidden/],
  [{ nodes: [controlPlane, { ...worker('a'), labels: { [zoneLabel]: 'x' } }] }, /^nodes\[1\].labels.* Forbidden/],
  [{ racks: undefined }, /^nodes\[1\].rack: Forbidden/],
  [{ networking: { disableDefaultCNI: false } }, /^networking.disableDefaultCNI: /],
])('rejects %j', (fields, error) => {
  expect(parse(fields)).toEqual({ errors: [expect.stringMatching(error)] });
});
