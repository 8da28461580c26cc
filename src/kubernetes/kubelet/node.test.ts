// Tests node registration, heartbeats and restarts.

import { describe, expect, test } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import { leases, nodes, pods } from '../client/resources.ts';
import type { NodeNetworkConfig, NodeOs } from '../cri/node-os.ts';
import { boundPod } from './testing/node-world.ts';
import { running, sharedWorld, worldWithNode } from './testing/shared-node.ts';

describe('node', () => {
  test('registers, becomes ready, renews its lease', async () => {
    const { world } = await sharedWorld();
    const node = await world.call(world.client.get(nodes, { name: 'node-1' }));
    expect(node.metadata.labels).toMatchObject({
      'kubernetes.io/hostname': 'node-1',
      'kubernetes.io/os': 'linux',
      'kubernetes.io/arch': '386',
    });
    expect(node.status?.nodeInfo).toMatchObject({
      kubeletVersion: 'v1.36.0',
      osImage: 'Hollow node (no Linux)',
      containerRuntimeVersion: 'hollow://1.0.0',
    });
    expect(node.status?.addresses).toEqual([
      { type: 'InternalIP', address: '172.18.0.2' },
      { type: 'Hostname', address: 'node-1' },
    ]);
    expect(node.status?.capacity).toMatchObject({ cpu: '4', memory: '8Gi', pods: '110' });
    expect(node.status?.conditions?.map((c) => `${c.type} ${c.status} ${c.reason}`)).toEqual([
      'MemoryPressure False KubeletHasSufficientMemory',
      'DiskPressure False KubeletHasNoDiskPressure',
      'PIDPressure False KubeletHasSufficientPID',
      'Ready True KubeletReady',
    ]);
    const read = () => world.call(world.client.get(leases, { namespace: 'kube-node-lease', name: 'node-1' }));
    const before = await read();
    expect(before.spec).toMatchObject({ holderIdentity: 'node-1', leaseDurationSeconds: 40 });
    await world.simulation.run(25_000);
    expect(Date.parse((await read()).spec?.renewTime ?? '')).toBeGreaterThan(Date.parse(before.spec?.renewTime ?? ''));
  });

  test('status reports are jittered across nodes that started together', async () => {
    const { world } = await worldWithNode();
    const names = ['node-2', 'node-3', 'node-4', 'node-5'];
    for (const name of names) await world.node(name);
    const beats = async () => {
      const { items } = await world.call(world.client.list(nodes));
      return items.map(({ status }) => Date.parse(status?.conditions?.[0]?.lastHeartbeatTime ?? ''));
    };
    await world.simulation.run(20_000);
    const first = await beats();
    await world.simulation.run(120_000);
    expect(await beats()).toEqual(first);
    await world.simulation.run(330_000);
    const next = await beats();
    for (const [i, time] of next.entries()) expect(time).toBeGreaterThan(first[i] as number);
    expect(Math.max(...next) - Math.min(...next)).toBeGreaterThan(60_000);
  });

  test('stays Ready while a restarted kubelet reconfigures the network', async () => {
    const { world, node } = await worldWithNode();
    world.simulation.kill('node-1');
    const { os } = node.hollow;
    const slow: NodeOs = Object.assign(Object.create(os), {
      configureNetwork: async (config: NodeNetworkConfig) => {
        await sleep(world.user.clock, 3000);
        await os.configureNetwork(config);
      },
    });
    const back = world.node('node-1', { on: node, kubelet: { os: slow } });
    const seen = new Set<string | undefined>();
    for (let i = 0; i < 20; i++) {
      const { status } = await world.call(world.client.get(nodes, { name: 'node-1' }));
      seen.add(status?.conditions?.find((condition) => condition.type === 'Ready')?.status);
      await world.simulation.run(300);
    }
    expect([...seen]).toEqual(['True']);
    await back;
  });

  test('records Rebooted after a machine reboot, but not after a kubelet restart', async () => {
    const { world, node } = await worldWithNode();
    const reboots = async () => {
      world.simulation.kill('node-1');
      await world.node('node-1', { on: node });
      await world.simulation.run(30_000);
      return (await world.events('node-1')).filter((event) => event.startsWith('Rebooted'));
    };
    expect(await reboots()).toEqual([]);
    node.hollow.reboot();
    const { bootId } = await node.hollow.os.info();
    expect(await reboots()).toEqual([`Rebooted Node node-1 has been rebooted, boot id: ${bootId}`]);
  });

  test('is NotReady until it has a pod CIDR', async () => {
    const { world } = await worldWithNode({ kubelet: { podCidr: undefined } });
    const ready = async () =>
      (await world.call(world.client.get(nodes, { name: 'node-1' }))).status?.conditions?.find(
        (c) => c.type === 'Ready',
      );
    expect(await ready()).toMatchObject({
      status: 'False',
      reason: 'KubeletNotReady',
      message: expect.stringContaining('cni plugin not initialized'),
    });
    await world.call(
      world.client.patch(nodes, { name: 'node-1' }, 'application/merge-patch+json', {
        spec: { podCIDR: '10.244.7.0/24', podCIDRs: ['10.244.7.0/24'] },
      }),
    );
    await world.simulation.run(2000);
    expect(await ready()).toMatchObject({ status: 'True' });
    await world.create(pods, boundPod('web-2', { image: 'nginx' }));
    expect((await world.until('web-2', running)).status?.podIP).toBe('10.244.7.2');
  });
});
