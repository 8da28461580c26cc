// The container runtime conformance suite: the behaviour that the kubelet relies on, as Vitest tests.
//
//   testContainerRuntime('hollow', async () => ({ runtime, os, pass, close }), { processes: false });
//
// Capabilities skip the tests that an implementation cannot support. Each test creates and removes its own pod.

import { afterAll, beforeAll, describe } from 'vitest';
import { testImages } from './conformance/images.ts';
import { type ConformanceCapabilities, type ConformanceSubject, createKit } from './conformance/kit.ts';
import { testLifecycle } from './conformance/lifecycle.ts';
import { testProcesses } from './conformance/processes.ts';
import { testVolumes } from './conformance/volumes.ts';

export type { ConformanceCapabilities, ConformanceSubject };

export function testContainerRuntime(
  name: string,
  create: () => Promise<ConformanceSubject>,
  capabilities: ConformanceCapabilities = {},
): void {
  describe(`container runtime: ${name}`, { timeout: capabilities.timeout ?? 60_000 }, () => {
    const subject = {} as ConformanceSubject;
    const kit = createKit(subject, capabilities);

    beforeAll(async () => {
      Object.assign(subject, await create());
      await subject.os.configureNetwork({
        nodeName: 'node-1',
        nodeIp: '172.18.0.2',
        podCidr: '10.244.1.0/24',
        clusterCidr: '10.244.0.0/16',
        routes: [],
      });
      if (kit.image) await subject.runtime.pullImage(kit.image);
    }, 180_000);
    afterAll(() => subject.close?.());

    for (const part of [testLifecycle, testImages, testProcesses, testVolumes]) part(kit);
  });
}
