// Debian's formats: control fields, dependencies (Debian Policy, chapters 5 and 7) and .deb archives.

import xz from 'xz-decompress';
import { bodyOf, byteString, formatMegabytes, streamOf } from '../../base/lib/encoding/bytes.ts';
import { getOrInsert, pushTo } from '../../base/lib/maps.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { debianLimits } from './limits.ts';

/** The value of a field in a stanza, with its continuation lines; empty if absent. */
export function field(stanza: string, name: string): string {
  const label = `${name}:`;
  const start = stanza.startsWith(label) ? 0 : stanza.indexOf(`\n${label}`) + 1;
  if (!stanza.startsWith(label, start)) return '';
  const rest = stanza.slice(start + label.length);
  const nextField = rest.search(/\n(?![ \t])/);
  return (nextField === -1 ? rest : rest.slice(0, nextField)).trim();
}

/** A field such as Size; 0 unless it is a natural number. */
export function sizeField(stanza: string, name: string): number {
  const value = field(stanza, name);
  return /^\d{1,15}$/.test(value) ? Number(value) : 0;
}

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
  private readonly provided = new Map<string, string[]>();

  constructor(text: string) {
    const { indexStanzas } = debianLimits;
    const stanzas = text.split('\n\n', indexStanzas + 1);
    if (stanzas.length > indexStanzas)
      throw new Error(`the package index exceeds the limit of ${indexStanzas} entries`);
    for (const stanza of stanzas) {
      if (field(stanza, 'Extra-Source-Only') === 'yes') continue;
      const name = field(stanza, 'Package');
      this.stanzas.set(name, stanza);
      for (const virtual of relations(field(stanza, 'Provides')).flat()) {
        pushTo(this.providers, virtual, name);
        pushTo(this.provided, name, virtual);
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
    const chosen = new Set<string>();
    /** The chosen packages, and the virtual ones that they provide. */
    const satisfied = new Set<string>();
    const choose = (name: string) => {
      chosen.add(name);
      satisfied.add(name);
      for (const virtual of this.provided.get(name) ?? []) satisfied.add(virtual);
    };
    // Cached, since many packages may depend on a virtual package that has many providers.
    const external = new Map<string, boolean>();
    const isExternal = (name: string) =>
      getOrInsert(external, name, () => [name, ...(this.providers.get(name) ?? [])].some(isProvided));

    for (const name of new Set(names)) choose(name);
    // The loop also visits the packages that it adds.
    for (const name of chosen) {
      for (const group of dependenciesOf(this.get(name))) {
        if (group.some((each) => satisfied.has(each) || isExternal(each))) continue;
        const pick = group.map((each) => this.candidates(each)[0]).find(Boolean);
        if (!pick) throw new Error(`${name} depends on ${group.join(' | ')}, which Debian does not have`);
        choose(pick);
      }
    }
    return [...chosen];
  }
}

/** Gets the size of the output so far, and throws to stop the decompression. */
type CheckSize = (bytes: number) => void;

export const sizeLimit =
  (what: string, maxBytes: number): CheckSize =>
  (bytes) => {
    if (bytes > maxBytes) throw new Error(`${what} exceeds the limit of ${formatMegabytes(maxBytes)} when unpacked`);
  };

function decompressingStream(name: string, bytes: Uint8Array): ReadableStream<Uint8Array> {
  if (name.endsWith('.gz')) return streamOf(bytes).pipeThrough(new DecompressionStream('gzip'));
  if (name.endsWith('.xz')) return new xz.XzReadableStream(streamOf(bytes));
  throw new Error(`${name}: unsupported compression`);
}

/** Decompresses a file according to its name. */
async function decompress(name: string, bytes: Uint8Array, checkSize: CheckSize): Promise<Bytes> {
  if (name.endsWith('.tar')) {
    checkSize(bytes.length);
    return bytes as Bytes;
  }

  let size = 0;
  const body = decompressingStream(name, bytes) as ReadableStream<Bytes>;
  try {
    return await bodyOf({ body }, (sum) => {
      size = sum;
      checkSize(size);
    });
  } catch {
    checkSize(size);
    // The decoders' own errors name neither the file nor a cause.
    throw new Error(`${name}: the compressed data is corrupt`);
  }
}

/** The text of a compressed Packages or Sources index. */
export async function indexText(name: string, bytes: Uint8Array): Promise<string> {
  return new TextDecoder().decode(await decompress(name, bytes, sizeLimit(name, debianLimits.indexBytes)));
}

const arMagic = '!<arch>\n';
const arHeader = { length: 60, name: [0, 16], size: [48, 58] } as const;

/** "data.tar" or "control.tar" of a .deb, which is an ar archive. */
export async function memberOf(
  deb: Uint8Array,
  member: string,
  checkSize = sizeLimit(member, debianLimits.unpackedBytes),
): Promise<Bytes> {
  if (byteString(deb.subarray(0, arMagic.length)) !== arMagic) throw new Error('not a Debian format archive');
  let at = arMagic.length;
  while (at + arHeader.length <= deb.length) {
    const header = byteString(deb.subarray(at, at + arHeader.length));
    const name = header.slice(...arHeader.name).replace(/\/? *$/, '');
    const digits = header.slice(...arHeader.size).trim();
    if (!/^\d+$/.test(digits)) throw new Error(`archive member ${name} has the invalid size "${digits}"`);
    const size = Number(digits);
    at += arHeader.length;
    if (at + size > deb.length) throw new Error(`unexpected end of file in archive member ${name}`);
    if (name.startsWith(member)) return decompress(name, deb.subarray(at, at + size), checkSize);
    // Members are padded to an even length.
    at += size + (size % 2);
  }
  throw new Error(`not a Debian package: no ${member}`);
}
