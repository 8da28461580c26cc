// A snapshot of one file, and the conversion between its bytes and the text that the editor shows.

import { plainLines } from '../../../base/lib/encoding/text.ts';

export const maxEditableBytes = 2_000_000;
const lineWithEnding = /[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g;
const optionalExtension = /(\.[^./]*)?$/;

export class EditorFile {
  readonly name: string;
  /** A temporary file of `kubectl edit`, which is not stored. */
  readonly passing: boolean;
  #bytes: Uint8Array<ArrayBuffer> | undefined;
  #text: string | undefined;

  /** Converts between text and bytes only on demand, because each keystroke makes several snapshots. */
  constructor(name: string, content: Uint8Array | string, passing = false) {
    this.name = name;
    if (typeof content === 'string') this.#text = content;
    else this.#bytes = content as Uint8Array<ArrayBuffer>;
    this.passing = passing;
  }

  get bytes(): Uint8Array<ArrayBuffer> {
    this.#bytes ??= new TextEncoder().encode(this.#text);
    return this.#bytes;
  }

  /** The content as UTF-8, including its byte order mark and line endings. */
  get text(): string {
    this.#text ??= new TextDecoder('utf-8', { ignoreBOM: true }).decode(this.bytes);
    return this.#text;
  }

  /** Only 'text' can be edited. */
  get kind(): 'text' | 'binary' | 'large' {
    // A UTF-16 code unit takes at most three bytes, so short text need not be encoded.
    const isShort = this.#text !== undefined && this.#text.length * 3 <= maxEditableBytes;
    if (!isShort && this.bytes.length > maxEditableBytes) return 'large';
    if (this.text.includes('\0')) return 'binary';
    try {
      // A replacement character is either in the file or stands for invalid UTF-8, on which this throws.
      if (this.text.includes('\ufffd')) new TextDecoder('utf-8', { fatal: true }).decode(this.bytes);
      return 'text';
    } catch {
      return 'binary';
    }
  }
}

/** Gives edited text the byte order mark and line endings of its original. Edited lines end like the first line. */
export function withFormatOf(original: string, edited: string): string {
  const mark = original.startsWith('\ufeff') ? '\ufeff' : '';
  if (!original.includes('\r')) return mark + plainLines(edited);
  const linesOf = (text: string) => text.match(lineWithEnding) ?? [];
  const before = linesOf(original.slice(mark.length));
  const after = linesOf(plainLines(edited));

  // Count the unchanged lines at the start and at the end.
  const isSame = (index: number) => plainLines(before.at(index) ?? '') === after.at(index);
  const common = Math.min(before.length, after.length);
  let head = 0;
  let tail = 0;
  while (head < common && isSame(head)) head++;
  while (head + tail < common && isSame(-1 - tail)) tail++;

  const ending = /\r\n?|\n/.exec(original)?.[0] ?? '\n';
  const changed = after.slice(head, after.length - tail).map((line) => line.replace('\n', ending));
  return [mark, ...before.slice(0, head), ...changed, ...before.slice(before.length - tail)].join('');
}

/** Adds a number to a name that is taken: "web-2.yaml". */
export function numberedName(name: string, isTaken: (name: string) => boolean): string {
  let free = name;
  for (let i = 2; isTaken(free); i++) free = name.replace(optionalExtension, `-${i}$1`);
  return free;
}
