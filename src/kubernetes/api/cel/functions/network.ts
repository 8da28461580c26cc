// URLs, IP addresses and CIDR blocks (apiserver/pkg/cel/library: urls, ip, cidr).

import { parseCidr } from '../../names.ts';
import { formatIp, mappedPrefix, parseIp } from '../../util/ip.ts';
import type { Declaration } from '../environment.ts';
import { CelError, EntryMap, OpaqueValue, type Value } from '../values.ts';

const schemePart = '(?<scheme>[A-Za-z][A-Za-z0-9+.-]*):';
/** The host includes the port. */
const authorityPart = '//(?:[^/?#@]*@)?(?<host>[^/?#]*)';
const pathAndQueryPart = '(?<path>[^?#]*)(?:[?](?<query>[^#]*))?';
const urlPattern = new RegExp(`^(?:${schemePart})?(?:${authorityPart})?${pathAndQueryPart}`);
/** Excludes existing escapes, brackets, and the lone surrogates on which encodeURI throws. */
const encodable = /[^%[\]\p{Cs}]+/gu;
const controlCharacter = /[\x00-\x1f\x7f]/;
const invalidEscape = /%(?![0-9a-fA-F]{2}).{0,2}/;
const invalidInHost = /[\s<>"{}|\\^`]/;

class UrlValue extends OpaqueValue {
  readonly typeName = 'kubernetes.URL';
  readonly text: string;
  readonly scheme: string;
  readonly host: string;
  readonly path: string;
  readonly query: string;
  constructor(text: string) {
    super();
    this.text = text;
    const { scheme = '', host = '', path = '', query = '' } = urlPattern.exec(text)?.groups ?? {};
    this.scheme = scheme.toLowerCase();
    this.host = host;
    this.path = path.replace(encodable, encodeURI);
    this.query = query;
  }
  equals(other: Value): boolean {
    return other instanceof UrlValue && other.text === this.text;
  }
}

/** The error from Go's url.ParseRequestURI, or undefined for an absolute URL or absolute path. */
export function urlError(text: string): string | undefined {
  if (text === '') return 'parse "": empty url';
  const quoted = JSON.stringify(text);
  if (controlCharacter.test(text)) return `parse ${quoted}: net/url: invalid control character in URL`;
  const badEscape = invalidEscape.exec(text.split('?')[0] as string);
  if (badEscape) return `parse ${quoted}: invalid URL escape ${JSON.stringify(badEscape[0])}`;
  if (text.startsWith('/')) return undefined;
  if (text.startsWith(':')) return `parse ${quoted}: missing protocol scheme`;

  const { scheme, host = '' } = urlPattern.exec(text)?.groups ?? {};
  if (!scheme) return `parse ${quoted}: invalid URI for request`;
  const portSuffix = /:[^\]:]*$/.exec(host)?.[0];
  if (portSuffix && !/^:\d*$/.test(portSuffix)) {
    return `parse ${quoted}: invalid port ${JSON.stringify(portSuffix)} after host`;
  }
  const badCharacter = invalidInHost.exec(host)?.[0];
  if (badCharacter) return `parse ${quoted}: invalid character ${JSON.stringify(badCharacter)} in host name`;
  return undefined;
}

function url(text: string): UrlValue {
  const problem = urlError(text);
  if (problem) throw new CelError(`URL parse error during conversion from string: ${problem}`);
  return new UrlValue(text);
}

const bracketedIpv6 = /^\[(?<address>[^\]]*)\]/;
const trailingPort = /:(?<port>\d*)$/;

function port(host: string): string {
  const withoutIpv6 = host.replace(bracketedIpv6, '');
  return trailingPort.exec(withoutIpv6)?.groups?.port ?? '';
}

const hostname = (host: string) => bracketedIpv6.exec(host)?.groups?.address ?? host.replace(trailingPort, '');

function query({ query: text }: UrlValue): Value {
  const out = new Map<string, string[]>();
  for (const [key, value] of new URLSearchParams(text)) out.set(key, [...(out.get(key) ?? []), value]);
  return new EntryMap(out);
}

type Bytes = readonly number[];

/** 4 or 16 bytes, or undefined. As in Go's netip, an IPv4-mapped address has 16. */
function addressBytes(text: string): Bytes | undefined {
  const parsed = parseIp(text);
  if (!parsed || parsed.leadingZeros) return undefined;
  return parsed.mapped ? [...mappedPrefix, ...parsed.bytes] : parsed.bytes;
}

const mapped = (bytes: Bytes) => mappedPrefix.every((byte, i) => bytes[i] === byte);

class Ip extends OpaqueValue {
  readonly typeName = 'net.IP';
  readonly bytes: Bytes;
  constructor(bytes: Bytes) {
    super();
    this.bytes = bytes;
  }
  equals(other: Value): boolean {
    return other instanceof Ip && formatIp(other) === formatIp(this);
  }
}

class Cidr extends OpaqueValue {
  readonly typeName = 'net.CIDR';
  readonly bytes: Bytes;
  readonly bits: number;
  constructor(bytes: Bytes, bits: number) {
    super();
    this.bytes = bytes;
    this.bits = bits;
  }
  masked(): Bytes {
    return this.bytes.map((byte, index) => {
      const bitsBeyondPrefix = 8 * (index + 1) - this.bits;
      const hostBits = Math.max(0, Math.min(8, bitsBeyondPrefix));
      return byte & (0xff << hostBits);
    });
  }
  contains(bytes: Bytes): boolean {
    return (
      bytes.length === this.bytes.length &&
      new Cidr(bytes, this.bits).masked().every((byte, i) => byte === this.masked()[i])
    );
  }
  equals(other: Value): boolean {
    return other instanceof Cidr && formatIp(other) === formatIp(this) && other.bits === this.bits;
  }
}

function ip(text: string): Ip {
  const bytes = addressBytes(text);
  if (!bytes) {
    throw new CelError(
      `IP Address ${JSON.stringify(text)} parse error during conversion from string: ParseAddr(${JSON.stringify(text)}): unable to parse IP`,
    );
  }
  if (mapped(bytes)) throw new CelError(`IPv4-mapped IPv6 address ${JSON.stringify(text)} is not allowed`);
  return new Ip(bytes);
}

function cidr(text: string): Cidr {
  const found = parseCidr(text);
  if (!found) {
    throw new CelError(
      `network address parse error during conversion from string: netip.ParsePrefix(${JSON.stringify(text)}): no '/'`,
    );
  }
  return new Cidr(addressBytes(found.address) as Bytes, found.bits);
}

const isCidr = (text: string) => parseCidr(text) !== undefined;
const isAddress = (text: string) => {
  const bytes = addressBytes(text);
  return bytes !== undefined && !mapped(bytes);
};
const loopback = ({ bytes }: Ip) => (bytes.length === 4 ? bytes[0] === 127 : formatIp({ bytes }) === '::1');
/** 224.0.0.0/4 or ff00::/8. */
const multicast = ({ bytes }: Ip) => (bytes.length === 4 ? ((bytes[0] as number) & 0xf0) === 224 : bytes[0] === 255);
/** 224.0.0.0/24, or IPv6 multicast with scope 2. */
const linkMulticast = ({ bytes }: Ip) =>
  bytes.length === 4
    ? bytes[0] === 224 && bytes[1] === 0 && bytes[2] === 0
    : bytes[0] === 255 && ((bytes[1] as number) & 15) === 2;
/** 169.254.0.0/16 or fe80::/10. */
const linkUnicast = ({ bytes }: Ip) =>
  bytes.length === 4
    ? bytes[0] === 169 && bytes[1] === 254
    : bytes[0] === 254 && ((bytes[1] as number) & 0xc0) === 0x80;
const unspecified = ({ bytes }: Ip) => bytes.every((byte) => byte === 0);
const globalUnicast = (it: Ip) =>
  !(
    unspecified(it) ||
    loopback(it) ||
    multicast(it) ||
    linkUnicast(it) ||
    (it.bytes.length === 4 && it.bytes.every((byte) => byte === 255))
  );

export const networkFunctions: Declaration[] = [
  ['url', '(string)kubernetes.URL', url],
  ['isURL', '(string)bool', (text: string) => urlError(text) === undefined],
  ['getScheme', 'kubernetes.URL.()string', ({ scheme }: UrlValue) => scheme],
  ['getHost', 'kubernetes.URL.()string', ({ host }: UrlValue) => host],
  ['getHostname', 'kubernetes.URL.()string', ({ host }: UrlValue) => hostname(host)],
  ['getPort', 'kubernetes.URL.()string', ({ host }: UrlValue) => port(host)],
  ['getEscapedPath', 'kubernetes.URL.()string', ({ path }: UrlValue) => path],
  ['getQuery', 'kubernetes.URL.()map(string,list(string))', query],
  ['ip', '(string)net.IP', ip],
  ['isIP', '(string)bool', isAddress],
  ['ip.isCanonical', '(string)bool', (text: string) => formatIp(ip(text)) === text],
  ['family', 'net.IP.()int', ({ bytes }: Ip) => (bytes.length === 4 ? 4n : 6n)],
  ['isUnspecified', 'net.IP.()bool', unspecified],
  ['isLoopback', 'net.IP.()bool', loopback],
  ['isLinkLocalMulticast', 'net.IP.()bool', linkMulticast],
  ['isLinkLocalUnicast', 'net.IP.()bool', linkUnicast],
  ['isGlobalUnicast', 'net.IP.()bool', globalUnicast],
  ['string', '(net.IP)string', ({ bytes }: Ip) => formatIp({ bytes })],
  ['cidr', '(string)net.CIDR', cidr],
  ['isCIDR', '(string)bool', isCidr],
  ['containsIP', 'net.CIDR.(string)bool', (block: Cidr, text: string) => block.contains(ip(text).bytes)],
  ['containsIP', 'net.CIDR.(net.IP)bool', (block: Cidr, { bytes }: Ip) => block.contains(bytes)],
  ['containsCIDR', 'net.CIDR.(string)bool', (block: Cidr, text: string) => covers(block, cidr(text))],
  ['containsCIDR', 'net.CIDR.(net.CIDR)bool', covers],
  ['ip', 'net.CIDR.()net.IP', ({ bytes }: Cidr) => new Ip(bytes)],
  ['prefixLength', 'net.CIDR.()int', ({ bits }: Cidr) => BigInt(bits)],
  ['masked', 'net.CIDR.()net.CIDR', (block: Cidr) => new Cidr(block.masked(), block.bits)],
  ['string', '(net.CIDR)string', ({ bytes, bits }: Cidr) => `${formatIp({ bytes })}/${bits}`],
];

function covers(block: Cidr, other: Cidr): boolean {
  return block.contains(other.bytes) && block.bits <= other.bits;
}
