// Validation of integer-or-percentage fields in rollouts and budgets (pkg/apis/apps/validation).

import { type FieldErrorList, type FieldPath, invalid } from '../../field-error.ts';
import { isValidPercent } from '../../names.ts';
import { type IntOrString, parsePercent } from '../../util/int-or-string.ts';
import { nonNegative } from '../common.ts';

/** Not negative, or a percentage (ValidatePositiveIntOrPercent). */
export function intOrPercent(errors: FieldErrorList, at: FieldPath, value: IntOrString | undefined): void {
  if (typeof value === 'number') nonNegative(errors, at, value);
  else if (value !== undefined) for (const message of isValidPercent(value)) errors.push(invalid(at, value, message));
}

/** A percentage must not exceed 100 (IsNotMoreThan100Percent). */
export function atMost100Percent(errors: FieldErrorList, at: FieldPath, value: IntOrString | undefined): void {
  if (typeof value === 'string' && (parsePercent(value) ?? 0) > 100)
    errors.push(invalid(at, value, 'must not be greater than 100%'));
}

/** Formats a rolling update for error messages, with upstream's field names. */
export const shownRollingUpdate = (
  update: { maxUnavailable?: IntOrString; maxSurge?: IntOrString } | undefined,
): object | null => (update ? { MaxUnavailable: update.maxUnavailable ?? 0, MaxSurge: update.maxSurge ?? 0 } : null);

/** The integer or percentage value, or 0 if it is neither. */
export function numberOf(value: IntOrString | undefined): number {
  if (typeof value === 'number') return value;
  const text = value ?? '';
  const isInteger = /^[+-]?\d+$/.test(text);
  if (isInteger) return Number(text);
  return parsePercent(text) ?? 0;
}
