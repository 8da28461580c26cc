// Shell patterns: * ? [a-z] and extglob groups. The matcher tracks every reachable position instead of backtracking.

import { FatalError } from '../command.ts';
import { checkLength } from './limits.ts';
import { classes } from './regex.ts';

type Group = { operator: string; alternatives: Element[][] };
const star = Symbol('*');
/** A string is literal text, and a RegExp matches one character. */
type Element = string | RegExp | Group | typeof star;

/** Positions in ascending order. After a star (`open`), every position from the first onwards is reachable. */
interface Reach {
  positions: number[];
  open: boolean;
}

const maxSteps = 5_000_000;
const charactersPerStep = 64;
/** The steps that parsing a token and trying one alternative of a group are charged. */
const cost = { token: 5, bracketExpression: 100, alternative: 10, alternativeMatch: 4 };
/** [:class:], [=c=] or [.c.] inside a bracket expression. */
const namedMember = String.raw`\[(?::\w+:|=.=|\..\.)\]`;
/** Captures the negation and the members. */
const bracketToken = String.raw`\[([!^]?)(\]?(?:${namedMember}|\\.|(?!${namedMember})[^\]\\])*)\]`;
const literalToken = String.raw`[^\\*?[+@!|()]+`;
const tokenPattern = new RegExp(String.raw`${bracketToken}|${literalToken}|\\?.`, 'gs');

const isSurrogatePairAt = (text: string, at: number) => (text.codePointAt(at) ?? 0) > 0xffff;

/** Escapes text for use in a pattern. */
export const literal = (text: string): string => text.replace(/[\\*?[\]!@+()|^-]/g, '\\$&');

/** Lowercases without changing any position. İ is skipped, because its lower case has two code units. */
const foldCase = (text: string) => text.replace(/[^İ]+/g, (part) => part.toLowerCase());

function bracketExpression(members: string, isNegated: boolean, ignoreCase: boolean): RegExp {
  const equivalenceClassOrSymbol = /\[([=.])(.)\1\]/gsu;
  const classOrRange = /\[:(\w+):\]|\\?(.)(?:-\\?(.))?/gsu;
  const source = members
    .replace(equivalenceClassOrSymbol, '\\$2')
    .replace(classOrRange, (_, name, first, last = first) => {
      if (name) return classes.get(name) ?? '';
      const from = first.codePointAt(0);
      const to = last.codePointAt(0);
      return from > to ? '' : `\\u{${from.toString(16)}}-\\u{${to.toString(16)}}`;
    });
  return new RegExp(`[${isNegated ? '^' : ''}${source}]`, ignoreCase ? 'iuy' : 'uy');
}

/** Maps the index of each "(" to that of its ")". One that is never closed is an ordinary character. */
function closingParentheses(tokens: RegExpExecArray[]): Map<number, number> {
  const closing = new Map<number, number>();
  const open: number[] = [];
  for (const [i, [token]] of tokens.entries()) {
    if (token === '(') open.push(i);
    else if (token === ')' && open.length > 0) closing.set(open.pop()!, i);
  }
  return closing;
}

/** All uses of one instance share a budget of steps. */
export class Pattern {
  readonly #elements: Element[] = [];
  readonly #fold: (text: string) => string;
  #steps = 0;

  constructor(source: string, ignoreCase = false) {
    this.#fold = ignoreCase ? foldCase : (text) => text;
    const tokens = this.#tokenize(source);
    const closing = closingParentheses(tokens);
    const groups: (Group & { end: number })[] = [];
    // The end of the ordinary parentheses inside a group, between which "|" is literal.
    let plainUntil = 0;
    for (let i = 0; i < tokens.length; i++) {
      const [token, negation, members] = tokens[i]!;
      const group = groups.at(-1);
      const elements = group?.alternatives.at(-1) ?? this.#elements;
      if (group && token === '(') plainUntil = Math.max(plainUntil, closing.get(i) ?? 0);
      if (/^[?*+@!]$/.test(token) && closing.has(i + 1)) {
        i++;
        const opened: Group & { end: number } = { operator: token, alternatives: [[]], end: closing.get(i)! };
        groups.push(opened);
        elements.push(opened);
      } else if (group && token === '|' && (i > plainUntil || group.end < plainUntil)) group.alternatives.push([]);
      else if (i === group?.end) groups.pop();
      else if (token === '*') elements.push(star);
      else if (token === '?') elements.push(/./suy);
      else if (members) elements.push(bracketExpression(members, negation !== '', ignoreCase));
      else {
        const before = typeof elements.at(-1) === 'string' ? String(elements.pop()) : '';
        elements.push(before + this.#fold(token.replace(/^\\(?=.)/s, '')));
      }
    }
  }

  matches(text: string): boolean {
    return this.#longestMatchEnd(this.#fold(text), 0) === text.length;
  }

  /** Implements ${x#p}, ${x##p}, ${x%p} and ${x%%p}. */
  remove(text: string, operator: string): string {
    if (operator === '#') return text.slice(this.#reach(this.#elements, text, [0]).positions[0]);
    if (operator === '##') return text.slice(this.#longestMatchEnd(text, 0));
    for (let i = 0; i <= text.length; i++) {
      const start = operator === '%%' ? i : text.length - i;
      if (this.#longestMatchEnd(text, start) === text.length) return text.slice(0, start);
    }
    return text;
  }

  /** Implements ${x/p/r}, ${x//p/r}, ${x/#p/r} and ${x/%p/r}. */
  replace(text: string, operator: string, replacement: (match: string) => string): string {
    const [first] = this.#elements;
    const isAnchored = operator === '/#' || operator === '/%';
    if (first === undefined && !isAnchored) return text;
    const folded = this.#fold(text);
    let result = '';
    let copied = 0;
    for (let start = 0; start <= text.length; start = Math.max(start + 1, copied)) {
      if (typeof first === 'string') start = folded.indexOf(first, start);
      if (start < 0 || (start > 0 && operator === '/#')) break;
      const end = this.#longestMatchEnd(folded, start);
      if (end === undefined && first === star) break;
      if (end === undefined || (operator === '/%' && end < text.length)) continue;
      result += text.slice(copied, start) + replacement(text.slice(start, end));
      checkLength(result.length);
      copied = end;
      if (operator !== '//' || Math.max(end, start + 1) >= text.length) break;
    }
    return result + text.slice(copied);
  }

  #tokenize(source: string): RegExpExecArray[] {
    return Array.from(source.matchAll(tokenPattern), (match) => {
      const [token, , members] = match;
      // An unclosed bracket was scanned to the end, and a bracket expression must be compiled.
      if (token === '[') this.#spend(source.length);
      else this.#spend(members ? cost.bracketExpression : cost.token);
      return match;
    });
  }

  #spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > maxSteps) throw new FatalError(`pattern matching exceeds the limit of ${maxSteps} steps`);
  }

  #longestMatchEnd(text: string, start: number): number | undefined {
    if (isSurrogatePairAt(text, start - 1)) return undefined;
    const { positions, open } = this.#reach(this.#elements, text, [start]);
    return open ? text.length : positions.at(-1);
  }

  #allPositions({ positions, open }: Reach, text: string): number[] {
    if (!open) return positions;
    this.#spend(text.length - positions[0]!);
    const all: number[] = [];
    for (let at = positions[0]!; at <= text.length; at += isSurrogatePairAt(text, at) ? 2 : 1) all.push(at);
    return all;
  }

  #reach(elements: Element[], text: string, starts: number[]): Reach {
    let reach = { positions: starts, open: false };
    for (const element of elements) {
      if (reach.positions.length === 0) break;
      this.#spend(reach.positions.length);
      if (element === star) reach.open = true;
      else reach = { positions: this.#advance(element, text, reach), open: false };
    }
    return reach;
  }

  #advance(element: string | RegExp | Group, text: string, reach: Reach): number[] {
    const ends: number[] = [];
    if (element instanceof RegExp) {
      for (const at of this.#allPositions(reach, text)) {
        element.lastIndex = at;
        if (element.test(text)) ends.push(element.lastIndex);
      }
    } else if (typeof element !== 'string') return this.#group(element, text, this.#allPositions(reach, text));
    else if (reach.open) {
      this.#spend((text.length * (1 + element.length / 256)) / charactersPerStep);
      for (let at = text.indexOf(element, reach.positions[0]); at >= 0; at = text.indexOf(element, at + 1)) {
        this.#spend(1 + element.length / charactersPerStep);
        ends.push(at + element.length);
      }
    } else {
      this.#spend((reach.positions.length * element.length) / charactersPerStep);
      for (const at of reach.positions) if (text.startsWith(element, at)) ends.push(at + element.length);
    }
    return ends;
  }

  #group({ operator, alternatives }: Group, text: string, starts: number[]): number[] {
    const once = (from: number[]) =>
      alternatives.flatMap((each) => {
        const found = this.#allPositions(this.#reach(each, text, from), text);
        this.#spend(cost.alternative + cost.alternativeMatch * found.length);
        return found;
      });
    const sorted = (positions: Iterable<number>) => [...positions].sort((a, b) => a - b);
    const isOptional = operator === '?' || operator === '*';
    const repeats = operator === '+' || operator === '*';
    const ends = new Set(isOptional ? starts : []);
    if (operator === '!') {
      for (const start of starts) {
        const excluded = new Set(once([start]));
        for (const end of this.#allPositions({ positions: [start], open: true }, text)) {
          if (!excluded.has(end)) ends.add(end);
        }
      }
      return sorted(ends);
    }

    let frontier = starts;
    while (frontier.length > 0) {
      const added: number[] = [];
      for (const end of once(frontier)) {
        if (ends.has(end)) continue;
        ends.add(end);
        added.push(end);
      }
      frontier = repeats ? sorted(added) : [];
    }
    return sorted(ends);
  }
}

export const matches = (text: string, pattern: string, ignoreCase = false): boolean =>
  new Pattern(pattern, ignoreCase).matches(text);
