import { beforeEach, expect, test } from 'vitest';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import { Router } from './router.ts';
import { EthernetSwitch, type TappedFrame } from './switch.ts';
import { readRouterFaults, type Underlay } from './underlay.ts';

const underlay = (change: Partial<Underlay> = {}, cut?: string): Underlay => ({
  racks: ['a', 'b'].map((name, i) => ({ name, subnet: `10.0.${i + 1}.0/24`, cutOff: name === cut })),
  hosts: [
    { name: 'node-1', rack: 'a', ip: '10.0.1.2' },
    { name: 'node-2', rack: 'a', ip: '10.0.1.3' },
    { name: 'node-3', rack: 'b', ip: '10.0.2.2' },
  ],
  faults: {},
  ...change,
});
const bytes = (ip: string) => ip.split('.').map(Number);
const mac = (ip: string) => [2, 0x42, ...bytes(ip)];
const word = (number: number) => [number >> 8, number & 255];

/** A UDP packet from node-1 to its gateway's MAC address. */
function udp(to: string, { from = '10.0.1.2', ttl = 64, size = 28, port = 8472 } = {}): Uint8Array {
  const frame = new Uint8Array(14 + size);
  const header = [0x45, 0, ...word(size), 0, 0, 0, 0, ttl, 17, 0, 0, ...bytes(from), ...bytes(to)];
  frame.set([...mac('10.0.1.1'), ...mac('10.0.1.2'), 8, 0, ...header, 0, 9, ...word(port)]);
  return frame;
}

let simulation: Simulation;
let router: Router;
let sender: EthernetSwitch;
let received: Uint8Array[][];

beforeEach(() => {
  simulation = new Simulation({ seed: 1 });
  const { hosts } = underlay();
  for (const [i, { name, rack }] of [...hosts.entries()].reverse()) {
    router = new Router(rack, underlay());
    sender = new EthernetSwitch(simulation.env(name).network, {
      name,
      peers: hosts.map((host) => host.name),
      router,
      deliver: (frames) => received[i]?.push(...frames),
    });
  }
});

async function send(frame: Uint8Array): Promise<TappedFrame | undefined> {
  received = [[], [], []];
  const tapped: TappedFrame[] = [];
  const untap = sender.tap((each) => tapped.push(each));
  sender.send([frame]);
  await simulation.run(1000);
  untap();
  return tapped[0];
}

test('ARP stays in the rack, and the router replies for the gateway only', async () => {
  const own = [...mac('10.0.1.2'), ...bytes('10.0.1.2')];
  const arp = (operation: number) => [8, 6, 0, 1, 8, 0, 6, 4, 0, operation];
  const request = (ip: string) =>
    Uint8Array.of(...Array(6).fill(255), ...mac('10.0.1.2'), ...arp(1), ...own, ...Array(6).fill(0), ...bytes(ip));
  await send(request('10.0.2.2'));
  expect(received).toEqual([[], [request('10.0.2.2')], []]);
  await send(request('10.0.1.1'));
  const gateway = [...mac('10.0.1.1'), ...bytes('10.0.1.1')];
  expect(received).toEqual([
    [Uint8Array.of(...mac('10.0.1.2'), ...mac('10.0.1.1'), ...arp(2), ...gateway, ...own)],
    [request('10.0.1.1')],
    [],
  ]);
});

test('a forwarded packet has new MAC addresses, a lower TTL and a valid checksum', async () => {
  const tapped = await send(udp('10.0.2.2'));
  expect(tapped).toMatchObject({ to: ['node-3'], routing: { fromRack: 'a', toRack: 'b', verdict: 'forwarded' } });
  const frame = received[2]![0]!;
  expect([...frame.subarray(0, 12), frame[22]]).toEqual([...mac('10.0.2.2'), ...mac('10.0.2.1'), 63]);
  expect(frame.subarray(14, 34).reduce((sum, byte, i) => sum + (i % 2 ? byte : byte << 8), 0) % 0xffff).toBe(0);
});

const blocked = underlay({ faults: { blockedUdpPorts: [8472] } });
const small = underlay({ faults: { mtu: 1400 } });
test.each([
  ['no-route', underlay(), udp('10.244.3.2'), [3, 0]],
  ['no-route', underlay(), udp('10.244.3.2', { from: '10.244.1.2' }), undefined],
  ['no-host', underlay(), udp('10.0.2.9'), [3, 1]],
  ['ttl-exceeded', underlay(), udp('10.0.2.2', { ttl: 1 }), [11, 0]],
  ['port-blocked', blocked, udp('10.0.2.2'), undefined],
  ['forwarded', blocked, udp('10.0.2.2', { port: 53 }), undefined],
  ['mtu-exceeded', small, udp('10.0.2.2', { size: 1401 }), undefined],
  ['forwarded', small, udp('10.0.2.2', { size: 1400 }), undefined],
  ['rack-cut-off', underlay({}, 'a'), udp('10.0.2.2'), undefined],
  ['rack-cut-off', underlay({}, 'b'), udp('10.0.2.2'), undefined],
])('%s (%#)', async (verdict, state, frame, icmp) => {
  router.update(state);
  expect((await send(frame))?.routing?.verdict).toBe(verdict);
  expect(received[2]).toHaveLength(verdict === 'forwarded' ? 1 : 0);
  expect(received[0]?.map((reply) => [...reply.subarray(34, 36)])).toEqual(icmp ? [icmp] : []);
});

test('truncated packets do not throw', () => {
  router.update(blocked);
  for (const to of ['10.0.1.1', '10.0.2.2', '8.8.8.8'])
    for (let length = 14; length < 42; length++) expect(() => router.handle(udp(to).slice(0, length))).not.toThrow();
});

test('router faults are validated', () => {
  expect(readRouterFaults({ blockedUdpPorts: [], mtu: 1500 })).toEqual({});
  expect(() => readRouterFaults({ mtu: 9000 })).toThrow(/^mtu: /);
  expect(() => readRouterFaults({ blockedUdpPorts: ['8472'] })).toThrow(/^blockedUdpPorts: /);
  expect(() => readRouterFaults({ port: 1 })).toThrow(/"port"/);
});
