// The scanner with which the Vim engine parses Ex commands. It expects the editor to provide one.

type Pattern = string | RegExp;

export class StringStream {
  pos = 0;
  readonly string: string;

  constructor(string: string) {
    this.string = string;
  }

  eol = () => this.pos >= this.string.length;
  peek = () => this.string[this.pos];
  next = () => (this.eol() ? undefined : this.string[this.pos++]);
  eat = (pattern: Pattern) => (this.match(pattern, false) ? this.next() : undefined);
  eatSpace = () => this.eatWhile(/\s/);

  eatWhile(pattern: Pattern): boolean {
    const start = this.pos;
    while (this.eat(pattern));
    return this.pos > start;
  }

  backUp(count: number): void {
    this.pos -= count;
  }

  match(pattern: Pattern, consume = true): string[] | null {
    const rest = this.string.slice(this.pos);
    let match: string[] | null;
    if (typeof pattern === 'string') match = rest.startsWith(pattern) ? [pattern] : null;
    else match = new RegExp(pattern.source, `${pattern.flags}y`).exec(rest);
    if (match && consume) this.pos += match[0]!.length;
    return match;
  }
}
