// Chooses the HTTP proxy for a URL from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, by the rules of Go's net/http, which
// kubectl and containerd follow.

import { cidrContains, parseCidrBlock, parseIp } from '../../../kubernetes/api/util/ip.ts';

/** The host name, without the brackets of an IPv6 address. */
export const hostnameOf = (url: URL): string => url.hostname.replace(/^\[(.*)\]$/, '$1');

export const portOf = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80));

const loopback = ['localhost', '127.0.0.0/8', '::1'];
const bracketedHost = /^\[(?<host>.*)\](?::(?<port>\d+))?$/;
const hostWithPort = /^(?<host>[^:]*):(?<port>\d+)$/;

/** Undefined for a direct connection. Throws if the variable is not the URL of an HTTP or HTTPS proxy. */
export function proxyFor(url: URL, env: NodeJS.ProcessEnv): URL | undefined {
  const read = (name: string) => (env[name] || env[name.toLowerCase()] || '').trim();
  const variable = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const value = read(variable);
  const noProxy = read('NO_PROXY').toLowerCase();
  const exceptions = noProxy.match(/[^\s,]+/g) ?? [];
  if (!value || [...loopback, ...exceptions].some((entry) => matches(entry, url))) return undefined;
  const proxy = value.includes('://') ? value : `http://${value}`;
  // the value may contain a password, and this message ends up in Events
  if (!/^https?:/i.test(proxy) || !URL.canParse(proxy))
    throw new Error(`${variable} must be an http:// or https:// URL`);
  return new URL(proxy);
}

function matches(entry: string, url: URL): boolean {
  if (entry === '*') return true;
  const match = bracketedHost.exec(entry) ?? hostWithPort.exec(entry);
  const { host = entry, port } = match?.groups ?? {};
  if (port && Number(port) !== portOf(url)) return false;
  const name = hostnameOf(url);
  const ip = parseIp(name);
  if (ip) {
    const subnet = parseCidrBlock(host.includes('/') ? host : `${host}/${ip.bytes.length * 8}`);
    return subnet !== undefined && cidrContains(subnet, ip);
  }
  const domain = host.replace(/^\*\./, '.');
  return domain.startsWith('.') ? name.endsWith(domain) : `.${name}`.endsWith(`.${domain}`);
}
