import { expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { configLabel } from '../client/labels.ts';
import type { DockerHost } from '../host/host.ts';
import type { NodeRules } from '../network/node-rules.ts';
import type { DockerContainers } from './containers.ts';
import { DockerRuntime } from './runtime.ts';

const runtimeOn = (clock: ScaledClock, host: object, containers: object) =>
  new DockerRuntime(
    clock,
    { settings: { hostAccess: 'allowed' }, ...host } as DockerHost,
    containers as DockerContainers,
    {} as NodeRules,
  );

test('queued sandboxes are not created after the host is closed', async () => {
  let isOpen = true;
  let started = 0;
  let respond = () => {};
  const responded = new Promise<void>((resolve) => (respond = resolve));
  const docker = {
    async json(_: string, path: string) {
      if (path !== '/containers/create') return {};
      started++;
      await responded;
      return { Id: `sandbox-${started}` };
    },
  };
  const host = {
    docker,
    image: async () => 'agent',
    node: async () => (isOpen ? { id: 'node' } : Promise.reject(new Error('let go'))),
  };
  const containers = { find: async () => undefined };
  const clock = new ScaledClock();
  const runtime = runtimeOn(clock, host, containers);
  const pods = Array.from({ length: 10 }, (_, i) => runtime.runPodSandbox({ ...exampleSandbox(i), hostNetwork: true }));
  const ends = Promise.allSettled(pods);
  await expect.poll(() => started).toBeGreaterThan(0);
  const before = started;
  isOpen = false;
  respond();
  expect((await ends).map(({ status }) => status)).not.toContain('fulfilled');
  expect(started).toBe(before);
  clock.close();
});

test('a sandbox stays if its files cannot be removed, so that the kubelet retries', async () => {
  const requests: string[] = [];
  const docker = { json: async (method: string, path: string) => void requests.push(`${method} ${path}`) };
  const node = () => Promise.reject(new Error('the agent went away'));
  const host = { docker, node, directory: async () => '/volumes/node/_data' };
  const sandbox = { Id: 'sandbox', State: {}, Config: { Labels: { [configLabel]: '{"metadata":{"uid":"uid"}}' } } };
  const containers = { find: async () => sandbox, of: async () => ['main'], forget: () => {} };
  const clock = new ScaledClock();
  const runtime = runtimeOn(clock, host, containers);
  await expect(runtime.removePodSandbox('sandbox')).rejects.toThrow('the agent went away');
  expect(requests).toEqual(['DELETE /containers/main']);
  clock.close();
});
