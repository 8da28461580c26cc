// `kubeadm join`: verifies the cluster, gives the kubelet a bootstrap token, and waits until it has registered.

import type { Node } from '../../../api/generated/types.ts';
import { apiPath } from '../../../api/paths.ts';
import { kubeconfigText } from '../../../cluster/kubeadm/files/certificates.ts';
import { kubernetesDir } from '../../../cluster/kubeadm/files/layout.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { bool, strings, text } from '../../../command/flags.ts';
import { sleep } from '../../../env/clock.ts';
import type { Command, CommandContext } from '../../../kubectl/cli/command.ts';
import { isNotFound } from '../../../kubectl/cli/errors.ts';
import type { Kube } from '../../../kubectl/kube.ts';
import { ApiClient } from '../../../kubectl/rest/client.ts';
import { caFile, kubeconfigFile, kubeletConfigFiles } from '../../../kubelet/service/files.ts';
import { messageOf } from '../../../lib/errors.ts';
import { discover, parseToken } from './discovery.ts';
import { checkCriSocket, controlKubelet, criSocketFlag, endpointError, requireNode } from './host.ts';
import { fetchKubeletConfig } from './kubelet-config.ts';
import { ignoreErrorsFlag, runChecks } from './preflight.ts';

const bootstrapConf = `${kubernetesDir}/bootstrap-kubelet.conf`;
const kubeletWaitSeconds = 40;

const failWith = (prefix: string) => (error: unknown) => Promise.reject(new Error(`${prefix}: ${messageOf(error)}`));

function readOptions({ flags, args: [endpoint] }: CommandContext, node: NodeClient) {
  if (endpoint === 'phase') throw new Error("'join phase' is not supported by Drydock's kubeadm");
  const discoveryToken = flags.string('discovery-token') || flags.string('token');
  const token = flags.string('tls-bootstrap-token') || flags.string('token') || discoveryToken;
  if (!endpoint || !discoveryToken) throw new Error('discovery: Invalid value: "": bootstrapToken or file must be set');
  if (!/^[\w.-]+:\d+$/.test(endpoint))
    throw new Error(`discovery.bootstrapToken.apiServerEndpoint: Invalid value: "${endpoint}": must be HOST:PORT`);
  parseToken(token);
  const pins = flags.list('discovery-token-ca-cert-hash');
  if (pins.length === 0 && !flags.bool('discovery-token-unsafe-skip-ca-verification'))
    throw new Error(
      'discovery.bootstrapToken: Invalid value: "": using token-based discovery without caCertHashes can be unsafe. Pass --discovery-token-unsafe-skip-ca-verification flag to continue',
    );
  if (!pins.every((pin) => /^sha256:[0-9a-f]{64}$/i.test(pin)))
    throw new Error('invalid discovery token CA certificate hash: expected "sha256:" and 64 hexadecimal digits');
  if (![node.name, ''].includes(flags.string('node-name'))) throw new Error(`Drydock cannot rename ${node.name}`);
  checkCriSocket(flags);
  return { endpoint, discoveryToken, token, pins };
}

async function preflight(context: CommandContext, node: NodeClient): Promise<void> {
  context.kube.out('[preflight] Running pre-flight checks\n');
  const problems = new Map<string, string>();
  for (const path of [kubeconfigFile, bootstrapConf, caFile])
    if (await node.files.stat(path))
      problems.set(`FileAvailable-${path.replaceAll('/', '-')}`, `${path} already exists`);
  await node.runtime
    .listPodSandboxes()
    .catch((error) => problems.set('CRI', `container runtime is not running: ${messageOf(error)}`));
  runChecks(context, problems);
}

async function checkEndpoint({ io }: Kube, node: NodeClient, endpoint: string): Promise<void> {
  const error = await endpointError(io, node, endpoint);
  if (error) throw new Error(`failed to request the cluster-info ConfigMap: ${error}`);
}

async function startKubelet(kube: Kube, node: NodeClient, client: ApiClient, credentials: Record<string, string>) {
  const getNode = () =>
    client
      .json<Node>(apiPath`/api/v1/nodes/${node.name}`)
      .catch((error) => (isNotFound(error) ? undefined : Promise.reject(error)));
  if ((await getNode())?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'))
    throw new Error(
      `a Node with name "${node.name}" and status "Ready" already exists in the cluster. You must delete the existing Node or change the name of this new joining Node`,
    );
  // Clusters of earlier releases have neither the ConfigMap nor its role.
  const configuration = await fetchKubeletConfig(client).catch((error) => {
    kube.out(`[kubelet-start] WARNING: using the default kubelet configuration: ${messageOf(error)}\n`);
    return undefined;
  });
  try {
    await controlKubelet(node, 'stop');
    for (const [path, content] of Object.entries({ ...credentials, ...kubeletConfigFiles(configuration) })) {
      kube.out(`[kubelet-start] Writing "${path}"\n`);
      await node.files.write(path, content, path === bootstrapConf ? 0o600 : 0o644);
    }
    kube.out('[kubelet-start] Starting the kubelet\n');
    await controlKubelet(node, 'restart');
    kube.out('[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n');
    for (let waited = 0; !((await node.files.stat(kubeconfigFile)) && (await getNode())); waited++) {
      if (waited === kubeletWaitSeconds)
        throw new Error(
          "timed out waiting for the kubelet. See 'systemctl status kubelet' and 'journalctl -xeu kubelet'",
        );
      await sleep(kube.io.clock, 1000, kube.signal);
    }
  } finally {
    await node.files.remove(bootstrapConf);
  }
}

export const join: Command = {
  use: 'join [api-server-endpoint]',
  short: 'Join this node to the cluster as a worker',
  examples: ['ssh node01 "$(kubeadm token create --print-join-command)"'],
  flags: [
    text('token', 'The default for --discovery-token and --tls-bootstrap-token'),
    text('discovery-token', "The token that verifies the cluster's information"),
    text('tls-bootstrap-token', 'The token with which the kubelet first authenticates'),
    strings('discovery-token-ca-cert-hash', "The hash of the CA's public key, as sha256:HEX"),
    bool('discovery-token-unsafe-skip-ca-verification', 'Join without checking the CA'),
    ignoreErrorsFlag,
    text('node-name', 'The name of the node, which must be its host name'),
    criSocketFlag,
  ],
  async run(context) {
    const { kube } = context;
    const node = requireNode(kube.io, 'node01');
    const { endpoint, discoveryToken, token, pins } = readOptions(context, node);
    const phase = 'error execution phase preflight';
    await preflight(context, node).catch(failWith(phase));
    const { server, ca } = await checkEndpoint(kube, node, endpoint)
      .then(() => discover(kube.io, endpoint, discoveryToken, pins))
      .catch(failWith(`${phase}: couldn't validate the identity of the API Server`));
    const client = new ApiClient(kube.io, async () => ({ Authorization: `Bearer ${token}` }), server, 10_000);
    kube.out('[preflight] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...\n');
    await client
      .json('/api/v1/namespaces/kube-system/configmaps/kubeadm-config')
      .catch(failWith(`${phase}: unable to fetch the kubeadm-config ConfigMap`));
    const credentials = {
      [caFile]: ca,
      [bootstrapConf]: kubeconfigText(server, ca, 'tls-bootstrap-token-user', { token }),
    };
    await startKubelet(kube, node, client, credentials).catch(failWith('error execution phase kubelet-start'));
    kube.out(
      "\nThis node has joined the cluster.\n\nRun 'kubectl get nodes' on the control-plane to see this node join the cluster.\n",
    );
    return 0;
  },
};
