// Racks and their router as Linux nodes see them, without a pod network; and their faults on hollow nodes.

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { type ClusterConfig, kubeadmConfig, racksConfig } from '../../../src/cluster/config/config.ts';
import type { Node } from '../../../src/kubernetes/api/generated/types.ts';
import { isReady } from '../../../src/kubernetes/api/helpers/readiness.ts';
import { parseActions } from '../../../src/lessons/format/actions.ts';
import { type Player, play } from '../../../src/lessons/runner/play.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

skipIf(noImage).describe('on Linux nodes', { timeout: 120_000 }, () => {
  let c: AddonCluster;
  const [neighbour, remote] = ['172.18.1.3', '172.18.2.2'];
  const on = async (node: string, line: string) => {
    const { stdout, stderr } = await c.sh(`ssh ${node} '${line}'`);
    return stdout + stderr;
  };
  const ping = (ip: string, size = 56) => on('node-1', `ping -c 1 -W 1 -s ${size} ${ip}`);
  const reaches = (ip: string, size?: number) =>
    c.eventually(async () => expect(await ping(ip, size)).toContain(' 0% packet loss'));
  const loses = async (ip: string, size?: number) => expect(await ping(ip, size)).toContain('100% packet loss');

  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', config: { ...racksConfig(), addons: [] } });
    await reaches(remote);
  }, 400_000);
  afterEach(() => c.cluster.faults.setRouter({}));
  afterAll(() => c?.stop());

  test('another rack is one router away, and cannot be a gateway', async () => {
    expect(await on('node-3', 'ip route')).toMatch(/default via 172.18.2.1 .*172.18.2.0\/24 dev eth0/s);
    await reaches('172.18.1.1');
    await c.eventually(async () => expect(await ping(neighbour)).toContain('ttl=64'));
    await c.eventually(async () => expect(await ping(remote)).toContain('ttl=63'));
    await c.eventually(async () =>
      expect(await on('node-1', `traceroute -n -q 1 -m 3 ${remote}`)).toMatch(/1 +172.18.1.1 .*\n 2 +172.18.2.2 /),
    );
    expect(await on('node-1', `ip route add 10.9.0.0/24 via ${remote}`)).toMatch(/invalid gateway|unreachable/);
    expect(await on('node-1', `ip route add 10.9.0.0/24 via ${neighbour}`)).toBe('');
    expect(await on('node-1', 'nc -v -w 20 10.244.2.9 80')).toMatch(/Network (is )?unreachable/);
  });

  test('a small MTU drops large packets between racks only', async () => {
    c.cluster.faults.setRouter({ mtu: 1400 });
    await reaches(remote, 1372);
    await loses(remote, 1373);
    await reaches(neighbour, 1472);
    c.cluster.faults.setRouter({});
    await reaches(remote, 1472);
  });

  test('a blocked UDP port leaves other packets alone', async () => {
    // BusyBox sends its first probe to the port after the given one.
    const probe = (port: number) => on('node-1', `traceroute -n -q 1 -w 2 -f 2 -m 2 -p ${port - 1} ${remote}`);
    c.cluster.faults.setRouter({ blockedUdpPorts: [8472] });
    expect(await probe(8472)).toMatch(/2 +\*/);
    await c.eventually(async () => expect(await probe(9000)).toMatch(/2 +172.18.2.2/));
  });

  test('a rack that is cut off keeps its switch', async () => {
    c.cluster.faults.cut('rack-b', '*');
    await loses(remote);
    await reaches(neighbour);
    expect(await on('node-3', 'true')).toContain('Connection timed out');
    c.cluster.faults.heal('rack-b', '*');
    await reaches(remote);
  });

  test('the router reports a rack that is off', async () => {
    c.cluster.faults.kill('rack-b');
    expect(await on('node-1', `nc -v -w 20 ${remote} 80`)).toMatch(/No route to host|Host is unreachable/);
  });
});

describe('on hollow nodes', { timeout: 120_000 }, () => {
  async function start(config: ClusterConfig) {
    const c = await startAddonCluster({ addons: [], config });
    const player = { cluster: c.cluster, rest: () => c.sleep(500) } as unknown as Player;
    const ready = async () => (await c.get<{ items: Node[] }>('nodes')).items.filter(isReady);
    return {
      c,
      script: (text: string) => play(parseActions({ name: 'steps.txt', text }), player),
      onlyReady: (...names: string[]) =>
        c.eventually(async () => expect((await ready()).map(({ metadata }) => metadata.name)).toEqual(names)),
    };
  }

  test('lesson scripts inject and clear the faults', async () => {
    const { c, script, onlyReady } = await start(racksConfig());
    expect(await c.ok('kubectl get nodes -l topology.kubernetes.io/zone=zone-b -o name')).toBe('node/node-3\n');
    await script('cut rack-a\nrouter block 8472\nrouter mtu 1400');
    expect(c.cluster.faults.router).toEqual({ blockedUdpPorts: [8472], mtu: 1400 });
    await onlyReady('node-3');
    await script('heal rack-a\nrouter unblock\nkill rack-b');
    expect(c.cluster.faults.router).toEqual({ mtu: 1400 });
    await onlyReady('node-1', 'node-2');
    await script('heal router\nstart rack-b');
    expect(c.cluster.faults.router).toEqual({});
    await onlyReady('node-1', 'node-2', 'node-3');
    await c.stop();
  });

  test('a control-plane node that is cut off keeps the workers of its rack', async () => {
    const { controlPlane, kubeadm, nodes } = kubeadmConfig();
    const placed = nodes.map((node, i) => ({ ...node, rack: i < 2 ? 'rack-a' : 'rack-b' }));
    const { c, script, onlyReady } = await start({ ...racksConfig(), controlPlane, kubeadm: kubeadm!, nodes: placed });
    await script('cut rack-a');
    await onlyReady('controlplane', 'node01');
    await c.stop();
  });
});
