import { expect, it } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import type { PodSandboxConfig } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';
import { PodSandboxes } from './pod-sandboxes.ts';

const config = (name: string) =>
  ({
    metadata: { name, namespace: 'default', uid: name, attempt: 0 },
    hostname: name,
    hostNetwork: false,
    sysctls: {},
    labels: {},
    annotations: {},
    hostAliases: [],
    dns: { servers: [], searches: [], options: [] },
  }) as unknown as PodSandboxConfig;

it('an IP is released once, even if the first network teardown failed', async () => {
  let failing = false;
  const agent = {
    open: () => ({ result: Promise.resolve(new Map()) }),
    batch: async (steps: string[]) => {
      if (failing && steps.includes('umount')) throw new Error('the node is busy');
      return [];
    },
  } as unknown as Agent;
  const podSandboxes = new PodSandboxes(new Simulation().env('node'), agent);
  // room for one pod beside the gateway
  podSandboxes.configure({ podCidr: '10.244.1.0/30', nodeName: 'node-1', nodeIp: '172.18.0.2' } as never);
  const run = async (name: string) => podSandboxes.get(await podSandboxes.run(config(name)));
  const first = await run('a');
  if (!first) throw new Error('it did not start');
  await expect(run('b')).rejects.toThrow();
  failing = true;
  await expect(podSandboxes.stop(first)).rejects.toThrow('busy');
  await expect(run('b')).rejects.toThrow();
  failing = false;
  await Promise.all([podSandboxes.stop(first), podSandboxes.stop(first)]);
  expect((await run('b'))?.status.ip).toBe(first.status.ip);
  await podSandboxes.remove(first);
  await expect(run('c')).rejects.toThrow();
});
