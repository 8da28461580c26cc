// Converts kind's configuration file to settings.
//
// The control plane runs on no node, so the nodes are those on which kind would run ordinary pods. A control-plane node
// that is left out gives its labels and mounts to the first node, so that a pod which selects it still runs.
// Invariant: every field that is set is honoured, reported as ignored, or refused.

import { isIP } from 'node:net';
import { posix } from 'node:path';
import { maxPort } from '../../../../base/lib/integer-limits.ts';
import { defaultClusterConfig } from '../../../../cluster/config/config.ts';
import { maxDockerNodes } from '../../../../cluster/config/docker-cluster.ts';
import { isQualifiedName, isValidLabelValue } from '../../../../kubernetes/api/names.ts';
import { isWithin } from '../../../../kubernetes/cri/node-files.ts';
import { kubeletVersion } from '../../../../kubernetes/kubelet/config.ts';
import type { NodeMount } from '../../../../nodes/docker/settings.ts';
import { loopback } from '../../site/tab-proxy.ts';
import { decodeKindConfig, type KindCluster, type KindNode } from './kind-decode.ts';
import { type Registration, readKubeadmPatches } from './kubeadm-patches.ts';
import { nodeNameAt, nodePathProblem } from './mounts.ts';
import { Report } from './report.ts';

export interface KindSettings {
  nodes: { labels?: Record<string, string> }[];
  publish: Record<number, number>;
  /** With the sources as they are written. */
  mounts: NodeMount[];
  /** What the user should know. */
  notes: string[];
}

interface ReadNode extends Registration {
  path: string;
  isControlPlane: boolean;
  mounts: NodeMount[];
}

const apiServerPort = 6443;
const usesOwnEngine = 'your Docker pulls the images, with its own mirrors, certificates and logins';
/** What only the programs of kind's nodes read, with the reason. */
const kindNodePaths = Object.entries({
  '/etc/containerd': usesOwnEngine,
  '/var/lib/kubelet/config.json': usesOwnEngine,
  '/var/local-path-provisioner': 'each PersistentVolume of the default class is a Docker volume',
});

/** Throws an error that lists all problems. */
export function readKindConfig(text: string): KindSettings {
  const cluster = decodeKindConfig(text);
  const report = new Report();
  reportClusterFields(cluster, report);
  const publish: Record<number, number> = {};
  const all = cluster.nodes.map((node, i) => readNode(cluster, node, `nodes[${i}]`, publish, report));
  if (!all.some(({ isControlPlane }) => isControlPlane)) report.errors.add('must have at least one control-plane node');
  const nodes = nodesForPods(all, report);
  if (nodes.length > maxDockerNodes)
    report.errors.add(`nodes: Too many: ${nodes.length}: at most ${maxDockerNodes} can run pods`);
  if (report.errors.size > 0) throw new Error([...report.errors].join('\n'));
  return {
    nodes: nodes.map(({ labels }) => (Object.keys(labels).length > 0 ? { labels } : {})),
    publish,
    mounts: nodes.flatMap(({ mounts }, i) => mounts.map((mount) => ({ ...mount, node: nodeNameAt(i) }))),
    notes: [...report.notes],
  };
}

function nodesForPods(all: ReadNode[], report: Report): ReadNode[] {
  const runsPods = ({ isControlPlane, isUntainted }: ReadNode) => !isControlPlane || isUntainted;
  const nodes = all.filter(runsPods);
  const [first] = nodes;
  if (!first) return all;
  for (const { path, labels, mounts } of all.filter((node) => !runsPods(node))) {
    const heir =
      Object.keys(labels).length + mounts.length > 0 ? `, and ${nodeNameAt(0)} gets its labels and mounts` : '';
    report.notes.add(`${path} is left out, because the control plane needs no node${heir}`);
    for (const [key, value] of Object.entries(labels)) {
      if (!Object.hasOwn(first.labels, key)) first.labels[key] = value;
      if (first.labels[key] !== value) report.ignore(`${path}: the label ${key}`, `${nodeNameAt(0)} has another value`);
    }
    for (const mount of mounts) {
      const other = first.mounts.find(({ target }) => target === mount.target);
      if (!other) first.mounts.push(mount);
      else if (other.source !== mount.source)
        report.ignore(`${path}: the mount at ${mount.target}`, `${nodeNameAt(0)} has another there`);
    }
  }
  return nodes;
}

function readNode(
  cluster: KindCluster,
  node: KindNode,
  path: string,
  publish: Record<number, number>,
  report: Report,
): ReadNode {
  const isControlPlane = node.role === 'control-plane';
  if (!isControlPlane && node.role !== 'worker') report.errors.add(`${path}: "${node.role}" is not a valid node role`);
  if (node.image) report.ignore("a node's image", `the nodes run Kubernetes ${kubeletVersion}`);
  const registration: Registration = { labels: { ...node.labels } };
  const isFirst = node === cluster.nodes.find(({ role }) => role === 'control-plane');
  const registersWith = isFirst ? 'InitConfiguration' : 'JoinConfiguration';
  readKubeadmPatches(cluster, '', registersWith, registration, report);
  readKubeadmPatches(node, `${path}.`, registersWith, registration, report);
  for (const [key, value] of Object.entries(registration.labels)) {
    const [problem] = [...isQualifiedName(key), ...isValidLabelValue(value)];
    if (problem) report.errors.add(`${path}: invalid label ${JSON.stringify(`${key}=${value}`)}: ${problem}`);
  }
  for (const [i, mapping] of node.extraPortMappings.entries())
    readPortMapping(mapping, `${path}.extraPortMappings[${i}]`, publish, report);
  const mounts = node.extraMounts.flatMap((mount, i) => readMount(mount, `${path}.extraMounts[${i}]`, report) ?? []);
  for (const [target, { length }] of Map.groupBy(mounts, ({ target }) => target))
    if (length > 1) report.errors.add(`${path}.extraMounts: Duplicate mount point: ${target}`);
  return { ...registration, path, isControlPlane, mounts };
}

type PortMapping = KindNode['extraPortMappings'][number];

/** kind's errors. */
function portMappingProblem({ containerPort, hostPort, listenAddress, protocol }: PortMapping): string | undefined {
  if (containerPort < 1 || containerPort > maxPort)
    return `invalid containerPort: invalid port number: ${containerPort}`;
  if (hostPort < -1 || hostPort > maxPort) return `invalid hostPort: invalid port number: ${hostPort}`;
  if (!/^(?:TCP|UDP|SCTP|)$/i.test(protocol)) return `Unknown PortMappingProtocol: "${protocol.toUpperCase()}"`;
  return listenAddress && !isIP(listenAddress) ? `invalid listen address: ${listenAddress}` : undefined;
}

function readPortMapping(mapping: PortMapping, path: string, publish: Record<number, number>, report: Report): void {
  const { containerPort, hostPort, listenAddress, protocol } = mapping;
  if (listenAddress && listenAddress !== loopback)
    report.ignore(`listenAddress ${listenAddress}`, `ports are published only on ${loopback}, for this computer`);
  const problem = portMappingProblem(mapping);
  const sharesOnePort = ([cluster, local]: [string, number]) =>
    (Number(cluster) === containerPort) !== (local === hostPort);
  const conflict = Object.entries(publish).find(sharesOnePort);
  if (problem) report.errors.add(`${path}: ${problem}`);
  else if (protocol.toUpperCase() === 'SCTP') report.refuse(`${path}.protocol`, 'only TCP and UDP ports are published');
  else if (containerPort === apiServerPort) report.ignore(path, "the kubeconfig has the API server's port");
  else if (hostPort < 1) report.ignore(path, `instead of a random port, the local port is ${containerPort} too`);
  else if (conflict)
    report.refuse(
      path,
      `hostPort ${conflict[1]} already leads to ${conflict[0]}, and one mapping applies to all nodes, addresses and protocols`,
    );
  else publish[containerPort] = hostPort;
}

function readMount(mount: KindNode['extraMounts'][number], path: string, report: Report): NodeMount | undefined {
  const { hostPath, containerPath, readOnly, propagation, selinuxRelabel } = mount;
  const problem = nodePathProblem(containerPath);
  if (problem) report.errors.add(`${path}.containerPath: Invalid value: "${containerPath}": ${problem}`);
  if (!hostPath) report.errors.add(`${path}.hostPath: Required value`);
  const target = posix.resolve('/', containerPath);
  const [, reason] = kindNodePaths.find(([directory]) => isWithin(target, directory)) ?? [];
  if (reason) {
    report.ignore(path, reason);
    return undefined;
  }
  if (propagation === 'Bidirectional')
    report.refuse(`${path}.propagation`, "a pod's mounts would not reach your computer");
  else if (propagation === 'HostToContainer')
    report.ignore(`${path}.propagation`, 'file systems that you mount later do not appear on the node');
  else if (propagation && propagation !== 'None')
    report.errors.add(`${path}: Unknown MountPropagation: "${propagation}"`);
  if (selinuxRelabel) report.ignore(`${path}.selinuxRelabel`, 'your files keep their labels');
  return { source: hostPath, target, readOnly };
}

function reportClusterFields(cluster: KindCluster, report: Report): void {
  const isSet = (value: object) => Object.keys(value).length > 0;
  if (cluster.name) report.ignore('name', 'there is one cluster, whose context is drydock-up');
  for (const field of ['featureGates', 'runtimeConfig'] as const)
    if (isSet(cluster[field]))
      report.ignore(field, `the features and APIs are fixed, and follow Kubernetes ${kubeletVersion}`);
  for (const field of ['containerdConfigPatches', 'containerdConfigPatchesJSON6902'] as const)
    if (isSet(cluster[field])) report.ignore(field, `the nodes have no containerd, and ${usesOwnEngine}`);

  const { networking } = cluster;
  const { ipFamily, kubeProxyMode, apiServerAddress } = networking;
  if (ipFamily === 'ipv6' || ipFamily === 'dual') report.refuse('networking.ipFamily', 'the nodes have only IPv4');
  else if (ipFamily && ipFamily !== 'ipv4') report.errors.add(`invalid ipFamily: ${ipFamily}`);
  if (kubeProxyMode === 'none') report.refuse('networking.kubeProxyMode', 'kube-proxy cannot be replaced');
  else if (kubeProxyMode === 'iptables' || kubeProxyMode === 'ipvs')
    report.ignore('networking.kubeProxyMode', 'kube-proxy uses nftables');
  else if (kubeProxyMode && kubeProxyMode !== 'nftables') report.errors.add(`invalid kubeProxyMode: ${kubeProxyMode}`);
  if (networking.disableDefaultCNI)
    report.ignore(
      'networking.disableDefaultCNI',
      'the built-in pod network stays, and enforces NetworkPolicies. Do not install another',
    );
  for (const field of ['podSubnet', 'serviceSubnet'] as const) {
    const actual = defaultClusterConfig.networking[field];
    if (networking[field] && networking[field] !== actual) report.ignore(`networking.${field}`, `it is ${actual}`);
  }
  if (apiServerAddress && apiServerAddress !== loopback)
    report.ignore('networking.apiServerAddress', `the API server listens only on ${loopback}`);
  if (networking.apiServerPort) report.ignore('networking.apiServerPort', "the kubeconfig has the API server's port");
  if (isSet(networking.dnsSearch)) report.ignore('networking.dnsSearch', "set a pod's dnsConfig instead");
}
