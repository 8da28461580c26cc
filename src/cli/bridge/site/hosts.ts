// Protects the local server from DNS rebinding and cross-site requests.
//
// A rebinding request carries the attacker's host name, so only IP addresses, localhost and this machine's names are
// accepted. Cross-site requests are recognized by the headers that browsers add.

import { isIP, isIPv6 } from 'node:net';

const hostHeader = /^(?:\[(?<ipv6>[\da-f:.]+)\]|(?<name>[\w.-]+))(?::\d+)?$/i;
const loopbackName = /^(?:.+\.)?localhost$|^127\.[\d.]+$|^::1$/i;
/** 127.0.0.0/8, also as an IPv4-mapped IPv6 address, or ::1. */
const loopbackAddress = /^(::ffff:)?127\.|^::1$/;

/** The name or IP address in a Host header, without port and brackets. Undefined if it is invalid. */
function nameIn(header: string): string | undefined {
  const { ipv6, name } = hostHeader.exec(header)?.groups ?? {};
  return (ipv6 ?? name)?.toLowerCase().replace(/\.$/, '');
}

/** Whether a request with this Host header is for us. `own`: this machine's names. */
export function isAllowedHost(header: string | undefined, own: readonly string[]): boolean {
  const name = nameIn(header ?? '');
  if (name === undefined) return false;
  return (
    isIP(name) !== 0 ||
    name === 'localhost' ||
    name.endsWith('.localhost') ||
    own.some((each) => each.toLowerCase() === name)
  );
}

/** Whether a Host header or listen address is loopback, which browsers treat as a secure context. */
export function isLoopback(header: string | undefined): boolean {
  const name = isIPv6(header ?? '') ? header : nameIn(header ?? '');
  return name !== undefined && loopbackName.test(name);
}

/** Whether a browser sent this request from another site. False for other clients. */
export function isCrossSite(headers: Headers): boolean {
  const site = headers.get('sec-fetch-site');
  if (site !== null) return site !== 'same-origin' && site !== 'none';
  const origin = headers.get('origin');
  if (origin === null) return false;
  return !URL.canParse(origin) || new URL(origin).host !== headers.get('host');
}

/** Whether a socket's remote address is this machine. */
export function isThisMachine(address = ''): boolean {
  return loopbackAddress.test(address);
}
