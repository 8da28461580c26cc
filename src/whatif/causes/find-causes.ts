// Finds the fields that decided an outcome.

import type { Cause } from './cause.ts';
import type { Evidence } from './evidence.ts';

/** Most important first. Never empty if the column was down or stuck. */
export function findCauses({ column, outcome }: Evidence): Cause[] {
  const failed = outcome.verdict === 'down' || outcome.verdict === 'stuck';
  return failed ? [{ type: 'unknown', object: column }] : [];
}
