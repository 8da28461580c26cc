// Matches labels against requirements. The first paint needs this, but not the parser and validation in labels.ts.

import type { LabelSelector } from '../generated/types.ts';

export type Labels = Readonly<Record<string, string>> | undefined;
export type Operator = '=' | '==' | '!=' | 'in' | 'notin' | 'exists' | '!' | 'gt' | 'lt';

export interface Requirement {
  readonly key: string;
  readonly operator: Operator;
  /** The values, in the order of their text (upstream sorts sets). */
  readonly values: readonly string[];
}

export const integer = /^[+-]?\d+$/;

export const expressionOperators: Record<string, Operator> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: '!',
};

export function requirementMatches(requirement: Requirement, labels: Labels): boolean {
  const { key, operator, values } = requirement;
  const has = labels !== undefined && labels !== null && Object.hasOwn(labels, key);
  switch (operator) {
    case 'in':
    case '=':
    case '==':
      return has && values.includes(labels[key] as string);
    case 'notin':
    case '!=':
      return !has || !values.includes(labels[key] as string);
    case 'exists':
      return has;
    case '!':
      return !has;
    default: {
      if (!has || !integer.test(labels[key] as string)) return false;
      const actual = BigInt((labels[key] as string).replace('+', ''));
      const bound = BigInt((values[0] as string).replace('+', ''));
      return operator === 'gt' ? actual > bound : actual < bound;
    }
  }
}

/** Does not validate the selector: an unknown operator matches nothing. An absent selector matches everything. */
export const matches = (selector: LabelSelector | undefined, labels: Labels): boolean =>
  Object.entries(selector?.matchLabels ?? {}).every(([key, value]) => labels?.[key] === value) &&
  (selector?.matchExpressions ?? []).every(({ key, operator: name, values }) => {
    const operator = expressionOperators[name];
    return operator !== undefined && requirementMatches({ key, operator, values: values ?? [] }, labels);
  });
