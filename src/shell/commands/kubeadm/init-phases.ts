// The phases of `kubeadm init` that repair a control-plane node by regenerating its certificates and manifests.

import { parseIp } from '../../../api/util/ip.ts';
import { controlPlaneNodes } from '../../../cluster/config/config.ts';
import { issuedFiles, managedCertificates } from '../../../cluster/kubeadm/files/certificates.ts';
import { type ControlPlaneNode, manifestsDir } from '../../../cluster/kubeadm/files/layout.ts';
import { manifestFiles } from '../../../cluster/kubeadm/files/manifests.ts';
import { type Flags, strings, text } from '../../../command/flags.ts';
import type { Command, CommandContext } from '../../../kubectl/cli/command.ts';
import { displayName, loadAuthority } from './certs.ts';
import { requireNode, requirePreset } from './host.ts';

type Step = (name: string, context: CommandContext, layout: ControlPlaneNode) => Promise<void>;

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
  return { dnsNames, ipAddresses: names.filter((name) => parseIp(name)) };
}

const writeCertificate: Step = async (name, context, layout) => {
  const { kube } = context;
  const { files } = requireNode(kube.io, 'controlplane');
  const [tag, what] = name.endsWith('.conf') ? ['kubeconfig', 'kubeconfig file'] : ['certs', 'certificate and key'];
  const authority = await loadAuthority(context, name);
  if (!authority) throw new Error(`cannot sign "${name}" without the key of its CA`);
  const extra = name === 'apiserver' ? extraNames(context.flags) : undefined;
  const issued = Object.entries(await issuedFiles(name, authority, layout, extra));
  const existing = await Promise.all(issued.map(([path]) => files.stat(path)));
  if (existing.every(Boolean)) return kube.out(`[${tag}] Using existing ${name} ${what} on disk\n`);
  kube.out(`[${tag}] Generating "${name}" ${what}\n`);
  for (const [path, pem] of issued) await files.write(path, pem, path.endsWith('.crt') ? 0o644 : 0o600);
};

const writeManifest: Step = async (name, { kube }, layout) => {
  const path = `${manifestsDir}/${name}.yaml`;
  kube.out(`[${name === 'etcd' ? name : 'control-plane'}] Creating static Pod manifest for "${name}"\n`);
  await kube.io.files.write?.(path, manifestFiles(layout)[path]!);
};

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
    for (const name of names) await step(name, context, { node, controlPlanes, networking: config.networking });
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
    writeCertificate,
  ),
  phase(
    'kubeconfig',
    'Generate missing kubeconfigs',
    managed.filter((name) => name.endsWith('.conf')),
    writeCertificate,
  ),
  phase(
    'control-plane',
    'Overwrite static pod manifests',
    ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
    writeManifest,
  ),
  { use: 'etcd', short: "Overwrite etcd's manifest", commands: [command('local', ['etcd'], writeManifest)] },
];

export const init: Command = {
  use: 'init',
  short: "Only the phases that regenerate a control-plane node's files",
  commands: [{ use: 'phase', short: 'Run one phase', commands: phases }],
};
