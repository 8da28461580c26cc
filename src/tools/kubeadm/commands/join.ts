// `kubeadm join`: verifies the cluster, gives the kubelet a bootstrap token, and waits until it has registered. A
// control-plane node also gets its certificates and static pods, and joins etcd as a learner.

import { messageOf, wrapError } from '../../../base/lib/errors.ts';
import { components } from '../../../cluster/config/config.ts';
import { kubeconfigText, managedCertificates } from '../../../cluster/kubeadm-files/certificates.ts';
import { type ControlPlaneNode, kubernetesDir, pkiDir } from '../../../cluster/kubeadm-files/layout.ts';
import { maxKubeletSkew } from '../../../explain/diagnose/node-causes.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { caFile, kubeconfigFile, kubeletConfigFiles } from '../../../kubernetes/kubelet/service/files.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { isNotFound } from '../../kubectl/cli/errors.ts';
import { versionOf } from '../../kubectl/commands/version.ts';
import { ApiClient } from '../../kubectl/rest/client.ts';
import { fetchConfiguration } from './config.ts';
import { discover } from './discovery.ts';
import { connectEtcd } from './etcd.ts';
import { adminClient, controlKubelet, endpointError } from './host.ts';
import { markControlPlane, waitForControlPlane, writeCertificates, writeManifests } from './init-phases.ts';
import { joinFlags, readJoinOptions } from './join-options.ts';
import { fetchKubeletConfig } from './kubelet-config.ts';
import { type Phase, phasedCommand } from './phase.ts';
import { poll } from './poll.ts';
import { checkControlPlaneNode, runChecks } from './preflight.ts';
import { downloadCerts, sharedFiles } from './upload-certs.ts';
import { checkControlPlaneVersion } from './version-policy.ts';

const bootstrapConf = `${kubernetesDir}/bootstrap-kubelet.conf`;
const requestTimeoutMs = 10_000;
const registrationTimeoutSeconds = 40;

async function load(context: CommandContext, phase?: string) {
  const { kube } = context;
  const options = await readJoinOptions(context, phase);
  const { node, ip, endpoint, discoveryToken, token, pins } = options;

  async function trust() {
    const error = await endpointError(kube.io, node, endpoint);
    if (error) throw new Error(`failed to request the cluster-info ConfigMap: ${error}`);
    const { server, ca } = await discover(kube.io, endpoint, discoveryToken, pins);
    const headers = async () => ({ Authorization: `Bearer ${token}` });
    return { server, ca, client: new ApiClient(kube.io, headers, server, requestTimeoutMs) };
  }

  async function connect() {
    const found = endpoint
      ? await trust().catch(wrapError("couldn't validate the identity of the API Server"))
      : { server: '', ca: '', client: await adminClient(context) };
    kube.out('[preflight] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...\n');
    const failed = wrapError('unable to fetch the kubeadm-config ConfigMap');
    const configuration = await fetchConfiguration(context, found.client).catch(failed);
    const { gitVersion } = await versionOf(kube.io, 'kubeadm');
    checkControlPlaneVersion(gitVersion, configuration.kubernetesVersion, context);
    return { ...found, layout: { node: { name: node.name, ip }, configuration, etcdMembers: [] } };
  }

  let connection: ReturnType<typeof connect> | undefined;
  /** Connects when a phase first needs the cluster. */
  function cluster() {
    connection ??= connect();
    return connection;
  }
  return { ...options, context, kube, cluster };
}

type Data = Awaited<ReturnType<typeof load>>;

async function checkMachine({ context, kube, node, isControlPlane, nodeRegistration }: Data): Promise<void> {
  kube.out('[preflight] Running pre-flight checks\n');
  const problems = new Map<string, string>();
  const mustBeAbsent = [kubeconfigFile, bootstrapConf];
  if (!isControlPlane) mustBeAbsent.push(caFile);
  for (const path of mustBeAbsent) {
    if (await node.files.stat(path)) {
      problems.set(`FileAvailable-${path.replaceAll('/', '-')}`, `${path} already exists`);
    }
  }
  await node.runtime
    .listPodSandboxes()
    .catch((error) => problems.set('CRI', `container runtime is not running: ${messageOf(error)}`));

  const kubeadm = await versionOf(kube.io, 'kubeadm');
  const kubelet = await versionOf(kube.io, 'kubelet');
  const tooOld = `Kubelet version "${kubelet.gitVersion}" is lower than kubeadm can support. Please upgrade kubelet`;
  if (Number(kubeadm.minor) - Number(kubelet.minor) > maxKubeletSkew) problems.set('KubeletVersion', tooOld);
  runChecks(context, problems, nodeRegistration.ignorePreflightErrors);
}

async function preflight(data: Data): Promise<void> {
  const { context, node, cluster, isControlPlane, certificateKey, nodeRegistration } = data;
  await checkMachine(data);
  const { layout } = await cluster();
  if (!isControlPlane) return;

  let problem = '';
  if (!layout.configuration.controlPlaneEndpoint) {
    problem +=
      "unable to add a new control plane instance to a cluster that doesn't have a stable controlPlaneEndpoint address\n";
  }
  if (!certificateKey) {
    for (const file of sharedFiles) {
      const path = `${pkiDir}/${file}`;
      if (!(await node.files.stat(path))) problem += `failure loading ${path}: no such file or directory\n`;
    }
  }
  if (problem) {
    throw new Error(
      `\nOne or more conditions for hosting a new control plane instance is not satisfied.\n\n${problem}\nPlease ensure that:\n* The cluster has a stable controlPlaneEndpoint address.\n* The certificates that must be shared among control plane instances are provided.`,
    );
  }
  await checkControlPlaneNode(context, layout, nodeRegistration, ' before initializing the new control plane instance');
}

async function getNode({ node, cluster }: Data): Promise<Node | undefined> {
  const { client } = await cluster();
  try {
    return await client.json<Node>(apiPath`/api/v1/nodes/${node.name}`);
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

async function startKubelet(data: Data): Promise<void> {
  const { kube, node, token, nodeRegistration } = data;
  const { server, ca, client } = await data.cluster();
  // An interrupted join may have registered the Node before it joined etcd.
  const isResumed = data.isControlPlane && (await node.files.stat(kubeconfigFile));
  const { conditions = [] } = (await getNode(data))?.status ?? {};
  if (!isResumed && conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) {
    throw new Error(
      `a Node with name "${node.name}" and status "Ready" already exists in the cluster. You must delete the existing Node or change the name of this new joining Node`,
    );
  }
  // Clusters of earlier releases have neither the ConfigMap nor its role.
  const configuration = await fetchKubeletConfig(client).catch((error) => {
    kube.out(`[kubelet-start] WARNING: using the default kubelet configuration: ${messageOf(error)}\n`);
    return undefined;
  });
  const args = nodeRegistration.kubeletExtraArgs?.map(({ name, value = '' }) => `--${name}=${value}`);
  const kubeconfig = kubeconfigText(server, ca, 'tls-bootstrap-token-user', { token });
  const files = { [caFile]: ca, [bootstrapConf]: kubeconfig, ...kubeletConfigFiles(configuration, args) };

  await controlKubelet(node, 'stop');
  for (const [path, content] of Object.entries(files)) {
    kube.out(`[kubelet-start] Writing "${path}"\n`);
    await node.files.write(path, content, path === bootstrapConf ? 0o600 : 0o644);
  }
  kube.out('[kubelet-start] Starting the kubelet\n');
  await controlKubelet(node, 'restart');
}

async function waitForKubelet(data: Data): Promise<void> {
  const { kube, node } = data;
  kube.out('[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n');
  const registeredNode = async () => {
    const hasKubeconfig = await node.files.stat(kubeconfigFile);
    return hasKubeconfig ? getNode(data) : undefined;
  };
  const registered = await poll(kube, registrationTimeoutSeconds, registeredNode).finally(() =>
    node.files.remove(bootstrapConf),
  );
  if (!registered) {
    throw new Error("timed out waiting for the kubelet. See 'systemctl status kubelet' and 'journalctl -xeu kubelet'");
  }
}

async function joinEtcd({ context, kube }: Data, layout: ControlPlaneNode): Promise<void> {
  const etcd = await connectEtcd(context);
  const etcdMembers = await etcd.addLearner();
  kube.out('[etcd] Announced new etcd member joining to the existing etcd cluster\n');
  await writeManifests(context, { ...layout, etcdMembers, joinsEtcd: true }, ['etcd']);
  kube.out('[etcd] Waiting for the learner to catch up, to promote it to a voting member. This can take up to 2m0s\n');
  await etcd.promote();
}

/** A phase that a worker skips. */
const controlPlane = (name: string, short: string, run: typeof joinEtcd): Phase<Data> => ({
  name,
  short,
  async run(data) {
    if (!data.isControlPlane) return;
    const { layout } = await data.cluster();
    await run(data, layout);
  },
});

const credentials = (name: string, short: string, names: string[]) =>
  controlPlane(name, short, ({ context }, layout) => writeCertificates(context, layout, names));

const managedNames = Object.keys(managedCertificates);
const keyPairs = managedNames.filter((name) => !name.endsWith('.conf'));
const kubeconfigs = managedNames.filter((name) => name.endsWith('.conf') && name !== 'super-admin.conf');
const kubeComponents = components.filter((name) => name !== 'etcd');

export const join = phasedCommand<Data>({
  use: 'join [api-server-endpoint]',
  short: 'Join this machine to the cluster, as a worker or a control-plane node',
  examples: ['ssh node01 "$(kubeadm token create --print-join-command)"'],
  flags: joinFlags,
  load,
  skipped: ({ skipPhases }) => skipPhases,
  phases: [
    { name: 'preflight', short: 'Check the machine, and verify the cluster', run: preflight },
    {
      name: 'control-plane-prepare',
      short: "Write a control-plane node's files",
      phases: [
        controlPlane(
          'download-certs',
          'Decrypt the Secret kubeadm-certs',
          async ({ kube, cluster, certificateKey }) => {
            if (certificateKey) await downloadCerts(kube, (await cluster()).client, certificateKey);
          },
        ),
        credentials('certs', "Issue this node's certificates", keyPairs),
        credentials('kubeconfig', 'Generate the kubeconfigs', kubeconfigs),
        controlPlane('control-plane', "Write the static pods, except etcd's", ({ context }, layout) =>
          writeManifests(context, layout, kubeComponents),
        ),
      ],
    },
    controlPlane('check-etcd', "Check that etcd's members respond", async ({ context, kube }) => {
      kube.out('[check-etcd] Checking that the etcd cluster is healthy\n');
      const etcd = await connectEtcd(context);
      await etcd.checkHealth();
    }),
    { name: 'kubelet-start', short: 'Configure and restart the kubelet', run: startKubelet },
    controlPlane('etcd-join', 'Add an etcd learner, start it and promote it', joinEtcd),
    { name: 'kubelet-wait-bootstrap', short: 'Wait until the kubelet has registered', run: waitForKubelet },
    {
      name: 'control-plane-join',
      short: 'Finish joining the control plane',
      phases: [
        controlPlane('mark-control-plane', 'Label and taint the Node', async ({ context, node, nodeRegistration }) =>
          markControlPlane(context, await adminClient(context), node, nodeRegistration.taints),
        ),
      ],
    },
    controlPlane('wait-control-plane', 'Wait for the static pods', ({ context }) => waitForControlPlane(context)),
  ],
  done({ kube, isControlPlane }) {
    const also = isControlPlane ? ' and a new control plane instance was created' : '';
    kube.out(`\nThis node has joined the cluster${also}.\n\n`);
    kube.out("Run 'kubectl get nodes' on the control-plane to see this node join the cluster.\n");
  },
});
