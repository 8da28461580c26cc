// Validates the `exec` section of a kubeconfig's user, and adds KUBERNETES_EXEC_INFO as client-go does.

import { basename, resolve } from 'node:path';
import { isatty } from 'node:tty';
import { isObject } from '../../../base/lib/is-object.ts';

export interface ExecConfig {
  command: string;
  args: string[];
  env: { name: string; value: string }[];
  installHint: string;
  /** Whether the plugin gets standard input. */
  interactive: boolean;
}

type Fields = Record<string, unknown>;

const supportedApiVersion = /^client\.authentication\.k8s\.io\/v1(beta1)?$/;
const stdinFd = 0;

function clusterInfo(cluster: Fields, ca: string | undefined): Fields {
  const extensions = [cluster['extensions']].flat().filter(isObject);
  return {
    server: cluster['server'],
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'],
    'certificate-authority-data': ca && Buffer.from(ca).toString('base64'),
    config: extensions.find(({ name }) => name === 'client.authentication.k8s.io/exec')?.['extension'],
  };
}

/** `folder` is the kubeconfig's, and `ca` is the cluster's CA certificate in PEM. */
export function readExecConfig(exec: unknown, folder: string, cluster: Fields, ca: string | undefined): ExecConfig {
  const fields: Fields = isObject(exec) ? exec : {};
  const { command, apiVersion = '', interactiveMode, provideClusterInfo } = fields;
  const args = fields['args'] ?? [];
  const env = fields['env'] ?? [];
  if (typeof command !== 'string' || !command) throw new Error('exec plugin: command must be specified');
  if (!supportedApiVersion.test(String(apiVersion))) throw new Error(`exec plugin: invalid apiVersion "${apiVersion}"`);
  if (!Array.isArray(args)) throw new Error('exec plugin: args must be a list');
  if (!Array.isArray(env) || !env.every((each) => each?.name))
    throw new Error('exec plugin: env must be a list of names and values');
  const interactive = interactiveMode !== 'Never' && isatty(stdinFd);
  if (interactiveMode === 'Always' && !interactive)
    throw new Error('exec plugin cannot support interactive mode: standard input is not a terminal');
  const spec = { interactive, cluster: provideClusterInfo ? clusterInfo(cluster, ca) : undefined };
  return {
    command: basename(command) === command ? command : resolve(folder, command),
    args: args.map(String),
    env: [
      ...env.map(({ name, value }) => ({ name: String(name), value: String(value ?? '') })),
      { name: 'KUBERNETES_EXEC_INFO', value: JSON.stringify({ kind: 'ExecCredential', apiVersion, spec }) },
    ],
    installHint: String(fields['installHint'] ?? ''),
    interactive,
  };
}
