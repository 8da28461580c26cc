// Type errors in the result of a strategic merge patch. Upstream converts that result instead of decoding JSON
// (apimachinery, runtime/converter.go), so its errors name Go types but no field.

import { findType, typeNames } from '../schema/schema.ts';

const typeErrorPattern = /^json: cannot unmarshal (?<given>\w+)(?: (?<literal>\S+))? into Go .* of type (?<target>.+)$/;

const goKinds: Record<string, string> = { object: 'map', array: 'slice', number: 'int64' };

/** Rewrites an encoding/json type error as the converter's. Other messages are unchanged. */
export function conversionError(message: string): string {
  const { given, literal, target } = typeErrorPattern.exec(message)?.groups ?? {};
  if (given === undefined || target === undefined) return message;
  const isFloat = given === 'number' && literal?.includes('.');
  const kind = isFloat ? 'float64' : (goKinds[given] ?? given);
  if (target.startsWith('[]')) return `cannot restore slice from ${kind}`;
  if (target.startsWith('map[')) return `cannot restore map from ${kind}`;
  if (typeNames().some((name) => findType(name)?.goType === target)) return `cannot restore struct from: ${kind}`;

  const wantsNumber = ['int32', 'int64', 'float64'].includes(target);
  const wantsString = !wantsNumber && target !== 'bool';
  const isBadConversion = (kind === 'int64' && wantsString) || (kind === 'float64' && wantsNumber);
  if (isBadConversion) return `cannot convert ${kind} to ${target}`;
  return wantsString ? 'unrecognized type: string' : `unrecognized type: ${target}`;
}
