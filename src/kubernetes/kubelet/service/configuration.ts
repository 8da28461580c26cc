// Loads the KubeletConfiguration from --config, --config-dir and flags, and converts it to the kubelet's options.
// Errors are worded as in upstream's cmd/kubelet/app/server.go.

import { withErrorContext, wrapError } from '../../../base/lib/errors.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { quantityMilliValue, quantityValue, tryParseQuantity } from '../../api/quantity.ts';
import { parseYaml } from '../../api/serializer/yaml-text.ts';
import { type NodeFiles, readTextFile } from '../../cri/node-files.ts';
import type { KubeletOptions, Log } from '../config.ts';
import { defaultConfiguration } from './files.ts';
import { configurationFlags } from './flags.ts';

const startOfRelativePath = /^(?=[^/])/;

const percentage = /^\d+(\.\d+)?%$/;

type Amounts = Record<string, string>;

interface KubeletConfiguration
  extends Pick<
    KubeletOptions,
    | 'clusterDomain'
    | 'configMapAndSecretChangeDetectionStrategy'
    | 'maxPods'
    | 'nodeLeaseDurationSeconds'
    | 'registerWithTaints'
    | 'seccompDefault'
    | 'staticPodPath'
  > {
  authentication?: { x509?: { clientCAFile?: string } };
  clusterDNS?: string[];
  containerRuntimeEndpoint?: string;
  evictionHard?: Amounts;
  kubeReserved?: Amounts;
  nodeStatusReportFrequency?: string;
  syncFrequency?: string;
  systemReserved?: Amounts;
}

const isString = (value: unknown) => typeof value === 'string';
const goTypes = {
  string: isString,
  bool: (value: unknown) => typeof value === 'boolean',
  int32: Number.isInteger,
  '[]string': (value: unknown) => Array.isArray(value) && value.every(isString),
  '[]v1.Taint': (value: unknown) => Array.isArray(value) && value.every(isObject),
};

/** The fields that take effect. */
const fieldTypes = new Map<string, keyof typeof goTypes>([
  ['authentication.x509.clientCAFile', 'string'],
  ['clusterDNS', '[]string'],
  ['clusterDomain', 'string'],
  ['configMapAndSecretChangeDetectionStrategy', 'string'],
  ['containerRuntimeEndpoint', 'string'],
  ['evictionHard.memory.available', 'string'],
  ['kubeReserved.cpu', 'string'],
  ['kubeReserved.memory', 'string'],
  ['maxPods', 'int32'],
  ['nodeLeaseDurationSeconds', 'int32'],
  ['nodeStatusReportFrequency', 'string'],
  ['registerWithTaints', '[]v1.Taint'],
  ['seccompDefault', 'bool'],
  ['staticPodPath', 'string'],
  ['syncFrequency', 'string'],
  ['systemReserved.cpu', 'string'],
  ['systemReserved.memory', 'string'],
]);

/** The fields that are set, by dotted path. */
export function leavesOf(value: unknown, path = ''): [string, unknown][] {
  if (!isObject(value) || fieldTypes.has(path)) return value === null ? [] : [[path, value]];
  return Object.entries(value).flatMap(([key, child]) => leavesOf(child, path ? `${path}.${key}` : key));
}

export function decodeConfiguration(text: string): object {
  const value = parseYaml(text)[0]?.value;
  if (!isObject(value) || !value['kind']) throw new Error("Object 'Kind' is missing");
  const { kind, apiVersion } = value;
  if (!apiVersion) throw new Error("Object 'apiVersion' is missing");
  if (kind !== 'KubeletConfiguration' || apiVersion !== 'kubelet.config.k8s.io/v1beta1')
    throw new Error(`no kind "${kind}" is registered for version "${apiVersion}"`);
  for (const [path, leaf] of leavesOf(value)) {
    const type = fieldTypes.get(path);
    if (!type || goTypes[type](leaf)) continue;
    const found = Array.isArray(leaf) ? 'array' : (typeof leaf).replace('boolean', 'bool');
    throw new Error(
      `json: cannot unmarshal ${found} into Go struct field KubeletConfiguration.${path} of type ${type}`,
    );
  }
  return value;
}

export const decodeDefaults = (): object => decodeConfiguration(defaultConfiguration);

export function ineffectiveFields(configuration: object): string[] {
  const defaults = new Map(leavesOf(decodeDefaults()));
  return leavesOf(configuration).flatMap(([field, value]) =>
    fieldTypes.has(field) || defaults.get(field) === value ? [] : [field],
  );
}

async function loadFile(files: NodeFiles, path: string): Promise<object> {
  const text = await readTextFile(files, path).catch(
    wrapError(`failed to load Kubelet config file ${path}, error failed to read kubelet config file "${path}", error`),
  );
  if (text === '') throw new Error(`kubelet config file "${path}" was empty`);
  return withErrorContext(`failed to load Kubelet config file ${path}, error failed to decode`, () =>
    decodeConfiguration(text),
  );
}

export async function loadConfiguration(
  files: NodeFiles,
  flags: ReadonlyMap<string, string>,
  log: Log,
): Promise<KubeletConfiguration> {
  const directory = flags.get('config-dir');
  const dropIns = (directory ? await files.list(directory) : []).filter(({ path }) => path.endsWith('.conf'));
  const layers: object[] = [];
  for (const path of [flags.get('config'), ...dropIns.map((file) => file.path)])
    if (path)
      layers.push(
        await loadFile(files, path).catch(wrapError(`failed to load kubelet config file, path: ${path}, error`)),
      );
  for (const [name, value] of flags) layers.push(configurationFlags[name]?.(value) ?? {});
  const configuration = layers.reduce((merged, layer) => applyMergePatch(merged, layer) as object, {});
  for (const field of ineffectiveFields(configuration))
    log('W', 'server.go', 'Configuration field is unknown or has no effect in Drydock', { field });
  return configuration;
}

const invalid = (problem: string) =>
  new Error(`failed to validate kubelet configuration, error: invalid configuration: ${problem}`);

/** Zero selects the default. Periods under a second would overload the page. */
function period(text = '0s'): number | undefined {
  const milliseconds = parseDuration(text);
  if (milliseconds === undefined) throw invalid(`time: invalid duration "${text}"`);
  return milliseconds === 0 ? undefined : Math.max(1000, milliseconds);
}

function quantity(resource: string, text = '0'): string {
  if (tryParseQuantity(text) && !text.startsWith('-')) return text;
  throw new Error(`failed to run Kubelet: failed to parse quantity "${text}" for "${resource}" resource`);
}

/** Options that the configuration leaves at their defaults are omitted. */
export function optionsOf(
  configuration: KubeletConfiguration,
  capacity: { cpu: number; memoryBytes: number },
): Partial<KubeletOptions> {
  const { maxPods = 0, nodeLeaseDurationSeconds = 0, kubeReserved, systemReserved, staticPodPath = '' } = configuration;
  const { configMapAndSecretChangeDetectionStrategy: strategy } = configuration;
  if (maxPods < 0) throw invalid(`maxPods (--max-pods) ${maxPods} must not be a negative number`);
  if (nodeLeaseDurationSeconds < 0) throw invalid('nodeLeaseDurationSeconds must be greater than 0');
  if (strategy && !/^(Get|Cache|Watch)$/.test(strategy))
    throw new Error(`failed to run Kubelet: unknown configmap and secret manager mode: ${strategy}`);
  const reserved = (resource: string, parse: (text: string) => number) =>
    parse(quantity(resource, kubeReserved?.[resource])) + parse(quantity(resource, systemReserved?.[resource]));
  const bytesOf = (text: string) =>
    percentage.test(text)
      ? (capacity.memoryBytes * Number.parseFloat(text)) / 100
      : quantityValue(quantity('memory', text));
  const threshold = configuration.evictionHard?.['memory.available'];
  const evictionHardMemoryBytes = threshold ? bytesOf(threshold) : undefined;
  const cpu = reserved('cpu', quantityMilliValue) / 1000;
  const memoryBytes = reserved('memory', quantityValue) + (evictionHardMemoryBytes ?? 0);
  for (const [resource, amount, total] of [
    ['cpu', cpu, capacity.cpu],
    ['memory', memoryBytes, capacity.memoryBytes],
  ] as const)
    if (amount > total)
      throw new Error(
        `invalid Node Allocatable configuration. Resource "${resource}" has a reservation of ${amount} but capacity of ${total}. Expected capacity >= reservation.`,
      );
  const options: Partial<KubeletOptions> = {
    configz: configuration,
    clusterDns: configuration.clusterDNS ?? [],
    clusterDomain: configuration.clusterDomain,
    // The Cache strategy is treated as Get.
    configMapAndSecretChangeDetectionStrategy: strategy && (strategy === 'Watch' ? 'Watch' : 'Get'),
    evictionHardMemoryBytes,
    maxPods: maxPods || undefined,
    nodeLeaseDurationSeconds: nodeLeaseDurationSeconds || undefined,
    nodeStatusReportFrequencyMs: period(configuration.nodeStatusReportFrequency),
    registerWithTaints: configuration.registerWithTaints,
    seccompDefault: configuration.seccompDefault,
    staticPodPath: staticPodPath.replace(startOfRelativePath, '/var/lib/kubelet/').replace(/\/+$/, ''),
    syncFrequencyMs: period(configuration.syncFrequency),
    systemReserved: { cpu, memoryBytes },
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}
