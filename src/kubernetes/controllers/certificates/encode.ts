// Encodes the parts of an X.509 certificate in DER (RFC 5280, X.690). Every cluster issues certificates as it starts,
// where loading and running a general ASN.1 library would take a quarter of the time.

import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { parseIp } from '../../api/util/ip.ts';

export type Der = Uint8Array<ArrayBuffer>;

const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectIdentifier: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  // Context-specific tags.
  keyIdentifier: 0x80,
  dnsName: 0x82,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
};
const highBit = 0x80;

/** The digits of `value` in `base`, most significant first. */
function digitsOf(value: number, base: number): number[] {
  return value < base ? [value] : [...digitsOf(Math.floor(value / base), base), value % base];
}

function element(tag: number, ...parts: Uint8Array[]): Der {
  const size = parts.reduce((sum, part) => sum + part.length, 0);
  const digits = digitsOf(size, 256);
  const length = size < highBit ? digits : [highBit | digits.length, ...digits];
  return concat([Uint8Array.of(tag, ...length), ...parts]);
}

const sequence = (...parts: Uint8Array[]) => element(tags.sequence, ...parts);
const asserted = element(tags.boolean, Uint8Array.of(0xff));

/** A positive big-endian integer, in its shortest form. */
function integer(bytes: Uint8Array): Der {
  const significant = bytes.subarray(bytes.findIndex((byte) => byte !== 0));
  const signByte = (significant[0] ?? 0) >= highBit ? [0] : [];
  return element(tags.integer, Uint8Array.from(signByte), significant);
}

function objectIdentifier(dotted: string): Der {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number);
  const bytes = [40 * first + second, ...rest].flatMap((arc) =>
    digitsOf(arc, 128).map((digit, i, all) => (i < all.length - 1 ? digit | highBit : digit)),
  );
  return element(tags.objectIdentifier, Uint8Array.from(bytes));
}

/** UTCTime has a two-digit year, and ends in 2049. */
function time(milliseconds: number): Der {
  const date = new Date(milliseconds);
  const text = date.toISOString().replace(/[-:T]|\.\d+/g, '');
  if (date.getUTCFullYear() < 2050) return element(tags.utcTime, toBytes(text.slice(2)));
  return element(tags.generalizedTime, toBytes(text));
}

export function distinguishedName(commonName: string, organizations: readonly string[] = []): Der {
  const attribute = (type: string, value: string) =>
    element(tags.set, sequence(objectIdentifier(type), element(tags.utf8String, toBytes(value))));
  return sequence(...organizations.map((each) => attribute('2.5.4.10', each)), attribute('2.5.4.3', commonName));
}

function extension(id: string, value: Uint8Array, { critical = false } = {}): Der {
  return sequence(objectIdentifier(id), ...(critical ? [asserted] : []), element(tags.octetString, value));
}

export const basicConstraints = ({ isCa }: { isCa: boolean }): Der =>
  extension('2.5.29.19', isCa ? sequence(asserted) : sequence(), { critical: true });

const keyUsageBits = { digitalSignature: 0, keyEncipherment: 2, keyCertSign: 5 };

export function keyUsage(...usages: (keyof typeof keyUsageBits)[]): Der {
  const bits = usages.map((usage) => keyUsageBits[usage]);
  const unusedBits = 7 - Math.max(...bits);
  const flags = bits.reduce((all, bit) => all | (highBit >> bit), 0);
  return extension('2.5.29.15', element(tags.bitString, Uint8Array.of(unusedBits, flags)), { critical: true });
}

const purposes = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' };
export type Purpose = keyof typeof purposes;

export const extendedKeyUsage = (usages: readonly Purpose[]): Der =>
  extension('2.5.29.37', sequence(...usages.map((usage) => objectIdentifier(purposes[usage]))));

export const subjectKeyIdentifier = (id: Uint8Array): Der => extension('2.5.29.14', element(tags.octetString, id));

export const authorityKeyIdentifier = (id: Uint8Array): Der =>
  extension('2.5.29.35', sequence(element(tags.keyIdentifier, id)));

/** Throws if an IP address is invalid. */
export function subjectAltName(dnsNames: readonly string[], ipAddresses: readonly string[]): Der {
  const addresses = ipAddresses.map((text) => {
    const ip = parseIp(text);
    if (!ip) throw new Error(`a certificate cannot name "${text}", which is not an IP address`);
    return element(tags.ipAddress, Uint8Array.from(ip.bytes));
  });
  return extension(
    '2.5.29.17',
    sequence(...dnsNames.map((name) => element(tags.dnsName, toBytes(name))), ...addresses),
  );
}

export interface CertificateFields {
  serialNumber: Uint8Array;
  issuer: Uint8Array;
  subject: Uint8Array;
  /** In milliseconds since the epoch. */
  notBefore: number;
  notAfter: number;
  /** A SubjectPublicKeyInfo. */
  publicKey: Uint8Array;
  extensions: Uint8Array[];
}

const ecdsaWithSha256 = sequence(objectIdentifier('1.2.840.10045.4.3.2'));
const version3 = element(tags.version, integer(Uint8Array.of(2)));

/** The part of a certificate that its issuer signs (TBSCertificate). */
export const toBeSigned = (fields: CertificateFields): Der =>
  sequence(
    version3,
    integer(fields.serialNumber),
    ecdsaWithSha256,
    fields.issuer,
    sequence(time(fields.notBefore), time(fields.notAfter)),
    fields.subject,
    fields.publicKey,
    element(tags.extensions, sequence(...fields.extensions)),
  );

/** `signature` is Web Crypto's: the two integers of ECDSA, each in half of the bytes. */
export function signedCertificate(body: Der, signature: Uint8Array): Der {
  const half = signature.length / 2;
  const integers = sequence(integer(signature.subarray(0, half)), integer(signature.subarray(half)));
  const noUnusedBits = Uint8Array.of(0);
  return sequence(body, ecdsaWithSha256, element(tags.bitString, noUnusedBits, integers));
}
