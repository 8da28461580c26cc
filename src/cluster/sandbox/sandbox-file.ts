// A sandbox as bytes: gzipped JSON, in a file or a link. It holds either the cluster's state with the page's settings, or
// a recipe that recreates the cluster (sandbox-recipe.ts). A zero byte and the bytes of files, process disks, volumes
// and images may follow the JSON.
//
// Invariant: what one version writes every later one reads. A change that older ones could not read raises `format`;
// each content is written in the oldest format that can hold it.

import type { FileEntry } from '../../base/files/archive.ts';
import type { TrashEntry } from '../../base/files/trash-view.ts';
import { StreamReader } from '../../base/lib/async/stream-reader.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { isObject } from '../../base/lib/is-object.ts';
import type { TransferOptions } from '../cluster.ts';
import { installedBlob } from '../static-control-plane/installed.ts';
import { diskIndexOf, hasCompressedSnapshot, type ProcessDisks, readDisks } from './disk-index.ts';
import { checkFiles, fileIndexOf, readFiles } from './file-index.ts';
import { namedFilesOf } from './named-files.ts';
import {
  DamagedSandboxError,
  type DataIndex,
  damagedSandboxError,
  type Fields,
  isSize,
  isStringMap,
  readConfig,
  readRecipe,
  type SandboxRecipe,
} from './sandbox-recipe.ts';
import { storedConfig } from './stored-config.ts';
import { readTrash, trashIndexOf } from './trash-index.ts';

export interface SandboxContent {
  /** Cluster ms since the epoch: time does not go back where the file is opened. */
  now: number;
  /** The page's settings, by key. */
  kept: Record<string, string>;
  /** The disks of the processes, stored since format 11. */
  processDisks?: ProcessDisks;
  /** An etcd backup, from which the members are created. It is there only if their disks are not. */
  store?: string;
  /** Without `processDisks`: the blobs of the nodes' disks, by node and blob name. */
  staticPods?: Record<string, Record<string, string>>;
  /** The lesson or exam paper that the sandbox was created for. */
  owner?: string;
  data?: DataIndex;
  /** The file system, which is in `kept` before format 8. `entriesOf` reads both. */
  entries?: FileEntry[];
  /** Only with `processDisks`. */
  trash?: TrashEntry[];
}

export function sizeOfData({ disks = [], blobs = [] }: Partial<DataIndex>): number {
  let total = 0;
  for (const { extents } of disks) {
    for (const [, length] of extents) total += length;
  }
  for (const { size } of blobs) total += size;
  return total;
}

const kind = 'DrydockSandbox';
const format = 14;
/** The longest string that V8 can hold. */
const maxJsonSize = 2 ** 29;
/** Larger than the chunks of Blob.stream(), each of which can take seconds on a busy machine. */
const sliceSize = 512 * 1024;

/** The oldest format that can hold the content. Each test is for a feature that its format introduced. */
function formatOf(content: SandboxContent | SandboxRecipe): number {
  if ('kept' in content && hasCompressedSnapshot(content.processDisks)) return 14;
  if (!('kept' in content) && content.data) return 13;
  const config = 'kept' in content ? storedConfig((key) => content.kept[key] ?? null) : content.config;
  // A stored configuration has not been validated.
  if (config.nodes?.some(({ name, capacity }) => name !== undefined || capacity !== undefined)) return 12;
  if ('kept' in content && content.processDisks) return 11;
  const staticPods = 'kept' in content ? content.staticPods : undefined;
  const nodeBlobs = Object.values(staticPods ?? {}).flatMap(Object.keys);
  if (config.kubeadm?.bare || config.kubeadm?.version || nodeBlobs.includes(installedBlob)) return 10;
  if (config.kubeadm && 'kept' in content && content.store?.includes('k8s:enc:')) return 10;
  if (config.racks || config.networking?.disableDefaultCNI) return 9;
  if (content.entries?.length) return 8;
  // Before format 7, nodes stored only directories of manifests, by path.
  if (config.kubeadm || config.imageMap || nodeBlobs.some((name) => !name.startsWith('/'))) return 7;
  if (config.addonValues) return 6;
  if (config.addons || config.disabledAddons) return 5;
  if ('kept' in content) return content.data || content.staticPods ? 4 : 1;
  if (content.actions || content.faults.troubles || content.seed !== undefined) return 3;
  return 2;
}

const sizeOf = (part: Blob | Uint8Array) => ('size' in part ? part.size : part.length);

function* slicesOf(parts: (Blob | Uint8Array)[]) {
  for (const part of parts) {
    for (let at = 0; at < sizeOf(part); at += sliceSize) yield part.slice(at, at + sliceSize);
  }
}

/** Streams the parts in slices, so that compressing a large one does not block the page. */
function streamParts(
  parts: (Blob | Uint8Array)[],
  { onProgress, signal }: TransferOptions = {},
): ReadableStream<BufferSource> {
  const total = parts.reduce((sum, part) => sum + sizeOf(part), 0);
  const slices = slicesOf(parts);
  let done = 0;
  return new ReadableStream({
    async pull(controller) {
      signal?.throwIfAborted();
      const batch: BlobPart[] = [];
      const end = Math.min(total, done + sliceSize);
      while (done < end) {
        const slice = slices.next().value!;
        batch.push(slice);
        done += sizeOf(slice);
      }
      if (batch.length === 0) return controller.close();
      // Reading a Blob also yields to the event loop.
      controller.enqueue(new Uint8Array(await new Blob(batch).arrayBuffer()));
      onProgress?.(done, total);
    },
  });
}

/** `bytes`: what `content.data` lists. */
export function streamSandbox(
  content: SandboxContent | SandboxRecipe,
  bytes = new Blob(),
  options?: TransferOptions,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const { entries = [], ...fields } = content;
  const disks = 'kept' in content && content.processDisks ? diskIndexOf(content.processDisks) : undefined;
  const tree = entries.length > 0 ? fileIndexOf(entries, 'kept' in content) : undefined;
  const versions = disks && 'trash' in content ? (content.trash ?? []) : [];
  const trash = versions.length > 0 ? trashIndexOf(versions) : undefined;
  const indexes = { tree, processDisks: disks?.index, trash };
  const json = JSON.stringify({ kind, format: formatOf(content), ...fields, ...indexes });

  const hasBinaryParts = tree !== undefined || disks !== undefined || bytes.size > 0;
  const head = toBytes(hasBinaryParts ? `${json}\0` : json);
  const files = entries.map((entry) => entry.content).filter((file) => file !== undefined);
  const trashed = versions.map((version) => version.content);
  const stream = streamParts([head, ...files, disks?.bytes ?? new Uint8Array(), ...trashed, bytes], options);
  return stream.pipeThrough(new CompressionStream('gzip'));
}

export const packSandbox = async (...parameters: Parameters<typeof streamSandbox>): Promise<Blob> =>
  new Response(streamSandbox(...parameters), { headers: { 'content-type': 'application/gzip' } }).blob();

type Take = (size: number) => Promise<Uint8Array<ArrayBuffer>>;

interface OpenedFile {
  fields: Fields;
  hasState: boolean;
  entries: FileEntry[];
  processDisks: ProcessDisks | undefined;
  trash: TrashEntry[];
  take: Take;
  /** Verifies the checksum, and that no bytes are left. */
  end(): Promise<void>;
}

/** Reads the JSON, the file system, the process disks and the trash, and leaves the rest to `read`. */
async function openFile<T>(file: Blob, read: (opened: OpenedFile) => Promise<T>): Promise<T> {
  const reader = new StreamReader(streamParts([file]).pipeThrough(new DecompressionStream('gzip')));
  const fail = (): never => {
    throw new DamagedSandboxError('the file is truncated or damaged');
  };
  const take: Take = async (size) => (await reader.take(size).catch(fail)) ?? fail();
  const end = async () => {
    if (await reader.take(1).catch(fail)) fail();
  };
  try {
    const fields = await readJson(reader);
    if (!isObject(fields) || fields['kind'] !== kind) throw new Error('this is not a Drydock sandbox file');
    if (typeof fields['format'] !== 'number' || fields['format'] > format)
      throw new Error('a newer version of Drydock saved this sandbox: open it there');
    const hasDisks = fields['format'] >= 11 && 'processDisks' in fields;
    // Up to format 4, the number itself tells a cluster's state (1 and 4) from a recipe (2 and 3).
    const hasState = fields['format'] >= 5 ? hasDisks || 'store' in fields : [1, 4].includes(fields['format']);
    const hasTree = fields['format'] === 8 || (fields['format'] > 8 && 'tree' in fields);
    const entries = hasTree ? await readFiles(fields['tree'], take) : [];
    const processDisks = hasDisks ? await readDisks(fields['processDisks'], take) : undefined;
    const trash = hasDisks && 'trash' in fields ? await readTrash(fields['trash'], take) : [];
    return await read({ fields, hasState, entries, processDisks, trash, take, end });
  } finally {
    reader.cancel();
  }
}

async function readJson(reader: StreamReader): Promise<unknown> {
  try {
    return JSON.parse(new TextDecoder().decode(await reader.takeUntil(0, maxJsonSize)));
  } catch (error) {
    throw new DamagedSandboxError(`this is not a Drydock sandbox file, or it is damaged (${messageOf(error)})`);
  }
}

/** Passes the bytes of volumes and images to `read`. The file's checksum is verified only when this resolves. */
export function readSandboxData(file: Blob, read: (take: Take) => Promise<void>): Promise<void> {
  return openFile(file, ({ take, end }) => read(take).then(end));
}

/** Reads all but the bytes of volumes and images. Rejects with a message for the user. */
export function unpackSandbox(file: Blob): Promise<SandboxContent | SandboxRecipe> {
  return openFile(file, async ({ fields, hasState, entries, processDisks, trash, end }) => {
    const content = await (hasState ? readContent(fields, processDisks) : readRecipe(fields));
    if (fields['data'] !== undefined) content.data = readIndex(fields['data']);
    if (sizeOfData(content.data ?? {}) === 0) await end();
    checkFiles(entries, namedFilesOf(content));
    return { ...content, ...(entries.length > 0 && { entries }), ...(trash.length > 0 && { trash }) };
  });
}

function readIndex(index: unknown): DataIndex {
  const isExtent = (value: unknown) => Array.isArray(value) && value.length === 2 && value.every(isSize);
  const all = (list: unknown, test: (item: Fields) => boolean) =>
    Array.isArray(list) && list.every((item) => isObject(item) && test(item));
  const isBlob = ({ digest, size }: Fields) => typeof digest === 'string' && isSize(size);
  const isDisk = ({ name, extents }: Fields) =>
    typeof name === 'string' && Array.isArray(extents) && extents.every(isExtent);
  const isImage = ({ name, descriptor }: Fields) =>
    typeof name === 'string' && isObject(descriptor) && isBlob(descriptor);

  if (!isObject(index)) throw damagedSandboxError();
  const isValid = all(index['disks'] ?? [], isDisk) && all(index['blobs'], isBlob) && all(index['images'], isImage);
  if (!isValid) throw damagedSandboxError();
  return index as unknown as DataIndex;
}

async function readContent(fields: Fields, processDisks: ProcessDisks | undefined): Promise<SandboxContent> {
  const { now, kept, store, staticPods, owner } = fields;
  const hasObjects = store === undefined ? processDisks !== undefined : typeof store === 'string';
  if (typeof now !== 'number' || !hasObjects || !isStringMap(kept)) throw damagedSandboxError();
  // Pending steps belong in a recipe, which shows them before it is opened.
  const { 'drydock/arriving': _, ...settings } = kept;
  const config = settings['drydock/config'];
  if (config !== undefined) await readConfig(config);
  const content: SandboxContent = { now, kept: settings, ...(processDisks && { processDisks }) };
  if (typeof store === 'string') content.store = store;
  if (typeof owner === 'string') content.owner = owner;
  if (staticPods === undefined) return content;
  if (!isObject(staticPods) || !Object.values(staticPods).every(isStringMap)) throw damagedSandboxError();
  return { ...content, staticPods: staticPods as Record<string, Record<string, string>> };
}
