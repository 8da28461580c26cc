// An nftables table as data, and the `nft -f` script that replaces it. nft-change.ts renders incremental updates.

import { fnvOffsetBasis, fnvPrime } from '../../base/lib/encoding/fnv.ts';

export interface Chain {
  name: string;
  /** "type nat hook prerouting priority -100"; a regular chain has none. */
  hook?: string;
  rules: string[];
}

export interface NftSet {
  kind: 'set' | 'map';
  name: string;
  type: string;
  /** Other lines: "flags dynamic, timeout", "timeout 10800s". */
  options?: string[];
  comment?: string;
  elements: string[];
}

export interface Table {
  name: string;
  comment: string;
  sets: NftSet[];
  chains: Chain[];
}

/** The script that atomically creates or replaces the table. */
export function renderTable(table: Table): string {
  return `${renderRemoval(table.name)}${bodyOf(table).join('\n')}\n`;
}

/** The script that deletes a table if it is there. */
export const renderRemoval = (name: string): string => `add table ip ${name}\ndelete table ip ${name}\n`;

function bodyOf(table: Table): string[] {
  const lines = [`table ip ${table.name} {`, `  comment "${table.comment}"`];
  for (const set of table.sets) {
    lines.push('', `  ${set.kind} ${set.name} {`, `    type ${set.type}`);
    for (const option of set.options ?? []) lines.push(`    ${option}`);
    if (set.comment) lines.push(`    comment "${set.comment}"`);
    if (set.elements.length > 0) lines.push(`    elements = {`, `      ${set.elements.join(',\n      ')}`, '    }');
    lines.push('  }');
  }
  for (const chain of table.chains) {
    lines.push('', `  chain ${chain.name} {`);
    if (chain.hook) lines.push(`    ${chain.hook};`);
    for (const rule of chain.rules) lines.push(`    ${rule}`);
    lines.push('  }');
  }
  lines.push('}');
  return lines;
}

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const bitsPerCharacter = 5;
const charactersPerWord = 4;
const murmurMultiplier = 0x85ebca6b;

/** A stable hash of eight base32 characters, which keeps truncated chain names unique. */
export function shortHash(text: string): string {
  let low = fnvOffsetBasis;
  let high = fnvPrime;
  for (const c of text) {
    low = Math.imul(low ^ c.charCodeAt(0), fnvPrime);
    high = Math.imul(high ^ c.charCodeAt(0), murmurMultiplier) ^ (low >>> 15);
  }
  let out = '';
  for (const word of [low, high]) {
    for (let i = 0; i < charactersPerWord; i++) out += alphabet[(word >>> (i * bitsPerCharacter)) % alphabet.length];
  }
  return out;
}

/** nft rejects the whole script if a comment exceeds 128 bytes. */
export const commentOf = (text: string): string => `comment "${text.slice(0, 128)}"`;

const maxName = 120;

/** "service-ULMVA6XW-default/web/tcp/http", at most 120 characters. */
export function chainName(prefix: string, rest: string): string {
  const name = `${prefix}-${shortHash(rest)}-${rest}`;
  return name.length <= maxName ? name : `${name.slice(0, maxName - 3)}...`;
}
