// Helpers for table tests of non-workload kinds: decode, default and validate an object.

import { setDefaults } from '../../defaulting/index.ts';
import { type FieldErrorList, renderErrors } from '../../field-error.ts';
import { resources } from '../../resources.ts';
import { decodeTyped } from '../../serializer/decode.ts';
import { validateCreate, validateStatusUpdate, validateUpdate } from '../index.ts';

type Loaded = { metadata: { name: string } };

const isNamespaced = (type: string): boolean => resources.some((row) => row.type === type && row.namespaced);

const metadata = (type: string) => ({
  name: 'x',
  uid: 'u',
  creationTimestamp: '2026-01-01T00:00:00Z',
  ...(isNamespaced(type) && { namespace: 'default' }),
});

export function load<T extends Loaded>(type: string, given: object): T {
  const { metadata: more, ...value } = given as { metadata?: object };
  const { object } = decodeTyped<T>(type, { metadata: { ...metadata(type), ...more }, ...value });
  setDefaults(type, object);
  return object;
}

/** Joins the errors into one message, or '' if there are none. */
const render = (errors: FieldErrorList) => (errors.length === 0 ? '' : renderErrors(errors));

export const created = (type: string, value: object): string =>
  render(validateCreate(type, load(type, value), isNamespaced(type)));

/** The errors of updating `old` to `value`. */
export const updated = (type: string, old: object, value: object): string =>
  render(validateUpdate(type, load(type, value), load(type, old), isNamespaced(type)));

/** The errors of a status update. */
export const statusUpdated = (type: string, old: object, value: object): string =>
  render(validateStatusUpdate(type, load(type, value), load(type, old), isNamespaced(type)));
