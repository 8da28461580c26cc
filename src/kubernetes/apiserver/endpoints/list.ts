// Serves lists from the watch cache where possible, and from etcd when the resourceVersion requires an old revision.
//
// Invariant: all pages of a paginated list use one revision, or the request fails with 410 Expired.

import { base64UrlOfBytes, bytesOfBase64Url } from '../../../base/lib/encoding/base64.ts';
import { lowerBound } from '../../../base/lib/key-index.ts';
import { parseJson } from '../../api/serializer/json-text.ts';
import { newBadRequest, newExpired, newTooLargeResourceVersion } from '../../api/status.ts';
import { prefixRangeEnd } from '../../etcd/bytes.ts';
import { EtcdError } from '../../etcd/client/types.ts';
import { grpc } from '../../etcd/errors.ts';
import type { Registry } from '../registry/registry.ts';
import { decodeEntry } from '../storage/decode.ts';
import type { Entry } from '../storage/entry.ts';
import { checkCacheable, DecryptionError, listFailure } from '../storage/undecryptable.ts';
import type { WatchCache } from '../storage/watch-cache.ts';
import { type ListOptions, parseResourceVersion } from './list-options.ts';
import type { Representation } from './representation.ts';
import type { Selection } from './selection.ts';

export interface ListResult {
  /** 0 for resources that are not stored. */
  revision: number;
  entries: Entry[];
  continue: string;
  remaining: number | undefined;
}

const revisionTimeoutMs = 3000;
const etcdPageSize = 1000;
/** Appended to a key, this gives the smallest key that sorts after it. */
const nextKeySuffix = '\0';
/** In an etcd range request, revision 0 means the current one. */
const currentRevision = 0;
/** In a continue token, this resumes the list at the current revision, which makes it inconsistent. */
const inconsistentRevision = -1;

/** Waits until the cache reaches `revision`. Throws Timeout (504: too large resource version). */
export async function waitUntilFresh(cache: WatchCache, revision: number): Promise<void> {
  if (!(await cache.waitFor(revision, revisionTimeoutMs))) throw newTooLargeResourceVersion(revision, cache.revision);
}

interface ContinueToken {
  v: string;
  rv: number;
  start: string;
}

function encodeToken(revision: number, start: string): string {
  const bytes = new TextEncoder().encode(JSON.stringify({ v: 'meta.k8s.io/v1', rv: revision, start }));
  return base64UrlOfBytes(bytes);
}

const invalidToken = (why: string) => newBadRequest(`invalid continue token: continue key is not valid${why}`);

/** storage.DecodeContinue. Throws BadRequest. */
function decodeToken(text: string): ContinueToken {
  const illegalAt = (offset: number) => invalidToken(`: illegal base64 data at input byte ${offset}`);
  const illegalCharacter = /[^A-Za-z0-9_-]/.exec(text);
  if (illegalCharacter) throw illegalAt(illegalCharacter.index);
  if (text.length % 4 === 1) throw illegalAt(text.length - 1);
  let token: Partial<ContinueToken> | null;
  try {
    token = parseJson(new TextDecoder().decode(bytesOfBase64Url(text))).value as typeof token;
  } catch (error) {
    throw invalidToken(`: ${(error as Error).message}`);
  }
  if (token?.v !== 'meta.k8s.io/v1')
    throw invalidToken(`: server does not recognize this encoded version ${token?.v ?? ''}`);
  if (!Number.isInteger(token.rv) || token.rv === 0)
    throw invalidToken(': incorrect encoded start resourceVersion (version meta.k8s.io/v1)');
  if (typeof token.start !== 'string' || token.start === '')
    throw invalidToken(': encoded start key empty (version meta.k8s.io/v1)');
  // The key must stay inside the collection, so reject any path that Go's path.Clean would change.
  const start = token.start.replace(/^\//, '');
  if (start.split('/').some((part) => part === '' || part === '.' || part === '..'))
    throw invalidToken(`: ${token.start}`);
  return { ...(token as ContinueToken), start };
}

/** Throws BadRequest, Expired (410), Timeout (504: resourceVersion from the future) and decryption errors. */
export async function list(
  registry: Registry,
  namespace: string,
  selection: Selection,
  options: ListOptions,
): Promise<ListResult> {
  const result = await readList(registry, namespace, selection, options);
  const { store, resource } = registry;
  // Rewinding lists an exact revision, which the retained keys can read.
  if (store.cache.undecryptable.size === 0 || options.resourceVersionMatch === 'Exact') return result;
  const isUnfilteredPage = selection.all && options.limit > 0;
  if (options.resourceVersion !== '' && !isUnfilteredPage) checkCacheable(store.cache, resource);
  const prefix = registry.prefixOf(namespace);
  const name = namespace !== '' || !resource.namespaced ? selection.name : undefined;
  const failure = listFailure(store.cache, (key) => (name ? key === prefix + name : key.startsWith(prefix)));
  if (failure) throw new DecryptionError(failure);
  return result;
}

async function readList(
  registry: Registry,
  namespace: string,
  selection: Selection,
  options: ListOptions,
): Promise<ListResult> {
  const prefix = registry.prefixOf(namespace);
  const { cache } = registry.store;
  const collectionPrefix = registry.resource.storagePrefix;
  const isUnchangedSince = (revision: number) =>
    cache.isSynced &&
    cache.revision >= revision &&
    cache.collection(collectionPrefix).eventsAfter(revision)?.length === 0;

  let start = prefix;
  let exactRevision: number | undefined;
  if (options.continue !== '') {
    const token = decodeToken(options.continue);
    if (options.resourceVersion !== '' && options.resourceVersion !== '0')
      throw newBadRequest('specifying resource version is not allowed when using continue');
    start = prefix + token.start;
    if (token.rv > 0) exactRevision = token.rv;
  } else if (options.resourceVersion !== '') {
    const wanted = parseResourceVersion(options.resourceVersion, 'invalid resource version: ');
    const isImplicitlyExact = wanted > 0 && options.limit > 0 && options.resourceVersionMatch === '';
    if (options.resourceVersionMatch === 'Exact' || isImplicitlyExact) {
      exactRevision = wanted;
    } else {
      await waitUntilFresh(cache, wanted);
      const cacheRevision = cache.revision;
      const entries = await registry.view(cache.collection(collectionPrefix).list(prefix));
      return page(entries, prefix, start, cacheRevision, selection, options);
    }
  }

  if (exactRevision !== undefined) {
    if (!isUnchangedSince(exactRevision))
      return pageFromEtcd(registry, prefix, start, exactRevision, selection, options);
    const entries = await registry.view(cache.collection(collectionPrefix).list(prefix));
    return page(entries, prefix, start, exactRevision, selection, options);
  }

  const fresh = await registry.store.fresh(collectionPrefix);
  if (!fresh) return pageFromEtcd(registry, prefix, start, currentRevision, selection, options);
  const cacheRevision = cache.revision;
  return page(await registry.view(fresh.list(prefix)), prefix, start, cacheRevision, selection, options);
}

/** Selects one page from the entries under a prefix. */
function page(
  all: readonly Entry[],
  prefix: string,
  start: string,
  revision: number,
  selection: Selection,
  { limit }: ListOptions,
): ListResult {
  const entries: Entry[] = [];
  const firstIndex = start === prefix ? 0 : lowerBound(all, start);
  for (let i = firstIndex; i < all.length; i++) {
    const entry = all[i] as Entry;
    if (!selection.all && !selection.matches(entry.object)) continue;
    if (limit > 0 && entries.length === limit) {
      const last = entries[entries.length - 1] as Entry;
      const next = encodeToken(revision, `${last.key.slice(prefix.length)}${nextKeySuffix}`);
      return { revision, entries, continue: next, remaining: selection.all ? all.length - i : undefined };
    }
    entries.push(entry);
  }
  return { revision, entries, continue: '', remaining: undefined };
}

async function pageFromEtcd(
  registry: Registry,
  prefix: string,
  start: string,
  revision: number,
  selection: Selection,
  options: ListOptions,
): Promise<ListResult> {
  const { limit } = options;
  const rangeEnd = prefixRangeEnd(prefix);
  const entries: Entry[] = [];
  let key = start;
  let at = revision;
  for (;;) {
    const response = await registry.store.etcd
      .range({ key, rangeEnd, revision: at, limit: limit > 0 && selection.all ? limit : etcdPageSize })
      .catch((error) => {
        throw toApiError(error, at, registry, prefix, key);
      });
    if (at === currentRevision) at = response.revision;
    const decoded = response.kvs.map(decodeEntry).filter((entry) => entry !== undefined);
    const read = await registry.view(decoded);
    for (const [i, entry] of read.entries()) {
      if (!selection.all && !selection.matches(entry.object)) continue;
      entries.push(entry);
      const more = response.more || i < read.length - 1;
      if (limit > 0 && entries.length === limit && more) {
        const next = encodeToken(at, `${entry.key.slice(prefix.length)}${nextKeySuffix}`);
        return { revision: at, entries, continue: next, remaining: selection.all ? response.count - i - 1 : undefined };
      }
    }
    const last = response.kvs[response.kvs.length - 1];
    if (!response.more || !last) return { revision: at, entries, continue: '', remaining: undefined };
    key = `${last.key}${nextKeySuffix}`;
  }
}

const expiredWithToken =
  'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.';

function toApiError(error: unknown, revision: number, registry: Registry, prefix: string, key: string): unknown {
  if (!(error instanceof EtcdError) || error.code !== grpc.outOfRange) return error;
  if (/future/.test(error.message)) return newTooLargeResourceVersion(revision, registry.store.cache.revision);
  if (key === prefix) return newExpired(`The resourceVersion for the provided list is too old.`);
  const expired = newExpired(expiredWithToken);
  expired.status.metadata = { continue: encodeToken(inconsistentRevision, key.slice(prefix.length)) };
  return expired;
}

const batchSize = 500;

/** Serializes a list as JSON. A long list is streamed in batches to avoid holding all its text in memory. */
export function renderList(
  result: ListResult,
  representation: Representation,
): string | ReadableStream<Uint8Array<ArrayBuffer>> {
  const metadata = JSON.stringify({
    ...(result.revision > 0 && { resourceVersion: String(result.revision) }),
    ...(result.continue !== '' && { continue: result.continue }),
    ...(result.remaining !== undefined && { remainingItemCount: result.remaining }),
  });
  const { head, tail } = representation.list(metadata);
  const { compare } = representation;
  const entries = compare ? [...result.entries].sort(compare) : result.entries;
  if (entries.length <= batchSize) return head + entries.map(representation.item).join(',') + tail;
  const encoder = new TextEncoder();
  let at = 0;
  return new ReadableStream({
    pull(controller) {
      const piece = entries
        .slice(at, at + batchSize)
        .map(representation.item)
        .join(',');
      const end = at + batchSize >= entries.length;
      const opening = at === 0 ? head : ',';
      const closing = end ? tail : '';
      controller.enqueue(encoder.encode(opening + piece + closing));
      at += batchSize;
      if (end) controller.close();
    },
  });
}
