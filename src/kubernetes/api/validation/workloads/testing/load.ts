// Decodes and defaults objects for validation tests.

import { renderErrors } from '../../../field-error.ts';
import { validateCreate, validateStatusUpdate, validateUpdate } from '../../index.ts';
import { load } from '../../testing/cluster-errors.ts';

/** Errors of a new object, as one text. */
export const created = (type: string, value: object): string =>
  renderErrors(validateCreate(type, load(type, value), true));

/** The errors of updating `old` to `value`. */
export const updated = (type: string, old: object, value: object): string =>
  renderErrors(validateUpdate(type, load(type, value), load(type, old), true));

/** The errors of a status update. Both objects have `spec`. */
export const statusChanged = (type: string, spec: object, old: object, status: object): string =>
  renderErrors(validateStatusUpdate(type, load(type, { spec, status }), load(type, { spec, status: old }), true));

export const container = { name: 'c', image: 'nginx' };
export const labels = { app: 'x' };
export const selector = { matchLabels: labels };
export const template = (spec: object = {}, more: object = labels) => ({
  metadata: { labels: more },
  spec: { containers: [container], ...spec },
});
