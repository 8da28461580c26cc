// Loads the node image that scripts/build-node-image.mjs writes to public/node: a manifest and its files.
//
// The image is a snapshot of a booted Linux machine. Its memory is split, so that a node can start before all of it
// has been downloaded. `state` has the pages that every node uses. The others are the cold pages, which stay compressed
// until the guest accesses them (snapshot/cold-pages.ts). They form one stream of bytes, served as overlapping files:
//
//   | index of all cold pages | pages that the first pods use | remaining pages |
//   |------- coldIndex -------|
//   |---------------------- coldPages ------------------------|- deferredPages -|
//
// The loader downloads the start of that stream: at least the index, and everything if nothing is deferred. The
// emulator downloads the rest while the node runs (snapshot/deferred-pages.ts).

import { download, downloadCurrentJson, type FetchFile } from '../../base/env/download.ts';
import { downloadCauses, isMissing } from '../../base/env/file-response.ts';
import { bodyOf, concat, isGzip } from '../../base/lib/encoding/bytes.ts';
import { checksum } from '../../base/lib/encoding/checksum.ts';
import { wrapError } from '../../base/lib/errors.ts';
import type { RemoteFile } from './snapshot/deferred-pages.ts';

export interface ImageFile {
  name: string;
  size: number;
  sha256: string;
  /** For files whose corruption would only surface later, as a crash. It costs a tenth of SHA-256. */
  checksum?: number;
}

export interface NodeImageManifest {
  /** Hash over everything the image was made from. */
  version: string;
  memoryMiB: number;
  kernelVersion: string;
  osImage: string;
  runtimeVersion: string;
  /** Whether the guest agent (agent.ts) installs seccomp filters. That of an older, cached image would ignore them. */
  agentSeccomp?: boolean;
  /** Without `coldPages`, `state` has all pages. Without `coldIndex`, a node needs all of `coldPages` to start. */
  files: {
    state: ImageFile;
    coldIndex?: ImageFile;
    coldPages?: ImageFile;
    deferredPages?: ImageFile;
    bios: ImageFile;
    vgaBios: ImageFile;
    wasm: ImageFile;
  };
  /** Debian packages inside, for the notice. */
  packages: { name: string; version: string; suite?: string }[];
  /** Container images whose layers are unpacked in the snapshot: manifest digests. */
  preloaded: string[];
}

/** The loaded files of a node image, ready to start machines from; one may be shared by several machines. */
export interface NodeImage {
  manifest: NodeImageManifest;
  /** Compressed, unless the server decompressed it. */
  state: ArrayBuffer;
  /** The start of the stream of cold pages, or all of it. */
  coldPages?: ArrayBuffer | undefined;
  /** Where the rest of that stream is, if it has not been downloaded. */
  deferredPages?: RemoteFile | undefined;
  bios: ArrayBuffer;
  vgaBios: ArrayBuffer;
  wasm: ArrayBuffer;
}

const versionHashLength = 16;
const progressStepPercent = 5;

/** The file's path on the site, versioned by its content hash. */
export const imageFilePath = ({ name, sha256 }: ImageFile): string =>
  `node/${name}?${sha256.slice(0, versionHashLength)}`;

/** Undefined if the site has no node image. Rejects if the host is unreachable or overloaded. */
export function downloadManifest(fetchFile: FetchFile): Promise<NodeImageManifest | undefined> {
  return downloadCurrentJson<NodeImageManifest>('node/manifest.json', fetchFile).catch((error) =>
    isMissing(error) ? undefined : wrapError('node/manifest.json')(error),
  );
}

function isIntact(file: ImageFile, bytes: Uint8Array): boolean {
  if (file.checksum !== undefined) return checksum(bytes) === file.checksum;
  // Some servers decompress a .gz file, and the manifest has only its compressed size.
  const wasDecompressed = file.name.endsWith('.gz') && !isGzip(bytes) && bytes.length > file.size;
  return wasDecompressed || bytes.length === file.size;
}

/** Resolves with verified bytes. `onBytes` receives the number downloaded so far, at the cost of copying the body. */
export function downloadImageFile(
  file: ImageFile,
  fetchFile: FetchFile,
  onBytes?: (sum: number) => void,
): Promise<ArrayBuffer> {
  const read = async (response: Response) => {
    const bytes = onBytes ? (await bodyOf(response, onBytes)).buffer : await response.arrayBuffer();
    if (!isIntact(file, new Uint8Array(bytes))) throw new Error(downloadCauses.mismatch);
    return bytes;
  };
  return download((get) => get(imageFilePath(file)).then(read), { fetchFile }).catch(wrapError(`node/${file.name}`));
}

interface LoadOptions {
  /**
   * Lets the node start without a file of cold pages. Returns the URL from which the emulator will download it, or
   * undefined to load it now, as for a file that the browser has cached.
   */
  defer?: ((path: string) => Promise<string | undefined>) | undefined;
  onProgress?(percent: number): void;
}

/**
 * Fetches a node image; undefined if there is none (no manifest). Rejects if the manifest's files are missing or
 * damaged.
 */
export async function loadNodeImage(
  fetchFile: FetchFile,
  { defer, onProgress }: LoadOptions = {},
): Promise<NodeImage | undefined> {
  const manifest = await downloadManifest(fetchFile);
  if (!manifest) return undefined;
  const { files } = manifest;
  const deferredPages = defer && (await locateDeferredPages(manifest, defer));
  // Pages are not deferred if the image is cached, and a cached image needs no progress reports.
  const progress = deferredPages && new DownloadProgress(onProgress);
  const get = (file: ImageFile) => downloadImageFile(file, fetchFile, progress?.add(file));
  const [state, coldPages, bios, vgaBios, wasm] = await Promise.all([
    get(files.state),
    downloadColdPages(manifest, deferredPages, get),
    get(files.bios),
    get(files.vgaBios),
    get(files.wasm),
  ]);
  return { manifest, state, coldPages, deferredPages, bios, vgaBios, wasm };
}

/** Where the emulator finds the pages that the node starts without, if there are any. */
async function locateDeferredPages(
  { files: { coldIndex, coldPages, deferredPages } }: NodeImageManifest,
  defer: NonNullable<LoadOptions['defer']>,
): Promise<RemoteFile | undefined> {
  async function locate(file: ImageFile | undefined) {
    const url = file && (await defer(imageFilePath(file)));
    return url ? { url, checksum: file?.checksum ?? 0 } : undefined;
  }
  const [remoteDeferred, remoteCold] = await Promise.all([locate(deferredPages), locate(coldPages)]);
  // What is loaded now must be the start of the stream, so `coldPages` can be deferred only if its continuation is.
  if (!remoteDeferred) return undefined;
  const startsWithIndexOnly = remoteCold && coldIndex && coldPages;
  if (!startsWithIndexOnly) return remoteDeferred;
  return { ...remoteDeferred, coldPages: { ...remoteCold, from: coldIndex.size, to: coldPages.size } };
}

/** Downloads the stream of cold pages, up to where the part that is `deferred` begins. */
async function downloadColdPages(
  { files: { coldIndex, coldPages, deferredPages } }: NodeImageManifest,
  deferred: RemoteFile | undefined,
  get: (file: ImageFile) => Promise<ArrayBuffer>,
): Promise<ArrayBuffer | undefined> {
  if (!coldPages) return undefined;
  if (coldIndex && deferred?.coldPages) return get(coldIndex);
  if (deferred || !deferredPages) return get(coldPages);
  const parts = await Promise.all([get(coldPages), get(deferredPages)]);
  return concat(parts.map((part) => new Uint8Array(part))).buffer;
}

/** Sums the progress of parallel downloads, and reports it in steps. */
class DownloadProgress {
  readonly #onProgress: LoadOptions['onProgress'];
  #totalBytes = 0;
  #receivedBytes = 0;
  #lastPercent = 0;

  constructor(onProgress: LoadOptions['onProgress']) {
    this.#onProgress = onProgress;
  }

  /** Adds a file to the total. Call the result with the number of its bytes that have arrived so far. */
  add({ size }: ImageFile): (received: number) => void {
    this.#totalBytes += size;
    let counted = 0;
    return (received) => {
      // More than `size` arrives if the server decompresses a .gz file.
      const bytes = Math.min(received, size);
      this.#receivedBytes += bytes - counted;
      counted = bytes;
      this.#report();
    };
  }

  #report(): void {
    const steps = 100 / progressStepPercent;
    const percent = progressStepPercent * Math.floor((steps * this.#receivedBytes) / this.#totalBytes);
    if (percent > this.#lastPercent) this.#onProgress?.(percent);
    this.#lastPercent = percent;
  }
}
