// The settings of `kubeadm init`: its flags or its --config file, with defaults, validated as upstream does.

import { bool, duration, type FlagSpec, type Flags, int, strings, text } from '../../../base/command/flags.ts';
import {
  baseConfiguration,
  type ComponentOverrides,
  defaultConfiguration,
  kubeadmApiVersion,
} from '../../../cluster/kubeadm-files/configuration.ts';
import type { Taint } from '../../../kubernetes/api/generated/types.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import { decodeDefaults } from '../../../kubernetes/kubelet/service/configuration.ts';
import { addressText, subnetOf } from '../../../nodes/network/subnet.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { versionOf } from '../../kubectl/commands/version.ts';
import type { KubeadmIo } from '../io.ts';
import { type Documents, decodeDocuments, readConfigFile, warner } from './config.ts';
import { criSocketFlag } from './host.ts';
import { validateInitOptions } from './init-validation.ts';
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
  if (!path) return {};

  const given = new Set(flags.given.map(([name]) => name));
  const mixed = [...given].filter((name) => !allowedWithConfig.test(name)).sort();
  if (mixed.length > 0) throw new Error(`can not mix '--config' with arguments [${mixed.join(' ')}]`);
  return await readConfigFile(context, path, strict);
}

function flagValue(flags: Flags, { name, kind }: FlagSpec): unknown {
  if (kind === 'strings') return flags.list(name);
  if (kind === 'bool') return flags.bool(name);
  if (kind === 'int') return flags.int(name);
  return flags.string(name);
}

/** Builds a configuration document from the flags that were given. The keys of `fields` are dotted paths. */
export function documentOf(flags: Flags, kind: string, fields: Record<string, FlagSpec>): unknown {
  let document: unknown = { apiVersion: kubeadmApiVersion, kind };
  for (const [path, spec] of Object.entries(fields)) {
    if (!flags.changed(spec.name)) continue;
    let patch = flagValue(flags, spec);
    for (const key of path.split('.').reverse()) patch = { [key]: patch };
    document = applyMergePatch(document, patch);
  }
  return document;
}

/** The DNS Service has the tenth IP address of the Service subnet. */
const dnsAddressOffset = 10;

/** A cluster that the page initialized supplies its own networking and endpoint as the defaults. */
export async function readInitOptions(context: CommandContext, strict = false) {
  const { flags, kube } = context;
  const file = await readConfigFlag(context, strict);
  const given = decodeDocuments(
    [documentOf(flags, 'ClusterConfiguration', clusterFlags), documentOf(flags, 'InitConfiguration', nodeFlags)],
    warner(context),
  );

  /** Flags override the file, which overrides the defaults. */
  function merge<T>(defaults: T, kind: string): T {
    const withFile = applyMergePatch(defaults, file[kind] ?? {});
    return applyMergePatch(withFile, given[kind] ?? {}) as T;
  }

  const io: KubeadmIo = kube.io;
  const config = io.cluster?.config;
  const kubeadmVersion = (await versionOf(kube.io, 'kubeadm')).gitVersion;
  const defaults = config?.kubeadm && !config.kubeadm.bare ? defaultConfiguration(config) : baseConfiguration;
  const configuration = merge({ ...defaults, kubernetesVersion: kubeadmVersion }, 'ClusterConfiguration');
  configuration.kubernetesVersion = resolveVersion(configuration.kubernetesVersion, kubeadmVersion);
  checkControlPlaneVersion(kubeadmVersion, configuration.kubernetesVersion);
  checkReleased(configuration.kubernetesVersion);

  const description = "The default bootstrap token generated by 'kubeadm init'.";
  const bootstrapTokens = [{ token: flags.string('token'), ttl: flags.string('token-ttl') || '24h', description }];
  const init = merge<InitConfiguration>({ bootstrapTokens }, 'InitConfiguration');
  const kubeProxyMode = String(file['KubeProxyConfiguration']?.['mode'] ?? '') || undefined;
  validateInitOptions(configuration, init, kubeProxyMode);

  const { dnsDomain: clusterDomain, serviceSubnet } = configuration.networking;
  const clusterDNS = [addressText(subnetOf(serviceSubnet).first + dnsAddressOffset)];
  const kubelet = merge<object>({ ...decodeDefaults(), clusterDNS, clusterDomain }, 'KubeletConfiguration');
  return { configuration, init, kubelet, kubeProxyMode };
}
