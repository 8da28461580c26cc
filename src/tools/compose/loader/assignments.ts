// The rules for names with values, such as variables and labels, which are written as a mapping or as NAME=VALUE.

import { asAssignments } from './merge.ts';
import { DeferredError, nullable, type Rule, type Scope, scalar, table } from './rules.ts';
import { parseAssignment } from './short-syntax.ts';

function parseVariable(item: string, scope: Scope): [string, string | null] {
  const [name, value] = parseAssignment(item);
  if (/\s$/.test(name))
    throw new DeferredError(scope.path, `declares "${name}" with a trailing space: write NAME=value`);
  return [name, value];
}

export function assignments<T extends object>(rule: Rule<T>): Rule<T> {
  return (value, scope) => asAssignments(rule(value, scope), Array.isArray(value));
}

export const variables = assignments(table(nullable(scalar), parseVariable));
export const labels = assignments(table((value, scope) => scalar(value ?? '', scope), parseAssignment));
