// What nginx's configuration is made of: quoted words, blocks, and what is declared once for all servers.

export const quoted = (text: string): string => `"${text.replace(/[\r\n\0]/g, '').replace(/[\\"]/g, '\\$&')}"`;

/** A text as a regular expression that matches only it. */
export const literally = (text: string): string => text.replace(/[^\w]/g, '\\$&');

export const block = (head: string, body: readonly string[]): string[] => [
  `${head} {`,
  ...body.map((line) => `  ${line}`),
  '}',
];

/** Upstreams, maps and zones: each gets a name, and the same one is declared once. */
export class Declarations {
  readonly lines: string[] = [];
  readonly #names = new Map<string, string>();

  /** `owner` keeps apart those that read alike and count for themselves. */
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
