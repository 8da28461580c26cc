// Parses Go's text/template syntax. As in Go, unknown functions and variables are parse errors.

import type { Functions } from './function.ts';
import { lex, ParseError, parseFloatLiteral, parseInteger, type Source, type Token, unquote } from './lex.ts';
import type { Value } from './value.ts';

export interface Span {
  start: number;
  end: number;
}

type Term =
  | { kind: 'dot' }
  | { kind: 'constant'; value: Value }
  | { kind: 'variable' | 'function'; name: string }
  | { kind: 'pipeline'; pipeline: Pipeline };

export type Operand = Span & { term: Term; fields: string[] };

export interface Pipeline extends Span {
  variables: string[];
  /** `=` instead of `:=`. */
  assigns: boolean;
  commands: Operand[][];
}

export interface Branch {
  kind: 'if' | 'with' | 'range';
  pipeline: Pipeline;
  body: Node[];
  otherwise: Node[];
}

export type Node =
  | string
  | Branch
  | { kind: 'action'; pipeline: Pipeline }
  | { kind: 'template'; name: string; pipeline: Pipeline }
  | { kind: 'break' | 'continue'; pipeline?: never };

export type Templates = Map<string, { source: Source; nodes: Node[] }>;

const keywords = new Map([
  ['true', true],
  ['false', false],
  ['nil', undefined],
]);

class Parser {
  readonly #source: Source;
  readonly #functions: Functions;
  readonly #templates: Templates;
  readonly #tokens: Token[];
  #next = 0;
  #variables = ['$'];
  #loops = 0;

  constructor(source: Source, functions: Functions, templates: Templates) {
    this.#source = source;
    this.#functions = functions;
    this.#templates = templates;
    this.#tokens = lex(source);
  }

  parse(): void {
    this.#define(this.#source.name, this.#list());
    if (this.#peek()) this.#fail(`unexpected {{${this.#peek()}}}`);
  }

  #peek(ahead = 0): string {
    return this.#tokens[this.#next + ahead]?.text ?? '';
  }
  #take(): string {
    return this.#tokens[this.#next++]?.text ?? '';
  }
  #accept(text: string): boolean {
    if (this.#peek() !== text) return false;
    this.#next++;
    return true;
  }
  #expect(text: string, context: string): void {
    if (!this.#accept(text)) this.#fail(this.#peek() ? `unexpected "${this.#peek()}" in ${context}` : 'unexpected EOF');
  }
  /** The start of the next token. */
  get #start(): number {
    return this.#tokens[this.#next]?.offset ?? this.#source.text.length;
  }
  /** The end of the previous token. */
  get #end(): number {
    return this.#tokens[this.#next - 1]!.offset + this.#peek(-1).length;
  }
  #fail(detail: string): never {
    throw new ParseError(this.#source, this.#start, detail);
  }

  /** An empty definition does not replace an earlier one. */
  #define(name: string, nodes: Node[]): void {
    if (!this.#templates.has(name) || nodes.some((node) => typeof node !== 'string' || node.trim()))
      this.#templates.set(name, { source: this.#source, nodes });
  }

  /** Stops before `end` or `else`. */
  #list(): Node[] {
    const nodes: Node[] = [];
    while (this.#peek()) {
      const { literal, text } = this.#tokens[this.#next++]!;
      if (!literal && (this.#peek() === 'end' || this.#peek() === 'else')) break;
      nodes.push(literal ? text : this.#action());
    }
    return nodes;
  }

  #close(context: string): void {
    this.#expect('end', context);
    this.#expect('}}', 'end');
  }

  #action(): Node {
    const kind = this.#take();
    if (kind === 'if' || kind === 'with' || kind === 'range') return this.#branch(kind);
    if (kind === 'break' || kind === 'continue') {
      if (this.#loops === 0) this.#fail(`{{${kind}}} outside {{range}}`);
      this.#expect('}}', `{{${kind}}}`);
      return { kind };
    }
    if (kind !== 'define' && kind !== 'block' && kind !== 'template') {
      this.#next--;
      return { kind: 'action', pipeline: this.#pipeline('command') };
    }
    if (!/^["`]/.test(this.#peek())) this.#fail(`unexpected "${this.#peek()}" in ${kind} clause`);
    const name = this.#unquote(this.#take());
    const pipeline = this.#pipeline('template');
    if (kind !== 'template') {
      // The body of a definition has its own scope.
      const outerVariables = this.#variables;
      const outerLoops = this.#loops;
      this.#variables = ['$'];
      this.#loops = 0;
      this.#define(name, this.#list());
      this.#close(`${kind} clause`);
      this.#variables = outerVariables;
      this.#loops = outerLoops;
    }
    return kind === 'define' ? '' : { kind: 'template', name, pipeline };
  }

  #branch(kind: Branch['kind']): Branch {
    const declared = this.#variables.length;
    const pipeline = this.#pipeline(kind);
    if (kind === 'range') this.#loops++;
    const body = this.#list();
    if (kind === 'range') this.#loops--;
    let otherwise: Node[] = [];
    if (!this.#accept('else')) this.#close(kind);
    else if (kind !== 'range' && this.#accept(kind)) otherwise = [this.#branch(kind)];
    else {
      this.#expect('}}', 'else');
      otherwise = this.#list();
      this.#close(kind);
    }
    this.#variables.length = declared;
    return { kind, pipeline, body, otherwise };
  }

  #pipeline(context: string, close = '}}'): Pipeline {
    const start = this.#start;
    const variables: string[] = [];
    let assigns = false;
    if (this.#peek()[0] === '$' && [':=', '=', ','].includes(this.#peek(1))) {
      variables.push(this.#take());
      if (context === 'range' && this.#accept(',')) variables.push(this.#take());
      assigns = this.#accept('=');
      if (!assigns) this.#expect(':=', context);
      this.#variables.push(...variables);
    }
    const commands: Operand[][] = [];
    while (this.#peek() !== close) {
      const command = [this.#operand()];
      while (this.#peek() !== close && !this.#accept('|')) command.push(this.#operand());
      commands.push(command);
    }
    if (commands.length === 0 && context !== 'template') this.#fail(`missing value for ${context}`);
    const end = this.#end;
    this.#next++;
    return { start, end, variables, assigns, commands };
  }

  #operand(): Operand {
    const start = this.#start;
    const atField = () => /^\.\D/.test(this.#peek());
    const fields = atField() ? [this.#take().slice(1)] : [];
    const term: Term = fields.length > 0 ? { kind: 'dot' } : this.#term();
    const isAdjacent = () => this.#start === this.#end;
    while (isAdjacent() && atField()) fields.push(this.#take().slice(1));
    if (isAdjacent() && !['}}', ')', '|'].includes(this.#peek())) this.#fail(`unexpected "${this.#peek()}" in operand`);
    return { start, end: this.#end, term, fields };
  }

  #unquote(literal: string): string {
    return unquote(literal) ?? this.#fail('invalid syntax');
  }

  #term(): Term {
    const text = this.#take();
    if (text === '.') return { kind: 'dot' };
    if (text === '(') return { kind: 'pipeline', pipeline: this.#pipeline('parenthesized pipeline', ')') };
    if (Object.hasOwn(this.#functions, text)) return { kind: 'function', name: text };
    if (text[0] === '"' || text[0] === '`') return { kind: 'constant', value: this.#unquote(text) };
    if (text[0] === "'") return { kind: 'constant', value: BigInt(this.#unquote(text).codePointAt(0)!) };
    if (keywords.has(text)) return { kind: 'constant', value: keywords.get(text) };
    if (this.#variables.includes(text)) return { kind: 'variable', name: text };
    if (text[0] === '$') this.#fail(`undefined variable "${text}"`);
    if (/^[\p{L}_]/u.test(text)) this.#fail(`function "${text}" not defined`);
    if (!/\d/.test(text)) this.#fail(text === '}}' ? 'unclosed left paren' : `unexpected "${text}" in operand`);
    const value = parseInteger(text) ?? parseFloatLiteral(text);
    return Number.isNaN(value) ? this.#fail(`bad number syntax: "${text}"`) : { kind: 'constant', value };
  }
}

/** Adds the source, and the templates that it defines, to `templates`. */
export function parse(source: Source, functions: Functions, templates: Templates = new Map()): Templates {
  try {
    new Parser(source, functions, templates).parse();
    return templates;
  } catch (error) {
    throw error instanceof RangeError ? new ParseError(source, 0, 'max expression depth exceeded') : error;
  }
}
