// Translates the options of `drydock serve` into a cluster's configuration and plan.

import { systemRandom } from '../../../base/env/system-random.ts';
import { type ClusterConfig, defaultClusterConfig, type NodeConfig } from '../../../cluster/config/config.ts';
import { type ClusterPlan, makeCredentials } from '../../../cluster/config/plan.ts';
import { dockerNodeName, nodeAddresses } from '../docker/node-addresses.ts';
import type { ServeOptions } from './options.ts';
import { podCidrRange } from './pod-cidr.ts';

export function headlessConfig(options: ServeOptions): ClusterConfig {
  const { controllers, etcdServers, dataDir, hollowUnknownPrograms: unknownPrograms, addons = false } = options;
  if (options.viewed) return options.viewed.config;
  const workers = controllers ? workersOf(options) : [];
  const localMembers = options.etcdMembers ?? (dataDir === undefined ? 1 : 3);
  // The NetworkPolicy agent of a Docker node gets its permissions from an add-on.
  const enabled = [...(Array.isArray(addons) ? addons : []), ...(options.docker ? ['network-policy'] : [])];
  return {
    ...defaultClusterConfig,
    nodes: [{ role: 'control-plane' }, ...workers],
    controlPlane: {
      etcd: etcdServers.length > 0 ? 0 : localMembers,
      apiServers: 1,
      controllerManagers: controllers ? 1 : 0,
      schedulers: controllers ? 1 : 0,
    },
    networking: { ...defaultClusterConfig.networking, podSubnet: podCidrRange(workers.length) },
    ...(enabled.length > 0 && { addons: enabled }),
    ...(unknownPrograms && { hollowNodes: { unknownPrograms } }),
  };
}

export function headlessPlan({ addons, docker }: ServeOptions, config: ClusterConfig): Omit<ClusterPlan, 'config'> {
  const credentials = makeCredentials(config, systemRandom);
  const kubeProxy = credentials.find(({ user }) => user === 'system:kube-proxy');
  kubeProxy?.groups.push('system:node-proxier');
  return { credentials, addons: addons === true || docker?.nodes !== undefined };
}

function workersOf({ hollowNodes, hollowNodeSettings, docker }: ServeOptions): NodeConfig[] {
  if (docker?.nodes) {
    const [engine = ''] = docker.sockets;
    return Array<NodeConfig>(docker.nodes).fill({ role: 'worker', runtime: 'docker', engine });
  }
  const hollow = Array.from(
    { length: hollowNodes },
    (_, i): NodeConfig => ({ ...hollowNodeSettings?.[i], role: 'worker', runtime: 'hollow' }),
  );
  const hosts = docker?.sockets.map((engine, i): NodeConfig => {
    return { role: 'worker', runtime: 'docker', engine, name: dockerNodeName(i), ip: nodeAddresses(i).nodeIp };
  });
  return hollow.concat(hosts ?? []);
}
