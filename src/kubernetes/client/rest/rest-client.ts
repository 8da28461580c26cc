// The typed API client. It sends the caller's span as `traceparent`. Upstream: client-go rest.RESTClient.
//
// Invariants: one HTTP request per call, without retries or caching; a non-2xx response rejects with ApiError, and a
// network failure with fetch's error. If a clock is configured, calls other than watch time out after `timeoutSeconds`.

import { type Clock, timeoutSignal } from '../../../base/env/clock.ts';
import { formatTraceparent, type TraceContext } from '../../../base/env/trace.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { DeleteOptions, ListMeta, Status } from '../../api/generated/types.ts';
import { collectionPath, objectPath } from '../../api/paths.ts';
import { newNotFound } from '../../api/status.ts';
import { apiVersionOf, type Draft, type KubernetesObject, type Resource, withKind } from '../resources.ts';
import { ApiError } from './errors.ts';
import { readWatchEvents, type WatchEvent } from './watch-stream.ts';

export interface RestConfig {
  fetch: (input: string, init?: RequestInit) => Promise<Response>;
  /** "http://kube-apiserver:6443". */
  server: string;
  /** Bearer token. Without one, requests are anonymous. */
  token?: string;
  /** "kube-scheduler/v1.36.0". */
  userAgent: string;
  /** Enables timeouts. */
  clock?: Clock;
  /** Default 30. */
  timeoutSeconds?: number;
}

/** Options common to all calls. */
export interface CallOptions {
  /** The span that makes this call; the server records the write under it. Its `writes`, if any, counts them. */
  trace?: TraceContext & { writes?: number };
  signal?: AbortSignal;
}

export interface ListOptions extends CallOptions {
  labelSelector?: string;
  fieldSelector?: string;
  resourceVersion?: string;
  resourceVersionMatch?: 'Exact' | 'NotOlderThan';
  limit?: number;
  continue?: string;
  /** Requests only metadata (PartialObjectMetadata), which saves bandwidth and memory. */
  metadataOnly?: boolean;
}

export interface WatchOptions extends ListOptions {
  allowWatchBookmarks?: boolean;
  /** The server ends the watch after this many seconds. */
  timeoutSeconds?: number;
  /** Called before the first event. If it throws, so does the watch. */
  onHeaders?: (headers: Headers) => void;
}

/** Identifies an object. Omit the namespace for cluster-scoped resources. */
export interface ObjectKey {
  namespace?: string;
  name: string;
}

export interface ObjectList<T> {
  metadata: ListMeta;
  items: T[];
}

export type PatchType =
  | 'application/json-patch+json'
  | 'application/merge-patch+json'
  | 'application/strategic-merge-patch+json'
  | 'application/apply-patch+yaml';

export interface RequestOptions extends CallOptions {
  query?: Record<string, string | number | boolean | undefined>;
  body?: unknown;
  contentType?: string;
  accept?: string;
}

export class RestClient {
  readonly #config: RestConfig;

  constructor(config: RestConfig) {
    this.#config = config;
  }

  /** An invalid name is NotFound, because controllers look up references that users wrote. */
  async get<T extends KubernetesObject>(of: Resource<T>, key: ObjectKey, options: CallOptions = {}): Promise<T> {
    let path: string;
    try {
      path = this.path(of, key.namespace, key.name);
    } catch (error) {
      throw new ApiError({ ...newNotFound(of, key.name).status, message: messageOf(error) });
    }
    return this.request<T>('GET', path, options);
  }

  /** Lists one page, or everything if there is no `limit`. The namespace '' means all namespaces. */
  async list<T extends KubernetesObject>(
    of: Resource<T>,
    namespace = '',
    options: ListOptions = {},
  ): Promise<ObjectList<T>> {
    const { trace, signal, metadataOnly, ...query } = options;
    const list = await this.request<{ metadata?: ListMeta; items?: T[] | null }>('GET', collectionOf(of, namespace), {
      trace,
      signal,
      query,
      accept: metadataOnly ? acceptMetadata('PartialObjectMetadataList') : undefined,
    });
    return { metadata: list.metadata ?? {}, items: (list.items ?? []).map((item) => withKind(of, item)) };
  }

  /** Creates the object in its own namespace. Supports `metadata.generateName`. */
  async create<T extends KubernetesObject>(of: Resource<T>, object: Draft<T>, options: CallOptions = {}): Promise<T> {
    const body = { ...object, apiVersion: apiVersionOf(of), kind: of.kind };
    return this.request<T>('POST', collectionOf(of, object.metadata.namespace), { ...options, body });
  }

  /** Like `create`, but does not parse the response. */
  async createUnread<T extends KubernetesObject>(
    of: Resource<T>,
    object: Draft<T>,
    { trace, signal }: CallOptions = {},
  ): Promise<void> {
    const body = withKind(of, object as T);
    await this.#exchange('POST', collectionOf(of, object.metadata.namespace), { trace, signal, body }, (response) =>
      response.text(),
    );
  }

  /** Replaces the object. Fails with 409 Conflict if metadata.resourceVersion is set and stale. */
  async update<T extends KubernetesObject>(of: Resource<T>, object: T, options: CallOptions = {}): Promise<T> {
    const { namespace, name } = object.metadata;
    return this.request<T>('PUT', this.path(of, namespace, name), { ...options, body: withKind(of, object) });
  }

  /** Replaces the status and nothing else. */
  updateStatus<T extends KubernetesObject>(of: Resource<T>, object: T, options: CallOptions = {}): Promise<T> {
    return this.updateSubresource(of, object, 'status', options);
  }

  async updateSubresource<T extends KubernetesObject>(
    of: Resource<T>,
    object: T,
    subresource: string,
    options: CallOptions = {},
  ): Promise<T> {
    const { namespace, name } = object.metadata;
    const body = withKind(of, object);
    return this.request<T>('PUT', this.path(of, namespace, name, subresource), { ...options, body });
  }

  async patch<T extends KubernetesObject>(
    of: Resource<T>,
    key: ObjectKey,
    type: PatchType,
    patch: unknown,
    options: CallOptions & { subresource?: string } = {},
  ): Promise<T> {
    const { subresource, ...call } = options;
    const path = this.path(of, key.namespace, key.name, subresource);
    return this.request<T>('PATCH', path, { ...call, body: patch, contentType: type });
  }

  /** Deletes by name. Resolves with the terminating object or a Status. */
  async delete<T extends KubernetesObject>(
    of: Resource<T>,
    key: ObjectKey,
    deleteOptions: DeleteOptions = {},
    options: CallOptions = {},
  ): Promise<T | Status> {
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', ...deleteOptions };
    return this.request<T | Status>('DELETE', this.path(of, key.namespace, key.name), { ...options, body });
  }

  /** Deletes all matching objects in one namespace. */
  async deleteCollection(
    of: Resource,
    namespace: string,
    deleteOptions: DeleteOptions = {},
    options: ListOptions = {},
  ): Promise<void> {
    const { trace, signal, metadataOnly: _, ...query } = options;
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', ...deleteOptions };
    await this.request('DELETE', collectionOf(of, namespace), { trace, signal, query, body });
  }

  /**
   * Events from `options.resourceVersion` on, in order, until the server ends the watch (the iteration ends) or the
   * signal aborts. An ERROR event is thrown as ApiError (410 Expired: list again).
   */
  async *watch<T extends KubernetesObject>(
    of: Resource<T>,
    namespace = '',
    options: WatchOptions = {},
  ): AsyncGenerator<WatchEvent<T>> {
    const { trace, signal, metadataOnly, onHeaders, ...query } = options;
    const response = await this.#send('GET', collectionOf(of, namespace), {
      trace,
      signal,
      query: { ...query, watch: true },
      accept: metadataOnly ? acceptMetadata('PartialObjectMetadata') : undefined,
    });
    if (!response.ok) throw await errorOf(response);
    onHeaders?.(response.headers);
    for await (const event of readWatchEvents<T>(response, signal)) {
      yield event.type === 'BOOKMARK' ? event : { type: event.type, object: withKind(of, event.object) };
    }
  }

  /** Sends any request with a JSON response ("/apis", subresources). Rejects with ApiError outside 2xx. */
  request<T = unknown>(method: string, path: string, options: RequestOptions = {}): Promise<T> {
    return this.#exchange(method, path, options, (response) => response.json() as Promise<T>);
  }

  async #exchange<T>(
    method: string,
    path: string,
    options: RequestOptions,
    read: (response: Response) => Promise<T>,
  ): Promise<T> {
    const { clock, timeoutSeconds = 30 } = this.#config;
    const timeout = clock && timeoutSignal(clock, timeoutSeconds * 1000, options.signal);
    try {
      const response = await this.#send(method, path, options, timeout?.signal ?? options.signal);
      if (!response.ok) throw await errorOf(response);
      return await read(response);
    } finally {
      timeout?.cancel();
    }
  }

  /**
   * The path of one object, such as "/api/v1/namespaces/default/pods/web/status". Throws for an empty or invalid name.
   */
  path(of: Resource, namespace: string | undefined, name: string, subresource?: string): string {
    return objectPath({ ...of, plural: of.resource }, namespace, name, subresource);
  }

  #send(method: string, path: string, options: RequestOptions, signal = options.signal): Promise<Response> {
    const { fetch, server, token, userAgent } = this.#config;
    const headers: Record<string, string> = {
      Accept: options.accept ?? 'application/json',
      'User-Agent': userAgent,
    };
    if (token !== undefined) headers['Authorization'] = `Bearer ${token}`;
    if (options.trace) headers['traceparent'] = formatTraceparent(options.trace);
    if (method !== 'GET' && options.trace?.writes !== undefined) options.trace.writes++;
    const body = options.body === undefined ? null : JSON.stringify(options.body);
    if (body !== null) headers['Content-Type'] = options.contentType ?? 'application/json';
    return fetch(server + path + queryString(options.query), { method, headers, body, signal: signal ?? null });
  }
}

const collectionOf = (of: Resource, namespace?: string) => collectionPath({ ...of, plural: of.resource }, namespace);

function queryString(query: RequestOptions['query']): string {
  if (!query) return '';
  const parts = Object.entries(query).flatMap(([key, value]) =>
    value === undefined || value === '' ? [] : [`${key}=${encodeURIComponent(String(value))}`],
  );
  return parts.length === 0 ? '' : `?${parts.join('&')}`;
}

function acceptMetadata(as: string): string {
  return `application/json;as=${as};g=meta.k8s.io;v=v1,application/json`;
}

/**
 * The error for a non-2xx response. Derived from the HTTP status if the body is not a Status, as from a proxy or a
 * failing server.
 */
async function errorOf(response: Response): Promise<ApiError> {
  const text = await response.text().catch(() => '');
  try {
    return ApiError.from(response.status, JSON.parse(text));
  } catch {
    return ApiError.from(response.status, text);
  }
}
