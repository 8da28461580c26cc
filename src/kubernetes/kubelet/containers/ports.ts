// Resolves numeric and named container ports.

import { maxPort } from '../../../base/lib/integer-limits.ts';
import type { Container } from '../../api/generated/types.ts';

/** Returns undefined for an unknown name or an invalid number. */
export function resolvePort(container: Container, port: number | string | undefined): number | undefined {
  if (port === undefined) return undefined;
  const named =
    typeof port === 'string' ? container.ports?.find((candidate) => candidate.name === port)?.containerPort : undefined;
  const number = named ?? Number(port);
  return Number.isInteger(number) && number > 0 && number <= maxPort ? number : undefined;
}
