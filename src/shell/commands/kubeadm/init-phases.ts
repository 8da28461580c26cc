// The phases of `kubeadm init` that repair a control-plane node by regenerating its certificates and manifests.

import type { Node } from '../../../api/generated/types.ts';
import { apiPath } from '../../../api/paths.ts';
import { parseIp } from '../../../api/util/ip.ts';
import { controlPlaneNodes } from '../../../cluster/config/config.ts';
import { issuedFiles, managedCertificates } from '../../../cluster/kubeadm/files/certificates.ts';
import { defaultConfiguration } from '../../../cluster/kubeadm/files/configuration.ts';
import { type ControlPlaneNode, manifestsDir } from '../../../cluster/kubeadm/files/layout.ts';
import { manifestFiles } from '../../../cluster/kubeadm/files/manifests.ts';
import { controlPlaneLabels, controlPlaneTaint } from '../../../cluster/kubeadm/files/objects.ts';
import { type Flags, strings, text } from '../../../command/flags.ts';
import type { Command, CommandContext } from '../../../kubectl/cli/command.ts';
import type { ApiClient } from '../../../kubectl/rest/client.ts';
import { displayName, loadAuthority } from './certs.ts';
import { requireNode, requirePreset } from './host.ts';

type Step = (context: CommandContext, layout: ControlPlaneNode, names: readonly string[]) => Promise<void>;

const nameFlags = [
  text('apiserver-advertise-address', "An IP address to add to the API server's certificate"),
  strings('apiserver-cert-extra-sans', "IP addresses and DNS names to add to the API server's certificate"),
];

function extraNames(flags: Flags) {
  const names = [flags.string('apiserver-advertise-address'), ...flags.list('apiserver-cert-extra-sans')];
  const dnsNames = names.filter((name) => name && !parseIp(name));
  const invalid = dnsNames.find((name) => !/^(\*\.)?[a-z\d]([a-z\d.-]*[a-z\d])?$/.test(name));
  if (invalid)
    throw new Error(`apiServer.certSANs: Invalid value: "${invalid}": altname is not a valid IP address or DNS label`);
  return names.filter(Boolean);
}

/** Issues those of the named `managedCertificates` that are missing, with the CAs on the node. */
export const writeCertificates: Step = async (context, layout, names) => {
  const { kube } = context;
  const { files } = requireNode(kube.io, 'controlplane');
  for (const name of names) {
    const [tag, what] = name.endsWith('.conf') ? ['kubeconfig', 'kubeconfig file'] : ['certs', 'certificate and key'];
    const authority = await loadAuthority(context, name);
    if (!authority) throw new Error(`cannot sign "${name}" without the key of its CA`);
    const issued = Object.entries(await issuedFiles(name, authority, layout));
    const existing = await Promise.all(issued.map(([path]) => files.stat(path)));
    if (existing.every(Boolean)) {
      kube.out(`[${tag}] Using existing ${name} ${what} on disk\n`);
      continue;
    }
    kube.out(`[${tag}] Generating "${name}" ${what}\n`);
    for (const [path, pem] of issued) await files.write(path, pem, path.endsWith('.crt') ? 0o644 : 0o600);
  }
};

/** `names` are components, such as kube-apiserver. */
export const writeManifests: Step = async ({ kube }, layout, names) => {
  for (const name of names) {
    const path = `${manifestsDir}/${name}.yaml`;
    kube.out(`[${name === 'etcd' ? name : 'control-plane'}] Creating static Pod manifest for "${name}"\n`);
    await kube.io.files.write?.(path, manifestFiles(layout)[path]!);
  }
};

export async function markControlPlane({ kube }: CommandContext, client: ApiClient, node: { name: string }) {
  const prefix = `[mark-control-plane] Marking the node ${node.name} as control-plane by adding the`;
  kube.out(`${prefix} labels: [${Object.keys(controlPlaneLabels).join(' ')}]\n`);
  kube.out(`${prefix} taints [${controlPlaneTaint.key}:NoSchedule]\n`);
  const path = apiPath`/api/v1/nodes/${node.name}`;
  const others = (await client.json<Node>(path)).spec?.taints?.filter(({ key }) => key !== controlPlaneTaint.key);
  const body = { metadata: { labels: controlPlaneLabels }, spec: { taints: [controlPlaneTaint, ...(others ?? [])] } };
  await client.json(path, { method: 'PATCH', contentType: 'application/merge-patch+json', body });
}

const command = (use: string, names: string[], step: Step): Command => ({
  use,
  short: `Generate ${use === 'all' ? 'all of these' : names}`,
  ...(names.includes('apiserver') && { flags: nameFlags }),
  async run(context) {
    const node = requireNode(context.kube.io, 'controlplane');
    const { config } = requirePreset(context.kube.io);
    const controlPlanes = controlPlaneNodes(config);
    if (!controlPlanes.some(({ name }) => name === node.name))
      throw new Error(`${node.name} is not a control-plane node`);
    const configuration = { ...defaultConfiguration(config), apiServer: { certSANs: extraNames(context.flags) } };
    await step(context, { node, configuration, etcdMembers: controlPlanes }, names);
    return 0;
  },
});

const phase = (use: string, short: string, names: string[], step: Step): Command => ({
  use,
  short,
  commands: [
    command('all', names, step),
    ...names.map((name) => command(displayName(name).replace(/^kube-|\.conf$/, ''), [name], step)),
  ],
});

const managed = Object.keys(managedCertificates);

const phases = [
  phase(
    'certs',
    'Generate missing certificates',
    managed.filter((name) => !name.endsWith('.conf')),
    writeCertificates,
  ),
  phase(
    'kubeconfig',
    'Generate missing kubeconfigs',
    managed.filter((name) => name.endsWith('.conf')),
    writeCertificates,
  ),
  phase(
    'control-plane',
    'Overwrite static pod manifests',
    ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
    writeManifests,
  ),
  { use: 'etcd', short: "Overwrite etcd's manifest", commands: [command('local', ['etcd'], writeManifests)] },
];

export const init: Command = {
  use: 'init',
  short: "Only the phases that regenerate a control-plane node's files",
  commands: [{ use: 'phase', short: 'Run one phase', commands: phases }],
};
