// Lets lessons and troubleshooting exercises use the assertions of the exam tasks.

import type { Container } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { all, criterion, referenceOf } from './criteria.ts';

/** A check that passes unless an assertion about the namespace `default` fails. */
export const asserting =
  (assertions: (look: Look) => Promise<unknown>): Check =>
  (look) =>
    criterion(assertions)({ ...look, values: { ns: 'default' } });

/** The value that an environment variable gets from a ConfigMap, if any. */
export async function configuredValue(look: Look, container: Container, variable: string) {
  const { kind, name, key = '' } = (await referenceOf(look, container, variable)) ?? {};
  if (kind !== 'ConfigMap') return undefined;
  return (await all(look, 'ConfigMap')).find(({ metadata }) => metadata.name === name)?.data?.[key];
}
