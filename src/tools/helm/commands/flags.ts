// Flags that several commands share, Helm 3's names for them, and the flags and commands that are not supported.

import { array, bool, duration, type FlagSpec, type Flags, int, strings, text } from '../../../base/command/flags.ts';
import { manualUrl } from '../../../base/lib/manual.ts';

/** The first choice is the default. */
export const choice = (name: string, usage: string, choices: string[], extra: Partial<FlagSpec> = {}): FlagSpec => ({
  ...text(name, `${usage}: ${choices.join(', ')}`, { default: choices[0], ...extra }),
  choices,
});

/** Helm's connection flags, and kubectl's names for them. */
export const connectionFlags = {
  kubeconfig: 'kubeconfig',
  namespace: 'namespace',
  'kube-context': 'context',
  'kube-token': 'token',
  'kube-as-user': 'as',
  'kube-as-group': 'as-group',
};

export const commonFlags = [
  text('namespace', 'Namespace of the release', { short: 'n' }),
  text('kubeconfig', 'Path to the kubeconfig file'),
  text('kube-context', 'Name of the kubeconfig context'),
  text('kube-token', 'Bearer token for authentication'),
  text('kube-as-user', 'User to impersonate'),
  array('kube-as-group', 'Group to impersonate'),
  text('repository-config', 'Path to the file that lists repositories'),
  bool('debug', 'Also print values, manifests and invalid YAML'),
];

export const outputFlag = choice('output', 'Output format', ['table', 'json', 'yaml'], { short: 'o' });
export const timeoutFlag = duration('timeout', 'Time limit for each wait and hook', { default: '5m0s' });
export const noHeadersFlag = bool('no-headers', 'Omit the column headings');
export const kubeVersionFlag = text('kube-version', 'Kubernetes version for .Capabilities.KubeVersion');

export const versionFlags = [
  text('version', 'Chart version or constraint, such as 1.2.3 or ^1.2. Default: the latest'),
  bool('devel', 'Include prerelease versions'),
];
export const chartFlags = [...versionFlags, text('repo', 'URL of the repository that has the chart')];

export const valueFlags = [
  strings('values', 'YAML file or URL with values. Later ones take precedence', { short: 'f' }),
  array('set', 'Set values: key1=value1,key2=value2'),
  array('set-string', 'Set values as strings'),
  array('set-json', 'Set values as JSON: key=JSON, or an object'),
  array('set-file', 'Set values to the contents of files: key=path'),
  array('set-literal', 'Set one value to a string, without interpreting commas or escapes'),
  bool('skip-schema-validation', 'Ignore values.schema.json'),
];

export const actionFlags = [
  choice('dry-run', 'Simulate the operation', ['none', 'client', 'server', 'true', 'false'], { bare: 'client' }),
  choice('wait', 'Wait until the objects are ready, or deleted', ['hookOnly', 'watcher', 'legacy', 'true', 'false'], {
    bare: 'watcher',
  }),
  timeoutFlag,
  bool('no-hooks', 'Do not run hooks'),
  text('description', 'Description for the release history'),
];

export const serverSideFlag = choice('server-side', 'Use server-side apply', ['auto', 'true', 'false']);

export const deployFlags = [
  ...actionFlags,
  bool('wait-for-jobs', 'With --wait, also wait until Jobs have completed'),
  bool('force-conflicts', 'Take over fields that another field manager owns'),
  bool('force-replace', 'Replace objects instead of patching them'),
  bool('force', "Helm 3's name for --force-replace"),
];

export const revisionFlags = [
  serverSideFlag,
  bool('cleanup-on-fail', 'On failure, delete the objects that this operation created'),
  int('history-max', 'Number of revisions to keep; 0 keeps all', { default: '10' }),
];

/** Accepted by every command, with a warning. */
export const ignoredFlags = [
  ...[
    'insecure-skip-tls-verify',
    'plain-http',
    'disable-openapi-validation',
    'enable-dns',
    'allow-deprecated-repos',
    'no-update',
  ].map((name) => bool(name, '')),
  ...['burst-limit', 'qps', 'color', 'colour', 'repository-cache', 'content-cache', 'registry-config'].map((name) =>
    text(name, ''),
  ),
].map((spec): FlagSpec => ({ ...spec, hidden: true }));

const renamed: Record<string, string> = { atomic: 'rollback-on-failure', force: 'force-replace' };

/** Validates choices, and maps Helm 3's flags to Helm 4's. */
export function normalizeFlags(flags: Flags, warn: (text: string) => void): void {
  for (const [name, value] of [...flags.given]) {
    const spec = flags.spec(name)!;
    if (spec.choices && !spec.choices.includes(value))
      throw new Error(`invalid argument "${value}" for "--${name}" flag: must be one of ${spec.choices.join(', ')}`);
    if (ignoredFlags.includes(spec)) warn(`Warning: --${name} has no effect\n`);
    const current = flags.spec(renamed[name] ?? '');
    if (!current) continue;
    warn(`Flag --${name} has been deprecated, use --${current.name} instead\n`);
    flags.set(current, value);
  }
}

const unsupported = [
  { names: /^helm (registry|push)$/, reason: 'Public oci:// charts can be pulled without a login' },
  {
    names: /^helm (plugin|diff|secrets)$|^--post-renderer/,
    reason: 'Plugins cannot be installed. Pipe helm template into another command',
  },
  {
    names: /^helm verify$|^--(verify|sign|key|keyring|prov|passphrase-file)$/,
    reason: 'Charts cannot be signed or verified',
  },
  { names: /^helm search hub$/, reason: "Find the chart on https://artifacthub.io, and use 'helm repo add'" },
  { names: /^helm completion$/, reason: 'The --help of each command lists its flags' },
  { names: /^helm (init|serve)$|^--(name|purge|tiller-namespace)$/, reason: 'It belongs to Helm 2' },
  {
    names: /^--(username|password(-stdin)?|pass-credentials|(ca|cert|key)-file)$/,
    reason: 'Only public repositories can be used',
  },
  {
    names: /^--kube-(apiserver|ca-file|insecure-skip-tls-verify|tls-server-name)$/,
    reason: "It connects to the terminal's cluster",
  },
  { names: /^--recreate-pods$/, reason: "Use 'kubectl rollout restart'" },
  { names: /^--starter$/, reason: "Copy the chart with 'cp -r'" },
];

/** Takes a flag or a command path. */
export function rejectUnsupported(name: string): void {
  const reason = unsupported.find(({ names }) => names.test(name))?.reason;
  if (reason)
    throw new Error(
      `${name} is not supported by Drydock's helm. ${reason}. See ${manualUrl('reference/helm.md#differences')}`,
    );
}
