// Freezes the containers of a node's pods, for a pause or a frozen node. As on a Linux node, they run while a call,
// a process or a connection needs them, so that stepping, `kubectl exec` and `kubectl port-forward` work.
// Invariant: no such call starts before the containers are thawed.

import { Serial } from '../../../base/lib/async/serial.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { NodeOs } from '../../../kubernetes/cri/node-os.ts';
import type { ContainerRuntime, Process } from '../../../kubernetes/cri/runtime.ts';
import { DockerApiError } from '../client/client.ts';
import { filtersFor, kindLabel } from '../client/labels.ts';
import type { DockerHost } from './host.ts';

type Host = Pick<DockerHost, 'docker' | 'nodeName'>;

export class Freezer {
  private readonly host: Host;
  private readonly work = new Serial();
  private frozen = false;
  /** What the engine last applied. Unknown after an error, and at first: a crashed process may have frozen them. */
  private applied: boolean | undefined;
  private holds = 0;
  private closed = false;

  constructor(host: Host) {
    this.host = host;
  }

  set(frozen: boolean): Promise<void> {
    this.frozen = frozen;
    return this.sync();
  }

  /** Unlike `set(false)`, does not touch containers that another process has frozen. */
  thaw(): Promise<void> {
    return this.frozen ? this.set(false) : this.work.ended();
  }

  /** Leaves the containers as they are from now on. */
  close(): void {
    this.closed = true;
  }

  /** Runs the containers until the call settles and, if it has opened something, until that has `ended`. */
  async thawed<T>(call: () => Promise<T>, ended?: (result: T) => Promise<unknown>): Promise<T> {
    this.holds++;
    const release = () => {
      this.holds--;
      if (this.frozen) this.sync().catch(() => {}); // the next call or change tries again
    };
    try {
      await this.sync();
      const result = await call();
      if (ended) ended(result).then(release, release);
      else release();
      return result;
    } catch (error) {
      release();
      throw error;
    }
  }

  private sync(): Promise<void> {
    return this.work.run(async () => {
      const { docker, nodeName } = this.host;
      const freeze = this.frozen && this.holds === 0;
      if (this.closed || freeze === this.applied) return;
      this.applied = undefined;
      const filters = filtersFor(nodeName, {
        label: [`${kindLabel}=container`],
        status: [freeze ? 'running' : 'paused'],
      });
      const containers = await docker.json<{ Id: string }[]>('GET', '/containers/json', { query: { filters } });
      if (this.closed) return;
      const change = ({ Id }: { Id: string }) =>
        docker.json('POST', `/containers/${Id}/${freeze ? 'pause' : 'unpause'}`).catch((error: unknown) => {
          // The engine refuses if the container has exited in the meantime.
          if (!(error instanceof DockerApiError)) throw error;
        });
      await Promise.all(containers.map(change));
      this.applied = freeze;
    });
  }
}

/** Makes the calls that need a running container thaw the node. */
export function thawForCalls(freezer: Freezer, runtime: ContainerRuntime, os: NodeOs): void {
  thawing(freezer, runtime, ['startContainer', 'stopContainer', 'stopPodSandbox', 'execSync']);
  thawing(freezer, runtime, ['exec', 'attach'], (process: Process) => process.exited);
  thawing(freezer, runtime, ['portForward'], closing);
  thawing(freezer, os, ['probeHttp', 'probeTcp', 'probeGrpc']);
  thawing(freezer, os, ['dial'], closing);
}

function thawing<Target, Result>(
  freezer: Freezer,
  target: Target,
  methods: readonly (keyof Target)[],
  ended?: (result: Result) => Promise<unknown>,
): void {
  for (const name of methods) {
    const method = target[name] as (...args: unknown[]) => Promise<Result>;
    const wrapped = (...args: unknown[]) => freezer.thawed(() => method.apply(target, args), ended);
    target[name] = wrapped as Target[keyof Target];
  }
}

/** Settles when either side has closed the connection. To observe that, it replaces the readable side. */
function closing(connection: Duplex): Promise<void> {
  const reader = connection.readable.getReader();
  connection.readable = new ReadableStream({
    async pull(controller) {
      const { done, value } = await reader.read();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: (reason) => reader.cancel(reason),
  });
  return reader.closed;
}
