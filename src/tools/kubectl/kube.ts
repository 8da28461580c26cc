// The context of every command: the client, discovery, the effective namespace and the output streams.

import { CliError, PlainError } from '../../base/command/errors.ts';
import { array, bool, duration, type FlagSpec, type Flags, int, strings, text } from '../../base/command/flags.ts';
import { parseDuration } from '../../base/lib/go-duration.ts';
import { authorizationOf, isOwnUser } from './credentials.ts';
import type { KubectlIo } from './io.ts';
import { contextOf, type KubeconfigStore, type KubeconfigUser } from './kubeconfig.ts';
import { ApiClient } from './rest/client.ts';
import { Discovery } from './rest/discovery.ts';

const plainSeconds = /^\d+(\.\d+)?$/;
const keyAndValue = /^(?<key>[^=]+)=(?<value>.*)$/;

export const globalFlags: FlagSpec[] = [
  text('as', 'User to impersonate for the operation.'),
  strings('as-group', 'Group to impersonate for the operation; may be repeated.'),
  text('as-uid', 'UID to impersonate for the operation.'),
  array('as-user-extra', 'Extra user attribute to impersonate, as key=value; may be repeated.'),
  text('cache-dir', 'The cache directory.'),
  text('certificate-authority', 'Path to a CA certificate.'),
  text('client-certificate', 'Path to a client certificate.'),
  text('client-key', 'Path to a client key.'),
  bool('disable-compression', 'Request uncompressed responses.'),
  bool('insecure-skip-tls-verify', "Do not verify the server's certificate."),
  text('kuberc', 'Path to a preferences file.'),
  duration('log-flush-frequency', 'How often to flush the log.', { default: '5s' }),
  bool('match-server-version', 'Require equal client and server versions.'),
  text('password', 'Password for basic authentication.'),
  text('profile', 'The profile to capture.', { default: 'none' }),
  text('profile-output', 'Path to write the profile to.', { default: 'profile.pprof' }),
  text('tls-server-name', "The name expected in the server's certificate."),
  text('username', 'Username for basic authentication.'),
  text('vmodule', 'Log verbosity by source file.'),
  text('cluster', 'The name of the kubeconfig cluster to use'),
  text('context', 'The name of the kubeconfig context to use'),
  text('kubeconfig', 'Path to the kubeconfig file to use for CLI requests; without it that of the page.'),
  text('namespace', 'If present, the namespace scope for this request', { short: 'n' }),
  text('request-timeout', 'The timeout for a single request; zero means no timeout.', { default: '0' }),
  text('server', 'The address of the API server; here it is always the cluster in this page.', { short: 's' }),
  text('token', 'Bearer token for authentication to the API server'),
  text('user', 'The name of the kubeconfig user to use'),
  int('v', 'Log verbosity: 6 logs requests, 7 their headers, 8 bodies and 9 curl commands.', { short: 'v' }),
  bool('warnings-as-errors', 'Treat warnings of the server as errors and exit with a non-zero code'),
];

const noTls = 'the page reaches the API server without TLS';
const noGo = 'this kubectl is not a Go program';

export const ignoredGlobalFlags: Record<string, string> = {
  'cache-dir': 'discovery is cached in memory',
  'certificate-authority': noTls,
  'disable-compression': 'kubectl does not control compression in a browser',
  'insecure-skip-tls-verify': noTls,
  kuberc: 'preferences files are not supported',
  'log-flush-frequency': 'the log is not buffered',
  'match-server-version': 'kubectl and the API server are built together',
  profile: noGo,
  'profile-output': noGo,
  'tls-server-name': noTls,
  vmodule: noGo,
};

const contextNotFound = (name: string) =>
  new PlainError(`Error in configuration: context was not found for specified context: ${name}`);

/** A flag takes precedence over the same setting in the user's kubeconfig entry. */
function impersonationHeaders(flags: Flags, entry: KubeconfigUser | undefined): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const [header, flag, setting] of [
    ['Impersonate-User', flags.string('as'), entry?.['as']],
    ['Impersonate-Uid', flags.string('as-uid'), entry?.['as-uid']],
    ['Impersonate-Group', flags.list('as-group').join(', '), entry?.['as-groups']],
  ] as const) {
    const value = flag || [setting ?? []].flat().join(', ');
    if (value) headers[header] = value;
  }
  for (const extra of flags.list('as-user-extra')) {
    const { key, value } = keyAndValue.exec(extra)?.groups ?? {};
    if (!key) throw new CliError(`invalid --as-user-extra ${JSON.stringify(extra)}: expected key=value`);
    const header = `Impersonate-Extra-${encodeURIComponent(key)}`;
    headers[header] = [headers[header] ?? [], value].flat().join(', ');
  }
  return headers;
}

export class Kube {
  readonly io: KubectlIo;
  /** The page's kubeconfig, or the files that were named instead. */
  readonly config: KubeconfigStore;
  readonly client: ApiClient;
  readonly discovery: Discovery;
  /** The namespace of the context or of --namespace. */
  readonly namespace: string;
  /** True when the namespace was given on the command line: files must agree with it. */
  readonly namespaceGiven: boolean;
  /** The headers that identify the user of this command; none for the page's own user. */
  readonly credentials: () => Promise<Record<string, string>>;
  /** The change-cause annotation; undefined without --record. */
  changeCause: string | undefined;

  constructor(io: KubectlIo, flags: Flags, config = io.config) {
    this.io = io;
    this.config = config;
    const wanted = flags.string('context');
    const context = contextOf(config, wanted);
    if (!context && wanted) throw contextNotFound(wanted);
    const timeout = flags.string('request-timeout');
    const isValidTimeout = !timeout || plainSeconds.test(timeout) || (parseDuration(timeout) ?? -1) >= 0;
    if (!isValidTimeout) {
      throw new CliError(
        'Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a corresponding time unit (e.g. 1s | 2m | 3h)',
      );
    }
    // Empty if the command has its own flag of that name, such as --user of `create rolebinding`.
    const globalFlag = (flag: string) => (globalFlags.includes(flags.spec(flag)!) ? flags.string(flag) : '');
    const name = globalFlag('user') || context?.user;
    const entry = config.value.users.find((each) => each.name === name);
    if (globalFlag('user') && !entry) throw new CliError(`auth info ${JSON.stringify(name)} does not exist`);
    const cluster = globalFlag('cluster');
    if (cluster && !config.value.clusters.some((each) => each.name === cluster))
      throw new CliError(`no server found for cluster ${JSON.stringify(cluster)}`);
    const headers = impersonationHeaders(flags, entry);
    const overrides = ['token', 'client-certificate', 'client-key', 'username', 'password']
      .filter(globalFlag)
      .map((flag) => [flag, globalFlag(flag)]);
    const user: KubeconfigUser | undefined =
      overrides.length > 0
        ? { name: name ?? '', ...Object.fromEntries(overrides) }
        : (entry ?? (context && { name: context.user }));
    const isOwn = user && isOwnUser(user, io);
    // Resolved with the first request: `kubectl config` must work whatever the credentials are.
    let authorization: Promise<string> | undefined;
    this.credentials = async () => {
      io.checkServer?.(server);
      if (isOwn) return headers;
      const { currentContext } = config.value;
      if (!user && currentContext) throw contextNotFound(currentContext);
      authorization ??= authorizationOf(user, io);
      return { ...headers, Authorization: await authorization };
    };
    const server = config.value.clusters.find((each) => each.name === (cluster || context?.cluster))?.server ?? '';
    if (globalFlag('server') && globalFlag('server') !== server)
      io.stderr('Warning: --server is ignored: this terminal reaches only its own cluster\n');
    const timeoutMs = /^[\d.]+$/.test(timeout) ? Number(timeout) * 1000 : (parseDuration(timeout) ?? 0);
    this.client = new ApiClient(io, this.credentials, server, timeoutMs, Number(globalFlag('v')));
    this.discovery = new Discovery(this.client, io);
    const given = flags.has('namespace') ? flags.string('namespace') : '';
    this.namespaceGiven = given !== '';
    this.namespace = given || context?.namespace || 'default';
  }

  out(data: string | Uint8Array): void {
    this.io.stdout(data);
  }
  err(data: string): void {
    this.io.stderr(data);
  }
  get signal(): AbortSignal | undefined {
    return this.io.signal;
  }
}
