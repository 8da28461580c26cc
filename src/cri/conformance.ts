// The conformance suite of container runtimes: what the kubelet relies on, as Vitest tests that any implementation can run.
//
//   testContainerRuntime('hollow', async () => ({ runtime, os, pass, close }), { processes: false });
//
// Capabilities switch off what an implementation honestly cannot do; everything else is the same for all. Each test makes its own pod and removes it.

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
