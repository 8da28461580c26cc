// Fixtures of the conformance suite: the implementation under test, and helpers for pods and containers.

import { expect } from 'vitest';
import { skipIf } from '../../../../base/lib/testing/skip.ts';
import type { NodeOs } from '../../node-os.ts';
import * as cri from '../../runtime.ts';
import { exampleContainer, exampleSandbox } from '../conformance-examples.ts';

export interface ConformanceSubject {
  runtime: cri.ContainerRuntime;
  os: NodeOs;
  /** Lets approximately this much time elapse on the runtime's clock. */
  pass(milliseconds: number): Promise<void>;
  close?(): Promise<void>;
}

export interface ConformanceCapabilities {
  /** Real processes: exec of arbitrary commands, streams, signals, working directories, limits. Default true. */
  processes?: boolean;
  /** An image with a shell. Default "busybox:latest". */
  shellImage?: string;
  /** Memory limits end a container with OOMKilled. Default: as `processes`. */
  memoryLimits?: boolean;
  /** Pulls of nonexistent images can be tested. Default true. */
  registry?: boolean;
  /** Matches the node's /etc/hosts, if the node is a container and `os.run` reads its machine's. */
  nodeHosts?: RegExp;
  /** Test timeout in ms. Default 60 s, because emulated machines are slow. */
  timeout?: number;
}

export const decoder = new TextDecoder();

export type Kit = ReturnType<typeof createKit>;

/** `subject` is filled before the first test runs. */
export function createKit(subject: ConformanceSubject, capabilities: ConformanceCapabilities) {
  const processes = capabilities.processes ?? true;
  const image = capabilities.shellImage ?? 'busybox:latest';
  const real: (name: string, body: () => Promise<void>) => void = skipIf(
    !processes && 'not applicable: the runtime lacks this capability',
  ).test;
  let pods = 0;

  const sandboxConfig = (change: Partial<cri.PodSandboxConfig> = {}) => {
    pods++;
    return exampleSandbox(pods, change);
  };
  const containerConfig = (command: string[], change: Partial<cri.ContainerConfig> = {}) =>
    exampleContainer(image, command, change);

  const withPod = async (body: (podSandboxId: string, uid: string) => Promise<void>, config = sandboxConfig()) => {
    const id = await subject.runtime.runPodSandbox(config);
    try {
      await body(id, config.metadata.uid);
    } finally {
      await subject.runtime.stopPodSandbox(id);
      await subject.runtime.removePodSandbox(id);
      await subject.os.removeVolumes(config.metadata.uid);
    }
  };

  const start = async (podSandboxId: string, command: string[], change: Partial<cri.ContainerConfig> = {}) => {
    const id = await subject.runtime.createContainer(podSandboxId, containerConfig(command, change));
    await subject.runtime.startContainer(id);
    return id;
  };

  const exited = async (containerId: string): Promise<cri.ContainerStatus> => {
    for (let tries = 0; tries < 400; tries++) {
      const status = await subject.runtime.containerStatus(containerId);
      if (status.state === 'exited') return status;
      await subject.pass(50);
    }
    throw new Error(`container ${containerId} did not exit`);
  };

  const logText = async (containerId: string, logOptions: cri.LogOptions = {}, stream?: 'stdout' | 'stderr') => {
    let text = '';
    for await (const line of subject.runtime.logs(containerId, logOptions))
      if (!stream || line.stream === stream) text += decoder.decode(line.content);
    return text;
  };

  const reasonOf = async (call: Promise<unknown>): Promise<string> => {
    try {
      await call;
      return 'resolved';
    } catch (error) {
      expect(error).toBeInstanceOf(cri.RuntimeError);
      return (error as cri.RuntimeError).reason;
    }
  };

  return {
    subject,
    capabilities,
    processes,
    image,
    real,
    sandboxConfig,
    containerConfig,
    withPod,
    start,
    exited,
    logText,
    reasonOf,
  };
}
