// The settings of `kubeadm join`: its flags or its JoinConfiguration, validated as upstream does.

import { bool, strings, text } from '../../../base/command/flags.ts';
import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { parseToken } from './discovery.ts';
import { checkCriSocket, requireControlPlane, requireNode } from './host.ts';
import { configFlag, documentOf, type InitConfiguration, nodeFlags, readConfigFlag } from './init-options.ts';
import { parseCertificateKey } from './upload-certs.ts';

type Discovery = {
  apiServerEndpoint: string;
  caCertHashes: string[];
  token: string;
  unsafeSkipCAVerification: boolean;
};

interface JoinConfiguration extends Pick<InitConfiguration, 'dryRun' | 'nodeRegistration' | 'skipPhases'> {
  controlPlane?: Pick<InitConfiguration, 'certificateKey' | 'localAPIEndpoint'>;
  discovery?: { bootstrapToken?: Partial<Discovery>; tlsBootstrapToken?: string };
}

export const joinFlags = [
  ...Object.values(nodeFlags).filter(({ name }) => name !== 'dry-run'),
  configFlag,
  bool('control-plane', 'Join as a control-plane node'),
  text('token', 'The default for --discovery-token and --tls-bootstrap-token'),
  text('discovery-token', "The token that verifies the cluster's information"),
  text('tls-bootstrap-token', 'The token with which the kubelet first authenticates'),
  strings('discovery-token-ca-cert-hash', "The hash of the CA's public key, as sha256:HEX"),
  bool('discovery-token-unsafe-skip-ca-verification', 'Join without checking the CA'),
];

/** Any other phase, when run alone, can use admin.conf and needs no endpoint or token. */
const phasesWithDiscovery = /^(preflight|kubelet-start)|download/;
const hostAndPort = /^[\w.-]+:\d+$/;
const caCertHash = /^sha256:[0-9a-f]{64}$/i;

/** Reads how the node finds the cluster, verifies it and authenticates to it. */
function readDiscovery({ flags, args }: CommandContext, file: JoinConfiguration, phase: string) {
  const { bootstrapToken, tlsBootstrapToken } = file.discovery ?? {};
  const endpoint = bootstrapToken?.apiServerEndpoint ?? args[0] ?? '';
  const discoveryToken = bootstrapToken?.token ?? (flags.string('discovery-token') || flags.string('token'));
  const token = tlsBootstrapToken || flags.string('tls-bootstrap-token') || flags.string('token') || discoveryToken;
  const pins = bootstrapToken?.caCertHashes ?? flags.list('discovery-token-ca-cert-hash');
  const discovery = { endpoint, discoveryToken, token, pins };
  if (!endpoint && !phasesWithDiscovery.test(phase)) return discovery;

  if (!endpoint || !discoveryToken) throw new Error('discovery: Invalid value: "": bootstrapToken or file must be set');
  if (!hostAndPort.test(endpoint)) {
    throw new Error(`discovery.bootstrapToken.apiServerEndpoint: Invalid value: "${endpoint}": must be HOST:PORT`);
  }
  parseToken(token);

  const skipsVerification =
    bootstrapToken?.unsafeSkipCAVerification ?? flags.bool('discovery-token-unsafe-skip-ca-verification');
  if (pins.length === 0 && !skipsVerification) {
    throw new Error(
      'discovery.bootstrapToken: Invalid value: "": using token-based discovery without caCertHashes can be unsafe. Pass --discovery-token-unsafe-skip-ca-verification flag to continue',
    );
  }
  if (!pins.every((pin) => caCertHash.test(pin))) {
    throw new Error('invalid discovery token CA certificate hash: expected "sha256:" and 64 hexadecimal digits');
  }
  return discovery;
}

export async function readJoinOptions(context: CommandContext, phase = 'preflight') {
  const { kube, flags } = context;
  const file: JoinConfiguration = (await readConfigFlag(context))['JoinConfiguration'] ?? {};
  if (file.dryRun) throw new Error("dryRun is not supported by Drydock's kubeadm join");
  const isControlPlane = flags.bool('control-plane') || file.controlPlane !== undefined;
  const node = isControlPlane ? requireControlPlane(kube.io) : requireNode(kube.io, 'node01');
  const discovery = readDiscovery(context, file, phase);

  // With the fields of `controlPlane` at the top level, the file has the layout that `nodeFlags` refers to.
  const flattened = { ...file, ...file.controlPlane };
  const settings = applyMergePatch(flattened, documentOf(flags, '', nodeFlags)) as InitConfiguration;
  const { certificateKey, localAPIEndpoint, nodeRegistration = {}, skipPhases } = settings;
  if (nodeRegistration.name && nodeRegistration.name !== node.name) {
    throw new Error(`Drydock cannot rename ${node.name}`);
  }
  checkCriSocket(nodeRegistration.criSocket);
  if (certificateKey) parseCertificateKey(certificateKey);

  const advertised = localAPIEndpoint?.advertiseAddress;
  const ip = advertised && advertised !== '0.0.0.0' ? advertised : node.ip;
  return { ...discovery, node, ip, isControlPlane, certificateKey, nodeRegistration, skipPhases };
}
