// Checks the options of `startCluster`, and translates them into those of a headless cluster.

import type { ClusterOptions } from '../../../../types/cluster.d.ts';
import { findAddon } from '../../../addons/registry.ts';
import type { NodeConfig } from '../../../cluster/config/config.ts';
import { type Fields, object, oneOf, show, whole } from '../../../cluster/config/fields.ts';
import { checkNodeNames, readHollowFields } from '../../../cluster/config/parse-hollow-node.ts';
import { isQualifiedName, isValidLabelValue } from '../../../kubernetes/api/names.ts';
import { quantityMilliValue, tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import { isReservedLabel } from '../../../kubernetes/apiserver/admission/plugins/node-restriction.ts';
import { checkControllersForAddons, readControllerList } from '../../../kubernetes/controllers/controller-list.ts';
import type { Manifest } from '../headless/manifests.ts';
import type { ServeOptions } from '../headless/options.ts';
import { headlessConfig } from '../headless/plan.ts';
import { maxNodes } from '../headless/pod-cidr.ts';

export interface Settings {
  time: 'real' | 'virtual';
  startTime: number | undefined;
  manifests: readonly Manifest[];
  headless: ServeOptions & { addons: string[] };
}

const known: (keyof ClusterOptions)[] = ['time', 'nodes', 'addons', 'manifests', 'controllers', 'seed', 'startTime'];
const defaultNodes = 2;
const defaultCapacity = { cpu: 4, memory: '8Gi', pods: 110 };

export function list<T>(
  value: unknown,
  path: string,
  of: string,
  isValid: (item: unknown) => boolean,
  errors: string[],
): T[] {
  if (Array.isArray(value) && value.every(isValid)) return value;
  errors.push(`${path}: Invalid value: ${show(value)}: must be a list of ${of}`);
  return [];
}

export function checkKnown(given: Fields, names: readonly string[], errors: string[]): void {
  for (const key of Object.keys(given))
    if (!names.includes(key)) errors.push(`unknown option "${key}": use ${names.join(', ')}`);
}

export const isString = (value: unknown) => typeof value === 'string';
export const isManifest = (value: unknown) => (isString(value) || typeof value === 'object') && Boolean(value);

function readCapacity(value: unknown, path: string, errors: string[]): NodeConfig['capacity'] {
  const given = object(value, path, Object.keys(defaultCapacity), errors);
  const amount = (key: keyof typeof defaultCapacity) => {
    const quantity = tryParseQuantity(String(given[key] ?? defaultCapacity[key]));
    if (!quantity)
      errors.push(`${path}.${key}: Invalid value: ${show(given[key])}: must be a quantity, such as 2 or 4Gi`);
    return quantity ? quantityMilliValue(quantity) / 1000 : 0;
  };
  return { cpu: amount('cpu'), memoryBytes: Math.ceil(amount('memory')), pods: amount('pods') };
}

function readLabels(value: unknown, path: string, errors: string[]): Record<string, string> {
  const labels = object(value, path, undefined, errors);
  for (const [key, label] of Object.entries(labels)) {
    const problems = [...isQualifiedName(key), ...(isString(label) ? isValidLabelValue(label) : ['must be a string'])];
    if (isReservedLabel(key)) problems.push('a kubelet may not set it: use kubectl label');
    if (problems.length > 0) errors.push(`${path}: Invalid value: ${show(key)}: ${problems.join('; ')}`);
  }
  return { ...labels } as Record<string, string>;
}

function readNode(value: unknown, path: string, errors: string[]): NodeConfig {
  const { name, labels, capacity } = object(value, path, ['name', 'labels', 'capacity'], errors);
  const node: NodeConfig = { role: 'worker', runtime: 'hollow' };
  if (labels !== undefined) node.labels = readLabels(labels, `${path}.labels`, errors);
  const amounts = capacity === undefined ? undefined : readCapacity(capacity, `${path}.capacity`, errors);
  readHollowFields({ name, capacity: amounts }, node, path, errors);
  return node;
}

function readStartTime(value: unknown, time: Settings['time'], errors: string[]): number | undefined {
  if (value === undefined) return undefined;
  const milliseconds = value instanceof Date ? value.getTime() : value;
  if (time !== 'virtual') errors.push("startTime: Forbidden: may only be set with time: 'virtual'");
  const lastFourDigitYear = Date.UTC(9999, 0);
  return whole(milliseconds, 'startTime', 0, lastFourDigitYear, errors);
}

/** Throws an error that names each invalid option. */
export function readOptions(options: unknown): Settings {
  const errors: string[] = [];
  const given = object(options, 'options', undefined, errors);
  checkKnown(given, known, errors);
  const { nodes = defaultNodes, addons = [], manifests = [], controllers, seed } = given;
  const time = oneOf(given['time'] ?? 'real', 'time', ['real', 'virtual'], errors);
  const listed = Array.isArray(nodes) ? nodes.map((node, i) => readNode(node, `nodes[${i}]`, errors)) : undefined;
  const controllerList =
    controllers === undefined ? ['*'] : list<string>(controllers, 'controllers', 'names', isString, errors);
  const settings: Settings = {
    time,
    startTime: readStartTime(given['startTime'], time, errors),
    manifests: list(manifests, 'manifests', 'paths or objects', isManifest, errors),
    headless: {
      port: 0,
      bindAddress: '127.0.0.1',
      kubeconfigOut: undefined,
      tokenAuthFile: undefined,
      etcdServers: [],
      dataDir: undefined,
      authorizationMode: 'RBAC',
      controllers: true,
      // There is no other candidate, and a user's own controller manager may take the Lease.
      leaderElect: false,
      trace: true,
      hollowNodes: whole(listed?.length ?? nodes, 'nodes', 0, maxNodes, errors),
      hollowNodeSettings: listed,
      addons: list<string>(addons, 'addons', 'names', isString, errors).map((name) => findAddon(name).name),
      enabledControllers: readControllerList(controllerList),
      seed: seed === undefined ? undefined : whole(seed, 'seed', 0, 2 ** 32 - 1, errors),
    },
  };
  const { headless } = settings;
  checkNodeNames(headlessConfig(headless), errors);
  if (headless.addons.length > 0 && headless.hollowNodes === 0)
    errors.push('addons: Forbidden: their pods need a node');
  if (errors.length > 0) throw new Error(errors.join('\n'));
  if (headless.addons.length > 0) checkControllersForAddons(headless.enabledControllers);
  return settings;
}
