// Installation settings: the part of IstioOperator's spec that has an effect here, and `--set` flags for it.

import { messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { ResourceRequirements, ServiceSpec } from '../../../kubernetes/api/generated/types.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import { defaultMeshConfig, parseMeshConfig } from '../api/index.ts';
import { captureOptions, checkCaptureOption } from '../init/options.ts';
import { isProxySetting } from '../inject/annotations.ts';
import { defaultInjectorValues } from '../inject/values.ts';
import { profiles } from '../release/names.ts';

/** An entry of `components.ingressGateways` or `components.egressGateways`. */
export interface GatewayValues {
  role: 'ingress' | 'egress';
  name: string;
  label?: Record<string, string>;
  k8s?: { replicaCount?: number; resources?: ResourceRequirements; service?: ServiceSpec };
}

const gatewayFields =
  /^components\.(in|e)gressGateways\.\d+\.(name|enabled|label|k8s\.(replicaCount|resources|service))(\.|$)/;

export const defaultGateways = (profile: InstallValues['profile']): GatewayValues[] =>
  profile === 'minimal' ? [] : [{ role: 'ingress', name: 'istio-ingressgateway' }];

/** Stored in the cluster, with the add-on's state. */
export interface InstallValues {
  /** Default: demo. */
  profile?: (typeof profiles)[number];
  /** Default: the profile's. */
  gateways?: GatewayValues[];
  /** Merge patches of the profile's MeshConfig and of `defaultInjectorValues`. */
  meshConfig?: object;
  injector?: object;
  /** From a link: the whole MeshConfig as YAML, in place of the profile's and `meshConfig`. */
  editedMesh?: string;
}

type Tree = Record<string, unknown>;
type Path = readonly string[];

const operatorFields = [
  'profile',
  'meshConfig',
  'values',
  'components',
  'hub',
  'tag',
  'namespace',
  'revision',
  'compatibilityVersion',
  'installPackagePath',
  'unvalidatedValues',
];

const listIndex = /^\[\d+\]$/;
const assignment = /^(?<path>[^=]+)=(?<text>.*)$/s;
const jsonLiteral = /^(true|false|null|-?(0|[1-9]\d*)(\.\d+)?)$/;
/** A dot, or the position before an index. */
const pathSeparator = /\.|(?=\[)/;

function get(tree: unknown, path: Path): unknown {
  let node = tree;
  for (const key of path) {
    if (!node || !Object.hasOwn(node, key)) return undefined;
    node = (node as Tree)[key];
  }
  return node;
}

/** A copy with the value at the path, where "[0]" is an index. */
function set(tree: unknown, [key, ...rest]: Path, value: unknown): unknown {
  if (key === undefined) return value;
  if (!listIndex.test(key)) {
    const fields = isObject(tree) ? tree : {};
    return { ...fields, [key]: set(get(tree, [key]), rest, value) };
  }
  const list = Array.isArray(tree) ? tree : [];
  const index = Number(key.slice(1, -1));
  if (index > list.length) throw new Error(`index ${index} is out of range: the list has ${list.length} items`);
  return list.toSpliced(index, 1, set(list[index], rest, value));
}

const leaves = (tree: unknown, path: Path = []): Path[] =>
  typeof tree === 'object'
    ? Object.entries(tree ?? {}).flatMap(([key, child]) => leaves(child, [...path, key]))
    : [path];

function applyFlag(spec: unknown, flag: string): unknown {
  const { path, text = '' } = assignment.exec(flag)?.groups ?? {};
  if (!path) throw new Error(`set flag ${flag} has incorrect format, must be path=value`);
  const value = jsonLiteral.test(text) ? JSON.parse(text) : text.replaceAll('\\,', ',');
  const keys = path.replace(/^spec\./, '').split(pathSeparator);
  return set(spec, keys, value);
}

function isMeshField([field = '', child = '', leaf]: Path): boolean {
  if (field === 'defaultConfig') return isProxySetting(child, leaf) || (child === 'tracing' && leaf === 'sampling');
  if (field === 'meshMTLS' && child === 'minProtocolVersion') return true;
  return Object.hasOwn(defaultMeshConfig, field) || ['defaultHttpRetryPolicy', 'pathNormalization'].includes(field);
}

/** Checks a value of the injector, and converts it to the type of its default. */
function injectorValue(path: Path, value: unknown): unknown {
  try {
    if (typeof get(defaultInjectorValues, path) === 'boolean') {
      if (typeof value !== 'boolean') throw new Error('expected true or false');
      return value;
    }
    const option = captureOptions.find((each) => path.includes(each));
    if (option) checkCaptureOption(option, `${value}`);
    if (path.includes('resources') && !tryParseQuantity(`${value}`)) throw new Error('expected a quantity');
    return `${value}`;
  } catch (error) {
    throw new Error(`values.${path.join('.')}: ${messageOf(error)}`);
  }
}

/** Entries replace the profile's gateways of the same name. */
function gatewaysOf(spec: Tree, profile: InstallValues['profile']): GatewayValues[] {
  const gateways = new Map(defaultGateways(profile).map((gateway) => [gateway.name, gateway]));
  for (const role of ['ingress', 'egress'] as const) {
    const entries = get(spec, ['components', `${role}Gateways`]) ?? [];
    if (!Array.isArray(entries) || !entries.every(isObject)) {
      throw new Error(`components.${role}Gateways: expected a list of objects`);
    }
    for (const entry of entries) {
      const { name = `istio-${role}gateway`, label, k8s } = entry as Partial<GatewayValues>;
      if (entry.enabled === false) gateways.delete(name);
      else gateways.set(name, { role, name, label, k8s });
    }
  }
  return [...gateways.values()];
}

interface InstallOptions {
  sets?: readonly string[];
  operators?: readonly object[];
}

/** Later files override earlier ones, and flags override files. */
export function mergeSpec({ sets = [], operators = [] }: InstallOptions): Tree {
  const files = operators.reduce<unknown>((all, operator) => applyMergePatch(all, get(operator, ['spec']) ?? {}), {});
  return sets.reduce(applyFlag, files) as Tree;
}

/** Throws if a setting is invalid. */
export function parseInstallOptions(options: InstallOptions): {
  values: Required<Omit<InstallValues, 'editedMesh'>>;
  warnings: string[];
} {
  const spec = mergeSpec(options);
  const unknown = Object.keys(spec).find((field) => !operatorFields.includes(field));
  if (unknown !== undefined) throw new Error(`unknown field ${JSON.stringify(unknown)} in the IstioOperator's spec`);
  const profile = profiles.find((name) => name === (spec.profile || 'default'));
  if (!profile) {
    throw new Error(
      `profile ${JSON.stringify(spec.profile)} is not available in this cluster: choose from ${profiles.join(', ')}`,
    );
  }

  let meshConfig = applyMergePatch(get(spec, ['values', 'meshConfig']) ?? {}, spec.meshConfig ?? {});
  let injector: unknown = {};
  const warnings: string[] = [];
  for (const path of leaves(spec)) {
    const name = path.join('.');
    const value = get(spec, path);
    const innerPath = path.slice(1);
    const defaultType = typeof get(defaultInjectorValues, innerPath);
    const isInjectorValue = path[0] === 'values' && ['string', 'boolean'].includes(defaultType);
    if (name === 'values.pilot.traceSampling') {
      meshConfig = set(meshConfig, ['defaultConfig', 'tracing', 'sampling'], value);
    } else if (isInjectorValue) {
      injector = set(injector, innerPath, injectorValue(innerPath, value));
    } else if (!isSatisfied(spec, path)) {
      const withIndexes = name.replace(/\.(\d+)\b/g, '[$1]');
      warnings.push(`${withIndexes} has no effect in this cluster`);
    }
  }
  parseMeshConfig(JSON.stringify(meshConfig));
  return {
    values: {
      profile,
      gateways: gatewaysOf(spec, profile),
      meshConfig: meshConfig as object,
      injector: injector as object,
    },
    warnings,
  };
}

/**
 * Whether a setting is the profile, a supported field of MeshConfig or a gateway, or disables what we never install.
 */
function isSatisfied(spec: Tree, path: Path): boolean {
  const name = path.join('.');
  if (name.endsWith('meshConfig.pathNormalization.normalization')) return get(spec, path) !== 'NONE';
  if (/^(values\.)?meshConfig\./.test(name)) return isMeshField(path.slice(path.indexOf('meshConfig') + 1));
  if (/^components\.(cni|ztunnel)\./.test(name)) return get(spec, path.with(-1, 'enabled')) === false;
  if (name.endsWith('.autoscaleEnabled')) return get(spec, path) === false;
  if (name === 'values.profile') return get(spec, path) === spec.profile;
  return name === 'profile' || name === 'installPackagePath' || gatewayFields.test(name);
}
