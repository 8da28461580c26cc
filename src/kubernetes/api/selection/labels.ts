// Label selectors: the text form of query parameters and the LabelSelector object (k8s.io/apimachinery/pkg/labels,
// apis/meta/v1).
//
// A selector is a list of requirements, all of which must hold; the empty list selects everything.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { type FieldErrorList, FieldPath, invalid, notSupported, renderErrors } from '../field-error.ts';
import type { LabelSelector } from '../generated/types.ts';
import { isQualifiedName, isValidLabelValue } from '../names.ts';
import {
  expressionOperators,
  integer,
  type Labels,
  type Operator,
  type Requirement,
  requirementMatches,
} from './requirement.ts';

export type { Labels, Requirement };
export type Selector = readonly Requirement[];

/** Selects nothing: what a nil LabelSelector means. */
export const nothing: Selector = Object.freeze([Object.freeze({ key: '', operator: 'in' as const, values: [] })]);

/** The text cannot be parsed, or a requirement is not valid; the message is upstream's. */
class SelectorError extends Error {}

function newRequirement(
  key: string,
  operator: Operator,
  values: readonly string[],
  at: FieldPath = new FieldPath(),
): Requirement {
  const errors: FieldErrorList = [];
  const keyErrors = isQualifiedName(key);
  if (keyErrors.length > 0) errors.push(invalid(at.child('key'), key, keyErrors.join('; ')));
  const valuesAt = at.child('values');
  if (operator === 'in' || operator === 'notin') {
    if (values.length === 0)
      errors.push(invalid(valuesAt, values, "for 'in', 'notin' operators, values set can't be empty"));
  } else if (operator === '=' || operator === '==' || operator === '!=') {
    if (values.length !== 1)
      errors.push(invalid(valuesAt, values, 'exact-match compatibility requires one single value'));
  } else if (operator === 'exists' || operator === '!') {
    if (values.length !== 0)
      errors.push(invalid(valuesAt, values, 'values set must be empty for exists and does not exist'));
  } else if (operator === 'gt' || operator === 'lt') {
    if (values.length !== 1)
      errors.push(invalid(valuesAt, values, "for 'Gt', 'Lt' operators, exactly one value is required"));
    values.forEach((value, i) => {
      if (!integer.test(value))
        errors.push(invalid(valuesAt.index(i), value, "for 'Gt', 'Lt' operators, the value must be an integer"));
    });
  } else {
    errors.push(
      notSupported(at.child('operator'), operator, ['in', 'notin', '=', '==', '!=', 'gt', 'lt', 'exists', '!']),
    );
  }
  values.forEach((value, i) => {
    const problems = isValidLabelValue(value);
    if (problems.length > 0) errors.push(invalid(valuesAt.index(i).key(key), value, problems.join('; ')));
  });
  if (errors.length > 0) throw new SelectorError(renderErrors(errors));
  return { key, operator, values: [...values].sort() };
}

export const selectorMatches = (selector: Selector, labels: Labels): boolean =>
  selector.every((requirement) => requirementMatches(requirement, labels));

/** The text form, requirements in order of their keys. */
export function formatSelector(selector: Selector): string {
  return selector
    .map(({ key, operator, values }) => {
      switch (operator) {
        case 'exists':
          return key;
        case '!':
          return `!${key}`;
        case 'in':
        case 'notin':
          return `${key} ${operator} (${values.join(',')})`;
        case 'gt':
          return `${key}>${values[0]}`;
        case 'lt':
          return `${key}<${values[0]}`;
        default:
          return `${key}${operator}${values[0]}`;
      }
    })
    .join(',');
}

type Token = {
  kind: 'identifier' | 'end' | '!' | '(' | ')' | ',' | '=' | '==' | '!=' | '>' | '<' | 'in' | 'notin';
  text: string;
};

const symbolPattern = /^(==|!=|[!(),=<>])$/;

function* tokens(text: string): Generator<Token> {
  const symbolOrWord = /\s*(==|!=|[!(),=<>]|[^\s!(),=<>]+)/y;
  let at = 0;
  while (text.slice(at).trim() !== '') {
    symbolOrWord.lastIndex = at;
    const found = symbolOrWord.exec(text)?.[1] as string;
    at = symbolOrWord.lastIndex;
    if (symbolPattern.test(found)) yield { kind: found as Token['kind'], text: found };
    else if (found === 'in' || found === 'notin') yield { kind: found, text: found };
    else yield { kind: 'identifier', text: found };
  }
}

class Parser {
  private readonly list: Token[];
  private at = 0;

  constructor(text: string) {
    this.list = [...tokens(text)];
  }
  /** In a position where values are expected, "in" and "notin" are plain words. */
  private peek(context?: 'values'): Token {
    const token = this.list[this.at] ?? { kind: 'end', text: '' };
    const isKeyword = token.kind === 'in' || token.kind === 'notin';
    if (context === 'values' && isKeyword) return { kind: 'identifier', text: token.text };
    return token;
  }
  private next(context?: 'values'): Token {
    const token = this.peek(context);
    this.at++;
    return token;
  }

  parse(): Requirement[] {
    const out: Requirement[] = [];
    for (;;) {
      const token = this.peek('values');
      if (token.kind === 'end') return out;
      if (token.kind !== 'identifier' && token.kind !== '!')
        throw new SelectorError(`found '${token.text}', expected: !, identifier, or 'end of string'`);
      try {
        out.push(this.requirement());
      } catch (error) {
        throw new SelectorError(`unable to parse requirement: ${(error as Error).message}`);
      }
      const separator = this.next();
      if (separator.kind === 'end') return out;
      if (separator.kind !== ',')
        throw new SelectorError(`found '${separator.text}', expected: ',' or 'end of string'`);
      const following = this.peek('values');
      if (following.kind !== 'identifier' && following.kind !== '!')
        throw new SelectorError(`found '${following.text}', expected: identifier after ','`);
    }
  }

  private requirement(): Requirement {
    let token = this.next('values');
    let absent = false;
    if (token.kind === '!') {
      absent = true;
      token = this.next('values');
    }
    if (token.kind !== 'identifier') throw new SelectorError(`found '${token.text}', expected: identifier`);
    const key = token.text;
    const keyErrors = isQualifiedName(key);
    if (keyErrors.length > 0)
      throw new SelectorError(`<nil>: Invalid value: ${JSON.stringify(key)}: ${keyErrors.join('; ')}`);
    const after = this.peek();
    if (absent) return newRequirement(key, '!', []);
    if (after.kind === 'end' || after.kind === ',') return newRequirement(key, 'exists', []);
    const operator = this.next();
    switch (operator.kind) {
      case 'in':
      case 'notin':
        return newRequirement(key, operator.kind, this.valueSet());
      case '=':
      case '==':
      case '!=':
        return newRequirement(key, operator.kind, [this.singleValue()]);
      case '>':
        return newRequirement(key, 'gt', [this.singleValue()]);
      case '<':
        return newRequirement(key, 'lt', [this.singleValue()]);
      default:
        throw new SelectorError(`found '${operator.text}', expected: in, notin, =, ==, !=, gt, lt`);
    }
  }

  private singleValue(): string {
    const token = this.peek('values');
    if (token.kind === 'end' || token.kind === ',') return '';
    if (token.kind !== 'identifier') throw new SelectorError(`found '${token.text}', expected: identifier`);
    this.at++;
    return token.text;
  }

  private valueSet(): string[] {
    const open = this.next('values');
    if (open.kind !== '(') throw new SelectorError(`found '${open.text}' expected: '('`);
    const values = new Set<string>();
    if (this.peek('values').kind === ')') {
      this.at++;
      return [''];
    }
    for (;;) {
      const token = this.peek('values');
      if (token.kind === 'identifier') {
        values.add(token.text);
        this.at++;
      } else if (token.kind === ',' || token.kind === ')') {
        values.add('');
      } else {
        throw new SelectorError(`found '${token.text}', expected: ',', ')' or identifier`);
      }
      const separator = this.next('values');
      if (separator.kind === ')') return [...values];
      if (separator.kind !== ',') throw new SelectorError(`found '${separator.text}', expected: ',' or ')'`);
    }
  }
}

const byKey = (a: Requirement, b: Requirement) => compareStrings(a.key, b.key);

/** Parses `app=web,tier in (a,b),!old`. Throws a SelectorError. */
export function parseSelector(text: string): Selector {
  return new Parser(text).parse().sort(byKey);
}

/** A selector that requires all of these labels. */
export function selectorFromSet(labels: Labels): Selector {
  return Object.entries(labels ?? {})
    .map(([key, value]) => ({ key, operator: '=' as const, values: [value] }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
}

/**
 * A LabelSelector object as a selector: null selects nothing, {} everything. Throws a SelectorError on an unknown
 * operator.
 */
export function labelSelectorAsSelector(selector: LabelSelector | null | undefined): Selector {
  if (!selector) return nothing;
  const requirements = [...selectorFromSet(selector.matchLabels)];
  for (const { key, operator, values } of selector.matchExpressions ?? []) {
    const op = expressionOperators[operator];
    if (!op) throw new SelectorError(`${JSON.stringify(operator)} is not a valid label selector operator`);
    requirements.push(newRequirement(key, op, values ?? []));
  }
  return requirements.sort(byKey);
}

/**
 * A LabelSelector as tables and describe print it: "app=web,tier in (a,b)", "<none>" when it is empty or absent
 * (metav1.FormatLabelSelector).
 */
export function formatLabelSelector(selector: LabelSelector | null | undefined): string {
  if (!selector) return '<none>';
  try {
    return formatSelector(labelSelectorAsSelector(selector)) || '<none>';
  } catch (error) {
    return `<error: ${(error as Error).message}>`;
  }
}

/** Labels as tables print them: sorted "k=v" joined by commas, "<none>" when empty (labels.FormatLabels). */
export function formatLabels(labels: Labels): string {
  const text = Object.keys(labels ?? {})
    .sort()
    .map((key) => `${key}=${labels?.[key]}`)
    .join(',');
  return text || '<none>';
}

/** A LabelSelector as Go prints the struct, in some Events and tables. */
export function printSelector(selector: LabelSelector | undefined): string {
  if (!selector) return 'nil';
  const labels = Object.entries(selector.matchLabels ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}: ${value},`)
    .join('');
  const expressions = (selector.matchExpressions ?? [])
    .map(
      ({ key, operator, values = [] }) =>
        `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(' ')}],},`,
    )
    .join('');
  return `&LabelSelector{MatchLabels:map[string]string{${labels}},MatchExpressions:[]LabelSelectorRequirement{${expressions}},}`;
}
