// The words for the field that decided an outcome.

import type { Json } from '../../../base/env/env.ts';
import type { DecidingField } from '../causes/cause.ts';
import { objectText } from './names.ts';

const maxValueLength = 60;

/** Undefined for a long value: a whole affinity rule would bury the sentence that explains it. */
function valueText(value: Json | undefined): string | undefined {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return value === undefined || text.length > maxValueLength ? undefined : text;
}

/** For a field without a value. */
export function unsetText({ defaultValue }: Pick<DecidingField, 'defaultValue'>): string {
  const byDefault = valueText(defaultValue);
  return byDefault === undefined ? 'not set' : `not set (default: ${byDefault})`;
}

/** "Deployment web, spec.replicas: 1". Only the object, if none of its fields decided the outcome. */
export function fieldText({ object, field, value, defaultValue }: DecidingField): string {
  if (field === undefined) return objectText(object);
  const name = `${objectText(object)}, ${field}`;
  if (value !== undefined) return valueText(value) === undefined ? name : `${name}: ${valueText(value)}`;
  return `${name}: ${unsetText({ defaultValue })}`;
}
