// Downloads and unpacks the tarballs of one installation.
// Invariant: no more than the limit is ever unpacked, whatever sizes the registry and the tarballs claim.

import { PrioritySemaphore } from '../../base/lib/async/priority-semaphore.ts';
import { TooLargeError } from '../../nodes/image-store/decompress.ts';
import type { Bytes, Entry } from '../../nodes/image-store/file-tree.ts';
import { limits, tooLarge } from './limits.ts';
import type { Locked } from './lock.ts';
import { unpackTarball } from './tarball.ts';

export interface TarballSource {
  download(locked: Locked): Promise<Bytes>;
  /** From a listing that was read anyway. Lock files have no sizes. */
  listedSize?(locked: Locked): number | undefined;
  /** As `timeSlices` returns it. */
  pause?(): Promise<undefined> | undefined;
}

/** Includes the tarballs that wait to be unpacked. */
const parallelDownloads = 6;

export class Unpacker {
  readonly #source: TarballSource;
  readonly #downloads = new PrioritySemaphore(parallelDownloads);
  /** One at a time, so that each tarball's limit is what the others have left. */
  readonly #unpacking = new PrioritySemaphore(1);
  readonly #stop = new AbortController();
  #fileBytes = 0;
  #tarBytes = 0;

  constructor(source: TarballSource) {
    this.#source = source;
  }

  /** Maps the files of each package with `use`. The first error ends all further work. */
  async map<T>(packages: [path: string, locked: Locked][], use: (path: string, locked: Locked, files: Entry[]) => T) {
    let expected = this.#fileBytes;
    for (const [, locked] of packages) expected += this.#source.listedSize?.(locked) ?? 0;
    if (expected > limits.fileBytes) throw tooLarge();

    const read = async (path: string, locked: Locked) => {
      const tarball = await this.#step(() => this.#source.download(locked));
      const unpackAndUse = async () => use(path, locked, await this.#unpack(tarball));
      return this.#unpacking.run('low', () => this.#step(unpackAndUse));
    };
    return Promise.all(packages.map(([path, locked]) => this.#downloads.run('low', () => read(path, locked))));
  }

  async #step<T>(work: () => Promise<T>): Promise<T> {
    try {
      await this.#source.pause?.();
      this.#stop.signal.throwIfAborted();
      return await work();
    } catch (error) {
      this.#stop.abort(error);
      throw error;
    }
  }

  async #unpack(tarball: Bytes): Promise<Entry[]> {
    const { files, tarBytes } = await unpackTarball(tarball, limits.tarBytes - this.#tarBytes).catch((error) => {
      throw error instanceof TooLargeError ? tooLarge() : error;
    });
    this.#tarBytes += tarBytes;
    for (const { header } of files) this.#fileBytes += header.size;
    if (this.#fileBytes > limits.fileBytes) throw tooLarge();
    return files;
  }
}
