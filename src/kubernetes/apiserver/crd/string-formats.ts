// String formats for custom resources. Formats not listed here are not validated
// (apiextensions-apiserver/pkg/apiserver/validation/formats.go, kube-openapi's strfmt).

import { urlError } from '../../api/cel/functions/network.ts';
import { parseSchemaDuration } from '../../api/cel/time-text.ts';
import { isDns1123Label, isDns1123Subdomain } from '../../api/names.ts';
import { parseTime } from '../../api/time.ts';
import { parseCidrBlock, parseIp } from '../../api/util/ip.ts';

type Format = (value: string) => boolean;

const matching =
  (pattern: RegExp): Format =>
  (value) =>
    pattern.test(value);

const ipWithSeparator =
  (separator: string): Format =>
  (value) =>
    value.includes(separator) && parseIp(value) !== undefined;

const label = /^[\p{S}\p{L}\d](?:[\p{S}\p{L}\d-]*[\p{S}\p{L}\d])?$/u;
const undottedName = /^[\p{S}\p{L}\d]-?[\p{S}\p{L}\d]*$/u;
const topLevelDomain = /\.\p{L}{2,}$/u;

/** As upstream, a name without dots may have a dash only as its second character. */
function isHostname(value: string): boolean {
  const labels = value.split('.');
  if (value.length > 255 || labels.some((part) => part.length > 63)) return false;
  if (labels.length === 1) return undottedName.test(value);
  return topLevelDomain.test(value) && labels.every((part) => label.test(part));
}

/** Six, eight or twenty bytes, in pairs of digits or in groups of four. */
function isMac(value: string): boolean {
  const separator = value[2] === ':' || value[2] === '-' ? value[2] : '.';
  const width = separator === '.' ? 4 : 2;
  const groups = value.split(separator);
  const isGroup = (group: string) => group.length === width && /^[0-9a-f]+$/i.test(group);
  return groups.every(isGroup) && [6, 8, 20].includes((groups.length * width) / 2);
}

const digitsOf = (value: string): number[] => [...value].map((digit) => (/[xX]/.test(digit) ? 10 : Number(digit)));
const total = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

function isIsbn10(value: string): boolean {
  const text = value.replaceAll(/[\s-]/g, '');
  if (!/^\d{9}[\dX]$/i.test(text)) return false;
  const weighted = digitsOf(text).map((digit, i) => digit * (i + 1));
  return total(weighted) % 11 === 0;
}

function isIsbn13(value: string): boolean {
  const text = value.replaceAll(/[\s-]/g, '');
  if (!/^\d{13}$/.test(text)) return false;
  const weighted = digitsOf(text).map((digit, i) => digit * (i % 2 === 0 ? 1 : 3));
  return total(weighted) % 10 === 0;
}

/** The prefixes and lengths of Visa, Mastercard, Discover, American Express, Diners Club and JCB numbers. */
const cardNumber =
  /^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/;

const digitSumOfDouble = (digit: number) => (digit > 4 ? digit * 2 - 9 : digit * 2);

/** Uses the Luhn checksum. */
function isCreditCard(value: string): boolean {
  const text = value.replaceAll(/\D/g, '');
  const sums = digitsOf(text)
    .reverse()
    .map((digit, i) => (i % 2 === 0 ? digit : digitSumOfDouble(digit)));
  return cardNumber.test(text) && total(sums) % 10 === 0;
}

const octet = '(?:0|[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5])';
const hexDigits = (n: number) => `[0-9a-f]{${n}}`;

/** The third group holds a UUID's version, and the fourth its variant. */
function uuid(third: string, fourth: string): Format {
  const pattern = [hexDigits(8), hexDigits(4), third, fourth, hexDigits(12)].join('-?');
  return matching(new RegExp(`^${pattern}$`, 'i'));
}

const formats = new Map<string, Format>(
  Object.entries({
    bsonobjectid: matching(/^[0-9a-f]{24}$/i),
    uri: (value) => urlError(value) === undefined,
    email: matching(/^[^@\s<>]+@[^@\s<>]+$|<[^@\s<>]+@[^@\s<>]+>$/),
    hostname: isHostname,
    ipv4: ipWithSeparator('.'),
    ipv6: ipWithSeparator(':'),
    cidr: (value) => parseCidrBlock(value) !== undefined,
    mac: isMac,
    uuid: uuid(hexDigits(4), hexDigits(4)),
    uuid3: uuid(`3${hexDigits(3)}`, hexDigits(4)),
    uuid4: uuid(`4${hexDigits(3)}`, `[89ab]${hexDigits(3)}`),
    uuid5: uuid(`5${hexDigits(3)}`, `[89ab]${hexDigits(3)}`),
    isbn: (value) => isIsbn10(value) || isIsbn13(value),
    isbn10: isIsbn10,
    isbn13: isIsbn13,
    creditcard: isCreditCard,
    ssn: matching(/^\d{3}[- ]?\d{2}[- ]?\d{4}$/),
    hexcolor: matching(/^#?(?:[0-9a-f]{3}|[0-9a-f]{6})$/i),
    rgbcolor: matching(new RegExp(`^rgb\\(\\s*${octet}\\s*,\\s*${octet}\\s*,\\s*${octet}\\s*\\)$`)),
    byte: (value) => /^[A-Za-z0-9+/]+={0,2}$/.test(value) && value.length % 4 === 0,
    password: () => true,
    date: (value) => /^\d{4}-\d{2}-\d{2}$/.test(value) && parseTime(`${value}T00:00:00Z`) !== undefined,
    duration: (value) => parseSchemaDuration(value) !== undefined,
    datetime: (value) => parseTime(value.toUpperCase()) !== undefined,
    k8sshortname: (value) => isDns1123Label(value).length === 0,
    k8slongname: (value) => isDns1123Subdomain(value).length === 0,
  }),
);

/** The validator for a string format. Dashes in the name are ignored. */
export const formatOf = (name: string | undefined): Format | undefined => formats.get((name ?? '').replaceAll('-', ''));
