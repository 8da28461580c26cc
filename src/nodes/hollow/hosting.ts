// The interface between a hollow node and the code in hosted/, which it loads only when needed.

import type { Env } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { ConnectionInfo, SocketAddress } from '../../base/lib/socket.ts';
import type { HostedContainers } from '../../kubernetes/cri/hosted-container.ts';
import type { PodSandboxConfig, PodSandboxStatus } from '../../kubernetes/cri/runtime.ts';
import type { HollowFiles } from './files.ts';
import type { HostedRuntime } from './hosted/index.ts';

/** What kube-proxy, the route table and DNS provide on a Linux node. */
export interface ClusterRoutes {
  /** Picks an endpoint if the destination is a Service. Null if that Service has none. */
  endpointFor(connection: ConnectionInfo): SocketAddress | null | undefined;
  /** The node that has this node or pod IP address. */
  nodeOf(ip: string): { name: string; hollow: boolean } | undefined;
  /** The addresses of a fully qualified name. */
  lookup(name: string): string[];
}

export interface HostingOptions {
  nodeIp: string;
  /** The program of an image, if it is a hosted container's. */
  programFor(image: string): HostedContainers[string] | undefined;
  /** The program that stands in for an executable of an image, for exec. */
  commandFor?(image: string, executable: string): HostedContainers[string] | undefined;
  watchRoutes(): Promise<ClusterRoutes>;
}

export interface Sandbox {
  status: PodSandboxStatus;
  config: PodSandboxConfig;
}

export interface Sandboxes {
  readySandboxes(): Sandbox[];
  /** Whether an ordinary container runs in the pod with this IP address or, for the node's, in a hostNetwork pod. */
  simulatesAt(ip: string, isNodeAddress: boolean): boolean;
}

export interface Hosting extends HostingOptions {
  loaded?: HostedRuntime;
  load(): Promise<HostedRuntime>;
}

export function lazyHosting(env: Env, options: HostingOptions, sandboxes: Sandboxes, files: HollowFiles): Hosting {
  return {
    ...options,
    async load() {
      if (this.loaded) return this.loaded;
      const { createHostedRuntime } = await loadModule(() => import('./hosted/index.ts'));
      this.loaded ??= createHostedRuntime(env, options, sandboxes, files);
      return this.loaded;
    },
  };
}
