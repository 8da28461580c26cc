// Fetches the key sets that RequestAuthentications refer to, so that proxies receive them inline. A failed refresh
// keeps the previous keys.

import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { discard, readJson } from '../../../base/lib/http/body.ts';
import { HttpClient } from '../../../base/lib/http/client.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { jwksAdvice, keysUrlOf } from '../api/security/compile.ts';
import type { JwtProvider } from '../api/security/config.ts';

const refreshIntervalMs = 20 * 60_000;
const defaultFetchTimeoutMs = 5000;
const baseRetryDelayMs = 500;
const maxRetryDelayMs = 30_000;
const maxBytes = 256 * 1024;

type Context = Pick<AddonContext, 'env' | 'host' | 'log'>;
type Keys = Pick<JwtProvider, 'jwks' | 'error'>;

export class JwksResolver {
  readonly #context: Context;
  readonly #client: HttpClient;
  readonly #isUsed: (url: string) => boolean;
  readonly #onChange: () => void;
  readonly #byUrl = new Map<string, Keys>();

  constructor(context: Context, isUsed: (url: string) => boolean, onChange: () => void) {
    this.#context = context;
    this.#client = new HttpClient(context.host);
    this.#isUsed = isUsed;
    this.#onChange = onChange;
  }

  /** Adds `jwks` or `error` from the cache, and starts to fetch on a miss. */
  resolve(provider: JwtProvider): JwtProvider {
    if (provider.jwks || provider.error) return provider;
    const url = keysUrlOf(provider);
    if (!this.#byUrl.has(url)) {
      this.#byUrl.set(url, { error: `istiod is still fetching ${url}` });
      void this.#poll(url, provider);
    }
    return { ...provider, ...this.#byUrl.get(url) };
  }

  async #poll(url: string, provider: JwtProvider): Promise<void> {
    const { env, host, log } = this.#context;
    let current: Keys = {};
    let failures = 0;
    do {
      const next: Keys = await this.#fetchKeys(url, provider).catch((cause) => ({
        error: `istiod cannot fetch ${url}: ${messageOf(cause)}. ${jwksAdvice}`,
      }));
      if (host.signal.aborted) return;
      if (next.error && failures === 0) log('error', next.error);
      failures = next.error ? failures + 1 : 0;
      const hasNewKeys = next.jwks && next.jwks !== current.jwks;
      const hasNewErrorWithoutKeys = !next.jwks && !current.jwks && next.error !== current.error;
      if (hasNewKeys || hasNewErrorWithoutKeys) {
        current = next;
        this.#byUrl.set(url, current);
        this.#onChange();
      }
      const delay = failures > 0 ? Math.min(baseRetryDelayMs * 2 ** failures, maxRetryDelayMs) : refreshIntervalMs;
      await sleep(env.clock, delay, host.signal).catch(() => {});
    } while (!host.signal.aborted && this.#isUsed(url));
    this.#byUrl.delete(url);
  }

  async #fetchKeys(url: string, { jwksUri, timeout = '' }: JwtProvider): Promise<Keys> {
    const { host } = this.#context;
    const { signal, cancel } = timeoutSignal(host.clock, parseDuration(timeout) || defaultFetchTimeoutMs, host.signal);
    try {
      const location = jwksUri || (await this.#getField(url, 'jwks_uri', signal));
      return { jwks: JSON.stringify({ keys: await this.#getField(String(location), 'keys', signal) }) };
    } finally {
      cancel();
    }
  }

  async #getField(location: string, field: string, signal: AbortSignal): Promise<unknown> {
    const url = new URL(location);
    if (url.protocol !== 'http:') throw new Error(`${location} is not an http:// URL`);
    const [ip = ''] = parseIp(url.hostname) ? [url.hostname] : await this.#context.host.resolve(url.hostname);
    const response = await this.#client.request(
      { ip, port: Number(url.port || 80) },
      { target: url.pathname + url.search, headers: { host: url.host, connection: 'close' }, signal },
    );
    if (response.status !== 200) {
      discard(response);
      throw new Error(`status ${response.status}`);
    }
    const document = await readJson<unknown>(response, maxBytes);
    if (!isObject(document) || !document[field]) throw new Error(`the response has no field "${field}"`);
    return document[field];
  }
}
