// Building blocks of nginx configuration: quoted strings, blocks, and declarations shared by all servers.

export function quoted(text: string): string {
  const singleLine = text.replace(/[\r\n\0]/g, '');
  const escaped = singleLine.replace(/[\\"]/g, '\\$&');
  return `"${escaped}"`;
}

/** Escapes text for a regular expression. */
export const literally = (text: string): string => text.replace(/[^\w]/g, '\\$&');

export const block = (head: string, body: readonly string[]): string[] => [
  `${head} {`,
  ...body.map((line) => `  ${line}`),
  '}',
];

/** Names and deduplicates upstreams, maps and zones. */
export class Declarations {
  readonly lines: string[] = [];
  readonly #names = new Map<string, string>();

  /** `owner` separates identical declarations that need their own state. */
  name(kind: string, declare: (name: string) => string[], owner = ''): string {
    const key = JSON.stringify([kind, owner, declare('')]);
    const existing = this.#names.get(key);
    if (existing) return existing;
    const name = `${kind}_${this.#names.size + 1}`;
    this.lines.push(...declare(name));
    this.#names.set(key, name);
    return name;
  }

  /** A variable with the value of the first expression that `source` matches, else `otherwise`. */
  map(source: string, cases: readonly (readonly [pattern: string, value: string])[], otherwise: string): string {
    const body = cases.map(([pattern, value]) => {
      const regex = quoted(`~${pattern}`);
      return `${regex} ${quoted(value)};`;
    });
    body.push(`default ${quoted(otherwise)};`);
    const variable = this.name('map', (name) => block(`map ${source} $${name}`, body));
    return `$${variable}`;
  }
}
