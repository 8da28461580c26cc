// Building blocks of nginx configuration: quoted strings, blocks, and declarations shared by all servers.

export const quoted = (text: string): string => `"${text.replace(/[\r\n\0]/g, '').replace(/[\\"]/g, '\\$&')}"`;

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
    const name = this.#names.get(key) ?? `${kind}_${this.#names.size + 1}`;
    if (!this.#names.has(key)) this.lines.push(...declare(name));
    this.#names.set(key, name);
    return name;
  }

  /** A variable with the value of the first expression that `source` matches, else `otherwise`. */
  map(source: string, cases: readonly (readonly [pattern: string, value: string])[], otherwise: string): string {
    const body = cases.map(([pattern, value]) => `${quoted(`~${pattern}`)} ${quoted(value)};`);
    return `$${this.name('map', (name) => block(`map ${source} $${name}`, [...body, `default ${quoted(otherwise)};`]))}`;
  }
}
