// The cluster of `drydock up`: its nodes, and what its page and its local server (src/cli/bridge/up/) agree on.

import { type ClusterConfig, defaultClusterConfig } from './config.ts';

/** The response to GET bridge/up. The WebSocket at bridge/up/ID carries the protocol of ../link/. */
export interface DockerClusterInfo {
  id: string;
  /** The ID of the sandbox that still has the cluster's objects, as release 0.7 stored them. */
  awaitedSandbox?: string | undefined;
}

export const maxDockerNodes = 8;

/** A cluster of workers only on the engine. Their pod CIDRs are fixed, so that their networks can be created early. */
export function dockerClusterConfig(nodes: number, base: ClusterConfig = defaultClusterConfig): ClusterConfig {
  const workers = Array.from({ length: nodes }, (_, i) => ({
    role: 'worker' as const,
    runtime: 'docker' as const,
    engine: '',
    podCidr: `10.244.${i + 1}.0/24`,
  }));
  return { ...base, nodes: [{ role: 'control-plane' }, ...workers] };
}
