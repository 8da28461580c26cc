// The unsupported engines have the fields of Docker 28.5, rootless and with userns-remap, and of Podman 4.3.

import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { createServer } from 'node:http';
import { hostname, type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { needsPosix } from '../../../../base/lib/testing/posix.ts';
import type { NodesWanted } from './conflicts.ts';
import { type MockEngine, newSocketPath, nodeOf, seccomp, startMockEngine } from './testing/mock-engine.ts';

vi.mock('node:os', async (original) => ({ ...(await original<object>()), networkInterfaces: vi.fn() }));
vi.mock('node:fs/promises', async (original) => ({ ...(await original<object>()), statfs: vi.fn() }));

// Other test files load these modules without the mocks.
vi.resetModules();
const { checkEngine } = await import('./check.ts');
afterAll(() => void vi.resetModules());

const nodes = { nodeNames: ['node-1', 'node-2'], cluster: 'mine', podSubnet: '10.244.0.0/16' };

const check = (engine: MockEngine, change: Partial<NodesWanted> = {}) =>
  checkEngine(startMockEngine(engine), { ...nodes, ...change });

const network = (Name: string, Subnet: string, labels = {}) => ({ Name, IPAM: { Config: [{ Subnet }] }, ...labels });
const setInterface = (name: string, cidr: string) =>
  vi
    .mocked(networkInterfaces)
    .mockReturnValue({ [name]: [{ address: cidr.split('/')[0], cidr } as NetworkInterfaceInfo] });

needsPosix('Unix sockets').describe('checkEngine', () => {
  beforeEach(() => void setInterface('eth0', '192.168.1.7/24'));

  test('describes a suitable engine', async () => {
    const networks = [network('ipv6', 'fd00::/8'), { Name: 'host', Labels: null, IPAM: { Config: null } }];
    expect(await check({ networks })).toEqual({
      version: '28.5.2',
      description: 'Docker 28.5.2 on Ubuntu 24.04, 4 CPUs, 8.0 GiB of memory',
      warnings: [],
    });
    await check({ version: { Version: '20.10.24', ApiVersion: '1.41', Arch: 'arm64' } });
  });

  test("refuses a stopped engine, and another program's socket", async () => {
    const socketPath = newSocketPath();
    await expect(checkEngine(socketPath, nodes)).rejects.toThrow(/no such socket: .*Start Docker Desktop/);
    const server = createServer((_, response) => response.end('<html>')).listen(socketPath);
    onTestFinished(() => void server.close());
    await expect(checkEngine(socketPath, nodes)).rejects.toThrow('the socket belongs to another program');
  });

  test.each<[MockEngine, RegExp]>([
    [{ version: { Version: '19.03.15', ApiVersion: '1.40' } }, /is Docker 19.03.15: upgrade it to 20.10/],
    [{ version: { Os: 'windows' } }, /switch it to Linux containers/],
    [{ version: { Arch: 'arm' } }, /is linux\/arm: use an engine on linux\/amd64/],
    [
      { info: { SecurityOptions: [seccomp, 'name=rootless'] } },
      /is rootless Docker, .*Use a Docker engine that runs as/,
    ],
    [{ info: { SecurityOptions: [seccomp, 'name=userns'] } }, /remove "userns-remap"/],
    [
      {
        version: { Version: '4.3.1', ApiVersion: '1.41', Components: [{ Name: 'Podman Engine' }, { Name: 'Conmon' }] },
      },
      /is Podman 4.3.1, .*Use a Docker engine/,
    ],
  ])('refuses %j', (engine, message) => expect(check(engine)).rejects.toThrow(message));

  test('refuses a full disk, if the engine is on this computer', async () => {
    const local = { info: { Name: hostname() } };
    vi.mocked(statfs).mockResolvedValue({ bfree: 300, bsize: 4096 } as StatsFs);
    await expect(check(local)).rejects.toThrow('disk is full, with 1 MiB free in /var/lib/docker: free some space');
    await check({});
    vi.mocked(statfs).mockRejectedValue(new Error('EACCES'));
    await check(local);
  });

  test("refuses another persistent cluster's node of the same name", async () => {
    const containers = [nodeOf('theirs', 'node-2')];
    await expect(check({ containers })).rejects.toThrow(/^node node-2 .* another Drydock cluster.*node=node-2\)$/);
    await expect(check({ containers }, { cluster: '' })).rejects.toThrow('another Drydock cluster');
    await check({ containers: [nodeOf('mine-browser', 'node-1'), nodeOf('', 'node-2'), nodeOf('theirs', 'node-3')] });
  });

  test('refuses the node of an ephemeral cluster that is running', async () => {
    const containers = [{ ...nodeOf('', 'node-1'), Id: 'connected' }];
    await expect(check({ containers })).rejects.toThrow('another Drydock is using this engine as node node-1');
  });

  test.each([
    [network('shop', '10.0.0.0/8'), /"shop" \(10.0.0.0\/8\) overlaps the pod CIDR 10.244.0.0\/24: .*network rm shop$/],
    [network('shop', '10.244.2.128/28'), /overlaps the pod CIDR 10.244.2.0\/24/],
    [network('bridge', '10.244.0.0/16'), /change "bip"/],
    [network('drydock-a', '10.244.1.0/24', nodeOf('theirs', 'a')), /belongs to node a of another Drydock cluster/],
  ])('refuses the Docker network %j', (found, message) =>
    expect(check({ networks: [found] })).rejects.toThrow(message),
  );

  test('only the pod CIDRs that would be used count', async () => {
    await check({ networks: [network('shop', '10.244.3.0/24')] });
    const fixed = { podSubnet: ['10.244.255.0/24'] };
    await check({ networks: [network('shop', '10.244.1.0/24')] }, fixed);
    await expect(check({ networks: [network('shop', '10.244.255.0/25')] }, fixed)).rejects.toThrow('overlaps');
  });

  test("refuses an address of this computer in a pod CIDR, except that of the cluster's own bridge", async () => {
    const networks = [network('drydock-node-5', '10.244.1.0/24', nodeOf('mine-browser', 'node-5'))];
    setInterface('br-992eeb924a8c', '10.244.1.1/24');
    await check({ networks });
    setInterface('tun0', '10.244.2.9/16');
    await expect(check({ networks })).rejects.toThrow(/on tun0 \(10.244.2.9\/16\) is in the pod CIDR 10.244.2.0.*VPN/);
    await checkEngine(startMockEngine({}), nodes, { ignoreHostNetworks: true });
  });

  test.each(['10.244.1.0/24', '10.244.1.254/24'])(
    "accepts OrbStack's interface at %s for the cluster's own network, but not another program's",
    async (cidr) => {
      const networks = [network('drydock-node-1', '10.244.1.0/24', nodeOf('mine', 'node-1'))];
      setInterface('bridge101', cidr);
      expect(await check({ networks })).toMatchObject({ warnings: [] });
      await expect(check({})).rejects.toThrow('on bridge101');
      setInterface('utun3', cidr);
      await expect(check({ networks })).rejects.toThrow('on utun3');
    },
  );

  test('only warns about a wider network of this computer', async () => {
    setInterface('wlan0', '10.12.0.7/8');
    const { warnings } = await check({}, { podSubnet: ['10.244.1.0/24', '10.244.2.0/24'] });
    expect(warnings).toEqual([expect.stringContaining('10.244.1.0/24, 10.244.2.0/24 on the network of wlan0')]);
  });
});
