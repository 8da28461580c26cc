// --connect-to and --resolve, which change where curl connects but not the Host header or the TLS server name.

import { CurlError } from './errors.ts';

/** Empty fields match anything, or change nothing. */
export type Override = Record<'host' | 'port' | 'toHost' | 'toPort', string>;

export const portOf = (url: URL): string => url.port || (url.protocol === 'https:' ? '443' : '80');

const optionSyntaxExitCode = 49;
const resolveEntry = /^\+?(?<host>[^:]+):(?<port>\d+):(?<toHost>(?:\d+\.){3}\d+|\[[\da-f:]+\])(?:,|$)/;
const connectToEntry = /^(?<host>[^:]*):(?<port>\d*):(?<toHost>\[.*\]|[^:]*)(?::(?<toPort>\d*))?$/;

/** Parses HOST:PORT:ADDRESS[,ADDRESS...]. */
export function parseResolve(text: string): Override {
  const { host, port, toHost } = resolveEntry.exec(text.toLowerCase())?.groups ?? {};
  if (!host || !port || !toHost || !URL.canParse(`http://${toHost}`))
    throw new CurlError(optionSyntaxExitCode, `Couldn't parse CURLOPT_RESOLVE entry '${text}'`);
  return { host: host === '*' ? '' : host, port, toHost, toPort: '' };
}

/** Parses HOST:PORT:HOST[:PORT]. */
export function parseConnectTo(text: string): Override {
  const match = connectToEntry.exec(text.toLowerCase());
  const { host = '', port = '', toHost = '', toPort = '' } = match?.groups ?? {};
  if (!match || !URL.canParse(`http://${toHost || 'localhost'}:${toPort}`))
    throw new CurlError(optionSyntaxExitCode, `No valid host or port in connect to host string (${text})`);
  return { host, port, toHost, toPort };
}

/** Applies the first override that matches. */
export function overridden(url: URL, overrides: readonly Override[]): URL {
  const found = overrides.find(({ host, port }) => (!host || host === url.hostname) && (!port || port === portOf(url)));
  return Object.assign(new URL(url), { hostname: found?.toHost || url.hostname, port: found?.toPort || url.port });
}
