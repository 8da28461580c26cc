// Label selectors of objects that may predate value validation (AllowInvalidLabelValueInSelector).

import type { FieldErrorList, FieldPath } from '../../field-error.ts';
import type { LabelSelector } from '../../generated/types.ts';
import { validateLabelSelector } from '../common.ts';

/** Validates a selector. Invalid values are tolerated if `old` was invalid too. */
export function checkSelector(
  errors: FieldErrorList,
  at: FieldPath,
  selector: LabelSelector | undefined,
  old?: LabelSelector,
): void {
  const found: FieldErrorList = [];
  validateLabelSelector(found, selector, at);
  if (found.length === 0) return;
  const before: FieldErrorList = [];
  validateLabelSelector(before, old, at);
  const wasValid = before.length === 0;
  const reported = wasValid ? found : found.filter(({ field }) => !field.includes('.values['));
  errors.push(...reported);
}
