// Storage in a directory of the container, one file per name. A hosted container can neither list a directory nor
// unlink a file, so the file `.index` lists the names that exist, and deleting a file empties it.

import { Serial } from '../../../base/lib/async/serial.ts';
import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { sameBytes, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { HttpError } from '../../../base/lib/http/message.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { asLines, fromLines, type Storage } from './storage.ts';

/** A hosted container's files are strings. */
interface Encoding {
  encode(content: Uint8Array): string;
  decode(text: string): Uint8Array;
}

export const base64: Encoding = { encode: base64OfBytes, decode: bytesOfBase64 };

/** Leaves the files readable for `cat` and `kubectl cp`. */
export const plainText: Encoding = {
  encode(content) {
    const text = new TextDecoder().decode(content);
    const isText = !text.includes('\0') && sameBytes(toBytes(text), content);
    if (!isText) throw new HttpError(415, 'only UTF-8 text without a byte order mark can be stored in a directory');
    return text;
  },
  decode: toBytes,
};

const indexFile = '.index';
/** Keeps the index below the 64 KiB that a hosted container can read. */
export const maxNames = 500;
const worldReadable = 0o644;

export class Directory implements Storage {
  readonly #host: Pick<ContainerHost, 'read' | 'write'>;
  readonly #path: string;
  readonly #encoding: Encoding;
  /** Operations run one at a time, so none sees a partly written file or loses an update of the index. */
  readonly #serial = new Serial();

  constructor(host: Pick<ContainerHost, 'read' | 'write'>, path: string, encoding: Encoding) {
    this.#host = host;
    this.#path = path;
    this.#encoding = encoding;
  }

  list(): Promise<string[]> {
    return this.#serial.run(() => this.#names());
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#serial.run(async () => {
      if (!(await this.#names()).includes(name)) return undefined;
      const text = await this.#read(name);
      return text === undefined ? undefined : this.#encoding.decode(text);
    });
  }

  put(name: string, content: Uint8Array): Promise<void> {
    return this.#serial.run(async () => {
      const names = await this.#names();
      const isNew = !names.includes(name);
      if (isNew && names.length >= maxNames) throw new HttpError(507, `the limit of ${maxNames} names is reached`);
      await this.#write(name, this.#encoding.encode(content));
      if (isNew) await this.#write(indexFile, asLines([...names, name].sort()));
    });
  }

  delete(name: string): Promise<void> {
    return this.#serial.run(async () => {
      const names = await this.#names();
      if (!names.includes(name)) return;
      await this.#write(indexFile, asLines(names.filter((each) => each !== name)));
      await this.#write(name, '');
    });
  }

  async #names(): Promise<string[]> {
    return fromLines((await this.#read(indexFile)) ?? '');
  }

  #read(name: string): Promise<string | undefined> {
    return this.#host.read(this.#fileOf(name));
  }

  #write(name: string, text: string): Promise<void> {
    return this.#host.write(this.#fileOf(name), text, worldReadable);
  }

  /** A slash is part of the name, so both `a` and `a/b` can exist. */
  #fileOf(name: string): string {
    return `${this.#path}/${encodeURIComponent(name)}`;
  }
}
