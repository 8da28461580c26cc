// Reads manifests with kubectl's reader, and removes what ties them to the cluster that they were exported from.
// The objects are not validated yet, so any field may have any type.

import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { withoutServerFields } from '../../../tools/kubectl/export/objects.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { type FileObject, NotAnObjectError, readObjects } from '../../../tools/kubectl/resource/files.ts';
import type { AppliedReplicas, NotModelled } from '../scenario.ts';
import { apiIo } from './api-io.ts';
import { copyVolume } from './bound-volumes.ts';
import { InputError, NothingToTestError } from './input-error.ts';
import { appliedInFile } from './last-applied.ts';
import { checkLimit, limits } from './limits.ts';
import { isOwned, outermostJobs, ownedByOthers } from './owners.ts';
import { removeAddresses } from './services.ts';
import { hasKind, isWorkload, objectKey } from './workloads.ts';

export type FileSource = Pick<KubectlIo, 'files' | 'stdin' | 'signal' | 'web'>;

export interface FileSelection {
  /** Files, folders, or "-" for stdin. */
  paths: string[];
  recursive?: boolean | undefined;
  /** For objects that name none. Default: default. */
  namespace?: string | undefined;
}

export interface Manifests {
  manifests: FileObject[];
  /** By `objectKey` a workload. */
  applied: Map<string, AppliedReplicas | undefined>;
  /** Workloads and Services that were left out of `manifests` for their owner. */
  owned: NotModelled[];
  /** For documents that could not be parsed. */
  errors: string[];
}

/** `kubectl get` prints these, but nobody applies them. */
const runtimeKinds = ['ControllerRevision', 'Endpoints', 'Event', 'Lease'];

const ipAddress = /^(\d+(\.\d+){3}|[\da-f]*:[\da-f:.]+)$/i;

/** Fails as soon as more than the limit has been read, which is before it is parsed. */
function withByteLimit({ files, stdin, signal, web }: FileSource): KubectlIo {
  let total = 0;
  function count<Data extends { length: number } | undefined>(data: Data): Data {
    total += data?.length ?? 0;
    if (total > limits.bytes)
      throw new InputError(`too large: the limit for the input is ${limits.bytes / 2 ** 20} MiB`);
    return data;
  }
  const counted = (stream: ReadableStream<Uint8Array> | null | undefined) =>
    stream?.pipeThrough(new TransformStream({ transform: (chunk, output) => output.enqueue(count(chunk)) }));
  async function countedWeb(url: string, init?: RequestInit): Promise<Response> {
    const response = await web!(url, init);
    return new Response(counted(response.body), response);
  }
  return {
    ...apiIo({ fetch: () => Promise.reject(new Error('reading files needs no cluster')) }, signal),
    files: { list: (...args) => files.list(...args), read: async (name) => count(await files.read(name)) },
    // A stream is locked by its first use, and a terminal's must stay free if it is not read.
    get stdin() {
      return counted(stdin);
    },
    ...(web && { web: countedWeb }),
  };
}

const isExported = ({ metadata }: KubeObject): boolean => Boolean(metadata.uid || metadata.resourceVersion);

function setName({ apiVersion, kind, metadata }: KubeObject, namespace: string, index: number): void {
  const resource = findKind(apiVersion, kind);
  if (resource?.namespaced === false) delete metadata.namespace;
  else metadata.namespace ||= namespace;
  if (!metadata.name && metadata.generateName) metadata.name = `${metadata.generateName}${index + 1}`;
}

/** A Node keeps its status, which has its size. */
function withoutClusterState(object: KubeObject): KubeObject {
  if (hasKind(object, 'PersistentVolume') && isExported(object)) return copyVolume(object);
  const copy = isExported(object) ? withoutServerFields(object) : object;
  if (hasKind(object, 'Node') && object.status) copy.status = object.status;
  // Admission computes these from the pod's PriorityClass and RuntimeClass, which may be placeholders.
  if (hasKind(copy, 'Pod')) for (const field of ['priority', 'preemptionPolicy', 'overhead']) delete copy.spec?.[field];
  const clusterIp = copy.spec?.['clusterIP'] || 'None';
  if (hasKind(copy, 'Service') && (clusterIp === 'None' || ipAddress.test(String(clusterIp)))) removeAddresses(copy);
  delete copy.metadata.ownerReferences;
  return copy;
}

/** Objects that every cluster has, and those that their owner creates again. */
function isRecreated(object: KubeObject): boolean {
  const { name, namespace, ownerReferences } = object.metadata;
  if (hasKind(object, ...runtimeKinds)) return true;
  if (hasKind(object, 'Service') && name === 'kubernetes' && namespace === 'default') return true;
  if (hasKind(object, 'VolumeAttachment')) return isExported(object);
  if (hasKind(object, 'PriorityClass')) return isExported(object) && String(name).startsWith('system-');
  if (!isOwned(object)) return false;
  if (hasKind(object, 'PersistentVolumeClaim')) return ownerReferences?.[0]?.kind === 'Pod';
  return isWorkload(object) || hasKind(object, 'Service', 'Job', 'CronJob');
}

/** kubectl's own message recommends a flag that `whatif` and `explore` lack. */
export function documentErrorText(error: unknown): string {
  if (!(error instanceof NotAnObjectError)) return messageOf(error);
  const text = `${JSON.stringify(error.source)} is not a Kubernetes manifest: ${error.problem}`;
  const isChart = error.source.split('/').at(-1) === 'Chart.yaml';
  return isChart ? `${text}. To test a Helm chart, pipe the output of helm template to -f -` : text;
}

/** A path without objects is refused: the command that should have written them has probably failed. */
export async function readPaths(source: FileSource, { paths, recursive = false }: FileSelection) {
  const io = withByteLimit(source);
  const results = [];
  for (const path of paths) {
    const read = await readObjects(io, [path], recursive).catch((error: unknown) => {
      throw error instanceof InputError || source.signal?.aborted ? error : new InputError(messageOf(error));
    });
    if (read.objects.length + read.errors.length === 0) {
      throw new NothingToTestError(`${path === '-' ? 'standard input' : JSON.stringify(path)} has no objects`);
    }
    results.push(read);
  }
  return { objects: results.flatMap(({ objects }) => objects), errors: results.flatMap(({ errors }) => errors) };
}

/** Throws an InputError if a path cannot be read or has no objects, or the input is too large. */
export async function readManifests(source: FileSource, selection: FileSelection): Promise<Manifests> {
  const { namespace = 'default' } = selection;
  const read = await readPaths(source, selection);
  checkLimit('objects', read.objects.length);
  const objects = read.objects.map(({ object }) => object);
  for (const [index, object] of objects.entries()) setName(object, namespace, index);

  // A malformed object stays as it is, for the API server to say what is wrong with it.
  const owned = attempt(() => ownedByOthers(objects));
  const jobs = new Set(attempt(() => outermostJobs(objects)));
  const applied: Manifests['applied'] = new Map();
  const latest = new Map<string, FileObject>();
  for (const [index, { object, source: file }] of read.objects.entries()) {
    if (owned && isRecreated(object) && !jobs.has(object)) continue;
    // As with `kubectl apply`, a later manifest of an object replaces an earlier one.
    const key = object.metadata.name ? `${object.apiVersion}/${objectKey(object)}` : String(index);
    if (isWorkload(object))
      applied.set(objectKey(object), appliedInFile(object, isExported(object), applied.get(objectKey(object))));
    latest.set(key, { object: (owned && attempt(() => withoutClusterState(object))) ?? object, source: file });
  }
  return { manifests: [...latest.values()], applied, owned: owned ?? [], errors: read.errors.map(documentErrorText) };
}
