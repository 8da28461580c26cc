// The CEL environment of device selectors (k8s.io/dynamic-resource-allocation/cel): device.driver,
// device.attributes["domain"].name, device.capacity["domain"].name.

import type { Result } from '../../../base/lib/result.ts';
import { type Compiled, CompileError, compile, type Environment, environmentOf } from './index.ts';
import { boolType, dynType, formatType, mapOf, objectType, opaque, stringType, type Type } from './types.ts';

const maxEntries = 32;
const byDomain = (value: Type) => mapOf(stringType, mapOf(stringType, value, maxEntries), maxEntries);
export const deviceEnvironment: Environment = environmentOf([
  [
    'device',
    objectType('kubernetes.DRADevice', [
      ['driver', stringType],
      ['attributes', byDomain(dynType)],
      ['capacity', byDomain(opaque('kubernetes.Quantity'))],
      ['allowMultipleAllocations', boolType],
    ]),
  ],
]);

/** Compiles a selector, whose type must be bool or dyn. A `stored` one may have any literals. */
export function compileSelector(expression: string, { stored = false } = {}): Result<Compiled> {
  try {
    const { type, ...rest } = compile(expression, { ...deviceEnvironment, validatesLiterals: !stored });
    if (type.kind === 'bool' || type.kind === 'dyn') return { ok: true, value: { type, ...rest } };
    return { ok: false, error: `must evaluate to bool or the unknown type, not ${formatType(type)}` };
  } catch (error) {
    if (error instanceof CompileError) return { ok: false, error: `compilation failed: ${error.message}` };
    throw error;
  }
}
