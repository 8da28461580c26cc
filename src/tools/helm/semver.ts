// Semantic versions and constraints in Helm's dialect, which differs from npm's: versions may be partial, commas and
// `!=` are allowed, and a prerelease in a constraint (">=1.19-0") admits the prereleases of every version.

import { compareStrings } from '../../base/lib/compare-strings.ts';
export interface Version {
  numbers: number[];
  prerelease: string;
  metadata: string;
}

const versionPattern =
  /^v?(?<major>\d+)(?:\.(?<minor>\d+))?(?:\.(?<patch>\d+))?(?:-(?<prerelease>[\da-zA-Z.-]+))?(?:\+(?<metadata>[\da-zA-Z.-]+))?$/;
const comparisonPattern = /^(?<operator>[!<>]?=?|=[<>]|~>?|\^)v?(?<core>[\dxX*][\dxX*.]*)(?<suffix>[-+].*)?$/;
const hyphenRange = /(?<!\S)(\S+) +- +(\S+)/g;
const spacedOperator = /([<>=~^])\s+/g;

export function parseVersion(text: string): Version | undefined {
  const groups = versionPattern.exec(text)?.groups;
  if (!groups) return undefined;
  const { major, minor = '0', patch = '0', prerelease = '', metadata = '' } = groups;
  return { numbers: [major, minor, patch].map(Number), prerelease, metadata };
}

export function compareVersions(a: Version, b: Version): number {
  const difference = a.numbers.map((number, i) => number - b.numbers[i]!).find(Boolean);
  if (difference) return difference;
  // A version without a prerelease is the later one.
  if (!a.prerelease || !b.prerelease) return b.prerelease.length - a.prerelease.length;
  // Padded with spaces, numeric identifiers compare by value and precede the others. NUL sorts before any identifier.
  const numberWidth = 32;
  const key = ({ prerelease }: Version) =>
    prerelease
      .split('.')
      .map((part) => (/^\d+$/.test(part) ? part.padStart(numberWidth) : part))
      .join('\0');
  return compareStrings(key(a), key(b));
}

function parseComparison(text: string): ((version: Version) => boolean) | undefined {
  const { operator = '', core, suffix = '' } = comparisonPattern.exec(text)?.groups ?? {};
  if (!core) return undefined;
  const beforeWildcard = core.replace(/[xX*].*/, '');
  const given = beforeWildcard.match(/\d+/g) ?? [];
  const bound = parseVersion((given.join('.') || '0') + suffix);
  if (!bound) return undefined;
  // A caret pins the numbers up to the first that is not zero.
  const firstNonZero = bound.numbers.findIndex((number) => number !== 0);
  const pinnedByCaret = firstNonZero < 0 ? 3 : firstNonZero + 1;

  return (version) => {
    const order = compareVersions(version, bound);
    const sharesFirst = (count: number) =>
      given.slice(0, count).every((part, i) => Number(part) === version.numbers[i]);
    const equal = given.length === 3 ? order === 0 : order >= 0 && sharesFirst(3);
    if (operator === '^') return order >= 0 && sharesFirst(pinnedByCaret);
    if (operator.startsWith('~')) return order >= 0 && sharesFirst(2);
    if (operator === '!=') return !equal;
    if (equal) return operator !== '<' && operator !== '>';
    return operator.includes(order > 0 ? '>' : '<');
  };
}

export function satisfies(text: string, constraint: string): boolean {
  const version = parseVersion(text);
  const results = constraint.split('||').map((group) => {
    const words = group.trim().replace(hyphenRange, '>=$1 <=$2').replace(spacedOperator, '$1');
    const comparisons = words.split(/[\s,]+/).map(parseComparison);
    if (comparisons.includes(undefined)) throw new Error(`improper constraint: ${constraint}`);
    if (!version) return false;
    const admitsPrereleases = words.includes('-');
    if (version.prerelease && !admitsPrereleases) return false;
    return comparisons.every((holds) => holds!(version));
  });
  return results.includes(true);
}

/** Newest first. */
export const matchingVersions = <T extends { version: string }>(entries: T[], constraint: string): T[] =>
  entries
    .filter(({ version }) => satisfies(version, constraint))
    .sort((a, b) => compareVersions(parseVersion(b.version)!, parseVersion(a.version)!));
