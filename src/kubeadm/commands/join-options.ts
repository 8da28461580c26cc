// The settings of `kubeadm join`: its flags or its JoinConfiguration, validated as upstream does.

import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { bool, strings, text } from '../../command/flags.ts';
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

/** A single `phase` that can use admin.conf needs no endpoint or token. */
export async function readJoinOptions(context: CommandContext, phase = 'preflight') {
  const { kube, flags, args } = context;
  const file: JoinConfiguration = (await readConfigFlag(context))['JoinConfiguration'] ?? {};
  if (file.dryRun) throw new Error("dryRun is not supported by Drydock's kubeadm join");
  const isControlPlane = flags.bool('control-plane') || file.controlPlane !== undefined;
  const node = isControlPlane ? requireControlPlane(kube.io) : requireNode(kube.io, 'node01');
  const {
    apiServerEndpoint: endpoint = args[0] ?? '',
    token: discoveryToken = flags.string('discovery-token') || flags.string('token'),
    caCertHashes: pins = flags.list('discovery-token-ca-cert-hash'),
    unsafeSkipCAVerification = flags.bool('discovery-token-unsafe-skip-ca-verification'),
  } = file.discovery?.bootstrapToken ?? {};
  const token =
    file.discovery?.tlsBootstrapToken || flags.string('tls-bootstrap-token') || flags.string('token') || discoveryToken;
  if (endpoint || /^(preflight|kubelet-start)|download/.test(phase)) {
    if (!endpoint || !discoveryToken)
      throw new Error('discovery: Invalid value: "": bootstrapToken or file must be set');
    if (!/^[\w.-]+:\d+$/.test(endpoint))
      throw new Error(`discovery.bootstrapToken.apiServerEndpoint: Invalid value: "${endpoint}": must be HOST:PORT`);
    parseToken(token);
    if (pins.length === 0 && !unsafeSkipCAVerification)
      throw new Error(
        'discovery.bootstrapToken: Invalid value: "": using token-based discovery without caCertHashes can be unsafe. Pass --discovery-token-unsafe-skip-ca-verification flag to continue',
      );
    if (!pins.every((pin) => /^sha256:[0-9a-f]{64}$/i.test(pin)))
      throw new Error('invalid discovery token CA certificate hash: expected "sha256:" and 64 hexadecimal digits');
  }
  const own = applyMergePatch({ ...file, ...file.controlPlane }, documentOf(flags, '', nodeFlags)) as InitConfiguration;
  const { certificateKey, localAPIEndpoint, nodeRegistration = {}, skipPhases } = own;
  if (![node.name, ''].includes(nodeRegistration.name ?? '')) throw new Error(`Drydock cannot rename ${node.name}`);
  checkCriSocket(nodeRegistration.criSocket);
  if (certificateKey) parseCertificateKey(certificateKey);
  const ip = localAPIEndpoint?.advertiseAddress?.replace(/^0\.0\.0\.0$/, '') || node.ip;
  const discovery = { endpoint, discoveryToken, token, pins };
  return { ...discovery, node, ip, isControlPlane, certificateKey, nodeRegistration, skipPhases };
}
