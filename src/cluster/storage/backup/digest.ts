// Digests that detect a damaged backup, and that tell whether two sandboxes hold the same work.

import { standardDirectories } from '../../../base/files/path.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { canonicalJson } from '../../../kubernetes/client/equality.ts';
import type { Version } from '../../../kubernetes/etcd/mvcc/store.ts';
import { readBackup } from '../../../kubernetes/etcd/server/backup.ts';
import { loadSnapshot } from '../../../kubernetes/etcd/server/snapshot.ts';
import { State } from '../../../kubernetes/etcd/server/state.ts';
import { digestOf } from '../../../nodes/image-store/bundled-registry.ts';
import { lessonStateKey, lessonStatesIn } from '../../learner/lesson-state.ts';
import { type SandboxContent, sizeOfData } from '../../sandbox/sandbox-file.ts';
import { storedStates } from '../etcd/stored-states.ts';
import { nodeBlobsOf } from '../sandbox-file/process-disks.ts';
import { isVolatile } from '../sandboxes/setting-kinds.ts';
import type { Settings } from '../sandboxes/settings.ts';

const sliceSize = 4 * 1024 * 1024;
const mtimeField = /"mtime":[\d.]+/;

const digestOfLines = (lines: string[]) => digestOf(new TextEncoder().encode(lines.join('\n')));
const digestOfSet = (items: unknown[]) => digestOfLines(items.map(canonicalJson).sort());

/** The digest of the digests of its slices, because Web Crypto cannot hash a stream. */
export async function digestOfBlob(blob: Blob, signal?: AbortSignal): Promise<string> {
  const digests: string[] = [];
  for (let at = 0; at < blob.size; at += sliceSize) {
    signal?.throwIfAborted();
    digests.push(await digestOf(new Uint8Array(await blob.slice(at, at + sliceSize).arrayBuffer())));
  }
  return digestOfLines(digests);
}

/** Leaves out a lesson's attempt and its shown solutions, which `asOthersWork` changes in a restored copy. */
function workIn(settings: Settings): [string, unknown][] {
  const states = lessonStatesIn(settings).map(([lesson, { attempt: _attempt, shown: _shown, ...state }]) => [
    `drydock/${lessonStateKey(lesson)}`,
    state,
  ]);
  return Object.entries({ ...settings, ...Object.fromEntries(states) }).filter(([key]) => !isVolatile(key));
}

/** Covers files, settings, node files, volumes and images. `bytes`: what `content.data` lists. */
export async function digestOfData(content: SandboxContent, bytes: Blob, signal?: AbortSignal): Promise<string> {
  const { kept, processDisks = new Map(), entries = [], staticPods } = content;
  const { disks = [], images = [] } = content.data ?? {};
  const files = [];
  for (const { path, mode, target, content: file } of entries) {
    if (standardDirectories.includes(path)) continue;
    const digest = file && (await digestOf(file.slice()));
    files.push([path, mode, target, digest]);
  }
  return digestOfSet([
    ...files,
    ...workIn(kept),
    ...images.map(({ name, descriptor }) => [name, descriptor.digest]),
    // Rewriting a node file with the same content is no change.
    ...Object.entries({ ...staticPods, ...nodeBlobsOf(processDisks) }).flatMap(([node, blobs]) =>
      Object.entries(blobs).map(([name, json]) => [node, name, json.replace(mtimeField, '')]),
    ),
    disks,
    await digestOfBlob(bytes.slice(0, sizeOfData({ disks })), signal),
  ]);
}

/** The etcd keys that change even in an idle cluster. */
const transientKey =
  /^(compact_rev_key$|history_notes$|\/registry\/(events|masterleases|leases\/kube-(system|node-lease))\/)/;
/** Matches LABEL=VALUE on the Endpoints and EndpointSlices that a controller derives from a Service. */
const derivedLabel = /^endpoints(lice)?\.kubernetes\.io\/managed-by=endpoint(slice)?-controller/;

/** An object without its status and bookkeeping. Null for a derived object, and the text itself for other values. */
function desiredStateOf(value: string): unknown {
  const { status: _status, metadata, ...rest } = attempt(() => JSON.parse(value)) ?? {};
  if (!metadata) return value;
  if (Object.entries(metadata.labels ?? {}).some((label) => derivedLabel.test(label.join('=')))) return null;
  const { managedFields: _managedFields, resourceVersion: _resourceVersion, ...own } = metadata;
  return [own, rest];
}

/** Covers the current objects, apart from what an idle cluster rewrites, such as status and Leases. */
function digestOfState({ store }: State, desiredStates: Map<string, string>): Promise<string> {
  const latest = new Map<string, Version>();
  store.versions('', store.currentRevision, store.compactRevision, (each) => void latest.set(each.key, each));
  const exists = ({ version }: Version) => version > 0;
  const objects = [...latest.values()].filter((each) => exists(each) && !transientKey.test(each.key));
  const lineOf = ({ key, value }: Version) =>
    getOrInsert(desiredStates, `${key} ${value}`, () => canonicalJson([key, desiredStateOf(value)]));
  return digestOfLines(objects.map(lineOf).sort());
}

function stateOfBackup(backup: string): State {
  const state = new State();
  const { head, chunks } = readBackup(backup);
  loadSnapshot(state, head, chunks);
  return state;
}

/**
 * Covers the objects in every data directory of every etcd member. If those agree, the digest is that of any one of
 * them, as in the backups that hold a single etcd.
 */
export async function digestOfObjects({ store, processDisks }: Pick<SandboxContent, 'store' | 'processDisks'>) {
  const states = store === undefined ? storedStates(processDisks) : [stateOfBackup(store)];
  const digests = new Set<string>();
  // Members mostly have the same objects, and parsing them is the main cost.
  const desiredStates = new Map<string, string>();
  for await (const state of states) digests.add(await digestOfState(state, desiredStates));
  const sorted = [...digests].sort();
  return sorted.length === 1 ? sorted[0]! : digestOfLines(sorted);
}
