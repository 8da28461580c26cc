// Parses the destination of a trace.

import type { Target } from '../../cri/v86/capture/protocol.ts';
import { attempt } from '../../lib/errors.ts';

const maxLength = 2000;

/** A URL or a bare HOST means an HTTP GET. HOST:PORT and tcp://HOST:PORT mean a TCP connection only. */
export function parseDestination(destination: string): Target {
  const text = destination.trim();
  const invalid = (reason: string) => new Error(`invalid destination ${JSON.stringify(text.slice(0, 100))}: ${reason}`);
  if (text.length > maxLength) throw invalid(`it is longer than ${maxLength} characters`);
  const [, given, rest = ''] = /^(?:([a-z][a-z\d+.-]*):\/\/)?(.*)$/is.exec(text) ?? [];
  const scheme = given?.toLowerCase() ?? (/^[^/]*:\d+$/.test(rest) ? 'tcp' : 'http');
  if (!['http', 'https', 'tcp'].includes(scheme)) throw invalid('the scheme must be http, https or tcp');
  if (rest.startsWith('[')) throw invalid('the cluster has no IPv6 addresses');
  const port = /^[^/?#]*:(\d+)(?:[/?#]|$)/.exec(rest)?.[1] ?? { http: 80, https: 443 }[scheme];
  if (port === undefined) throw invalid('tcp:// needs a port');
  if (Number(port) < 1 || Number(port) > 65535) throw invalid('the port must be between 1 and 65535');
  const url = /^[^/].*$/.test(rest)
    ? attempt(() => new URL(`${scheme === 'https' ? scheme : 'http'}://${rest}`))
    : undefined;
  if (!url || url.username || url.hostname.length > 253 || !/^([\w-]{1,63}(\.|$))+$/.test(url.hostname))
    throw invalid('expected a URL such as http://web/, or HOST:PORT');
  const http = { tls: scheme === 'https', authority: url.host, path: url.pathname + url.search };
  return { host: url.hostname, port: Number(port), ...(scheme !== 'tcp' && { http }) };
}
