// Validation of a device capacity's request policy.

import {
  duplicate,
  type FieldErrorList,
  type FieldPath,
  forbidden,
  invalid,
  required,
  tooMany,
} from '../../field-error.ts';
import type { CapacityRequestPolicy, CapacityRequestPolicyRange, DeviceCapacity } from '../../generated/types.ts';
import { addQuantity, canonicalQuantity, compareQuantity, formatQuantity, quantityValue } from '../../quantity.ts';

const maxValues = 10;

export function checkCapacity(
  errors: FieldErrorList,
  at: FieldPath,
  { value, requestPolicy }: DeviceCapacity,
  allowsMultipleAllocations: boolean,
): void {
  if (!requestPolicy) return;
  const where = at.child('requestPolicy');
  const { validValues = [], validRange } = requestPolicy;
  if (!allowsMultipleAllocations) {
    errors.push(forbidden(where, 'allowMultipleAllocations must be true'));
  } else if (validValues.length > 0 && validRange) {
    errors.push(
      forbidden(
        where,
        'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
      ),
    );
  } else if (validValues.length > 0) {
    checkValues(errors, where, value, requestPolicy, validValues);
  } else if (validRange) {
    checkRange(errors, where, value, requestPolicy, validRange);
  }
}

function checkValues(
  errors: FieldErrorList,
  at: FieldPath,
  capacity: string,
  { default: defaultValue }: CapacityRequestPolicy,
  values: readonly string[],
): void {
  if (defaultValue === undefined) {
    errors.push(required(at.child('default'), 'required when validValues is defined'));
    return;
  }
  const where = at.child('validValues');
  for (const [i, value] of values.entries()) {
    if (i > 0 && compareQuantity(values[i - 1] ?? '0', value) > 0)
      errors.push(invalid(where.index(i), canonicalQuantity(value), 'values must be sorted in ascending order'));
  }
  if (values.length > maxValues) {
    errors.push(tooMany(where, values.length, maxValues));
  } else {
    for (const [i, value] of values.entries()) {
      if (compareQuantity(value, capacity) > 0) {
        errors.push(
          invalid(
            where.index(i),
            canonicalQuantity(value),
            `option is larger than capacity value: ${canonicalQuantity(capacity)}`,
          ),
        );
      }
    }
    const whole = values.map((value) => String(quantityValue(value)));
    for (const [i, value] of whole.entries()) {
      if (whole.indexOf(value) < i) errors.push(duplicate(where.index(i), value));
    }
  }
  if (values.length > maxValues || !values.some((value) => compareQuantity(value, defaultValue) === 0)) {
    errors.push(
      invalid(where, canonicalQuantity(defaultValue), 'default value is not valid according to the requestPolicy'),
    );
  }
}

function checkRange(
  errors: FieldErrorList,
  at: FieldPath,
  capacity: string,
  { default: defaultValue }: CapacityRequestPolicy,
  { min, max, step }: CapacityRequestPolicyRange,
): void {
  if (defaultValue === undefined) {
    errors.push(required(at.child('default'), 'required when validRange is defined'));
    return;
  }
  const where = at.child('validRange');
  if (min === undefined) {
    errors.push(required(where.child('min'), 'required when validRange is defined'));
    return;
  }
  const addInvalid = (field: string, value: string, message: string) =>
    errors.push(invalid(where.child(field), canonicalQuantity(value), message));
  if (compareQuantity(min, capacity) > 0)
    addInvalid('min', min, `min is larger than capacity value: ${canonicalQuantity(capacity)}`);
  if (compareQuantity(defaultValue, min) < 0)
    addInvalid('default', defaultValue, `default is less than min: ${canonicalQuantity(min)}`);
  if (max !== undefined) {
    if (compareQuantity(min, max) > 0) addInvalid('max', min, `min is larger than max: ${canonicalQuantity(max)}`);
    if (compareQuantity(max, capacity) > 0)
      addInvalid('max', max, `max is larger than capacity value: ${canonicalQuantity(capacity)}`);
    if (compareQuantity(defaultValue, max) > 0)
      addInvalid('default', defaultValue, `default is more than max: ${canonicalQuantity(max)}`);
  }
  if (step === undefined) return;
  if (compareQuantity(step, 0) <= 0) {
    addInvalid('step', step, 'must be greater than zero');
    return;
  }
  const firstStep = addQuantity(min, step);
  if (compareQuantity(firstStep, capacity) > 0) {
    addInvalid(
      'step',
      step,
      `one step ${formatQuantity(firstStep)} is larger than capacity value: ${canonicalQuantity(capacity)}`,
    );
  }
  const mustBeOnStep = max === undefined ? [defaultValue] : [defaultValue, max];
  for (const value of mustBeOnStep) {
    const distance = quantityValue(value) - quantityValue(min);
    if (distance % quantityValue(step) !== 0) {
      addInvalid(
        'step',
        value,
        `value is not a multiple of a given step (${canonicalQuantity(step)}) from (${canonicalQuantity(min)})`,
      );
    }
  }
}
