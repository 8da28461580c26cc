// One cluster for a file of conformance tests, spoken to over HTTPS: control plane, controllers, one hollow node.

import { afterAll, beforeAll, expect } from 'vitest';
import { poll } from '../../../src/base/lib/testing/poll.ts';
import { type Headless, startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import type { ServeOptions } from '../../../src/cli/bridge/headless/options.ts';
import { type Answer, type Call, callOver } from '../../../src/kubernetes/api/testing/call.ts';
import { httpsFetch, type Send } from './https-fetch.ts';
import { plainCluster } from './plain-cluster.ts';

export type { Answer };

export interface WatchEvent {
  type: string;
  // biome-ignore lint/suspicious/noExplicitAny: tests read objects of every shape
  object: any;
}

export interface Watching {
  /** The next event that is no bookmark. Rejects after ten seconds. */
  next(): Promise<WatchEvent>;
  stop(): void;
}

export interface Cluster {
  fastForward(milliseconds: number): Promise<void>;
  fetch(path: string, init?: RequestInit): Promise<Response>;
  call: Call;
  /** Like call, and expects this code. */
  must(code: number, method: string, path: string, body?: object | string, type?: string): Promise<Answer['body']>;
  watch(path: string): Promise<Watching>;
  /** A namespace of its own for a test, with its default service account. */
  namespace(): Promise<string>;
  /** Asks until `holds`; returns the last answer. */
  until(path: string, holds: (response: Answer) => boolean): Promise<Answer>;
}

export const mergePatch = 'application/merge-patch+json';
export const strategicPatch = 'application/strategic-merge-patch+json';
export const jsonPatch = 'application/json-patch+json';
export const applyPatch = 'application/apply-patch+yaml';

const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** Starts the cluster before the file's tests and stops it after them. */
export function useCluster(options: ServeOptions = plainCluster): Cluster {
  let headless: Headless;
  let send: Send;
  let count = 0;
  beforeAll(async () => {
    headless = await startHeadless(options);
    send = httpsFetch(headless.port, () => headless.caBundle);
  }, 60_000);
  afterAll(() => headless?.stop());

  const raw = (method: string, path: string, init: RequestInit = {}) =>
    send(path, {
      method,
      ...init,
      headers: { authorization: `Bearer ${headless.adminToken}`, ...(init.headers as Record<string, string>) },
    });
  const cluster: Cluster = {
    fastForward: (milliseconds) => headless.clock.fastForward(milliseconds),
    fetch: (path, init = {}) => raw(init.method ?? 'GET', path, init),
    call: callOver(raw),
    async must(code, method, path, body, type) {
      const response = await cluster.call(method, path, body, type === undefined ? {} : { 'content-type': type });
      expect(response.code, `${method} ${path}: ${JSON.stringify(response.body).slice(0, 600)}`).toBe(code);
      return response.body;
    },
    async watch(path) {
      const abort = new AbortController();
      const response = await raw('GET', path, { signal: abort.signal });
      expect(response.status).toBe(200);
      const reader = (response.body as ReadableStream<Uint8Array>).getReader();
      const decoder = new TextDecoder();
      const lines: string[] = [];
      let rest = '';
      const read = async (): Promise<WatchEvent> => {
        for (;;) {
          const line = lines.shift();
          if (line !== undefined) {
            const event = JSON.parse(line) as WatchEvent;
            if (event.type === 'BOOKMARK') continue;
            return event;
          }
          const { done, value } = await reader.read();
          if (done) throw new Error('the watch ended');
          const parts = (rest + decoder.decode(value, { stream: true })).split('\n');
          rest = parts.pop() as string;
          lines.push(...parts);
        }
      };
      return {
        next: () =>
          Promise.race([
            read(),
            sleep(10_000).then(() => {
              throw new Error('no event within ten seconds');
            }),
          ]),
        stop() {
          abort.abort();
          reader.cancel().catch(() => {});
        },
      };
    },
    async namespace() {
      const name = `space-${++count}`;
      await cluster.must(201, 'POST', '/api/v1/namespaces', { metadata: { name } });
      await cluster.until(`/api/v1/namespaces/${name}/serviceaccounts/default`, ({ code }) => code === 200);
      return name;
    },
    until(path, holds) {
      const check = async () => {
        const response = await cluster.call('GET', path);
        if (holds(response)) return response;
        throw new Error(`${path} stayed ${response.code} ${JSON.stringify(response.body).slice(0, 600)}`);
      };
      return poll(check, { timeout: 55_000 });
    },
  };
  return cluster;
}
