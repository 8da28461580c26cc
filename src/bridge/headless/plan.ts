// Translates the options of `drydock serve` into a cluster plan.

import { type ClusterConfig, defaultClusterConfig, type NodeConfig } from '../../cluster/config/config.ts';
import { type ClusterPlan, makeCredentials } from '../../cluster/config/plan.ts';
import { systemRandom } from '../../env/system-random.ts';
import { dockerNodeName, nodeAddresses } from '../docker/node-addresses.ts';
import type { ServeOptions } from './options.ts';
import { podCidrRange } from './pod-cidr.ts';

export function headlessPlan(options: ServeOptions): ClusterPlan {
  const { controllers, etcdServers, dataDir, hollowUnknownPrograms: unknownPrograms, addons = false } = options;
  const workers = controllers ? workersOf(options) : [];
  const localMembers = options.etcdMembers ?? (dataDir === undefined ? 1 : 3);
  const config: ClusterConfig = {
    ...defaultClusterConfig,
    nodes: [{ role: 'control-plane' }, ...workers],
    controlPlane: {
      etcd: etcdServers.length > 0 ? 0 : localMembers,
      apiServers: 1,
      controllerManagers: controllers ? 1 : 0,
      schedulers: controllers ? 1 : 0,
    },
    networking: { ...defaultClusterConfig.networking, podSubnet: podCidrRange(workers.length) },
    ...(Array.isArray(addons) && { addons }),
    ...(unknownPrograms && { hollowNodes: { unknownPrograms } }),
  };
  const credentials = makeCredentials(config, systemRandom);
  const kubeProxy = credentials.find(({ user }) => user === 'system:kube-proxy');
  kubeProxy?.groups.push('system:node-proxier');
  return { config, credentials, addons: addons === true };
}

function workersOf({ hollowNodes, docker }: ServeOptions): NodeConfig[] {
  const hollow = Array<NodeConfig>(hollowNodes).fill({ role: 'worker', runtime: 'hollow' });
  const hosts = docker?.sockets.map((engine, i): NodeConfig => {
    return { role: 'worker', runtime: 'docker', engine, name: dockerNodeName(i), ip: nodeAddresses(i).nodeIp };
  });
  return hollow.concat(hosts ?? []);
}
