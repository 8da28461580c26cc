// kubectl version: the client and server versions.

import { CliError } from '../../../base/command/errors.ts';
import { bool, text } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import type { Command } from '../cli/command.ts';
import type { KubectlIo } from '../io.ts';

const clientVersion = {
  major: '1',
  minor: '36',
  gitVersion: 'v1.36.0',
  gitCommit: '',
  gitTreeState: 'clean',
  buildDate: '',
  goVersion: '',
  compiler: 'typescript',
  platform: 'browser/wasm',
};

/** On a node, the version is that of the installed package. */
export async function versionOf(io: KubectlIo, program: 'kubectl' | 'kubeadm' | 'kubelet') {
  const gitVersion = (await io.installedVersion?.(program)) ?? clientVersion.gitVersion;
  return { ...clientVersion, minor: gitVersion.split('.')[1]!, gitVersion };
}

export const kustomizeVersion = 'v5.8.0';

export const command: Command = {
  use: 'version [flags]',
  short: 'Print the client and server version information',
  arguments: 'none',
  flags: [
    bool('client', 'Print only the client version, without contacting the server.'),
    text('output', "One of 'yaml' or 'json'.", { short: 'o' }),
  ],
  async run({ kube, flags, args }) {
    if (args.length > 0) throw new CliError(`extra arguments: [${args.join(' ')}]`);
    const output = flags.string('output');
    if (!['', 'yaml', 'json'].includes(output)) throw new CliError("--output must be 'yaml' or 'json'");
    const clientVersion = await versionOf(kube.io, 'kubectl');
    const value: { [key: string]: Json } = { clientVersion, kustomizeVersion };
    let failure: unknown;
    if (!flags.bool('client')) {
      try {
        value['serverVersion'] = await kube.client.json<Json>('/version');
      } catch (error) {
        failure = error;
      }
    }
    const server = value['serverVersion'] as { gitVersion?: string } | undefined;
    if (output === 'json') kube.out(`${JSON.stringify(value, null, 2)}\n`);
    else if (output === 'yaml') kube.out(toYaml(value));
    else {
      kube.out(`Client Version: ${clientVersion.gitVersion}\nKustomize Version: ${kustomizeVersion}\n`);
      if (server) kube.out(`Server Version: ${server.gitVersion}\n`);
    }
    if (failure) throw failure;
    return 0;
  },
};
