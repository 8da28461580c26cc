// `kubeadm`: its command tree, and the commands that need neither a node nor the cluster.

import { int, text } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import type { Command } from '../../kubectl/cli/command.ts';
import { versionOf } from '../../kubectl/commands/version.ts';
import { certs } from './certs.ts';
import { config } from './config-command.ts';
import { init } from './init.ts';
import { join } from './join.ts';
import { reset } from './reset.ts';
import { token } from './token.ts';
import { upgrade } from './upgrade.ts';

function formatVersion(clientVersion: { gitVersion: string }, format: string): string {
  if (format === 'short') return clientVersion.gitVersion;
  if (format === 'json') return JSON.stringify({ clientVersion }, null, 2);
  if (format === 'yaml') return toYaml({ clientVersion });
  if (format) throw new Error(`invalid output format: ${format}`);

  const fields = Object.entries(clientVersion).map(([name, value]) => {
    const goName = name.charAt(0).toUpperCase() + name.slice(1);
    return `${goName}:"${value}"`;
  });
  return `kubeadm version: &version.Info{${fields.join(', ')}}`;
}

const version: Command = {
  use: 'version',
  short: 'Print the version of kubeadm',
  flags: [text('output', 'One of yaml, json and short', { short: 'o' })],
  async run({ kube, flags }) {
    const clientVersion = await versionOf(kube.io, 'kubeadm');
    const printed = formatVersion(clientVersion, flags.string('output'));
    kube.out(`${printed}\n`);
    return 0;
  },
};

export const root: Command = {
  use: 'kubeadm',
  short: "Build and administer a cluster. This is Drydock's own implementation of kubeadm",
  globalFlags: [
    text('kubeconfig', 'The kubeconfig file to use'),
    int('v', 'Log verbosity (no effect)', { short: 'v' }),
  ],
  commands: [certs, config, init, join, reset, token, upgrade, version],
};

/** Upstream's commands and flags that are missing, each with a reason or an alternative. */
export const unsupported: [names: RegExp, reason: string][] = [
  [/^join phase control-plane-join etcd$/, "It is now 'join phase etcd-join'"],
  [/^config (migrate|print \S+)$/, "See 'kubeadm config print init-defaults'"],
  [/^(kubeconfig|certs generate-csr)$/, "Use 'openssl req' and a CertificateSigningRequest"],
  [
    /^(alpha|completion|--(config|dry-run|discovery-file|patches|skip-phases|rootfs|cleanup-tmp-dir))$/,
    'The --help of each command lists what it supports',
  ],
];
