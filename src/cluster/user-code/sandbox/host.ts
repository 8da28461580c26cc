// All that a program can call, apart from the `drydock` library.
//
// Invariant: no function here does I/O. The arguments are any JSON, whatever their types say.

import { withCrypto } from '../../../base/env/crypto.ts';
import type { Env } from '../../../base/env/env.ts';
import { randomInt, randomUuid } from '../../../base/env/random.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';

export interface HostOptions {
  env: Pick<Env, 'clock' | 'random'>;
  print(text: string): void;
  /** Replaces `Math.random`, at the cost of a message for each number. */
  random?: () => number;
}

const urlParts = [
  'href',
  'origin',
  'protocol',
  'username',
  'password',
  'host',
  'hostname',
  'port',
  'pathname',
  'search',
  'hash',
] as const;
export type UrlPart = (typeof urlParts)[number];

const partsOf = (url: URL) => Object.fromEntries(urlParts.map((part) => [part, url[part]])) as Record<UrlPart, string>;

/** The limit of Web Crypto's getRandomValues. */
const maxRandomBytes = 65_536;

/** A number in place of an array would allocate that many bytes. */
const toBytes = (numbers: number[]) => new Uint8Array([...numbers]);

export function hostFor({ env, print, random }: HostOptions, library: object) {
  let fire: (id: number) => unknown;
  return {
    library,
    print: (text: string) => print(String(text)),
    random,
    now: () => env.clock.now(),
    onTimer(callback: typeof fire) {
      fire = callback;
    },
    after(ms: number | undefined, id: number) {
      const timer = Number(id);
      env.clock.after(Math.max(1, Number(ms) || 0), async () => {
        try {
          await fire(timer);
        } catch (error) {
          print(messageOf(error));
        }
      });
    },
    atob: (base64: string) => atob(base64),
    btoa: (text: string) => btoa(text),
    encodeText: (text: string) => [...new TextEncoder().encode(text)],
    decodeText: (encoding: string, bytes: number[]) => new TextDecoder(encoding).decode(toBytes(bytes)),
    randomUuid: () => randomUuid(env.random),
    randomBytes(count: number) {
      const length = Number(count);
      if (!(length <= maxRandomBytes)) throw new Error(`getRandomValues() fills at most ${maxRandomBytes} bytes`);
      return Array.from({ length }, () => randomInt(env.random, 256));
    },
    async digest(algorithm: AlgorithmIdentifier, bytes: number[]) {
      const hash = await withCrypto(async (subtle) => subtle.digest(algorithm, toBytes(bytes)));
      return [...new Uint8Array(hash)];
    },
    parseUrl: (url: string, base?: string) => attempt(() => partsOf(new URL(url, base))),
    changeUrl(href: string, part: UrlPart, value: string) {
      const url = new URL(href);
      if (urlParts.includes(part)) Reflect.set(url, part, value);
      return partsOf(url);
    },
    parseQuery: (query: string): string[][] => [...new URLSearchParams(query)],
    formatQuery: (pairs: string[][]) => String(new URLSearchParams(pairs)),
  };
}

export type Host = ReturnType<typeof hostFor>;
