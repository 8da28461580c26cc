// kubectl config: the contexts of this page, or those of a kubeconfig file.

import { CliError } from '../../../base/command/errors.ts';
import { bool, type Flags, text } from '../../../base/command/flags.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import type { Json } from '../../../base/env/env.ts';
import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import type { Command } from '../cli/command.ts';
import type { Kube } from '../kube.ts';
import type { Kubeconfig, KubeconfigStore } from '../kubeconfig.ts';
import { kubeconfigAsFile } from '../kubeconfig-file.ts';
import { machineFormat, printFlags } from '../print/printer.ts';
import { set, setCluster, setCredentials, unset } from './config-entries.ts';

/** Redacts tokens, passwords and certificate data. */
function redact(settings: { [name: string]: Json }): { [name: string]: Json } {
  const shown = Object.entries(settings).map(([name, value]) => {
    if (name === 'token' || name === 'password') return [name, 'REDACTED'];
    return [name, name.endsWith('-data') ? 'DATA+OMITTED' : value];
  });
  return Object.fromEntries(shown);
}

async function withEmbeddedFiles<T extends object>(entry: T, { io }: Kube): Promise<T> {
  const settings = Object.entries(entry).map(async ([name, value]) => {
    if (!value || !/^(certificate-authority|client-certificate|client-key)$/.test(name)) return [name, value];
    const content = await io.files.read(value);
    if (content === undefined) throw new CliError(`open ${value}: no such file or directory`);
    return [`${name}-data`, base64OfBytes(toBytes(content))];
  });
  return Object.fromEntries(await Promise.all(settings));
}

async function asFile(kube: Kube, flags: Flags): Promise<Json> {
  const store = kube.config;
  const minify = flags.bool('minify');
  const { clusters, users, contexts } = store.value;
  const currentContext = (minify && flags.string('context')) || store.value.currentContext;
  const selected = minify ? contexts.filter((each) => each.name === currentContext) : contexts;
  // The page's administrator needs no token, but users expect to see one.
  const lacksCredentials = (user: object) => !store.place && Object.keys(user).length <= 1;
  const value: Kubeconfig = {
    clusters: clusters.filter((each) => !minify || selected.some((context) => context.cluster === each.name)),
    contexts: selected,
    users: users
      .filter((each) => !minify || selected.some((context) => context.user === each.name))
      .map((each) => (lacksCredentials(each) ? { ...each, token: 'REDACTED' } : each)),
    currentContext,
  };
  if (flags.bool('flatten')) {
    value.clusters = await Promise.all(value.clusters.map((each) => withEmbeddedFiles(each, kube)));
    value.users = await Promise.all(value.users.map((each) => withEmbeddedFiles(each, kube)));
  }
  const raw = flags.bool('raw') || flags.bool('flatten');
  return kubeconfigAsFile(value, (_, settings) => (raw ? settings : redact(settings)));
}

const changed = (store: KubeconfigStore) => store.changed?.(store.value);
const placeOf = (store: KubeconfigStore) => store.place ?? 'memory';

const view: Command = {
  use: 'view [flags]',
  short: 'Display merged kubeconfig settings or a specified kubeconfig file',
  flags: [
    ...printFlags.map((spec) => (spec.name === 'output' ? { ...spec, default: 'yaml' } : spec)),
    bool('merge', 'Merge all kubeconfig files.', { default: 'true' }),
    bool('minify', 'Only what the current context uses.'),
    bool('raw', 'Show tokens, passwords and certificates.'),
    bool('flatten', 'Embed the certificate and key files, for a portable kubeconfig.'),
  ],
  ignoredFlags: { 'show-managed-fields': 'a kubeconfig has no managedFields' },
  async run({ kube, flags }) {
    if (!flags.bool('merge') && !flags.string('kubeconfig'))
      kube.err('Warning: --merge=false is ignored: it needs --kubeconfig to select one file\n');
    const render = (await machineFormat(kube, flags)) ?? toYaml;
    kube.out(render(await asFile(kube, flags)));
    return 0;
  },
};

const currentContext: Command = {
  use: 'current-context [flags]',
  short: 'Display the current-context',
  async run({ kube }) {
    const name = kube.config.value.currentContext;
    if (!name) throw new CliError('current-context is not set');
    kube.out(`${name}\n`);
    return 0;
  },
};

const getContexts: Command = {
  use: 'get-contexts [(-o|--output=)name)]',
  short: 'Describe one or many contexts',
  arguments: 'context',
  flags: [text('output', 'name', { short: 'o' }), bool('no-headers', "Don't print headers.")],
  async run({ kube, flags, args }) {
    const { contexts, currentContext: current } = kube.config.value;
    const missing = args.find((name) => !contexts.some((each) => each.name === name));
    if (missing) {
      if (!flags.bool('no-headers') && !flags.string('output')) kube.out(`${headings.replaceAll('\t', '   ')}\n`);
      throw new CliError(`context ${missing} not found`);
    }
    const shown = contexts
      .filter((each) => args.length === 0 || args.includes(each.name))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    if (flags.string('output') === 'name') {
      for (const each of shown) kube.out(`${each.name}\n`);
      return 0;
    }
    const lines = flags.bool('no-headers') ? [] : [headings];
    for (const each of shown)
      lines.push(
        [each.name === current ? '*' : '', each.name, each.cluster, each.user, each.namespace ?? ''].join('\t'),
      );
    kube.out(alignTabs(`${lines.join('\n')}\n`, tableTabs));
    return 0;
  },
};

const headings = 'CURRENT\tNAME\tCLUSTER\tAUTHINFO\tNAMESPACE';

const useContext: Command = {
  use: 'use-context CONTEXT_NAME',
  aliases: ['use'],
  short: 'Set the current-context in a kubeconfig file',
  arguments: 'context',
  async run({ kube, args, usage }) {
    if (args.length !== 1) throw usage(`Unexpected args: [${args.join(' ')}]`);
    const { value } = kube.config;
    if (!value.contexts.some((each) => each.name === args[0]))
      throw new CliError(`no context exists with the name: ${JSON.stringify(args[0])}`);
    value.currentContext = args[0]!;
    changed(kube.config);
    kube.out(`Switched to context ${JSON.stringify(args[0])}.\n`);
    return 0;
  },
};

const setContext: Command = {
  use: 'set-context [NAME | --current] [--cluster=cluster_nickname] [--user=user_nickname] [--namespace=namespace]',
  short: 'Set a context entry in kubeconfig',
  arguments: 'context',
  flags: [
    bool('current', 'Modify the current context'),
    text('cluster', 'cluster for the context entry in kubeconfig'),
    text('user', 'user for the context entry in kubeconfig'),
    text('namespace', 'namespace for the context entry in kubeconfig'),
  ],
  async run({ kube, flags, args, usage }) {
    const { value } = kube.config;
    if (args.length > 0 && flags.bool('current'))
      throw new CliError('you cannot specify both a context name and --current');
    if (args.length !== 1 && !flags.bool('current'))
      throw usage('you must specify a non-empty context name or --current');
    const name = flags.bool('current') ? value.currentContext : args[0]!;
    if (!name) throw new CliError('no current context is set');
    let context = value.contexts.find((each) => each.name === name);
    const existed = context !== undefined;
    if (!context) {
      context = { name, cluster: '', user: '' };
      value.contexts.push(context);
    }
    if (flags.changed('cluster')) context.cluster = flags.string('cluster');
    if (flags.changed('user')) context.user = flags.string('user');
    if (flags.changed('namespace')) context.namespace = flags.string('namespace') || undefined;
    changed(kube.config);
    kube.out(`Context ${JSON.stringify(name)} ${existed ? 'modified' : 'created'}.\n`);
    return 0;
  },
};

const deleteContext: Command = {
  use: 'delete-context NAME',
  short: 'Delete the specified context from the kubeconfig',
  arguments: 'context',
  async run({ kube, args, usage }) {
    const { value } = kube.config;
    if (args.length !== 1) throw usage('you must specify a context name');
    const at = value.contexts.findIndex((each) => each.name === args[0]);
    if (at < 0) throw new CliError(`cannot delete context ${args[0]}, not in ${placeOf(kube.config)}`);
    if (value.currentContext === args[0])
      kube.err(
        'warning: this removed your active context, use "kubectl config use-context" to select a different one\n',
      );
    value.contexts.splice(at, 1);
    changed(kube.config);
    kube.out(`deleted context ${args[0]} from ${placeOf(kube.config)}\n`);
    return 0;
  },
};

const removal = (what: 'cluster' | 'user', listOf: (store: KubeconfigStore) => { name: string }[]): Command => ({
  use: `delete-${what} NAME`,
  short: `Delete the specified ${what} from the kubeconfig`,
  arguments: 'none',
  async run({ kube, args, usage }) {
    if (args.length !== 1) throw usage(`you must specify a ${what} name`);
    const list = listOf(kube.config);
    const at = list.findIndex((each) => each.name === args[0]);
    if (at < 0) throw new CliError(`cannot delete ${what} ${args[0]}, not in ${placeOf(kube.config)}`);
    list.splice(at, 1);
    changed(kube.config);
    kube.out(`deleted ${what} ${args[0]} from ${placeOf(kube.config)}\n`);
    return 0;
  },
});

const renameContext: Command = {
  use: 'rename-context CONTEXT_NAME NEW_NAME',
  short: 'Rename a context from the kubeconfig file',
  arguments: 'context',
  async run({ kube, args, usage }) {
    if (args.length !== 2) throw usage('both the old and the new name are needed');
    const { value } = kube.config;
    const context = value.contexts.find((each) => each.name === args[0]);
    if (!context) throw new CliError(`cannot rename the context ${JSON.stringify(args[0])}, it's not in memory`);
    if (value.contexts.some((each) => each.name === args[1]))
      throw new CliError(
        `cannot rename the context ${JSON.stringify(args[0])}, the context ${JSON.stringify(args[1])} already exists in memory`,
      );
    context.name = args[1]!;
    if (value.currentContext === args[0]) value.currentContext = args[1]!;
    changed(kube.config);
    kube.out(`Context ${JSON.stringify(args[0])} renamed to ${JSON.stringify(args[1])}.\n`);
    return 0;
  },
};

const listing = (use: string, short: string, names: (store: KubeconfigStore) => string[]): Command => ({
  use,
  short,
  async run({ kube }) {
    const lines = ['NAME', ...names(kube.config).sort()];
    kube.out(`${lines.join('\n')}\n`);
    return 0;
  },
});

export const command: Command = {
  use: 'config SUBCOMMAND',
  short: 'Modify kubeconfig files',
  long: 'Modify the kubeconfig of this page, or the files that --kubeconfig or KUBECONFIG name, with subcommands like "kubectl config use-context my-context".',
  commands: [
    currentContext,
    removal('cluster', (store) => store.value.clusters),
    deleteContext,
    removal('user', (store) => store.value.users),
    listing('get-clusters [flags]', 'Display clusters defined in the kubeconfig', (store) =>
      store.value.clusters.map((each) => each.name),
    ),
    getContexts,
    listing('get-users [flags]', 'Display users defined in the kubeconfig', (store) =>
      store.value.users.map((each) => each.name),
    ),
    renameContext,
    set,
    setCluster,
    setContext,
    setCredentials,
    unset,
    useContext,
    view,
  ],
};
