// Starts the programs of hosted containers, and ties them to their container's log, signals and exit.

import type { Clock } from '../../base/env/clock.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ContainerHost, HostedContainers } from '../../kubernetes/cri/hosted-container.ts';
import type { Container } from './container.ts';
import type { Hosting } from './hosting.ts';
import type { PodStore } from './pod-store.ts';

const SIGTERM = 15;

type Pods = Pick<PodStore, 'end' | 'running' | 'sandboxOf'>;

export class HostedRunner {
  private readonly clock: Clock;
  private readonly hosting: Hosting;
  private readonly pods: Pods;

  constructor(clock: Clock, hosting: Hosting, pods: Pods) {
    this.clock = clock;
    this.hosting = hosting;
    this.pods = pods;
  }

  /** Resolves when the program has started or the container has exited. */
  start(container: Container, program: HostedContainers[string]): Promise<void> {
    const exited = new AbortController();
    const { signal } = exited;
    const exit = (code: number, signalNumber?: number) => this.pods.end(container, code, signalNumber);
    const log = (line: string) => {
      if (!signal.aborted) container.log.append(this.clock.now(), 'stdout', `${line}\n`);
    };
    const fail = (error: unknown) => {
      log(messageOf(error));
      exit(1);
    };
    const start = async () => {
      const hosted = await this.hosting.load();
      const sandbox = this.pods.sandboxOf(container);
      if (!sandbox || signal.aborted) return;
      const host = hosted.containerHost({ sandbox, config: container.config, signal, log, exit, fail });
      container.terminate = () => host.kill(SIGTERM);
      await program(host);
    };
    return new Promise((resolve) => {
      container.onExit.push(() => exited.abort(), resolve);
      start().then(resolve, fail);
    });
  }

  /** The host that all exec sessions of a running container share. */
  async execHost(containerId: string): Promise<ContainerHost> {
    const hosted = await this.hosting.load();
    const container = this.pods.running(containerId);
    if (container.execHost) return container.execHost;
    const exited = new AbortController();
    container.onExit.push(() => exited.abort());
    const sandbox = this.pods.sandboxOf(container)!;
    // A command has its own output and exit code.
    const unused = { log() {}, exit() {}, fail() {} };
    container.execHost = hosted.containerHost({ sandbox, config: container.config, signal: exited.signal, ...unused });
    return container.execHost;
  }
}
