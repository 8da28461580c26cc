// Runs hosted containers on a hollow node. Loaded with the node's first hosted container or routed connection.

import type { Env } from '../../../base/env/env.ts';
import type { HttpProbe } from '../../../kubernetes/cri/node-os.ts';
import type { HollowFiles } from '../files.ts';
import type { HostingOptions, Sandboxes } from '../hosting.ts';
import { containerHost, type HostedContainer } from './container-host.ts';
import { PodNetwork } from './pod-network.ts';
import { probeHttp, probeTcp } from './probes.ts';

export type HostedRuntime = ReturnType<typeof createHostedRuntime>;

export function createHostedRuntime(env: Env, options: HostingOptions, sandboxes: Sandboxes, files: HollowFiles) {
  const network = new PodNetwork(env, options, sandboxes);
  return {
    network,
    containerHost: (container: HostedContainer) => containerHost(env, network, files, container),
    probeHttp: (probe: HttpProbe) => probeHttp(network, env.clock, probe),
    probeTcp: (host: string, port: number) => probeTcp(network, host, port),
  };
}
