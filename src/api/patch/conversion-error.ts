// Type errors in the result of a strategic merge patch. Upstream converts that result instead of decoding JSON
// (apimachinery, runtime/converter.go), so its errors name Go types but no field.

import { findType, typeNames } from '../schema/schema.ts';

const mismatch = /^json: cannot unmarshal (\w+)(?: (\S+))? into Go .* of type (.+)$/;

const goKinds: Record<string, string> = { object: 'map', array: 'slice', number: 'int64' };

/** Rewrites an encoding/json type error as the converter's. Other messages are unchanged. */
export function conversionError(message: string): string {
  const [, given, literal, target] = mismatch.exec(message) ?? [];
  if (given === undefined || target === undefined) return message;
  const kind = given === 'number' && literal?.includes('.') ? 'float64' : (goKinds[given] ?? given);
  if (target.startsWith('[]')) return `cannot restore slice from ${kind}`;
  if (target.startsWith('map[')) return `cannot restore map from ${kind}`;
  if (typeNames().some((name) => findType(name)?.goType === target)) return `cannot restore struct from: ${kind}`;
  const isNumber = ['int32', 'int64', 'float64'].includes(target);
  if ((kind === 'int64' && !isNumber && target !== 'bool') || (kind === 'float64' && isNumber))
    return `cannot convert ${kind} to ${target}`;
  return `unrecognized type: ${isNumber || target === 'bool' ? target : 'string'}`;
}
