// Finds the fields that a committed update changed, by comparing the object's two revisions.

import { type FieldChange, fieldChanges, formatValue } from '../../../base/lib/field-changes.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { Write } from './activity.ts';

const maxValueLength = 28;
/** Field paths, the most important first. */
const byImportance = [
  /^spec\./,
  /^status\.conditions\[Ready\]\.status$/,
  /^status\.(phase|readyReplicas|replicas)$/,
  /^(?!metadata)/,
  /./,
];
const rank = ({ path }: FieldChange) => byImportance.findIndex((pattern) => pattern.test(path));

/** The values of a Secret are never returned, not even those of its annotations, which can repeat its data. */
export function writtenFields(
  kind: string,
  before: unknown,
  after: unknown,
): Pick<Write, 'field' | 'from' | 'to' | 'others'> {
  const [main, ...others] = fieldChanges(before, after).sort((a, b) => rank(a) - rank(b));
  if (!main) return {};
  const show = (value: unknown) =>
    kind === 'Secret' || isObject(value) || Array.isArray(value) ? undefined : formatValue(value, maxValueLength);
  return {
    field: main.path,
    from: main.before === undefined ? undefined : show(main.before),
    to: show(main.after),
    others: others.map(({ path }) => path),
  };
}
