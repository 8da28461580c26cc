// The cluster configuration. It follows kind's format, with Drydock's additions in separate fields.
//
// Invariants after `parseClusterConfig`: there is a control-plane node, names are unique, and counts are within limits.

import type { ProxyMode } from '../../kubernetes/proxy/backend.ts';
import type { UnknownProgramPolicy } from '../../nodes/hollow/unknown-programs.ts';
import { addressText, subnetOf } from '../../nodes/network/subnet.ts';

export interface ClusterConfig {
  kind: 'Cluster';
  apiVersion: 'drydock.dev/v1alpha1';
  name: string;
  nodes: NodeConfig[];
  /** If set, every node is in one of these racks. Otherwise all nodes share one switch. */
  racks?: RackConfig[];
  controlPlane: {
    /** The number of etcd members, preferably odd. */
    etcd: number;
    apiServers: number;
    controllerManagers: number;
    schedulers: number;
  };
  /** If set, control-plane nodes are machines, and each runs one replica of every component as a static pod. */
  kubeadm?: {
    /** Whether control-plane nodes register with the NoSchedule taint. */
    taint: boolean;
    /** The machines have the packages and no configuration, until `kubeadm init`. Implies `disableDefaultCNI`. */
    bare?: boolean;
    /** The version that the cluster was created with. Default: the current one. */
    version?: string;
  };
  networking: {
    podSubnet: string;
    serviceSubnet: string;
    /** The initial mode. Default: nftables. */
    kubeProxyMode?: ProxyMode;
    /** As in kind: nodes are NotReady until a network add-on is enabled. Always set in a cluster with racks. */
    disableDefaultCNI?: boolean;
  };
  /** Add-ons to enable at first, besides the default ones. The current state is stored in the cluster. */
  addons?: string[];
  /** The initial installation settings of those in `addons`, by name. */
  addonValues?: Record<string, object>;
  /** Default add-ons to leave out at first. */
  disabledAddons?: string[];
  /** From a requested image to the image that runs instead. A key without a tag matches every tag. */
  imageMap?: Record<string, string>;
  hollowNodes?: HollowNodesConfig;
  /** The user's own etcd, instead of built-in members. A shared configuration cannot set it. */
  etcd?: ExternalEtcd;
}

/** A subnet with its own switch. A router that knows only the racks' subnets joins them. */
export interface RackConfig {
  name: string;
  /** Its first address is the router's. */
  subnet: string;
  /** The value of its nodes' label topology.kubernetes.io/zone. */
  zone: string;
}

interface HollowNodesConfig {
  /** Whether Jobs and init containers whose command cannot be simulated run forever (default) or succeed. */
  unknownPrograms?: UnknownProgramPolicy;
}

export interface ExternalEtcd {
  /** The etcd endpoints, in the same form as in kubeadm's configuration. */
  external: { endpoints: string[] };
  /** The ownership marker of this sandbox's data. */
  holder: string;
}

export type MachineKind = 'linux' | 'hollow' | 'docker';

export interface NodeConfig {
  role: 'control-plane' | 'worker';
  /**
   * "linux": an emulated machine with real containers. "hollow": no processes. "docker": the user's Docker Engine,
   * which a shared configuration cannot set. Default: linux if the node image is available.
   */
  runtime?: MachineKind;
  /** The unix socket of a Docker Engine. Empty: the local server's only one. */
  engine?: string;
  /** Capacity in MiB, except for Docker hosts. Users write `resources: {memory: 512Mi}` (node-resources.ts). */
  memory?: number;
  /** What a hollow node reports, instead of `memory` and the defaults. `cpu` is in cores. */
  capacity?: { cpu: number; memoryBytes: number; pods: number };
  labels?: Record<string, string>;
  /** The name of an entry of `racks`. */
  rack?: string;
  /** Default: derived from the node's position. A configuration file can set it only for a hollow worker. */
  name?: string;
  /** Default: derived from the node's position. A configuration file cannot set it. */
  ip?: string;
  /** Default: assigned by the node IPAM controller. A configuration file cannot set it. */
  podCidr?: string;
}

/** Limits of one browser tab, not of Kubernetes. */
export const limits = { nodes: 200, linuxNodes: 8, etcd: 7, replicas: 5, mappedImages: 100, racks: 8 };

export const defaultClusterConfig: ClusterConfig = {
  kind: 'Cluster',
  apiVersion: 'drydock.dev/v1alpha1',
  name: 'drydock',
  nodes: [{ role: 'control-plane' }, { role: 'worker' }, { role: 'worker' }],
  controlPlane: { etcd: 3, apiServers: 1, controllerManagers: 2, schedulers: 2 },
  networking: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' },
};

export const replicasOfEach = (count: number): ClusterConfig['controlPlane'] => ({
  etcd: count,
  apiServers: count,
  controllerManagers: count,
  schedulers: count,
});

/** The minor release before the current one, from which a cluster can be upgraded. */
export const previousVersion = 'v1.35.0';

/** The kubeadm-style preset. `controlPlanes` is 1 or 3. */
export function kubeadmConfig({
  controlPlanes = 1,
  workers = 2,
  taint = true,
  bare = false,
  version = '',
} = {}): ClusterConfig {
  const nodes = (role: NodeConfig['role'], length: number) => Array.from({ length }, () => ({ role }));
  return {
    ...defaultClusterConfig,
    nodes: [...nodes('control-plane', controlPlanes), ...nodes('worker', workers)],
    controlPlane: replicasOfEach(controlPlanes),
    kubeadm: { taint, ...(bare && { bare }), ...(version && { version }) },
    ...(bare && { networking: { ...defaultClusterConfig.networking, disableDefaultCNI: true } }),
  };
}

/** The preset with two racks and an overlay network. */
export function racksConfig(): ClusterConfig {
  const workers = ['rack-a', 'rack-a', 'rack-b'].map((rack) => ({ role: 'worker' as const, rack }));
  return {
    ...defaultClusterConfig,
    nodes: [{ role: 'control-plane' }, ...workers],
    racks: [
      { name: 'rack-a', subnet: '172.18.1.0/24', zone: 'zone-a' },
      { name: 'rack-b', subnet: '172.18.2.0/24', zone: 'zone-b' },
    ],
    networking: { ...defaultClusterConfig.networking, disableDefaultCNI: true },
    addons: ['flannel'],
  };
}

export const components = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type Component = (typeof components)[number];
export type ProcessRole = Component | 'node';

export interface WorkerNode extends NodeConfig, HollowNodesConfig {
  name: string;
  ip: string;
}

/** Nodes' addresses start this far into their subnet. */
const firstNodeOffset = 2;

function nodeIp(index: number): string {
  const host = index + firstNodeOffset;
  return `172.18.${Math.floor(host / 256)}.${host % 256}`;
}

const twoDigits = (number: number) => String(number).padStart(2, '0');

export const zoneLabel = 'topology.kubernetes.io/zone';

/** On the Nodes of a replay of `whatif`, whose cluster has no racks: the rack of the node that it stands for. */
export const rackAnnotation = 'hollow.drydock.dev/rack';

/** How many nodes fit in a rack's subnet, besides its network, router and broadcast addresses. */
export const rackCapacity = ({ subnet }: RackConfig): number => 2 ** (32 - subnetOf(subnet).prefix) - 3;

/** Gives a node in a rack the rack's zone and the next address of its subnet. `earlier` nodes got theirs first. */
function placement({ racks }: ClusterConfig, node: NodeConfig, earlier: () => NodeConfig[]): Partial<WorkerNode> {
  const rack = racks?.find(({ name }) => name === node.rack);
  if (!rack) return {};
  const index = earlier().filter((other) => other.rack === rack.name).length;
  return {
    ip: addressText(subnetOf(rack.subnet).first + firstNodeOffset + index),
    labels: { ...node.labels, [zoneLabel]: rack.zone },
  };
}

/** The control-plane machines of a kubeadm-style cluster: controlplane, controlplane02, controlplane03. */
export function controlPlaneNodes(config: ClusterConfig): WorkerNode[] {
  if (!config.kubeadm) return [];
  return config.nodes
    .filter((node) => node.role === 'control-plane')
    .map((node, i, all) => ({
      ...node,
      ...config.hollowNodes,
      name: i === 0 ? 'controlplane' : `controlplane${twoDigits(i + 1)}`,
      ip: nodeIp(i),
      ...placement(config, node, () => all.slice(0, i)),
    }));
}

/** The worker nodes with their names and addresses, in order: node-1 (kubeadm-style: node01), and so on. */
export function workerNodes(config: ClusterConfig): WorkerNode[] {
  const first = controlPlaneNodes(config);
  return config.nodes
    .filter((node) => node.role === 'worker')
    .map((node, i, all) => ({
      ...node,
      ...config.hollowNodes,
      name: node.name ?? (config.kubeadm ? `node${twoDigits(i + 1)}` : `node-${i + 1}`),
      ip: node.ip ?? nodeIp(first.length + i),
      ...placement(config, node, () => [...first, ...all.slice(0, i)]),
    }));
}

/** Every node that runs a kubelet. */
export const allNodes = (config: ClusterConfig): WorkerNode[] => [...controlPlaneNodes(config), ...workerNodes(config)];

/** The names of a rack's nodes. Empty if there is no such rack. */
export function nodesInRack(config: ClusterConfig, rack: string): string[] {
  if (!config.racks) return [];
  return allNodes(config)
    .filter((node) => node.rack === rack)
    .map(({ name }) => name);
}

/** The node whose static pod runs a process, such as controlplane02 for etcd-2. */
export const nodeOfProcess = (config: ClusterConfig, process: string): WorkerNode | undefined =>
  controlPlaneNodes(config).find((_, i) => components.some((component) => process === `${component}-${i + 1}`));

/** The processes that a node's static pods run. */
export function processesOn(config: ClusterConfig, node: string): string[] {
  const index = controlPlaneNodes(config).findIndex(({ name }) => name === node);
  return index < 0 ? [] : components.map((component) => `${component}-${index + 1}`);
}

/** The processes of a configuration, in start order. */
export function processes(config: ClusterConfig): { name: string; role: ProcessRole }[] {
  const numbered = (role: ProcessRole, count: number) =>
    Array.from({ length: count }, (_, i) => ({ name: `${role}-${i + 1}`, role }));
  const { controlPlane } = config;
  return [
    // An external etcd has one proxy process per endpoint.
    ...numbered('etcd', config.etcd?.external.endpoints.length ?? controlPlane.etcd),
    ...numbered('kube-apiserver', controlPlane.apiServers),
    ...numbered('kube-controller-manager', controlPlane.controllerManagers),
    ...numbered('kube-scheduler', controlPlane.schedulers),
    ...allNodes(config).map(({ name }) => ({ name, role: 'node' as const })),
  ];
}

/** The names that faults can refer to: processes, racks and the router. */
export function faultTargets(config: ClusterConfig): ReadonlySet<string> {
  const targets = new Set(processes(config).map(({ name }) => name));
  if (config.racks) {
    for (const { name } of config.racks) targets.add(name);
    targets.add('router');
  }
  return targets;
}

/** Removes the user's Docker hosts and external etcd, so that the configuration can be shared. */
export const withoutExternalHosts = ({ etcd: _, ...config }: ClusterConfig): ClusterConfig => ({
  ...config,
  nodes: config.nodes.filter(({ runtime }) => runtime !== 'docker'),
});

/** The configuration for a link. A cluster whose only workers run on Docker gets as many Linux nodes instead. */
export function shareableConfig(config: ClusterConfig): ClusterConfig {
  const shared = withoutExternalHosts(config);
  return allNodes(shared).length > 0 ? shared : { ...shared, nodes: config.nodes.map(({ role }) => ({ role })) };
}

/** Adds Docker hosts to a configuration, given their engines' sockets. */
export const withDockerHosts = (config: ClusterConfig, engines: readonly string[]): ClusterConfig => ({
  ...config,
  nodes: [
    ...withoutExternalHosts(config).nodes,
    ...engines.map((engine) => ({ role: 'worker' as const, runtime: 'docker' as const, engine })),
  ],
});
