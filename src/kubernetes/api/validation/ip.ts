// Checks of addresses and CIDR blocks (apimachinery/pkg/util/validation/ip.go, with StrictIPCIDRValidation as v1.36 has
// it by default; ValidateEndpointIP).
//
// Legacy fields also accept non-canonical values, and values already in the object (`old`).

import { type FieldErrorList, type FieldPath, invalid, path } from '../field-error.ts';
import {
  formatCidr,
  formatIp,
  type Ip,
  isIpv6Address,
  networkOf,
  parseCidrBlock,
  parseIp,
  sameIp,
} from '../util/ip.ts';

const invalidIpMessage = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
const invalidCidrMessage = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';
const canonicalFormMessage = (text: string) => `must be in canonical form (${JSON.stringify(text)})`;

/** Validates an IP address, and returns it parsed if it is valid. */
export function checkIp(errors: FieldErrorList, at: FieldPath, value: string, old?: readonly string[]): Ip | undefined {
  const ip = parseIp(value);
  if (old?.includes(value)) return ip;
  const before = errors.length;
  if (!ip) errors.push(invalid(at, value, invalidIpMessage));
  else if (ip.leadingZeros) errors.push(invalid(at, value, 'must not have leading 0s'));
  else if (ip.mapped) errors.push(invalid(at, value, 'must not be an IPv4-mapped IPv6 address'));
  return errors.length === before ? ip : undefined;
}

/** Checks that an IP address is in canonical form, for fields introduced with strict validation. */
export function checkCanonicalIp(errors: FieldErrorList, at: FieldPath, value: string): void {
  const ip = checkIp(errors, at, value);
  if (ip && formatIp(ip) !== value) errors.push(invalid(at, value, canonicalFormMessage(formatIp(ip))));
}

/** An IPAddress's name must be a canonical IP address. */
export function isIpAddressName(name: string): string[] {
  const errors: FieldErrorList = [];
  checkCanonicalIp(errors, path(), name);
  return errors.map(({ detail }) => detail);
}

/** Returns whether the CIDR block is accepted. */
export function checkCidr(errors: FieldErrorList, at: FieldPath, value: string, old?: readonly string[]): boolean {
  const cidr = parseCidrBlock(value);
  if (old?.includes(value)) return true;
  const before = errors.length;
  if (!cidr) errors.push(invalid(at, value, invalidCidrMessage));
  else if (cidr.leadingZeros) errors.push(invalid(at, value, 'must not have leading 0s in IP or prefix length'));
  else if (cidr.ip.mapped) errors.push(invalid(at, value, 'must not have an IPv4-mapped IPv6 address'));
  else if (!sameIp(networkOf(cidr), cidr.ip))
    errors.push(invalid(at, value, 'must not have bits set beyond the prefix length'));
  return errors.length === before;
}

export function checkCanonicalCidr(errors: FieldErrorList, at: FieldPath, value: string): void {
  if (!checkCidr(errors, at, value)) return;
  const cidr = parseCidrBlock(value);
  if (cidr && formatCidr(cidr) !== value) errors.push(invalid(at, value, canonicalFormMessage(formatCidr(cidr))));
}

const isUnspecified = (ip: Ip) => ip.bytes.every((byte) => byte === 0);

function isLoopback(ip: Ip): boolean {
  return isIpv6Address(ip) ? formatIp(ip) === '::1' : ip.bytes[0] === 127;
}

/** In fe80::/10 or 169.254.0.0/16. */
function isLinkLocalUnicast(ip: Ip): boolean {
  const [first, second = 0] = ip.bytes;
  if (isIpv6Address(ip)) return first === 0xfe && (second & 0xc0) === 0x80;
  return first === 169 && second === 254;
}

/** An IPv6 multicast address whose scope is 2 (link-local), or an address in 224.0.0.0/24. */
function isLinkLocalMulticast(ip: Ip): boolean {
  const [first, second = 0, third] = ip.bytes;
  if (isIpv6Address(ip)) return first === 0xff && (second & 0x0f) === 2;
  return first === 224 && second === 0 && third === 0;
}

/** Rejects special addresses that cannot be Service endpoints. */
export function checkEndpointIp(errors: FieldErrorList, at: FieldPath, value: string): void {
  const ip = parseIp(value);
  if (!ip) {
    errors.push(invalid(at, value, 'must be a valid IP address'));
    return;
  }
  if (isUnspecified(ip)) errors.push(invalid(at, value, `may not be unspecified (${value})`));
  if (isLoopback(ip)) errors.push(invalid(at, value, 'may not be in the loopback range (127.0.0.0/8, ::1/128)'));
  if (isLinkLocalUnicast(ip))
    errors.push(invalid(at, value, 'may not be in the link-local range (169.254.0.0/16, fe80::/10)'));
  if (isLinkLocalMulticast(ip))
    errors.push(invalid(at, value, 'may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)'));
}

/** Warnings for an accepted but non-canonical address (GetWarningsForIP). */
export function ipWarnings(at: FieldPath, value: string): string[] {
  const ip = parseIp(value);
  if (!ip) return [];
  const text = formatIp(ip);
  if (ip.leadingZeros || ip.mapped)
    return [`${at}: non-standard IP address ${JSON.stringify(value)} is invalid: use ${JSON.stringify(text)}`];
  if (isIpv6Address(ip) && text !== value)
    return [`${at}: IPv6 address ${JSON.stringify(value)} should be in RFC 5952 canonical format ("${text}")`];
  return [];
}

/** Warnings for an accepted but ambiguous or non-canonical CIDR block (GetWarningsForCIDR). */
export function cidrWarnings(at: FieldPath, value: string): string[] {
  const cidr = parseCidrBlock(value);
  if (!cidr) return [];
  const warnings: string[] = [];
  const text = formatCidr(cidr);
  const shown = JSON.stringify(value);
  if (!sameIp(networkOf(cidr), cidr.ip)) {
    warnings.push(
      `${at}: CIDR value ${shown} is ambiguous in this context (should be "${text}" or "${formatIp(cidr.ip)}/${cidr.ip.bytes.length * 8}"?)`,
    );
  }
  if (cidr.leadingZeros || cidr.ip.mapped)
    warnings.push(`${at}: non-standard CIDR value ${shown} is invalid: use "${text}"`);
  if (warnings.length === 0 && isIpv6Address(cidr.ip) && text !== value)
    warnings.push(`${at}: IPv6 CIDR value ${shown} should be in RFC 5952 canonical format ("${text}")`);
  return warnings;
}
