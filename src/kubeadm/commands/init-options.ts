// The settings of `kubeadm init`: its flags or its --config file, with defaults, validated as upstream does.

import type { Taint } from '../../api/generated/types.ts';
import { isDns1123Subdomain, isWildcardDns1123Subdomain } from '../../api/names.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { parseDuration } from '../../api/time.ts';
import { isIpv6Address, parseCidrBlock, parseIp } from '../../api/util/ip.ts';
import { bool, duration, type FlagSpec, type Flags, int, strings, text } from '../../command/flags.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { versionOf } from '../../kubectl/commands/version.ts';
import { decodeDefaults } from '../../kubelet/service/configuration.ts';
import { joinErrors } from '../../lib/errors.ts';
import { addressText, subnetOf } from '../../network/subnet.ts';
import { proxyModes } from '../../proxy/backend.ts';
import {
  baseConfiguration,
  type ClusterConfiguration,
  type ComponentOverrides,
  defaultConfiguration,
  kubeadmApiVersion,
} from '../files/configuration.ts';
import type { KubeadmIo } from '../io.ts';
import { type Documents, decodeDocuments, readConfigFile, warner } from './config.ts';
import { parseToken } from './discovery.ts';
import { criSocketFlag } from './host.ts';
import { ignoreErrorsFlag } from './preflight.ts';
import { checkControlPlaneVersion, checkReleased, resolveVersion } from './version-policy.ts';

export interface InitConfiguration {
  bootstrapTokens: { token?: string; description?: string; ttl?: string; usages?: string[]; groups?: string[] }[];
  certificateKey?: string;
  dryRun?: boolean;
  localAPIEndpoint?: { advertiseAddress?: string };
  nodeRegistration?: {
    criSocket?: string;
    ignorePreflightErrors?: string[];
    kubeletExtraArgs?: ComponentOverrides['extraArgs'];
    name?: string;
    taints?: Taint[];
  };
  skipPhases?: string[];
}

export const configFlag = text('config', 'A kubeadm configuration file');
export const versionFlag = text('kubernetes-version', 'The version of the control plane', { default: 'stable-1' });

/** Flags by the field that they set. */
const clusterFlags = {
  'apiServer.certSANs': strings('apiserver-cert-extra-sans', "Further names for the API server's certificate"),
  certificatesDir: text('cert-dir', 'The directory of the certificates (no effect)'),
  controlPlaneEndpoint: text('control-plane-endpoint', 'A stable address for all API servers, such as 172.18.0.1:6443'),
  featureGates: text('feature-gates', "kubeadm's feature gates (no effect)"),
  imageRepository: text('image-repository', 'The registry of the images (no effect)'),
  kubernetesVersion: versionFlag,
  'networking.dnsDomain': text('service-dns-domain', "The cluster's DNS domain", { default: 'cluster.local' }),
  'networking.podSubnet': text('pod-network-cidr', 'The range from which each node is assigned its pod CIDR'),
  'networking.serviceSubnet': text('service-cidr', "The range of Services' IP addresses", { default: '10.96.0.0/12' }),
};
export const nodeFlags = {
  certificateKey: text('certificate-key', 'The key of the Secret kubeadm-certs, as 64 hexadecimal digits'),
  dryRun: bool('dry-run', 'Write the files to a temporary directory, and start nothing'),
  'localAPIEndpoint.advertiseAddress': text('apiserver-advertise-address', "This node's IP address"),
  'localAPIEndpoint.bindPort': int('apiserver-bind-port', "The API server's port (no effect)", { default: '6443' }),
  'nodeRegistration.criSocket': criSocketFlag,
  'nodeRegistration.ignorePreflightErrors': ignoreErrorsFlag,
  'nodeRegistration.name': text('node-name', 'The name of the node, which must be its host name'),
};

export const initFlags = [
  ...Object.values({ ...clusterFlags, ...nodeFlags }),
  configFlag,
  bool('skip-certificate-key-print', 'Do not print the certificate key'),
  bool('skip-token-print', 'Do not print the bootstrap token'),
  text('token', 'The bootstrap token, such as abcdef.0123456789abcdef'),
  duration('token-ttl', 'The time until the token is deleted; 0 for never', { default: '24h0m0s' }),
  bool('upload-certs', 'Store the CAs in the Secret kubeadm-certs, for further control-plane nodes'),
];

const allowedWithConfig =
  /^(config|cri-socket|dry-run|ignore-preflight-errors|kubeconfig|node-name|skip-.*|upload-certs|v)$/;

export async function readConfigFlag(context: CommandContext, strict = false): Promise<Documents> {
  const { flags } = context;
  const path = flags.string('config');
  const mixed = [...new Set(flags.given.map(([name]) => name))].filter((name) => !allowedWithConfig.test(name));
  if (path && mixed.length > 0) throw new Error(`can not mix '--config' with arguments [${mixed.sort().join(' ')}]`);
  return path ? await readConfigFile(context, path, strict) : {};
}

export function documentOf(flags: Flags, kind: string, fields: Record<string, FlagSpec>): unknown {
  let document: unknown = { apiVersion: kubeadmApiVersion, kind };
  for (const [path, { name, kind }] of Object.entries(fields)) {
    if (!flags.changed(name)) continue;
    const value = flags[kind === 'strings' ? 'list' : kind === 'bool' || kind === 'int' ? kind : 'string'](name);
    const patch = path.split('.').reduceRight<unknown>((child, key) => ({ [key]: child }), value);
    document = applyMergePatch(document, patch);
  }
  return document;
}

function subnetProblem(subnet: string, isPods: boolean): string | false {
  const cidrs = subnet.split(',').map((each) => parseCidrBlock(each));
  if (cidrs.includes(undefined)) return "couldn't parse subnet";
  const { ip, bits } = cidrs[0]!;
  if (cidrs.length > 1 || isIpv6Address(ip)) return 'Drydock supports one IPv4 subnet only';
  if (bits > 28) return `subnet with ${2 ** (32 - bits)} address(es) is too small, the minimum is ${isPods ? 14 : 10}`;
  if (!isPods)
    return bits < 12 && 'specified service subnet is too large; for 32-bit addresses, the mask must be >= 12';
  if (bits > 24) return `the size of pod subnet with mask ${bits} is smaller than the size of node subnet with mask 24`;
  return bits < 8 && `pod subnet mask (${bits}) and node-mask (24) difference is greater than 16`;
}

function validate(configuration: ClusterConfiguration, init: InitConfiguration, proxyMode: string | undefined): void {
  const { apiServer, controllerManager, scheduler, networking, etcd, controlPlaneEndpoint: endpoint } = configuration;
  const address = init.localAPIEndpoint?.advertiseAddress;
  if (address && !parseIp(address))
    throw new Error(`couldn't use "${address}" as "apiserver-advertise-address", must be ipv4 or ipv6 address`);
  const [, host = '', port = '6443'] = /^([^:]*)(?::(.*))?$/.exec(endpoint ?? '') ?? [];
  if (!/^\d+$/.test(port) || Number(port) < 1 || Number(port) > 65_535)
    throw new Error(`hostport ${endpoint}: port ${port} must be a valid number between 1 and 65535, inclusive`);
  if (endpoint && isDns1123Subdomain(host).length > 0)
    throw new Error(
      `hostport ${endpoint}: host '${host}' must be a valid IP address or a valid RFC-1123 DNS subdomain`,
    );
  if ('external' in etcd) throw new Error("etcd.external is not supported by Drydock's kubeadm");

  const errors: string[] = [];
  const check = (path: string, value: string | undefined, problem: string | false | undefined) =>
    problem && errors.push(`${path}: Invalid value: ${JSON.stringify(value ?? '')}: ${problem}`);
  const { dnsDomain, podSubnet, serviceSubnet } = networking;
  check('networking.dnsDomain', dnsDomain, isDns1123Subdomain(dnsDomain)[0]);
  check('networking.serviceSubnet', serviceSubnet, subnetProblem(serviceSubnet, false));
  check('networking.podSubnet', podSubnet, podSubnet && subnetProblem(podSubnet, true));
  for (const name of apiServer?.certSANs ?? [])
    if (!parseIp(name) && isDns1123Subdomain(name).length > 0 && isWildcardDns1123Subdomain(name).length > 0)
      check('apiServer.certSANs', name, 'altname is not a valid IP address or DNS label');
  for (const [path, component] of Object.entries({ apiServer, controllerManager, scheduler, 'etcd.local': etcd.local }))
    for (const [i, { name }] of (component?.extraArgs ?? []).entries())
      check(`${path}.extraArgs`, `index ${i}`, !name && 'argument has no name');
  check('etcd.local.dataDir', etcd.local.dataDir, !etcd.local.dataDir.startsWith('/') && 'path is not absolute');
  for (const { token, ttl = '0' } of init.bootstrapTokens) {
    if (token) parseToken(token);
    check('bootstrapTokens.ttl', ttl, parseDuration(ttl) === undefined && 'must be a duration, such as 24h');
  }
  if (proxyMode && !proxyModes.some((mode) => mode === proxyMode))
    check('mode', proxyMode, `Drydock's kube-proxy has the modes ${proxyModes.join(', ')}`);
  if (errors.length > 0) throw new Error(joinErrors(errors));
}

/** A cluster that the page initialized supplies its own networking and endpoint as the defaults. */
export async function readInitOptions(context: CommandContext, strict = false) {
  const { flags, kube } = context;
  const file = await readConfigFlag(context, strict);
  const given = decodeDocuments(
    [documentOf(flags, 'ClusterConfiguration', clusterFlags), documentOf(flags, 'InitConfiguration', nodeFlags)],
    warner(context),
  );
  const merge = <T>(defaults: T, kind: string) =>
    [file[kind] ?? {}, given[kind] ?? {}].reduce<unknown>(applyMergePatch, defaults) as T;

  const io: KubeadmIo = kube.io;
  const config = io.cluster?.config;
  const own = (await versionOf(kube.io, 'kubeadm')).gitVersion;
  const defaults = config?.kubeadm && !config.kubeadm.bare ? defaultConfiguration(config) : baseConfiguration;
  const configuration = merge({ ...defaults, kubernetesVersion: own }, 'ClusterConfiguration');
  configuration.kubernetesVersion = resolveVersion(configuration.kubernetesVersion, own);
  checkControlPlaneVersion(own, configuration.kubernetesVersion);
  checkReleased(configuration.kubernetesVersion);
  const description = "The default bootstrap token generated by 'kubeadm init'.";
  const bootstrapTokens = [{ token: flags.string('token'), ttl: flags.string('token-ttl') || '24h', description }];
  const init = merge<InitConfiguration>({ bootstrapTokens }, 'InitConfiguration');
  const kubeProxyMode = String(file['KubeProxyConfiguration']?.['mode'] ?? '') || undefined;
  validate(configuration, init, kubeProxyMode);

  const { dnsDomain: clusterDomain, serviceSubnet } = configuration.networking;
  const clusterDNS = [addressText(subnetOf(serviceSubnet).first + 10)];
  const kubelet = merge<object>({ ...decodeDefaults(), clusterDNS, clusterDomain }, 'KubeletConfiguration');
  return { configuration, init, kubelet, kubeProxyMode };
}
