// Storage in a bucket of the sample object store. Every failure of the store becomes a 503 that names the cause.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { readBytes } from '../../../base/lib/http/body.ts';
import { HttpError } from '../../../base/lib/http/message.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { parseHttpUrl, UrlClient } from '../shared/client.ts';
import { errorHeader, fromLines, noSuchBucket, type Storage, tokenHeader } from './storage.ts';

const timeoutMs = 3000;

interface Reply {
  status: number;
  content: Uint8Array;
  /** A 404 for the whole bucket is a mistake in the configuration, not a missing file. */
  lacksBucket: boolean;
}

const failure = (cause: string) => new HttpError(503, `object store: ${cause}`);
const textOf = ({ content }: Reply) => new TextDecoder().decode(content);

function successful(reply: Reply): Reply {
  if (reply.status !== 200) throw failure(textOf(reply).trim() || `status ${reply.status}`);
  return reply;
}

export class Bucket implements Storage {
  /** Ends with a slash. */
  readonly url: URL;
  readonly #host: ContainerHost;
  readonly #client: UrlClient;
  readonly #token: string;

  constructor(host: ContainerHost, url: string, token: string) {
    this.url = parseHttpUrl(url.endsWith('/') ? url : `${url}/`);
    this.#host = host;
    this.#client = new UrlClient(host);
    this.#token = token;
  }

  async list(): Promise<string[]> {
    return fromLines(textOf(successful(await this.#request('GET', ''))));
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    const reply = await this.#request('GET', name);
    const isMissing = reply.status === 404 && !reply.lacksBucket;
    return isMissing ? undefined : successful(reply).content;
  }

  async put(name: string, content: Uint8Array): Promise<void> {
    successful(await this.#request('PUT', name, content));
  }

  async delete(name: string): Promise<void> {
    successful(await this.#request('DELETE', name));
  }

  async #request(method: string, name: string, body?: Uint8Array): Promise<Reply> {
    const { signal, cancel } = timeoutSignal(this.#host.clock, timeoutMs, this.#host.signal);
    const headers = { [tokenHeader]: this.#token, connection: 'close' };
    try {
      const response = await this.#client.request(new URL(name, this.url), { method, headers, body, signal });
      const lacksBucket = response.headers.get(errorHeader) === noSuchBucket;
      return { status: response.status, content: await readBytes(response), lacksBucket };
    } catch (error) {
      throw failure(signal.aborted ? `no response within ${timeoutMs / 1000}s` : messageOf(error));
    } finally {
      cancel();
    }
  }
}
