// Parses a cluster configuration and reports all errors at once, each with its field path.

import { listedAddons, withDependencies } from '../../addons/registry.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { parseYamlValue } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { kubeletVersion } from '../../kubernetes/kubelet/config.ts';
import { proxyModes } from '../../kubernetes/proxy/backend.ts';
import { unknownProgramPolicies } from '../../nodes/hollow/unknown-programs.ts';
import {
  type ClusterConfig,
  defaultClusterConfig,
  limits,
  type NodeConfig,
  previousVersion,
  replicasOfEach,
} from './config.ts';
import { type Fields, object, oneOf, show, whole } from './fields.ts';
import { nodeMemory, readResources } from './node-resources.ts';
import { checkNodeNames, readHollowFields } from './parse-hollow-node.ts';
import { readRacks } from './parse-racks.ts';

const clusterName = /^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$/;
/** With a prefix length of 12 to 24. */
const ipv4Cidr = /^(\d{1,3}\.){3}\d{1,3}\/(1[2-9]|2[0-4])$/;

export type ParsedConfig = { config: ClusterConfig } | { errors: string[] };

/**
 * Parses YAML or JSON text. Fields left out take their defaults; unknown fields are errors, as in strict Kubernetes
 * decoding.
 */
export function parseClusterConfig(text: string): ParsedConfig {
  let value: unknown;
  try {
    value = parseYamlValue(text);
  } catch (error) {
    return { errors: [messageOf(error)] };
  }
  const errors: string[] = [];
  const config = readConfig(value, errors);
  return errors.length > 0 ? { errors } : { config };
}

function readConfig(value: unknown, errors: string[]): ClusterConfig {
  const fields = object(
    value,
    '',
    [
      'kind',
      'apiVersion',
      'name',
      'nodes',
      'racks',
      'controlPlane',
      'kubeadm',
      'networking',
      'imageMap',
      'hollowNodes',
      'addons',
      'addonValues',
      'disabledAddons',
    ],
    errors,
  );
  if (fields['kind'] !== 'Cluster')
    errors.push(`kind: Unsupported value: ${show(fields['kind'])}: supported values: "Cluster"`);
  if (fields['apiVersion'] !== defaultClusterConfig.apiVersion) {
    errors.push(
      `apiVersion: Unsupported value: ${show(fields['apiVersion'])}: supported values: "${defaultClusterConfig.apiVersion}"`,
    );
  }
  const name = fields['name'] ?? defaultClusterConfig.name;
  if (typeof name !== 'string' || !clusterName.test(name)) {
    errors.push(
      `name: Invalid value: ${show(name)}: must be 1 to 32 lower case letters, digits or '-', beginning and ending with a letter or digit`,
    );
  }
  const nodes = readNodes(fields['nodes'], errors);
  const config: ClusterConfig = {
    kind: 'Cluster',
    apiVersion: defaultClusterConfig.apiVersion,
    name: String(name),
    nodes,
    controlPlane: readControlPlane(fields['controlPlane'], errors),
    networking: readNetworking(fields['networking'], fields['racks'] !== undefined, errors),
    ...readKubeadm(fields, nodes, errors),
    ...readImageMap(fields['imageMap'], errors),
    ...readAddons(fields, errors),
    ...readHollowNodes(fields['hollowNodes'], errors),
  };
  if (config.kubeadm?.bare) config.networking.disableDefaultCNI = true;
  const racks = readRacks(fields['racks'], config, errors);
  if (racks) config.racks = racks;
  checkNodeNames(config, errors);
  return config;
}

function readNodes(value: unknown, errors: string[]): NodeConfig[] {
  if (value === undefined) return defaultClusterConfig.nodes;
  if (!Array.isArray(value)) {
    errors.push(`nodes: Invalid value: ${show(value)}: must be a list`);
    return [];
  }
  const nodes = value.map((item, i) => readNode(item, `nodes[${i}]`, errors));
  if (!nodes.some((node) => node.role === 'control-plane'))
    errors.push('nodes: Required value: at least one node with role "control-plane"');
  const workers = nodes.filter((node) => node.role === 'worker');
  if (workers.length > limits.nodes)
    errors.push(`nodes: Too many: ${workers.length}: must have at most ${limits.nodes} workers`);
  const linux = workers.filter((node) => node.runtime !== 'hollow').length;
  if (linux > limits.linuxNodes) {
    errors.push(
      `nodes: Too many: ${linux}: must have at most ${limits.linuxNodes} Linux workers; give the others runtime: hollow`,
    );
  }
  return nodes;
}

function readNode(value: unknown, path: string, errors: string[]): NodeConfig {
  const known = ['role', 'runtime', 'resources', 'memory', 'labels', 'rack', 'name', 'capacity'];
  const fields = object(value, path, known, errors);
  const node: NodeConfig = { role: oneOf(fields['role'], `${path}.role`, ['control-plane', 'worker'], errors) };
  if (fields['runtime'] !== undefined)
    node.runtime = oneOf<'linux' | 'hollow'>(fields['runtime'], `${path}.runtime`, ['linux', 'hollow'], errors);
  if (fields['memory'] !== undefined)
    node.memory = whole(fields['memory'], `${path}.memory`, nodeMemory.least, nodeMemory.most, errors);
  const { memory } = readResources(fields['resources'], `${path}.resources`, errors);
  if (memory && node.memory) errors.push(`${path}.memory: Forbidden: may not be set together with resources.memory`);
  if (memory) node.memory = memory;
  readHollowFields(fields, node, path, errors);
  // Checked by readRacks.
  if (fields['rack'] !== undefined) node.rack = fields['rack'] as string;
  if (fields['labels'] !== undefined)
    node.labels = object(fields['labels'], `${path}.labels`, undefined, errors) as Record<string, string>;
  for (const [key, label] of Object.entries(node.labels ?? {})) {
    if (typeof label !== 'string')
      errors.push(`${path}.labels.${key}: Invalid value: ${show(label)}: must be a string`);
  }
  return node;
}

function readControlPlane(value: unknown, errors: string[]): ClusterConfig['controlPlane'] {
  const defaults = defaultClusterConfig.controlPlane;
  const fields = object(value ?? {}, 'controlPlane', Object.keys(defaults), errors);
  const count = (key: keyof typeof defaults, max: number) =>
    whole(fields[key] ?? defaults[key], `controlPlane.${key}`, 1, max, errors);
  return {
    etcd: count('etcd', limits.etcd),
    apiServers: count('apiServers', limits.replicas),
    controllerManagers: count('controllerManagers', limits.replicas),
    schedulers: count('schedulers', limits.replicas),
  };
}

function readKubeadm(fields: Fields, nodes: NodeConfig[], errors: string[]): Partial<ClusterConfig> {
  if (fields['kubeadm'] === undefined) return {};
  const {
    taint = true,
    bare = false,
    version,
  } = object(fields['kubeadm'], 'kubeadm', ['taint', 'bare', 'version'], errors);
  for (const [key, value] of Object.entries({ taint, bare }))
    if (typeof value !== 'boolean') errors.push(`kubeadm.${key}: Invalid value: ${show(value)}: must be true or false`);
  const kubeadm = {
    taint: taint === true,
    ...(bare === true && { bare }),
    ...(version !== undefined && {
      version: oneOf(version, 'kubeadm.version', [previousVersion, kubeletVersion], errors),
    }),
  };
  const count = nodes.filter(({ role }) => role === 'control-plane').length;
  if (count !== 1 && count !== 3)
    errors.push(`nodes: Invalid value: ${count}: must have 1 or 3 control-plane nodes when kubeadm is set`);
  for (const [key, value] of Object.entries(fields['controlPlane'] ?? {}))
    if (value !== count)
      errors.push(
        `controlPlane.${key}: Invalid value: ${show(value)}: must equal the number of control-plane nodes when kubeadm is set`,
      );
  return { kubeadm, controlPlane: replicasOfEach(count) };
}

function readImageMap(value: unknown, errors: string[]): Pick<ClusterConfig, 'imageMap'> {
  const entries = Object.entries(object(value ?? {}, 'imageMap', undefined, errors));
  if (entries.length > limits.mappedImages)
    errors.push(`imageMap: Too many: ${entries.length}: must have at most ${limits.mappedImages} entries`);
  for (const [key, image] of entries)
    if (typeof image !== 'string' || !/^\S+$/.test(image))
      errors.push(`imageMap[${key}]: Invalid value: ${show(image)}: must be an image name`);
  return entries.length > 0 ? { imageMap: value as Record<string, string> } : {};
}

function readNetworking(value: unknown, hasRacks: boolean, errors: string[]): ClusterConfig['networking'] {
  const defaults = defaultClusterConfig.networking;
  const fields = object(
    value ?? {},
    'networking',
    [...Object.keys(defaults), 'kubeProxyMode', 'disableDefaultCNI'],
    errors,
  );
  const subnet = (key: 'podSubnet' | 'serviceSubnet') => {
    const given = fields[key] ?? defaults[key];
    if (typeof given === 'string' && ipv4Cidr.test(given))
      if (given.split(/[./]/).every((part) => Number(part) <= 255)) return given;
    errors.push(
      `networking.${key}: Invalid value: ${show(given)}: must be an IPv4 network with a prefix of 12 to 24, such as ${defaults[key]}`,
    );
    return defaults[key];
  };
  const { kubeProxyMode: mode, disableDefaultCNI = hasRacks } = fields;
  if (typeof disableDefaultCNI !== 'boolean')
    errors.push(`networking.disableDefaultCNI: Invalid value: ${show(disableDefaultCNI)}: must be true or false`);
  else if (hasRacks && !disableDefaultCNI)
    errors.push('networking.disableDefaultCNI: Invalid value: false: the default network cannot route between racks');
  return {
    podSubnet: subnet('podSubnet'),
    serviceSubnet: subnet('serviceSubnet'),
    ...(mode === undefined ? {} : { kubeProxyMode: oneOf(mode, 'networking.kubeProxyMode', proxyModes, errors) }),
    ...(disableDefaultCNI === true && { disableDefaultCNI }),
  };
}

function readAddons(
  fields: Fields,
  errors: string[],
): Pick<ClusterConfig, 'addons' | 'addonValues' | 'disabledAddons'> {
  const known = listedAddons.map(({ name }) => name) as [string, ...string[]];
  const read = (key: string): string[] => {
    const list = fields[key] ?? [];
    if (Array.isArray(list)) return list.filter((name, i) => oneOf(name, `${key}[${i}]`, known, errors) === name);
    errors.push(`${key}: Invalid value: ${show(list)}: must be a list`);
    return [];
  };
  const addons = read('addons');
  const disabledAddons = read('disabledAddons');
  for (const { name } of withDependencies(addons))
    if (disabledAddons.includes(name)) errors.push(`disabledAddons: Invalid value: "${name}": addons requires it`);
  const values = Object.entries(object(fields['addonValues'] ?? {}, 'addonValues', addons, errors)).map(
    ([name, value]) => [name, object(value, `addonValues.${name}`, undefined, errors)],
  );
  return {
    ...(addons.length > 0 && { addons }),
    ...(values.length > 0 && { addonValues: Object.fromEntries(values) }),
    ...(disabledAddons.length > 0 && { disabledAddons }),
  };
}

function readHollowNodes(value: unknown, errors: string[]): Pick<ClusterConfig, 'hollowNodes'> {
  const policy = object(value ?? {}, 'hollowNodes', ['unknownPrograms'], errors)['unknownPrograms'];
  if (policy === undefined) return {};
  return {
    hollowNodes: { unknownPrograms: oneOf(policy, 'hollowNodes.unknownPrograms', unknownProgramPolicies, errors) },
  };
}
