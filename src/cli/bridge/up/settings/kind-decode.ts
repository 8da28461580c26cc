// Decodes kind's configuration file as strictly as kind does, with its errors. Upstream: pkg/apis/config/v1alpha4.

import { type Document, isAlias, isMap, isScalar, isSeq, type Node } from 'yaml';
import { parseAllDocuments } from '../../../../kubernetes/api/serializer/yaml-parser.ts';

const apiVersion = 'kind.x-k8s.io/v1alpha4';

interface Source {
  document: Document;
  lineAt(offset: number): number;
  errors: string[];
}

/** Decodes a Go type. A missing or null node gives its zero value. */
interface GoType<T> {
  name: string;
  decode(node: unknown, source: Source): T;
}

type ValueOf<Type> = Type extends GoType<infer T> ? T : never;

const yamlTags: Readonly<Record<string, string>> = { string: 'str', number: 'int', boolean: 'bool' };
const lineOf = (node: unknown, { lineAt }: Source) => lineAt((node as Node).range?.[0] ?? 0);
const resolved = (node: unknown, { document }: Source) => (isAlias(node) ? node.resolve(document) : node);

/** `convert` returns undefined for a node of another type. */
function goType<T>(
  name: string,
  zero: (source: Source) => T,
  convert: (node: unknown, source: Source) => T | undefined,
): GoType<T> {
  return {
    name,
    decode(given, source) {
      const node = resolved(given, source);
      if (!node || (isScalar(node) && node.value === null)) return zero(source);
      const value = convert(node, source);
      if (value !== undefined) return value;
      const collection = isSeq(node) ? 'seq' : 'map';
      const found = isScalar(node) ? `${yamlTags[typeof node.value]} \`${node.source}\`` : collection;
      source.errors.push(`line ${lineOf(node, source)}: cannot unmarshal !!${found} into ${name}`);
      return zero(source);
    },
  };
}

/** Any scalar is a string, as `true` in `ingress-ready: true`. */
const string = goType(
  'string',
  () => '',
  (node) => (isScalar(node) ? (node.source ?? '') : undefined),
);

const int32 = goType(
  'int32',
  () => 0,
  (node) => (isScalar(node) && Number.isInteger(node.value) ? Number(node.value) : undefined),
);

const bool = goType(
  'bool',
  () => false,
  (node) => {
    if (!isScalar(node)) return undefined;
    if (typeof node.value === 'boolean') return node.value;
    if (/^(?:y|yes|on)$/i.test(String(node.value))) return true;
    return /^(?:n|no|off)$/i.test(String(node.value)) ? false : undefined;
  },
);

const slice = <T>(item: GoType<T>) =>
  goType<T[]>(
    `[]${item.name}`,
    () => [],
    (node, source) => (isSeq(node) ? node.items.map((each) => item.decode(each, source)) : undefined),
  );

/** The pairs of a mapping by their keys, including those that `<<` merges into it. */
function pairsOf(node: unknown, source: Source): Map<string, { key: unknown; value: unknown }> | undefined {
  if (!isMap(node)) return undefined;
  const own = new Map(node.items.map((pair) => [string.decode(pair.key, source), pair]));
  const merge = resolved(own.get('<<')?.value, source);
  own.delete('<<');
  const bases = isSeq(merge) ? merge.items.toReversed() : [merge];
  return new Map([...bases.flatMap((base) => [...(pairsOf(resolved(base, source), source) ?? [])]), ...own]);
}

const map = <T>(item: GoType<T>) =>
  goType<Record<string, T>>(
    `map[string]${item.name}`,
    () => ({}),
    (node, source) => {
      const pairs = pairsOf(node, source);
      return pairs && Object.fromEntries([...pairs].map(([key, { value }]) => [key, item.decode(value, source)]));
    },
  );

function struct<Fields extends Record<string, GoType<unknown>>>(type: string, fields: Fields) {
  const name = `v1alpha4.${type}`;
  const build = (source: Source, pairs?: ReturnType<typeof pairsOf>) =>
    Object.fromEntries(
      Object.entries(fields).map(([key, field]) => [key, field.decode(pairs?.get(key)?.value, source)]),
    ) as { [Key in keyof Fields]: ValueOf<Fields[Key]> };
  return goType(name, build, (node, source) => {
    const pairs = pairsOf(node, source);
    for (const [field, { key }] of pairs ?? [])
      if (!Object.hasOwn(fields, field))
        source.errors.push(`line ${lineOf(key, source)}: field ${field} not found in type ${name}`);
    return pairs && build(source, pairs);
  });
}

const patches = {
  kubeadmConfigPatches: slice(string),
  kubeadmConfigPatchesJSON6902: slice(
    struct('PatchJSON6902', { group: string, version: string, kind: string, patch: string }),
  ),
};

const node = struct('Node', {
  role: string,
  image: string,
  labels: map(string),
  extraMounts: slice(
    struct('Mount', {
      containerPath: string,
      hostPath: string,
      readOnly: bool,
      selinuxRelabel: bool,
      propagation: string,
    }),
  ),
  extraPortMappings: slice(
    struct('PortMapping', { containerPort: int32, hostPort: int32, listenAddress: string, protocol: string }),
  ),
  ...patches,
});

const cluster = struct('Cluster', {
  kind: string,
  apiVersion: string,
  name: string,
  nodes: slice(node),
  networking: struct('Networking', {
    ipFamily: string,
    apiServerPort: int32,
    apiServerAddress: string,
    podSubnet: string,
    serviceSubnet: string,
    disableDefaultCNI: bool,
    kubeProxyMode: string,
    dnsSearch: slice(string),
  }),
  featureGates: map(bool),
  runtimeConfig: map(string),
  ...patches,
  containerdConfigPatches: slice(string),
  containerdConfigPatchesJSON6902: slice(string),
});

export type KindNode = ValueOf<typeof node>;
export type KindCluster = ValueOf<typeof cluster>;

/** Throws if the text is invalid. As in kind, a cluster without nodes has one, and the default role is control-plane. */
export function decodeKindConfig(text: string): KindCluster {
  const lineAt = (offset: number) => text.slice(0, offset).split('\n').length;
  const documents = parseAllDocuments(text);
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) throw new Error(`unable to decode config: yaml: line ${lineAt(error.pos[0])}: ${error.message}`);
  const [document, second] = documents.filter(({ contents }) =>
    isScalar(contents) ? contents.value !== null : contents,
  );
  if (!document) throw new Error('the configuration is empty');
  if (second) throw new Error('expected one YAML document, found several');
  const source: Source = { document, lineAt, errors: [] };
  const config = cluster.decode(document.contents, source);
  if (config.apiVersion !== apiVersion)
    throw new Error(`unknown apiVersion: ${config.apiVersion || '""'}. Expected kind's ${apiVersion}`);
  if (config.kind !== 'Cluster') throw new Error(`unknown kind ${config.kind || '""'} for apiVersion: ${apiVersion}`);
  if (source.errors.length > 0)
    throw new Error(['unable to decode config: yaml: unmarshal errors:', ...new Set(source.errors)].join('\n  '));
  if (config.nodes.length === 0) config.nodes.push(node.decode(undefined, source));
  for (const each of config.nodes) each.role ||= 'control-plane';
  return config;
}
