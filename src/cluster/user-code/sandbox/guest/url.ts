// URL and URLSearchParams. They hold only text, which the host parses.

import type * as Globals from '../../globals.ts';
import type { Host, UrlPart } from '../host.ts';

export function urlGlobals({ parseUrl, changeUrl, parseQuery, formatQuery }: Host) {
  type Query = string | Record<string, string> | Iterable<string[]>;

  class URLSearchParams {
    /** A URL passes itself, so that its `searchParams` and its `search` stay the same. */
    readonly #owner: { search: string };

    constructor(query: Query = '', owner?: { search: string }) {
      const isText = typeof query === 'string';
      const pairs = isText ? parseQuery(query) : Symbol.iterator in query ? [...query] : Object.entries(query);
      this.#owner = owner ?? { search: formatQuery(pairs) };
    }

    get(name: string) {
      return this.getAll(name)[0] ?? null;
    }
    getAll(name: string) {
      return [...this].flatMap(([key, value = '']) => (key === name ? [value] : []));
    }
    has(name: string) {
      return this.get(name) !== null;
    }
    set(name: string, value: string) {
      const pairs = [...this];
      const first = pairs.findIndex(([key]) => key === name);
      const others = pairs.filter(([key]) => key !== name);
      this.#owner.search = formatQuery(others.toSpliced(first < 0 ? others.length : first, 0, [name, value]));
    }
    append(name: string, value: string) {
      this.#owner.search = formatQuery([...this, [name, value]]);
    }
    delete(name: string) {
      this.#owner.search = formatQuery([...this].filter(([key]) => key !== name));
    }
    toString() {
      return formatQuery([...this]);
    }
    [Symbol.iterator]() {
      return parseQuery(this.#owner.search).values();
    }
  }

  class URL {
    declare href: string;
    declare search: string;
    readonly searchParams: URLSearchParams;

    constructor(url: unknown, base?: unknown) {
      const parsed = parseUrl(String(url), base === undefined ? base : String(base));
      if (!parsed) throw new TypeError(`Invalid URL: ${url}`);
      let parts = parsed;
      for (const part of Object.keys(parts) as UrlPart[])
        Object.defineProperty(this, part, {
          get: () => parts[part],
          set: (value) => {
            parts = changeUrl(parts.href, part, String(value));
          },
        });
      this.searchParams = new URLSearchParams('', this);
    }

    static canParse(url: string, base?: string) {
      return parseUrl(url, base) !== undefined;
    }
    toString() {
      return this.href;
    }
    toJSON() {
      return this.href;
    }
  }

  // The constructor defines the other parts.
  return { URLSearchParams, URL: URL as unknown as typeof Globals.URL };
}
