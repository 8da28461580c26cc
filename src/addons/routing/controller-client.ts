// A proxy's requests to its controller: JSON over pooled connections, authenticated by the pod's token.

import { gunzipSync } from 'fflate';
import { timeoutSignal } from '../../base/env/clock.ts';
import { readBytes, readJson, readText } from '../../base/lib/http/body.ts';
import { HttpClient } from '../../base/lib/http/client.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { pollDuration } from './config-protocol.ts';
import { configPort } from './proxy-container.ts';

const defaultTokenPath = '/var/run/secrets/kubernetes.io/serviceaccount/token';
const maxResponseBytes = 32 * 2 ** 20;
const connectTimeoutMs = 3000;
/** Longer than a long poll. */
const requestTimeoutMs = pollDuration + 10_000;
const gzipSizeFieldBytes = 4;

export interface ControllerClient {
  server: string;
  /** Resolves with undefined for status 204. Rejects for any status other than 200 and 204. */
  post<T>(path: string, body: unknown): Promise<T | undefined>;
}

interface Options {
  port?: number;
  tokenPath?: string;
  dial?: ContainerHost['dial'];
}

/** The output is limited to the size in the gzip trailer. */
function decompress(bytes: Uint8Array): Uint8Array {
  const littleEndian = true;
  const size = new DataView(bytes.buffer, bytes.byteOffset).getUint32(bytes.length - gzipSizeFieldBytes, littleEndian);
  if (size > maxResponseBytes) throw new Error(`the body is larger than ${maxResponseBytes} bytes`);
  return gunzipSync(bytes, { out: new Uint8Array(size) });
}

export function controllerClient(
  host: ContainerHost,
  server: string,
  { port = configPort, tokenPath = defaultTokenPath, dial }: Options = {},
): ControllerClient {
  const client = new HttpClient(dial ? { clock: host.clock, signal: host.signal, dial } : host);
  let ip: string | undefined;
  let token: string | undefined;
  /** The address and the token are read again after a failure. */
  let stale = true;

  async function refresh(): Promise<void> {
    token = (await host.read(tokenPath))?.trim();
    try {
      [ip] = await host.resolve(server);
    } catch (error) {
      // The previous address still works while DNS is down.
      if (!ip) throw error;
    }
    stale = false;
  }

  async function post<T>(target: string, body: unknown): Promise<T | undefined> {
    if (stale) await refresh();
    const { signal, cancel } = timeoutSignal(host.clock, requestTimeoutMs, host.signal);
    try {
      const headers = { host: server, authorization: `Bearer ${token ?? ''}` };
      const response = await client.request(
        { ip: ip!, port },
        { method: 'POST', target, headers, body: JSON.stringify(body), signal, connectTimeout: connectTimeoutMs },
      );
      if (response.status === 204) return undefined;
      if (response.status !== 200) throw new Error(`${response.status} ${(await readText(response)).trim()}`);
      const bytes = await readBytes(response, maxResponseBytes);
      const isCompressed = response.headers.get('content-encoding') === 'gzip';
      return await readJson<T>({ body: isCompressed ? decompress(bytes) : bytes }, maxResponseBytes);
    } catch (error) {
      stale = true;
      throw error;
    } finally {
      cancel();
    }
  }

  return { server, post };
}
