// `kubeadm init`: the phases that turn a machine into a cluster's first control-plane node.

import { apiPath } from '../../api/paths.ts';
import { parseDuration } from '../../api/time.ts';
import { components, controlPlaneNodes } from '../../cluster/config/config.ts';
import { parseKubeconfig } from '../../cluster/static-control-plane/flags/kubeconfig.ts';
import { readTextFile } from '../../cri/node-files.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { isNotFound } from '../../kubectl/cli/errors.ts';
import {
  caFile,
  clientCertificateFile,
  kubeconfigFile,
  kubeletConfigFiles,
  kubeletKubeconfig,
} from '../../kubelet/service/files.ts';
import { textOfBase64 } from '../../lib/encoding/base64.ts';
import { toYaml } from '../../lib/encoding/yaml.ts';
import { kubernetesDir, manifestsDir, pkiDir } from '../files/layout.ts';
import { adminBinding, bootstrapObjects, kubeletConfigObjects } from '../files/objects.ts';
import { installAddon } from './addons.ts';
import { displayName } from './certs.ts';
import { uploadConfiguration } from './config.ts';
import { readClusterInfo } from './discovery.ts';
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
  return { ...context, kube: Object.assign(Object.create(context.kube), { io }) };
}

async function load(command: CommandContext, phase?: string) {
  const { io } = command.kube;
  const { name, ip } = requireControlPlane(io);
  const { config } = requirePreset(io);
  const options = await readInitOptions(command);
  const { configuration, init } = options;
  init.certificateKey ||= newCertificateKey();
  parseCertificateKey(init.certificateKey);
  if ((init.nodeRegistration?.name ?? name) !== name)
    throw new Error(`nodeRegistration.name must be "${name}": Drydock cannot rename a node`);
  const node = { name, ip: init.localAPIEndpoint?.advertiseAddress?.replace(/^0\.0\.0\.0$/, ip) ?? ip };
  const { apiServer } = configuration;
  if (node.ip !== ip) configuration.apiServer = { ...apiServer, certSANs: [...(apiServer?.certSANs ?? []), ip] };
  // On a cluster that the page initialized, a single phase repairs one of its members.
  const etcdMembers = phase && !config.kubeadm?.bare ? controlPlaneNodes(config) : [node];
  const layout = { node, configuration, etcdMembers };
  if (!phase) io.stdout(`[init] Using Kubernetes version: ${configuration.kubernetesVersion}\n`);
  const dryRunDir = `${kubernetesDir}/tmp/kubeadm-init-dryrun${Math.floor(io.clock.now())}`;
  if (init.dryRun) io.stdout(`[dryrun] Writing all files below "${dryRunDir}"\n`);
  const context = init.dryRun ? withOverlay(command, dryRunDir) : command;
  const tokens = init.bootstrapTokens.map((spec) => ({ ...spec, token: spec.token || randomToken() }));
  const say = (line: string) => io.stdout(`${line}\n`);
  return { ...options, context, layout, tokens, say, node: requireControlPlane(context.kube.io) };
}

type Data = Awaited<ReturnType<typeof load>>;

/** As upstream, the first use of admin.conf is preceded by the binding that gives it its rights. */
async function clientOf({ context, node }: Data) {
  if (!context.flags.string('kubeconfig') && (await node.files.stat(`${kubernetesDir}/super-admin.conf`)))
    await createOrUpdate(await adminClient(context, 'super-admin.conf'), [adminBinding]);
  return adminClient(context);
}

/** A phase that needs more than the node's files, and so is left out of a dry run. */
const live = (name: string, short: string, run: (data: Data) => Promise<void>): Phase<Data> => ({
  name,
  short,
  run: async (data) => (data.init.dryRun ? data.say(`[dryrun] Skipping the phase "${name}"`) : run(data)),
});

const credential = (name: string): Phase<Data> => ({
  name: displayName(name).replace('.conf', ''),
  short: `Generate ${name.endsWith('.conf') ? name : `the key pair ${name}`}, if missing`,
  run: ({ context, layout }) => writeCertificates(context, layout, [name]),
});

const group = (name: string, short: string, phases: Phase<Data>[], heading?: string): Phase<Data> => ({
  name,
  short,
  phases,
  run: async ({ say }) => void (heading && say(`[${name}] Using ${heading}`)),
});

const staticPod = (component: string): Phase<Data> => ({
  name: component === 'etcd' ? 'local' : component.replace('kube-', ''),
  short: `Write the manifest of ${component}`,
  run: ({ context, layout }) => writeManifests(context, layout, [component]),
});

async function startKubelet({ node, kubelet, init, say }: Data): Promise<void> {
  const args = init.nodeRegistration?.kubeletExtraArgs?.map(({ name, value = '' }) => `--${name}=${value}`);
  for (const [path, content] of Object.entries(kubeletConfigFiles(toYaml(kubelet), args)).reverse()) {
    const what = path.endsWith('.env') ? 'environment file with flags' : 'configuration';
    say(`[kubelet-start] Writing kubelet ${what} to file "${path}"`);
    await node.files.write(path, content);
  }
  if (init.dryRun) return;
  say('[kubelet-start] Starting the kubelet');
  await controlKubelet(node, 'restart');
}

async function createTokens(data: Data): Promise<void> {
  const { context, layout, node, tokens, say } = data;
  const client = await clientOf(data);
  if (!context.flags.bool('skip-token-print'))
    for (const { token } of tokens) say(`[bootstrap-token] Using token: ${token}`);
  say('[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles');
  for (const { ttl = '24h', ...spec } of tokens) {
    const path = apiPath`/api/v1/namespaces/kube-system/secrets/${`bootstrap-token-${spec.token.slice(0, 6)}`}`;
    await client.json(path, { method: 'DELETE' }).catch((error) => isNotFound(error) || Promise.reject(error));
    await createToken(context.kube, client, { ...spec, ttl: parseDuration(ttl) ?? 0 });
  }
  await createOrUpdate(client, bootstrapObjects(layout, await readTextFile(node.files, caFile)));
  say('[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to get nodes and to post CSRs');
  say('[bootstrap-token] Creating the "cluster-info" ConfigMap in the "kube-public" namespace');
}

async function enableRotation({ node, say }: Data): Promise<void> {
  const { cluster, user } = parseKubeconfig(await readTextFile(node.files, kubeconfigFile), kubeconfigFile);
  const pair = ['certificate', 'key'].map((part) => textOfBase64(String(user[`client-${part}-data`] ?? '')));
  if (pair.includes('')) return;
  say(`[kubelet-finalize] Updating "${kubeconfigFile}" to point to a rotatable kubelet client certificate and key`);
  await node.files.write(clientCertificateFile, pair.join(''), 0o600);
  await node.files.write(kubeconfigFile, kubeletKubeconfig(String(cluster['server'])));
  await controlKubelet(node, 'restart');
}

const addon = (name: 'coredns' | 'kube-proxy', title: string) =>
  live(name, `Install ${title}`, async (data) => {
    const { context, configuration, kubeProxyMode, say } = data;
    if (configuration[name === 'coredns' ? 'dns' : 'proxy']?.disabled) return;
    await clientOf(data);
    const networking = { ...configuration.networking, ...(kubeProxyMode && { kubeProxyMode }) };
    await installAddon(context, name, { networking });
    say(`[addons] Applied essential addon: ${title}`);
  });

async function showJoinCommand(data: Data): Promise<void> {
  const { context, configuration, tokens, init, say } = data;
  const { server, hash } = await readClusterInfo(await clientOf(data));
  const shown = (flag: string, secret = '') => (context.flags.bool(flag) ? '<value withheld>' : secret);
  const join = `kubeadm join ${new URL(server).host} --token ${shown('skip-token-print', tokens[0]?.token)} \\\n\t--discovery-token-ca-cert-hash ${hash}`;
  const key = context.flags.bool('upload-certs') && shown('skip-certificate-key-print', init.certificateKey);
  say(`
Your Kubernetes control-plane has initialized successfully!

To use the cluster, copy the administrator's kubeconfig:

  mkdir -p $HOME/.kube
  sudo cp -i ${kubernetesDir}/admin.conf $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

As root, you can instead run:

  export KUBECONFIG=${kubernetesDir}/admin.conf

Nodes stay NotReady until you install a pod network. In Drydock, run "addons enable flannel".
`);
  if (configuration.controlPlaneEndpoint)
    say(`To add a control-plane node, ${key ? '' : 'copy the CAs and service account keys to it, and '}run this on it as root:

  ${join} \\\n\t--control-plane${key ? ` --certificate-key ${key}\n\nKeep the certificate key secret. The uploaded certificates are deleted after two hours.` : ''}
`);
  say(`To add a worker node, run this on it as root:\n\n${join}`);
}

const keyPairs = `ca apiserver apiserver-kubelet-client front-proxy-ca front-proxy-client etcd/ca etcd/server etcd/peer
  etcd/healthcheck-client apiserver-etcd-client sa`.split(/\s+/);
const kubeconfigs = ['admin.conf', 'super-admin.conf', 'kubelet.conf', 'controller-manager.conf', 'scheduler.conf'];
const kubePods = components.slice(1).map(staticPod);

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
  live('wait-control-plane', 'Wait until the static pods are healthy', ({ context }) => waitForControlPlane(context)),
  group('upload-config', 'Store the configuration in ConfigMaps', [
    live('kubeadm', 'Store the ClusterConfiguration', async (data) => {
      data.say(
        `[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace`,
      );
      await uploadConfiguration(await clientOf(data), data.configuration);
    }),
    live('kubelet', 'Store the KubeletConfiguration', async (data) => {
      data.say('[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system');
      await createOrUpdate(await clientOf(data), kubeletConfigObjects(data.kubelet));
    }),
  ]),
  live('upload-certs', 'With --upload-certs, store the encrypted CAs in a Secret', async (data) => {
    const { context, init, say } = data;
    if (!context.flags.bool('upload-certs')) return say('[upload-certs] Skipping phase. Please see --upload-certs');
    await uploadCerts(context.kube, await clientOf(data), init.certificateKey!);
    if (!context.flags.bool('skip-certificate-key-print'))
      say(`[upload-certs] Using certificate key:\n${init.certificateKey}`);
  }),
  live('mark-control-plane', 'Label and taint the Node', async (data) =>
    markControlPlane(data.context, await clientOf(data), data.node, data.init.nodeRegistration?.taints),
  ),
  live('bootstrap-token', 'Create the token and the objects that joining nodes need', createTokens),
  group('kubelet-finalize', "Finish the kubelet's configuration", [
    live('enable-client-cert-rotation', 'Move its certificate out of kubelet.conf', enableRotation),
  ]),
  group('addon', 'Install the add-ons', [addon('coredns', 'CoreDNS'), addon('kube-proxy', 'kube-proxy')]),
  live('show-join-command', 'Print the next steps', showJoinCommand),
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
