// Downloads from the package registries, within limits on size, rate and time.
// Invariant: only complete listings that parse, and files that pass verification, are cached.

import type { Clock } from '../../base/env/clock.ts';
import { PrioritySemaphore } from '../../base/lib/async/priority-semaphore.ts';
import { bodyOf, formatMegabytes, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { sourceHeader } from '../../base/lib/http/package-registries.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import type { PackageSources } from '../host.ts';
import { detectingNotFound } from '../npm/not-found.ts';
import { PackageCache } from './cache.ts';
import { archivedUrl } from './debian-archive.ts';

export const limits = { fileBytes: 64e6, requestsPerMinute: 2000, bytesPerMinute: 512e6 };
const parallelDownloads = 6;
const idleTimeoutMs = 30_000;
/** After a timeout, requests to the same host fail at once for this long. */
const timeoutBackoffMs = 2 * idleTimeoutMs;
const listingLifetimeMs = 600_000;

/** One request from pip, npm or apt-get. */
export interface Client {
  signal: AbortSignal;
  /** Prints a line after the tool's own output. */
  note(text: string): void;
}

export class MirrorError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

const isNotFound = (error: unknown) => error instanceof MirrorError && error.status === 404;

export const isUnreachable = (error: unknown): error is MirrorError & { status: 504 } =>
  error instanceof MirrorError && error.status === 504;

const onlyLocalVersions = 'only bundled and cached versions are available';
const offlineNote = `working offline: ${onlyLocalVersions}`;

interface Download {
  bytes: Bytes;
  /** The URL that was requested, which may be on the user's mirror. */
  source: string;
}

interface Listing<T> {
  items: T[];
  /** Set if the registry did not respond. `items` then has only those whose files are cached. */
  failure?: MirrorError;
}

export class Upstream {
  readonly #clock: Clock;
  readonly #sources: PackageSources;
  readonly #cache: PackageCache;
  readonly #downloads = new PrioritySemaphore(parallelDownloads);
  readonly #contacted = new Set<string>();
  #usage = { minute: 0, requests: 0, bytes: 0 };
  /** When a request to a host last timed out. Without this, every package would wait for its own timeout. */
  readonly #timedOutAt = new Map<string, number>();

  constructor(clock: Clock, sources: PackageSources) {
    this.#clock = clock;
    this.#sources = sources;
    this.#cache = new PackageCache(sources.cache, clock);
  }

  /** A package's files; none if the registry does not know it. `parse` gets the URL that relative links start from. */
  async listing<T extends { url: string }>(
    url: string,
    accept: string,
    parse: (text: string, base: string) => T[] | Promise<T[]>,
    client: Client,
  ): Promise<Listing<T>> {
    const cached = await this.#cache.get(url);
    const known: T[] = cached ? JSON.parse(new TextDecoder().decode(cached.bytes)) : [];
    // Until this node has reached the registry, a fresh listing may name files that it cannot download.
    const isFresh = cached !== undefined && Math.abs(cached.age) < listingLifetimeMs;
    if (isFresh && this.#contacted.has(new URL(url).host)) return { items: known };

    try {
      const { bytes, source } = await this.#download(url, accept, client);
      const items = await parse(new TextDecoder().decode(bytes), source);
      await this.#cache.put(url, toBytes(JSON.stringify(items)));
      return { items };
    } catch (error) {
      client.signal.throwIfAborted();
      const failure = error instanceof MirrorError ? error : new MirrorError(502, `${url} is not a package listing`);
      if (failure.status === 404) return { items: [] };
      // An installation can succeed offline, so the caller reports the network error only if a package is missing.
      client.note(isUnreachable(failure) ? offlineNote : `${onlyLocalVersions}, because ${failure.message}`);
      const urls = await this.#cache.urls();
      return { items: known.filter((item) => urls.has(item.url)), failure };
    }
  }

  async cachedFile(url: string): Promise<Bytes | undefined> {
    return (await this.#cache.get(url))?.bytes;
  }

  /** `verify` rejects for a file that must be neither used nor cached. Without it, the file is not cached. */
  async file(url: string, verify: ((bytes: Bytes) => Promise<unknown>) | undefined, client: Client): Promise<Bytes> {
    if (!verify) return (await this.#download(url, '*/*', client)).bytes;
    const cached = await this.cachedFile(url);
    if (cached) {
      const [verification] = await Promise.allSettled([verify(cached)]);
      if (verification.status === 'fulfilled') return cached;
    }

    const { bytes } = await this.#download(url, '*/*', client);
    await verify(bytes).catch((error) => {
      throw new MirrorError(502, `${url} was rejected: ${messageOf(error)}`);
    });
    await this.#cache.put(url, bytes);
    return bytes;
  }

  /** Falls back to Debian's archive for each file, since the mirrors remove a release in stages. */
  async #download(url: string, accept: string, client: Client): Promise<Download> {
    try {
      return await this.#request(url, accept, client);
    } catch (error) {
      const archived = archivedUrl(url);
      if (!archived || !isNotFound(error)) throw error;
      return this.#request(archived, accept, client).catch((failure) => {
        if (isNotFound(failure)) throw error;
        if (!(failure instanceof MirrorError)) throw failure;
        throw new MirrorError(failure.status, `${messageOf(error)}, and ${failure.message}`);
      });
    }
  }

  #request(url: string, accept: string, client: Client): Promise<Download> {
    return this.#downloads.run('low', async () => {
      const { fetch } = this.#sources;
      const { host } = new URL(url);
      const timeoutError = new MirrorError(504, `${host} sent nothing for ${idleTimeoutMs / 1000} s`);
      client.signal.throwIfAborted();
      if (!fetch) throw new MirrorError(504, 'this sandbox is isolated from the package registries');
      const timedOutAt = this.#timedOutAt.get(host);
      const timedOutRecently = timedOutAt !== undefined && this.#clock.now() - timedOutAt < timeoutBackoffMs;
      if (timedOutRecently) throw timeoutError;
      this.#countRequest();

      const stop = new AbortController();
      const startTimer = () => this.#clock.after(idleTimeoutMs, () => stop.abort());
      let cancelTimer = startTimer();
      try {
        const signal = AbortSignal.any([stop.signal, client.signal]);
        const response = await detectingNotFound(fetch)(url, { accept }, { signal });
        const source = response.headers.get(sourceHeader) ?? url;
        this.#announce(host, new URL(source).host, client);
        // The next listing is then requested again, and falls back to what is cached.
        if (response.status !== 200 && response.status !== 404) this.#contacted.delete(host);
        checkStatus(url, response);
        checkSize(url, Number(response.headers.get('content-length')));

        let counted = 0;
        const bytes = await bodyOf(response, (size) => {
          this.#usage.bytes += size - counted;
          counted = size;
          checkSize(url, size);
          cancelTimer();
          cancelTimer = startTimer();
        });
        return { bytes, source };
      } catch (error) {
        client.signal.throwIfAborted();
        if (error instanceof MirrorError) throw error;
        this.#contacted.delete(host);
        if (!stop.signal.aborted) {
          throw new MirrorError(504, `the page's request to ${host} failed: ${messageOf(error)}`);
        }
        this.#timedOutAt.set(host, this.#clock.now());
        throw timeoutError;
      } finally {
        cancelTimer();
        stop.abort();
      }
    });
  }

  #announce(host: string, actualHost: string, client: Client): void {
    if (this.#contacted.has(host)) return;
    this.#contacted.add(host);
    this.#sources.onContact?.(actualHost);
    client.note(`this page downloads packages from ${actualHost}, and caches them`);
  }

  #countRequest(): void {
    const minute = Math.floor(this.#clock.now() / 60_000);
    if (minute !== this.#usage.minute) this.#usage = { minute, requests: 0, bytes: 0 };
    this.#usage.requests++;
    if (this.#usage.requests > limits.requestsPerMinute || this.#usage.bytes > limits.bytesPerMinute) {
      throw new MirrorError(
        429,
        `a node may make ${limits.requestsPerMinute} requests and download ${formatMegabytes(limits.bytesPerMinute)} a minute: try again in a minute`,
      );
    }
  }
}

function checkStatus(url: string, { status }: Response): void {
  const { host } = new URL(url);
  if (status === 404) throw new MirrorError(404, `${url} was not found`);
  if (status === 429) throw new MirrorError(429, `${host} is limiting requests (429): try again later`);
  if (status !== 200) throw new MirrorError(502, `${host} responded with status ${status}`);
}

function checkSize(url: string, size: number): void {
  if (size > limits.fileBytes) {
    throw new MirrorError(413, `${url} is larger than ${formatMegabytes(limits.fileBytes)}, the limit for a package`);
  }
}
