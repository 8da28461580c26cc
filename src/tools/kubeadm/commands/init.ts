// `kubeadm init`: the phases that turn a machine into a cluster's first control-plane node.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { components, controlPlaneNodes } from '../../../cluster/config/config.ts';
import { kubernetesDir, manifestsDir, pkiDir } from '../../../cluster/kubeadm-files/layout.ts';
import { adminBinding, bootstrapObjects, kubeletConfigObjects } from '../../../cluster/kubeadm-files/objects.ts';
import { parseKubeconfig } from '../../../cluster/static-control-plane/flags/kubeconfig.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { readTextFile } from '../../../kubernetes/cri/node-files.ts';
import {
  caFile,
  clientCertificateFile,
  kubeconfigFile,
  kubeletConfigFiles,
  kubeletKubeconfig,
} from '../../../kubernetes/kubelet/service/files.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { isNotFound } from '../../kubectl/cli/errors.ts';
import { installAddon } from './addons.ts';
import { displayName } from './certs.ts';
import { uploadConfiguration } from './config.ts';
import { parseToken, readClusterInfo } from './discovery.ts';
import { adminClient, controlKubelet, createOrUpdate, requireControlPlane, requirePreset } from './host.ts';
import { initFlags, readInitOptions } from './init-options.ts';
import { markControlPlane, waitForControlPlane, writeCertificates, writeManifests } from './init-phases.ts';
import { type Phase, phasedCommand } from './phase.ts';
import { checkControlPlaneNode } from './preflight.ts';
import { createToken, randomToken } from './token.ts';
import { newCertificateKey, parseCertificateKey, uploadCerts } from './upload-certs.ts';

/** Redirects writes to the node's files into `directory`, where reads look first. */
function withOverlay(context: CommandContext, directory: string): CommandContext {
  const node = requireControlPlane(context.kube.io);
  const files: typeof node.files = {
    ...node.files,
    read: async (path) => (await node.files.read(directory + path)) ?? node.files.read(path),
    write: (path, content, mode) => node.files.write(directory + path, content, mode),
  };
  const io = { ...context.kube.io, node: { ...node, files }, files: { ...context.kube.io.files, read: files.read } };
  // This client inherits everything but `io` from the original.
  const kube = Object.assign(Object.create(context.kube), { io });
  return { ...context, kube };
}

async function load(command: CommandContext, phase?: string) {
  const { io } = command.kube;
  const { name, ip } = requireControlPlane(io);
  const { config } = requirePreset(io);
  const options = await readInitOptions(command);
  const { configuration, init } = options;
  init.certificateKey ||= newCertificateKey();
  parseCertificateKey(init.certificateKey);
  if ((init.nodeRegistration?.name ?? name) !== name) {
    throw new Error(`nodeRegistration.name must be "${name}": Drydock cannot rename a node`);
  }

  const advertised = init.localAPIEndpoint?.advertiseAddress ?? ip;
  const node = { name, ip: advertised === '0.0.0.0' ? ip : advertised };
  const { apiServer } = configuration;
  if (node.ip !== ip) configuration.apiServer = { ...apiServer, certSANs: [...(apiServer?.certSANs ?? []), ip] };
  // On a cluster that the page initialized, a single phase repairs one of its members.
  const repairsMember = phase && !config.kubeadm?.bare;
  const etcdMembers = repairsMember ? controlPlaneNodes(config) : [node];
  const layout = { node, configuration, etcdMembers };

  if (!phase) io.stdout(`[init] Using Kubernetes version: ${configuration.kubernetesVersion}\n`);
  const dryRunDir = `${kubernetesDir}/tmp/kubeadm-init-dryrun${Math.floor(io.clock.now())}`;
  if (init.dryRun) io.stdout(`[dryrun] Writing all files below "${dryRunDir}"\n`);
  const context = init.dryRun ? withOverlay(command, dryRunDir) : command;
  const tokens = init.bootstrapTokens.map((spec) => ({ ...spec, token: spec.token || randomToken() }));
  const print = (line: string) => io.stdout(`${line}\n`);
  return { ...options, context, layout, tokens, print, node: requireControlPlane(context.kube.io) };
}

type Data = Awaited<ReturnType<typeof load>>;

/** As upstream, the first use of admin.conf is preceded by the binding that gives it its rights. */
async function clientOf({ context, node }: Data) {
  if (!context.flags.string('kubeconfig') && (await node.files.stat(`${kubernetesDir}/super-admin.conf`))) {
    await createOrUpdate(await adminClient(context, 'super-admin.conf'), [adminBinding]);
  }
  return adminClient(context);
}

/** A phase that needs more than the node's files, and so is left out of a dry run. */
const unlessDryRun = (name: string, short: string, run: (data: Data) => Promise<void>): Phase<Data> => ({
  name,
  short,
  async run(data) {
    if (data.init.dryRun) data.print(`[dryrun] Skipping the phase "${name}"`);
    else await run(data);
  },
});

const credential = (name: string): Phase<Data> => ({
  name: displayName(name).replace('.conf', ''),
  short: name.endsWith('.conf') ? `Generate ${name}, if missing` : `Generate the key pair ${name}, if missing`,
  run: ({ context, layout }) => writeCertificates(context, layout, [name]),
});

const group = (name: string, short: string, phases: Phase<Data>[], heading?: string): Phase<Data> => ({
  name,
  short,
  phases,
  async run({ print }) {
    if (heading) print(`[${name}] Using ${heading}`);
  },
});

const staticPod = (component: string): Phase<Data> => ({
  name: component === 'etcd' ? 'local' : component.replace('kube-', ''),
  short: `Write the manifest of ${component}`,
  run: ({ context, layout }) => writeManifests(context, layout, [component]),
});

async function startKubelet({ node, kubelet, init, print }: Data): Promise<void> {
  const args = init.nodeRegistration?.kubeletExtraArgs?.map(({ name, value = '' }) => `--${name}=${value}`);
  const files = kubeletConfigFiles(toYaml(kubelet), args);
  for (const [path, content] of Object.entries(files).reverse()) {
    const what = path.endsWith('.env') ? 'environment file with flags' : 'configuration';
    print(`[kubelet-start] Writing kubelet ${what} to file "${path}"`);
    await node.files.write(path, content);
  }
  if (init.dryRun) return;
  print('[kubelet-start] Starting the kubelet');
  await controlKubelet(node, 'restart');
}

async function createTokens(data: Data): Promise<void> {
  const { context, layout, node, tokens, print } = data;
  const client = await clientOf(data);
  if (!context.flags.bool('skip-token-print')) {
    for (const { token } of tokens) print(`[bootstrap-token] Using token: ${token}`);
  }
  print('[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles');
  for (const { ttl = '24h', ...spec } of tokens) {
    const secretName = `bootstrap-token-${parseToken(spec.token).id}`;
    const path = apiPath`/api/v1/namespaces/kube-system/secrets/${secretName}`;
    await client.json(path, { method: 'DELETE' }).catch((error) => {
      if (!isNotFound(error)) throw error;
    });
    await createToken(context.kube, client, { ...spec, ttl: parseDuration(ttl) ?? 0 });
  }
  await createOrUpdate(client, bootstrapObjects(layout, await readTextFile(node.files, caFile)));
  print('[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to get nodes and to post CSRs');
  print('[bootstrap-token] Creating the "cluster-info" ConfigMap in the "kube-public" namespace');
}

async function enableRotation({ node, print }: Data): Promise<void> {
  const { cluster, user } = parseKubeconfig(await readTextFile(node.files, kubeconfigFile), kubeconfigFile);
  const certificate = textOfBase64(String(user['client-certificate-data'] ?? ''));
  const key = textOfBase64(String(user['client-key-data'] ?? ''));
  if (!certificate || !key) return;

  print(`[kubelet-finalize] Updating "${kubeconfigFile}" to point to a rotatable kubelet client certificate and key`);
  await node.files.write(clientCertificateFile, certificate + key, 0o600);
  await node.files.write(kubeconfigFile, kubeletKubeconfig(String(cluster['server'])));
  await controlKubelet(node, 'restart');
}

const addon = (name: 'coredns' | 'kube-proxy', title: string) =>
  unlessDryRun(name, `Install ${title}`, async (data) => {
    const { context, configuration, kubeProxyMode, print } = data;
    const settings = name === 'coredns' ? configuration.dns : configuration.proxy;
    if (settings?.disabled) return;
    await clientOf(data);
    const networking = { ...configuration.networking, ...(kubeProxyMode && { kubeProxyMode }) };
    await installAddon(context, name, { networking });
    print(`[addons] Applied essential addon: ${title}`);
  });

function controlPlaneInstructions(join: string, certificateKey: string | undefined): string {
  const command = `${join} \\\n\t--control-plane`;
  if (!certificateKey) {
    return `To add a control-plane node, copy the CAs and service account keys to it, and run this on it as root:

  ${command}
`;
  }
  return `To add a control-plane node, run this on it as root:

  ${command} --certificate-key ${certificateKey}

Keep the certificate key secret. The uploaded certificates are deleted after two hours.
`;
}

async function showJoinCommand(data: Data): Promise<void> {
  const { context, configuration, tokens, init, print } = data;
  const { server, hash } = await readClusterInfo(await clientOf(data));
  const shown = (flag: string, secret = '') => (context.flags.bool(flag) ? '<value withheld>' : secret);
  const token = shown('skip-token-print', tokens[0]?.token);
  const join = `kubeadm join ${new URL(server).host} --token ${token} \\\n\t--discovery-token-ca-cert-hash ${hash}`;
  const key = context.flags.bool('upload-certs') ? shown('skip-certificate-key-print', init.certificateKey) : undefined;
  print(`
Your Kubernetes control-plane has initialized successfully!

To use the cluster, copy the administrator's kubeconfig:

  mkdir -p $HOME/.kube
  sudo cp -i ${kubernetesDir}/admin.conf $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

As root, you can instead run:

  export KUBECONFIG=${kubernetesDir}/admin.conf

Nodes stay NotReady until you install a pod network. In Drydock, run "addons enable flannel".
`);
  if (configuration.controlPlaneEndpoint) print(controlPlaneInstructions(join, key));
  print(`To add a worker node, run this on it as root:\n\n${join}`);
}

const keyPairs = `ca apiserver apiserver-kubelet-client front-proxy-ca front-proxy-client etcd/ca etcd/server etcd/peer
  etcd/healthcheck-client apiserver-etcd-client sa`.split(/\s+/);
const kubeconfigs = ['admin.conf', 'super-admin.conf', 'kubelet.conf', 'controller-manager.conf', 'scheduler.conf'];
const kubePods = components.filter((name) => name !== 'etcd').map(staticPod);

const phases: Phase<Data>[] = [
  {
    name: 'preflight',
    short: 'Check that the machine is ready and unused',
    run: ({ context, layout, init }) => checkControlPlaneNode(context, layout, init.nodeRegistration),
  },
  group('certs', 'Generate the CAs and certificates', keyPairs.map(credential), `certificateDir folder "${pkiDir}"`),
  group('kubeconfig', 'Generate the kubeconfigs', kubeconfigs.map(credential), `kubeconfig folder "${kubernetesDir}"`),
  group('etcd', "Write etcd's static pod", [staticPod('etcd')]),
  group('control-plane', 'Write the other static pods', kubePods, `manifest folder "${manifestsDir}"`),
  { name: 'kubelet-start', short: 'Configure and restart the kubelet', run: startKubelet },
  unlessDryRun('wait-control-plane', 'Wait until the static pods are healthy', ({ context }) =>
    waitForControlPlane(context),
  ),
  group('upload-config', 'Store the configuration in ConfigMaps', [
    unlessDryRun('kubeadm', 'Store the ClusterConfiguration', async (data) => {
      data.print(
        `[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace`,
      );
      await uploadConfiguration(await clientOf(data), data.configuration);
    }),
    unlessDryRun('kubelet', 'Store the KubeletConfiguration', async (data) => {
      data.print('[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system');
      await createOrUpdate(await clientOf(data), kubeletConfigObjects(data.kubelet));
    }),
  ]),
  unlessDryRun('upload-certs', 'With --upload-certs, store the encrypted CAs in a Secret', async (data) => {
    const { context, init, print } = data;
    if (!context.flags.bool('upload-certs')) return print('[upload-certs] Skipping phase. Please see --upload-certs');
    await uploadCerts(context.kube, await clientOf(data), init.certificateKey!);
    if (!context.flags.bool('skip-certificate-key-print')) {
      print(`[upload-certs] Using certificate key:\n${init.certificateKey}`);
    }
  }),
  unlessDryRun('mark-control-plane', 'Label and taint the Node', async (data) =>
    markControlPlane(data.context, await clientOf(data), data.node, data.init.nodeRegistration?.taints),
  ),
  unlessDryRun('bootstrap-token', 'Create the token and the objects that joining nodes need', createTokens),
  group('kubelet-finalize', "Finish the kubelet's configuration", [
    unlessDryRun('enable-client-cert-rotation', 'Move its certificate out of kubelet.conf', enableRotation),
  ]),
  group('addon', 'Install the add-ons', [addon('coredns', 'CoreDNS'), addon('kube-proxy', 'kube-proxy')]),
  unlessDryRun('show-join-command', 'Print the next steps', showJoinCommand),
];

export const init = phasedCommand({
  use: 'init',
  short: "Set up this machine as a cluster's first control-plane node",
  examples: ['kubeadm init --pod-network-cidr 10.244.0.0/16', 'kubeadm init phase certs all'],
  flags: initFlags,
  phases,
  load,
  skipped: ({ init }) => init.skipPhases,
});
