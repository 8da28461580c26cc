// Parses JSON with the syntax errors of Go's encoding/json. Unlike JSON.parse, it also reports where a value ends, keys
// that are repeated, and number literals.

export class JsonSyntaxError extends Error {}

type JsonPath = readonly (string | number)[];

export interface JsonDialect {
  /** How an error shows a character. */
  quote(char: string): string;
  /** The error at the end of the text, which differs between Go's Decoder and Unmarshal. */
  unexpectedEnd: string;
  number(literal: string): unknown;
  maxDepth?: number;
  onDuplicateKey?(path: JsonPath): void;
}

const isDigit = (char: string) => char >= '0' && char <= '9';

/** Characters that a string contains literally: all but the quote, the backslash and control characters. */
const unescaped = /[ !#-[\]-\uffff]*/y;

/** Its methods throw a JsonSyntaxError. */
export class JsonScanner {
  /** The offset of the next character. */
  at = 0;
  readonly #text: string;
  readonly #dialect: JsonDialect;
  readonly #path: (string | number)[] = [];

  constructor(text: string, dialect: JsonDialect) {
    this.#text = text;
    this.#dialect = dialect;
  }

  value(): unknown {
    const { maxDepth = Infinity } = this.#dialect;
    if (this.#path.length > maxDepth) throw new JsonSyntaxError(`exceeded max depth of ${maxDepth}`);
    const char = this.#skipSpace();
    if (char === '{') return this.#object();
    if (char === '[') return this.#array();
    if (char === '"') return this.#string();
    if (char === '-' || isDigit(char)) return this.#number();
    if (char === 't') return this.#literal('true', true);
    if (char === 'f') return this.#literal('false', false);
    if (char === 'n') return this.#literal('null', null);
    return this.#fail('looking for beginning of value');
  }

  /** Requires that only white space is left. */
  end(): void {
    if (this.#skipSpace() !== '') this.#fail('after top-level value');
  }

  #object(): unknown {
    const members = new Map<string, unknown>();
    this.#elements('}', 'after object key:value pair', () => {
      if (this.#skipSpace() !== '"') this.#fail('looking for beginning of object key string');
      const key = this.#string();
      if (members.has(key)) this.#dialect.onDuplicateKey?.([...this.#path, key]);
      this.#skipSpace();
      if (!this.#take(':')) this.#fail('after object key');
      members.set(key, this.#child(key));
    });
    return Object.fromEntries(members);
  }

  #array(): unknown {
    const items: unknown[] = [];
    this.#elements(']', 'after array element', () => items.push(this.#child(items.length)));
    return items;
  }

  /** Consumes an opening bracket, comma-separated elements and `close`. */
  #elements(close: string, context: string, read: () => void): void {
    this.at++;
    if (this.#skipSpace() !== close)
      do {
        read();
        this.#skipSpace();
      } while (this.#take(','));
    if (!this.#take(close)) this.#fail(context);
  }

  #child(key: string | number): unknown {
    this.#path.push(key);
    const value = this.value();
    this.#path.pop();
    return value;
  }

  #string(): string {
    const from = this.at++;
    for (;;) {
      unescaped.lastIndex = this.at;
      unescaped.test(this.#text);
      this.at = unescaped.lastIndex;
      if (this.#take('"')) break;
      if (!this.#take('\\')) this.#fail('in string literal');
      if (this.#take('u')) {
        for (let i = 0; i < 4; i++)
          if (!this.#take('0123456789abcdefABCDEF')) this.#fail('in \\u hexadecimal character escape');
      } else if (!this.#take('bfnrt\\/"')) this.#fail('in string escape code');
    }
    return JSON.parse(this.#text.slice(from, this.at));
  }

  #number(): unknown {
    const from = this.at;
    this.#take('-');
    if (!this.#take('0')) this.#digits('in numeric literal');
    if (this.#take('.')) this.#digits('after decimal point in numeric literal');
    if (this.#take('eE')) {
      this.#take('+-');
      this.#digits('in exponent of numeric literal');
    }
    return this.#dialect.number(this.#text.slice(from, this.at));
  }

  #digits(context: string): void {
    if (!isDigit(this.#char)) this.#fail(context);
    while (isDigit(this.#char)) this.at++;
  }

  #literal<T>(word: string, value: T): T {
    for (const char of word) if (!this.#take(char)) this.#fail(`in literal ${word} (expecting '${char}')`);
    return value;
  }

  /** Empty at the end of the text. */
  get #char(): string {
    return this.#text.charAt(this.at);
  }

  /** Consumes the next character if it is one of `chars`. */
  #take(chars: string): boolean {
    const matches = this.#char !== '' && chars.includes(this.#char);
    if (matches) this.at++;
    return matches;
  }

  /** Returns the next character. */
  #skipSpace(): string {
    while (this.#take(' \t\r\n'));
    return this.#char;
  }

  #fail(context: string): never {
    const point = this.#text.codePointAt(this.at);
    if (point === undefined) throw new JsonSyntaxError(this.#dialect.unexpectedEnd);
    throw new JsonSyntaxError(`invalid character ${this.#dialect.quote(String.fromCodePoint(point))} ${context}`);
  }
}
