// Loads the node image that scripts/build-node-image.mjs writes to public/node: a manifest and its files.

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
  /** Whether the agent installs seccomp filters. That of an older, cached image would ignore them. */
  agentSeccomp?: boolean;
  /**
   * Without `coldPages` the state has all pages. `deferredPages` is the continuation of `coldPages`, and `coldIndex` a
   * copy of its start, which lists the pages of both.
   */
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
  coldPages?: ArrayBuffer | undefined;
  /** The rest of `coldPages`, if it has not been downloaded. */
  deferredPages?: RemoteFile | undefined;
  bios: ArrayBuffer;
  vgaBios: ArrayBuffer;
  wasm: ArrayBuffer;
}

const versionHashLength = 16;

/** The file's path on the site, versioned by its content hash. */
export const fileOf = ({ name, sha256 }: ImageFile): string => `node/${name}?${sha256.slice(0, versionHashLength)}`;

/** Undefined if the site has no node image. Rejects if the host is unreachable or overloaded. */
export function downloadManifest(fetchFile: FetchFile): Promise<NodeImageManifest | undefined> {
  return downloadCurrentJson<NodeImageManifest>('node/manifest.json', fetchFile).catch((error) =>
    isMissing(error) ? undefined : wrapError('node/manifest.json')(error),
  );
}

function isIntact(file: ImageFile, bytes: Uint8Array): boolean {
  if (file.checksum !== undefined) return checksum(bytes) === file.checksum;
  const wasDecompressed = file.name.endsWith('.gz') && !isGzip(bytes) && bytes.length > file.size;
  return wasDecompressed || bytes.length === file.size;
}

/** Resolves with verified bytes. `onBytes` receives the number downloaded so far, and costs a copy. */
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
  return download((get) => get(fileOf(file)).then(read), { fetchFile }).catch(wrapError(`node/${file.name}`));
}

interface LoadOptions {
  /** Returns the URL from which the emulator will download this file later, or undefined to load it now. */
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
  const firstPages = deferredPages?.coldPages ? files.coldIndex : files.coldPages;
  const track = trackProgress(onProgress);
  // Pages are not deferred if the image is cached, and a cached image needs no progress reports.
  const get = (file: ImageFile) => downloadImageFile(file, fetchFile, deferredPages ? track(file) : undefined);
  const [state, initial, rest, bios, vgaBios, wasm] = await Promise.all([
    get(files.state),
    firstPages && get(firstPages),
    files.deferredPages && !deferredPages && get(files.deferredPages),
    get(files.bios),
    get(files.vgaBios),
    get(files.wasm),
  ]);
  const coldPages = initial && rest ? concat([new Uint8Array(initial), new Uint8Array(rest)]).buffer : initial;
  return { manifest, state, coldPages, deferredPages, bios, vgaBios, wasm };
}

/** Where the emulator finds the pages that the node starts without, if there are any. */
async function locateDeferredPages(
  { files: { coldIndex, coldPages, deferredPages } }: NodeImageManifest,
  defer: NonNullable<LoadOptions['defer']>,
): Promise<RemoteFile | undefined> {
  async function locate(file: ImageFile | undefined) {
    const url = file && (await defer(fileOf(file)));
    return url ? { url, checksum: file?.checksum ?? 0 } : undefined;
  }
  const [rest, early] = await Promise.all([locate(deferredPages), locate(coldPages)]);
  if (!rest || !early || !coldIndex || !coldPages) return rest;
  return { ...rest, coldPages: { ...early, from: coldIndex.size, to: coldPages.size } };
}

/** Sums the progress of parallel downloads, and reports it in steps of 5%. */
function trackProgress(onProgress: LoadOptions['onProgress']) {
  const stepPercent = 5;
  const steps = 100 / stepPercent;
  let total = 0;
  let done = 0;
  let reported = 0;
  return ({ size }: ImageFile) => {
    total += size;
    let counted = 0;
    return (received: number) => {
      // a server may decompress a .gz file
      const bytes = Math.min(received, size);
      done += bytes - counted;
      counted = bytes;
      const percent = stepPercent * Math.floor((steps * done) / total);
      if (percent > reported) onProgress?.(percent);
      reported = percent;
    };
  };
}
