import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import type { DockerClient } from '../client/client.ts';
import { DockerHost } from './host.ts';

test('closing a host during startup leaves no agent that would block the next kubelet', async () => {
  const container = {
    Id: 'node',
    Image: 'agent',
    Config: { Labels: { 'dev.drydock.node': 'node-1' } },
    State: { Running: true, Pid: 1 },
    ExecIDs: null,
    NetworkSettings: { Networks: {} },
  };
  const responses: Record<string, unknown> = {
    '/version': { Arch: 'amd64' },
    '/networks': [{ IPAM: { Config: [{ Subnet: '10.244.1.0/24' }] } }],
    '/containers/drydock-node-1/json': container,
    '/containers/node/json': container,
  };
  const socket = new PassThrough();
  let connect = () => {};
  const connected = new Promise<void>((resolve) => (connect = resolve));
  let onConnect = () => {};
  const connecting = new Promise<void>((resolve) => (onConnect = resolve));
  const docker = {
    json: async (_: string, path: string) => responses[path] ?? { Id: 'agent' },
    takeOver: async () => {
      onConnect();
      await connected;
      return socket;
    },
  };
  const clock = new ScaledClock();
  const host = new DockerHost(docker as unknown as DockerClient, clock, { nodeName: 'node-1' });
  const network = { nodeName: 'node-1', nodeIp: '172.18.0.4', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16' };
  const configured = host.configure({ ...network, routes: [] });
  await connecting;
  host.close();
  connect();
  await expect(configured).rejects.toThrow('this Docker host is no longer in use');
  expect(socket.destroyed).toBe(true);
  await expect(host.node()).rejects.toThrow('this Docker host is no longer in use');
  clock.close();
});
