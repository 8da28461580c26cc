// Debian's formats: control fields, dependencies (Debian Policy, chapters 5 and 7) and .deb archives.

import xz from 'xz-decompress';
import type { Bytes } from '../../image-store/file-tree.ts';
import { byteString, collect, gunzip, streamOf } from '../../lib/encoding/bytes.ts';

/** The value of a field in a stanza, with its continuation lines; empty if absent. */
export const field = (stanza: string, name: string): string =>
  new RegExp(`^${name}:(.*(?:\\n[ \\t].*)*)`, 'm').exec(stanza)?.[1]?.trim() ?? '';

/** "a (>= 1), b:any | c" gives [[a], [b, c]]. Versions are ignored: a stable suite is consistent. */
function relations(value: string): string[][] {
  if (value === '') return [];
  const nameOf = (relation: string) => relation.trim().replace(/[\s:(].*/s, '');
  return value.split(',').map((group) => group.split('|').map(nameOf));
}

const dependenciesOf = (stanza: string) => [
  ...relations(field(stanza, 'Pre-Depends')),
  ...relations(field(stanza, 'Depends')),
];

/** Parses a field whose lines are "hash size name". */
export const checksums = (value: string) =>
  value.split('\n').map((line) => {
    const [hash = '', size, name = ''] = line.trim().split(/\s+/);
    return { hash, size: Number(size), name };
  });

/** A Packages or Sources index. */
export class PackageIndex {
  private readonly stanzas = new Map<string, string>();
  private readonly providers = new Map<string, string[]>();

  constructor(text: string) {
    for (const stanza of text.split('\n\n')) {
      if (field(stanza, 'Extra-Source-Only') === 'yes') continue;
      const name = field(stanza, 'Package');
      this.stanzas.set(name, stanza);
      for (const virtual of relations(field(stanza, 'Provides')).flat()) {
        this.providers.set(virtual, [...(this.providers.get(virtual) ?? []), name]);
      }
    }
  }

  get(name: string): string {
    const stanza = this.stanzas.get(name);
    if (!stanza) throw new Error(`Debian has no package ${name}`);
    return stanza;
  }

  /** The package of this name, or else those that provide it. */
  candidates(name: string): string[] {
    return this.stanzas.has(name) ? [name] : (this.providers.get(name) ?? []);
  }

  /**
   * The packages and all that they depend on. Of alternatives, one that is already chosen wins, then the first that exists.
   * A dependency is left out if `isProvided` for one of its alternatives.
   */
  withDependencies(names: string[], isProvided = (_: string) => false): string[] {
    const chosen = new Set(names);
    // The loop also visits the packages that it adds.
    for (const name of chosen) {
      for (const group of dependenciesOf(this.get(name))) {
        const candidates = group.flatMap((each) => [each, ...(this.providers.get(each) ?? [])]);
        if (candidates.some(isProvided)) continue;
        const pick = candidates.find((each) => chosen.has(each)) ?? candidates.find((each) => this.stanzas.has(each));
        if (!pick) throw new Error(`${name} depends on ${group.join(' | ')}, which Debian does not have`);
        chosen.add(pick);
      }
    }
    return [...chosen];
  }
}

/** Decompresses a file according to its name. */
export async function decompress(name: string, bytes: Uint8Array): Promise<Bytes> {
  if (name.endsWith('.tar')) return bytes as Bytes;
  if (name.endsWith('.gz')) return gunzip(bytes);
  if (!name.endsWith('.xz')) throw new Error(`${name}: unsupported compression`);
  return collect(new xz.XzReadableStream(streamOf(bytes)));
}

/** "data.tar" or "control.tar" of a .deb, which is an ar archive. */
export async function memberOf(deb: Uint8Array, member: string): Promise<Bytes> {
  const headerSize = 60;
  const nameField = [0, 16] as const;
  const sizeField = [48, 58] as const;
  let at = '!<arch>\n'.length;
  while (at + headerSize <= deb.length) {
    const header = byteString(deb.subarray(at, at + headerSize));
    const name = header.slice(...nameField).replace(/\/? *$/, '');
    const size = Number(header.slice(...sizeField));
    at += headerSize;
    if (name.startsWith(member)) return decompress(name, deb.subarray(at, at + size));
    // Members are padded to an even length.
    at += size + (size % 2);
  }
  throw new Error(`not a Debian package: no ${member}`);
}
