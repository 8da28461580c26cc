// kubectl proxy: the API on a port of localhost. In a page that is the terminal's own localhost: `curl
// localhost:8001/api` works there while it runs, and so does the preview.

import { CliError } from '../../../base/command/errors.ts';
import { bool, duration, int, text } from '../../../base/command/flags.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import type { Command } from '../cli/command.ts';

const firstAutomaticPort = 40_000;

const noSocket = 'the port exists only in this page';
const noFilter = 'this proxy forwards every request';
const onlyApi = 'this proxy serves only the API, at /';

export const command: Command = {
  use: 'proxy [--port=PORT] [--www=static-dir] [--www-prefix=prefix] [--api-prefix=prefix]',
  short: 'Run a proxy to the Kubernetes API server',
  long: 'Run a proxy to the API server on localhost; its clients need no credentials. The port exists only in this page: curl in its terminals and the Preview tab can reach it, but other browser tabs cannot.',
  arguments: 'none',
  flags: [
    int('port', 'The port on which to run the proxy. Set to 0 to pick a random port.', { short: 'p', default: '8001' }),
    text('address', 'The IP address on which to serve on.', { default: '127.0.0.1' }),
    text('api-prefix', 'Prefix to serve the proxied API under.', { default: '/' }),
    text('accept-hosts', 'A regular expression for the hosts to accept.', {
      default: '^localhost$,^127\\.0\\.0\\.1$,^\\[::1\\]$',
    }),
    text('accept-paths', 'A regular expression for the paths to accept.', { default: '^.*' }),
    text('reject-methods', 'A regular expression for the methods to reject.', { default: '^$' }),
    text('reject-paths', 'A regular expression for the paths to reject.', {
      default: '^/api/.*/pods/.*/exec,^/api/.*/pods/.*/attach',
    }),
    text('unix-socket', 'A Unix socket to listen on.', { short: 'u' }),
    text('www', 'Files to serve beside the API.', { short: 'w' }),
    text('www-prefix', 'Prefix to serve those files under.', { short: 'P', default: '/static/' }),
    bool('append-server-path', 'Add the path of the server URL to requests.'),
    bool('disable-filter', 'Accept all requests.'),
    duration('keepalive', 'The TCP keep-alive period.'),
  ],
  ignoredFlags: {
    address: noSocket,
    'unix-socket': noSocket,
    keepalive: noSocket,
    'accept-hosts': noFilter,
    'accept-paths': noFilter,
    'reject-methods': noFilter,
    'reject-paths': noFilter,
    'disable-filter': noFilter,
    'api-prefix': onlyApi,
    'append-server-path': onlyApi,
    www: onlyApi,
    'www-prefix': onlyApi,
  },
  async run({ kube, flags, args, usage }) {
    if (args.length > 0) throw usage(`Unexpected args: [${args.join(' ')}]`);
    const { ports } = kube.io;
    if (!ports)
      throw new CliError(
        'there is no localhost here; the API is reached with drydock.fetch(path) in the console, and from your machine through `npm run serve`',
      );
    const credentials = await kube.credentials();
    let port = flags.int('port');
    if (port === 0) {
      port = firstAutomaticPort;
      while (ports.has(port)) port++;
    }
    if (ports.has(port)) throw new CliError(`listen tcp 127.0.0.1:${port}: bind: address already in use`);
    ports.set(port, { kind: 'api', credentials });
    kube.out(`Starting to serve on 127.0.0.1:${port}\n`);
    kube.io.previewApi?.(port);
    if (kube.io.previewApi) kube.io.hint?.(`Open the Preview tab to browse localhost:${port}.`);
    const { signal } = kube;
    await new Promise<void>((resolve) => {
      if (signal?.aborted) resolve();
      signal?.addEventListener('abort', () => resolve(), { once: true });
    });
    ports.delete(port);
    return interruptedExitCode;
  },
};
