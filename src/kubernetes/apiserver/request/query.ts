// Values of query parameters as upstream reads them (apimachinery/pkg/runtime/conversion.go).

import { parseDuration } from '../../../base/lib/go-duration.ts';
import { newBadRequest } from '../../api/status.ts';
import { parseInt64 } from '../../api/util/int64.ts';

/** Any value but "0" and "false" is true, even an empty one. An absent parameter is false. */
export function isTrue(query: URLSearchParams, name: string): boolean {
  const value = query.get(name);
  return value !== null && value !== '0' && value.toLowerCase() !== 'false';
}

/** A 64-bit number in decimal, or undefined if it is absent. Throws BadRequest. */
export function integerOf(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const refuse = (why: string) => newBadRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: ${why}`);
  if (!/^[+-]?\d+$/.test(text)) throw refuse('invalid syntax');
  const value = parseInt64(text);
  if (value === undefined) throw refuse('value out of range');
  return Number(value);
}

const firstDurationTerm = /^[+-]?(?:\d+\.?\d*|\.\d+)(?<unit>[^\d.]*)/;

/** `timeout` in ms, or 0 if it is absent. Throws BadRequest if it is not a duration. */
export function timeoutOf(query: URLSearchParams): number {
  const text = query.get('timeout');
  if (!text) return 0;
  const timeout = parseDuration(text);
  if (timeout !== undefined) return timeout;
  const unit = firstDurationTerm.exec(text)?.groups?.['unit'];
  const shown = JSON.stringify(text);
  let why = `invalid duration ${shown}`;
  if (unit === '') why = `missing unit in duration ${shown}`;
  else if (unit !== undefined) why = `unknown unit ${JSON.stringify(unit)} in duration ${shown}`;
  throw newBadRequest(`invalid timeout specified in the request URL - time: ${why}`);
}
