// A hosted container is a real container whose logic runs as TypeScript in the node's worker. A placeholder process
// holds its namespaces, cgroup and log. The image names the program with the label `dev.drydock.program`.

import type { Clock } from '../../base/env/clock.ts';
import type { ConnectionInfo, Duplex } from '../../base/lib/socket.ts';
import type { NodeRouting } from './node-routing.ts';
import type { RedirectRules } from './redirect-rules.ts';

/** The container's label, whose value names the program. */
export const hostedContainerLabel = 'dev.drydock.program';

export interface Datagram {
  address: string;
  port: number;
  payload: Uint8Array;
}

/** A UDP port of the pod. */
export interface DatagramPort {
  /** Ends when the container does. */
  received: AsyncIterable<Datagram>;
  send(datagram: Datagram): void;
}

/**
 * What a hosted program can do in its container.
 *
 * On a connection, `writable.close()` half-closes and `writable.abort()` resets. After a reset, reads and writes
 * reject. The socket is released once both directions are closed or cancelled, or when the container ends.
 */
export interface ContainerHost {
  /** The pod's namespace. */
  namespace: string;
  pod: { name: string; uid: string; ip: string; nodeName: string };
  /** The container's name. */
  container: string;
  /** The image as the pod names it. */
  image?: string;
  /** The container's command line. */
  command: readonly string[];
  env: Readonly<Record<string, string>>;
  /**
   * Time as traffic on this node experiences it, for timeouts, delays and latencies. It may drift from the cluster's
   * clock, which control loops and timestamps use.
   */
  clock: Clock;
  /** Aborts when the container has ended. */
  signal: AbortSignal;
  /** On SIGTERM, the container runs all handlers and then exits with code 0. Without a handler it exits at once. */
  onTerminate(drain: () => Promise<void>): void;
  exit(code: number): void;
  /** A UDP port. Rejects if the port is taken. */
  listen(port: number): Promise<DatagramPort>;
  /** Listens on a TCP port. Rejects if it is taken. `signal` closes the listener, but not its connections. */
  accept(
    port: number,
    take: (connection: Duplex, info: ConnectionInfo) => void,
    options?: { signal?: AbortSignal; address?: string },
  ): Promise<void>;
  /**
   * Connects from the pod's network as the container's user. Rejects with Go's message, such as "dial tcp
   * 10.244.1.5:80: connect: connection refused". `signal` cancels only the attempt; `source` is the IP address to bind.
   */
  dial(ip: string, port: number, options?: { signal?: AbortSignal; source?: string }): Promise<Duplex>;
  /**
   * IPv4 addresses by the pod's hosts file and resolv.conf. Rejects with "lookup NAME: no such host" if it has none.
   */
  resolve(name: string): Promise<string[]>;
  /**
   * Uses CPU time and memory in the container's cgroup, which the program's own work does not. Resolves when the CPU
   * time is spent; the memory is held until `signal` aborts. Absent on nodes without a kernel.
   */
  consume?(resources: { cpuMilliseconds: number; memoryBytes: number }, signal: AbortSignal): Promise<void>;
  /** Installs rules in the pod's network namespace, which outlive the container. Requires root and NET_ADMIN. */
  redirect(rules: RedirectRules): Promise<void>;
  /** The node's routes and tunnels. Requires hostNetwork, root and NET_ADMIN. Absent on nodes without a kernel. */
  nodeRouting?(): Promise<NodeRouting>;
  /** On hollow nodes: whether a port of the pod may belong to a simulated container, which accepts no connections. */
  isSimulated?(port: number): boolean;
  /** A file as the container sees it; undefined if it cannot be read. */
  read(path: string): Promise<string | undefined>;
  /** Writes a file in the container, creating its parents. By default only the container's user can read it. */
  write(path: string, content: string, mode?: number): Promise<void>;
  /** On Linux nodes: flushes a file to its disk, like fsync. */
  sync?(path: string): Promise<void>;
  /** Opens or creates a file, and returns a function that appends to it. Undefined in a read-only volume. */
  appender?(path: string): ((bytes: Uint8Array) => Promise<void>) | undefined;
  /** Where the node has a path of the container. Undefined if the node cannot access it. */
  nodePath?(path: string): string | undefined;
  /** Sends a signal to the container's process. */
  kill(signalNumber: number): void;
  /** A line in the container's log. */
  log(line: string): void;
  /** Present only under `kubectl exec`, where `log` prints to stderr and `exit` ends only the command. */
  print?(stream: 'stdout' | 'stderr', content: string | Uint8Array): Promise<void>;
  /** Present under `kubectl exec -i` without a terminal. */
  stdin?: ReadableStream<Uint8Array>;
}

/**
 * Programs by name. A program resolves once it has started, and keeps running until the container ends. One without a
 * readiness probe opens its ports before it resolves. If it rejects, the error is logged and the container exits with
 * 1.
 */
export type HostedContainers = Readonly<Record<string, (host: ContainerHost) => Promise<void> | void>>;
