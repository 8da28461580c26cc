// Parses the destination of a trace.

import { attempt } from '../../base/lib/errors.ts';
import type { Target } from '../../nodes/v86/capture/protocol.ts';

const maxLength = 2000;
const maxQuotedLength = 100;
const maxHostLength = 253;
const defaultPorts: Record<string, number> = { http: 80, https: 443 };

const optionalScheme = /^(?:(?<scheme>[a-z][a-z\d+.-]*):\/\/)?(?<rest>.*)$/is;
const hostAndPortOnly = /^[^/]*:\d+$/;
const explicitPort = /^[^/?#]*:(?<port>\d+)(?:[/?#]|$)/;
const startsWithHost = /^[^/].*$/;
const dnsLabels = /^([\w-]{1,63}(\.|$))+$/;

/** `rest` is what follows the scheme. Undefined unless it has a valid host name and no user. */
function parseUrl(scheme: 'http' | 'https', rest: string): URL | undefined {
  if (!startsWithHost.test(rest)) return undefined;
  const url = attempt(() => new URL(`${scheme}://${rest}`));
  if (!url || url.username) return undefined;
  const hasValidHost = url.hostname.length <= maxHostLength && dnsLabels.test(url.hostname);
  return hasValidHost ? url : undefined;
}

/** A URL or a bare HOST means an HTTP GET. HOST:PORT and tcp://HOST:PORT mean a TCP connection only. */
export function parseDestination(destination: string): Target {
  const text = destination.trim();
  const invalid = (reason: string) =>
    new Error(`invalid destination ${JSON.stringify(text.slice(0, maxQuotedLength))}: ${reason}`);
  if (text.length > maxLength) throw invalid(`it is longer than ${maxLength} characters`);

  const { scheme: given, rest = '' } = optionalScheme.exec(text)?.groups ?? {};
  const impliedScheme = hostAndPortOnly.test(rest) ? 'tcp' : 'http';
  const scheme = given?.toLowerCase() ?? impliedScheme;
  if (!['http', 'https', 'tcp'].includes(scheme)) throw invalid('the scheme must be http, https or tcp');
  if (rest.startsWith('[')) throw invalid('the cluster has no IPv6 addresses');

  const port = explicitPort.exec(rest)?.groups?.port ?? defaultPorts[scheme];
  if (port === undefined) throw invalid('tcp:// needs a port');
  if (Number(port) < 1 || Number(port) > 65535) throw invalid('the port must be between 1 and 65535');

  const url = parseUrl(scheme === 'https' ? 'https' : 'http', rest);
  if (!url) throw invalid('expected a URL such as http://web/, or HOST:PORT');
  const http = { tls: scheme === 'https', authority: url.host, path: url.pathname + url.search };
  return { host: url.hostname, port: Number(port), ...(scheme !== 'tcp' && { http }) };
}
