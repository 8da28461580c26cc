// Writes a tree as YAML, with a random style for each node.

import type { Choices } from './choices.ts';

/** YAML text, such as a number or an alias. */
export class Raw {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A node with a tag or an anchor. */
export class Marked {
  readonly mark: string;
  readonly node: Node;

  constructor(mark: string, node: Node) {
    this.mark = mark;
    this.node = node;
  }
}

/** Keys are written as they are. */
export interface Mapping {
  [key: string]: Node;
}

/** A string stays a string in every style. */
export type Node = string | Raw | Marked | Node[] | Mapping;

export const raw = (text: string | number | boolean): Raw => new Raw(String(text));

const plainInBlock = /^[a-z/$][^\n\t#]*(?<![ :])$/i;
const plainInFlow = /^[a-z/][\w/.= -]*(?<! )$/i;
const keyword = /^(true|false|null)$/i;
const fitsBlockScalar = /^\S[^\r]*$/;

function isPlain(text: string, pattern: RegExp): boolean {
  return pattern.test(text) && !keyword.test(text) && !text.includes(': ');
}

export class YamlWriter {
  private readonly choose: Choices;
  private readonly indentation: string;

  constructor(choose: Choices) {
    this.choose = choose;
    this.indentation = choose.of('  ', '  ', '    ', '   ');
  }

  document(root: Mapping): string {
    return `${this.blockMapping(root, '')}\n`;
  }

  private quoted(text: string): string {
    if (!text.includes('\n') && this.choose.chance(0.5)) return `'${text.replaceAll("'", "''")}'`;
    const json = JSON.stringify(text);
    return this.choose.chance(0.2) ? json.replaceAll('é', this.choose.of('\\u00e9', '\\xe9')) : json;
  }

  private flow(node: Node): string {
    if (node instanceof Raw) return node.text || 'null';
    if (node instanceof Marked) return `${node.mark} ${this.flow(node.node)}`;
    if (typeof node === 'string') return isPlain(node, plainInFlow) ? node : this.quoted(node);
    if (Array.isArray(node)) return `[${node.map((item) => this.flow(item)).join(', ')}]`;
    const pairs = Object.entries(node).map(([key, value]) => `${key}: ${this.flow(value)}`);
    return `{${pairs.join(', ')}}`;
  }

  /** Keeps the text on one line, or breaks it at some spaces, which YAML folds again. */
  private folded(text: string, indent: string): string {
    return text.replace(/(?<=\w) (?=\w)/g, () => (this.choose.chance(0.3) ? `\n${indent}` : ' '));
  }

  private blockScalar(text: string, indent: string, headers: string[]): string {
    const header = this.choose.of(...headers);
    const lines = text.replaceAll('\n', `\n${indent}`);
    return ` ${header}\n${indent}${header.startsWith('>') ? this.folded(lines, indent) : lines}`;
  }

  private string(text: string, indent: string): string {
    const { choose } = this;
    const isFreeText = /\s/.test(text);
    if (fitsBlockScalar.test(text) && choose.chance(isFreeText ? 0.3 : 0.03)) {
      return this.blockScalar(text, indent, isFreeText ? ['|', '|-', '|+', '>', '>-', '>+'] : ['|-', '>-']);
    }
    const scalar = isPlain(text, plainInBlock) && choose.chance(0.7) ? text : this.quoted(text);
    const comment = choose.chance(0.05) ? ' # a comment' : '';
    return ` ${choose.chance(0.1) ? this.folded(scalar, indent) : scalar}${comment}`;
  }

  /** The text after a key's colon or an item's dash. `indent` is that of the key or the dash. */
  private block(node: Node, indent: string, isItem = false): string {
    const inner = indent + this.indentation;
    if (node instanceof Raw) return node.text && ` ${node.text}`;
    if (node instanceof Marked) return ` ${node.mark}${this.block(node.node, indent)}`;
    if (typeof node === 'string') return this.string(node, inner);
    if (Object.keys(node).length === 0 || this.choose.chance(indent ? 0.2 : 0.03)) return ` ${this.flow(node)}`;

    if (Array.isArray(node)) {
      const dashIndent = !isItem && this.choose.chance(0.2) ? indent : inner;
      return node.map((item) => `\n${dashIndent}-${this.block(item, dashIndent, true)}`).join('');
    }
    if (isItem) return ` ${this.blockMapping(node, `${indent}  `).trimStart()}`;
    return `\n${this.blockMapping(node, inner)}`;
  }

  private blockMapping(mapping: Mapping, indent: string): string {
    const lines = Object.entries(mapping).map(([key, value], index) => {
      const before = index > 0 && this.choose.chance(0.05) ? this.choose.of('\n', '# a comment\n') : '';
      return `${before}${indent}${key}:${this.block(value, indent)}`;
    });
    return lines.join('\n');
  }
}
