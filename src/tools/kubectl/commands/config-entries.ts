// kubectl config set-credentials, set-cluster, set and unset: the settings of a kubeconfig's entries.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, type Flags, text } from '../../../base/command/flags.ts';
import type { Json } from '../../../base/env/env.ts';
import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import type { Command } from '../cli/command.ts';
import type { Kube } from '../kube.ts';
import type { KubeconfigStore } from '../kubeconfig.ts';

/** Copies flags into an entry. With --embed-certs, file paths are replaced by their contents. */
async function applyFlags(kube: Kube, flags: Flags, entry: { [setting: string]: Json | undefined }, names: string[]) {
  const embedded = flags.bool('embed-certs');
  for (const name of names.filter((each) => flags.changed(each))) {
    const spec = flags.spec(name);
    const value = spec?.kind === 'bool' ? flags.bool(name) : flags.string(name);
    const isFile = /^(client-certificate|client-key|certificate-authority)$/.test(name);
    if (isFile && embedded) {
      const content = await kube.io.files.read(String(value));
      if (content === undefined) throw new CliError(`could not read ${name} data from ${value}: no such file`);
      entry[`${name}-data`] = base64OfBytes(typeof content === 'string' ? new TextEncoder().encode(content) : content);
      entry[name] = undefined;
    } else {
      entry[name] = value || undefined;
      if (isFile) entry[`${name}-data`] = undefined;
    }
  }
}

const pair = (text: string): [string, string] => {
  const at = text.indexOf('=');
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
};

/** Stores credential plugin settings as given, for other users of the kubeconfig. */
function applyPluginFlags(flags: Flags, user: { [setting: string]: Json | undefined }): void {
  if (flags.changed('auth-provider') || flags.changed('auth-provider-arg')) {
    const before = (user['auth-provider'] ?? {}) as { name?: string; config?: { [key: string]: Json } };
    const config = { ...before.config, ...Object.fromEntries(flags.list('auth-provider-arg').map(pair)) };
    user['auth-provider'] = { name: flags.string('auth-provider') || (before.name ?? ''), config };
  }
  const ifChanged = (flag: string, name: string, value: () => Json) => (flags.changed(flag) ? { [name]: value() } : {});
  const exec = {
    ...ifChanged('exec-api-version', 'apiVersion', () => flags.string('exec-api-version')),
    ...ifChanged('exec-arg', 'args', () => flags.list('exec-arg')),
    ...ifChanged('exec-command', 'command', () => flags.string('exec-command')),
    ...ifChanged('exec-env', 'env', () =>
      flags
        .list('exec-env')
        .map(pair)
        .map(([name, value]) => ({ name, value })),
    ),
    ...ifChanged('exec-interactive-mode', 'interactiveMode', () => flags.string('exec-interactive-mode')),
    ...ifChanged('exec-provide-cluster-info', 'provideClusterInfo', () => flags.bool('exec-provide-cluster-info')),
  };
  if (Object.keys(exec).length > 0) user['exec'] = { ...(user['exec'] as object | undefined), ...exec };
}

export const setCredentials: Command = {
  use: 'set-credentials NAME [--client-certificate=path/to/certfile] [--client-key=path/to/keyfile] [--token=bearer_token] [--username=basic_user] [--password=basic_password] [--auth-provider=provider_name] [--auth-provider-arg=key=value] [--exec-command=exec_command] [--exec-api-version=exec_api_version] [--exec-arg=arg] [--exec-env=key=value]',
  short: 'Set a user entry in kubeconfig',
  long: 'Set a user entry in the kubeconfig, with a token or a client certificate and key.',
  arguments: 'none',
  flags: [
    text('token', 'token for the user entry in kubeconfig'),
    text('client-certificate', 'Path to client-certificate file for the user entry in kubeconfig'),
    text('client-key', 'Path to client-key file for the user entry in kubeconfig'),
    bool('embed-certs', 'Embed client cert/key for the user entry in kubeconfig'),
    text('username', 'Basic authentication, which API servers no longer support.'),
    text('password', 'Basic authentication, which API servers no longer support.'),
    text('auth-provider', 'Auth provider for the user entry in kubeconfig'),
    array('auth-provider-arg', "'key=value' arguments for the auth provider"),
    text('exec-command', 'Command for the exec credential plugin for the user entry in kubeconfig'),
    text('exec-api-version', 'API version of the exec credential plugin for the user entry in kubeconfig'),
    array('exec-arg', 'New arguments for the exec credential plugin command for the user entry in kubeconfig'),
    array('exec-env', "'key=value' environment values for the exec credential plugin"),
    text('exec-interactive-mode', 'InteractiveMode of the exec credentials plugin for the user entry in kubeconfig'),
    bool(
      'exec-provide-cluster-info',
      'ProvideClusterInfo of the exec credentials plugin for the user entry in kubeconfig',
    ),
  ],
  async run({ kube, flags, args, usage }) {
    if (args.length !== 1) throw usage(`Unexpected args: [${args.join(' ')}]`);
    const { users } = kube.config.value;
    const known = users.find((each) => each.name === args[0]);
    const user = known ?? { name: args[0]! };
    await applyFlags(kube, flags, user, ['token', 'client-certificate', 'client-key', 'username', 'password']);
    applyPluginFlags(flags, user);
    if (!known) users.push(user);
    kube.config.changed?.(kube.config.value);
    kube.out(`User ${JSON.stringify(args[0])} set.\n`);
    return 0;
  },
};

export const setCluster: Command = {
  use: 'set-cluster NAME [--server=server] [--certificate-authority=path/to/certificate/authority] [--insecure-skip-tls-verify=true] [--tls-server-name=example.com]',
  short: 'Set a cluster entry in kubeconfig',
  arguments: 'none',
  flags: [
    text('server', 'server for the cluster entry in kubeconfig'),
    text('certificate-authority', 'Path to certificate-authority file for the cluster entry in kubeconfig'),
    bool('embed-certs', 'embed-certs for the cluster entry in kubeconfig'),
    bool('insecure-skip-tls-verify', 'insecure-skip-tls-verify for the cluster entry in kubeconfig'),
    text('proxy-url', 'proxy-url for the cluster entry in kubeconfig'),
    text('tls-server-name', 'tls-server-name for the cluster entry in kubeconfig'),
  ],
  async run({ kube, flags, args, usage }) {
    if (args.length !== 1) throw usage(`Unexpected args: [${args.join(' ')}]`);
    const { clusters } = kube.config.value;
    const known = clusters.find((each) => each.name === args[0]);
    const cluster = known ?? { name: args[0]!, server: '' };
    const names = ['server', 'certificate-authority', 'insecure-skip-tls-verify', 'proxy-url', 'tls-server-name'];
    await applyFlags(kube, flags, cluster, names);
    if (!known) clusters.push(cluster);
    kube.config.changed?.(kube.config.value);
    kube.out(`Cluster ${JSON.stringify(args[0])} set.\n`);
    return 0;
  },
};

const lists = ['clusters', 'contexts', 'users'] as const;

/** Resolves a path such as "users.ann.token". Entry names may contain dots. */
function property(store: KubeconfigStore, path: string) {
  const [section = '', ...rest] = path.split('.');
  const list = lists.find((each) => each === section);
  if (!list || rest.length === 0) throw new CliError(`unknown property ${JSON.stringify(path)}`);
  const after = rest.join('.');
  const entries: { name: string; [setting: string]: Json | undefined }[] = store.value[list];
  const known = entries.find(({ name }) => after === name || after.startsWith(`${name}.`));
  const name = known?.name ?? (rest.length > 1 ? rest.slice(0, -1).join('.') : after);
  return { list, entries, known, name, setting: after.slice(name.length + 1) };
}

export const set: Command = {
  use: 'set PROPERTY_NAME PROPERTY_VALUE',
  short: 'Set an individual value in a kubeconfig file',
  arguments: 'none',
  flags: [bool('set-raw-bytes', 'The value of a -data setting is bytes, not base64 text.')],
  async run({ kube, flags, args, usage }) {
    const [path, value] = args;
    if (args.length !== 2 || !path || value === undefined) throw usage(`Unexpected args: [${args.join(' ')}]`);
    const store = kube.config;
    if (path === 'current-context') store.value.currentContext = value;
    else {
      const { list, known, name, setting } = property(store, path);
      if (!setting) throw new CliError(`${path} is not a single value`);
      const isBoolean = value === 'true' || value === 'false';
      const parsed = isBoolean ? value === 'true' : value;
      const isRawBytes = flags.bool('set-raw-bytes') && setting.endsWith('-data');
      const settings = { [setting]: isRawBytes ? base64OfBytes(new TextEncoder().encode(value)) : parsed };
      if (known) Object.assign(known, settings);
      else if (list === 'clusters') store.value.clusters.push({ name, server: '', ...settings });
      else if (list === 'contexts') store.value.contexts.push({ name, cluster: '', user: '', ...settings });
      else store.value.users.push({ name, ...settings });
    }
    store.changed?.(store.value);
    kube.out(`Property ${JSON.stringify(path)} set.\n`);
    return 0;
  },
};

export const unset: Command = {
  use: 'unset PROPERTY_NAME',
  short: 'Unset an individual value in a kubeconfig file',
  arguments: 'none',
  async run({ kube, args, usage }) {
    const [path] = args;
    if (args.length !== 1 || !path) throw usage(`Unexpected args: [${args.join(' ')}]`);
    const store = kube.config;
    if (path === 'current-context') store.value.currentContext = '';
    else {
      const { entries, known, setting } = property(store, path);
      const isRequired = ['server', 'cluster', 'user'].includes(setting);
      if (known && setting) known[setting] = isRequired ? '' : undefined;
      else if (known) entries.splice(entries.indexOf(known), 1);
    }
    store.changed?.(store.value);
    kube.out(`Property ${JSON.stringify(path)} unset.\n`);
    return 0;
  },
};
