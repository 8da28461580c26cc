// Reads Envoy's LocalRateLimit message from an EnvoyFilter patch. No schema covers a patch, so every field is checked.

import { isValidField } from '../../../base/lib/http/head.ts';
import { statusText } from '../../../base/lib/http/status-text.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { HeaderChanges, RateLimit, RouteSource } from '../../routing/model.ts';
import type { EnvoyConfigPatch } from '../api/index.ts';
import { milliseconds } from './snapshot.ts';

const tooManyRequests = 429;
const minFillIntervalMs = 50;

const camelCase = (name: string) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/** Reads a path such as "token_bucket.max_tokens". Protobuf's JSON form also allows names in camel case. */
export const protoField = (message: unknown, path: string): unknown =>
  path
    .split('.')
    .reduce((value, name) => (isObject(value) ? (value[name] ?? value[camelCase(name)]) : undefined), message);

/** The LocalRateLimit in an Any or a TypedStruct, or undefined for another type. */
function unpackLocalRateLimit(typed: unknown): unknown {
  const hasType = (field: string) =>
    String(protoField(typed, field)).endsWith('.http.local_ratelimit.v3.LocalRateLimit');
  if (hasType('type_url')) return protoField(typed, 'value') ?? {};
  return hasType('@type') ? typed : undefined;
}

/** The filter configurations in a patch, by filter name. */
function filterConfigs({ applyTo, patch: { operation = '', value } = {} }: EnvoyConfigPatch): [unknown, unknown][] {
  if (applyTo === 'HTTP_FILTER') {
    const addsFilter = /^(INSERT_|ADD)/.test(operation);
    return addsFilter ? [[protoField(value, 'name'), protoField(value, 'typed_config')]] : [];
  }
  const mergesIntoRoutes = (applyTo === 'HTTP_ROUTE' || applyTo === 'VIRTUAL_HOST') && operation === 'MERGE';
  const configs = protoField(value, 'typed_per_filter_config');
  return mergesIntoRoutes && isObject(configs) ? Object.entries(configs) : [];
}

export const localRateLimitsOf = (patch: EnvoyConfigPatch): { filterName: unknown; message: unknown }[] =>
  filterConfigs(patch)
    .map(([filterName, typed]) => ({ filterName, message: unpackLocalRateLimit(typed) }))
    .filter(({ message }) => message);

const implementedFields = [
  '@type',
  'stat_prefix',
  'status',
  'token_bucket',
  'filter_enabled',
  'filter_enforced',
  'response_headers_to_add',
  'enable_x_ratelimit_headers',
].map(camelCase);

export const ignoredFields = (message: unknown): string[] =>
  Object.entries(isObject(message) ? message : {}).flatMap(([name, value]) =>
    value && !implementedFields.includes(camelCase(name)) ? name : [],
  );

function integer(
  message: unknown,
  path: string,
  { minimum, byDefault }: { minimum: number; byDefault: number },
): number {
  const value = Number(protoField(message, path) ?? byDefault);
  if (!Number.isInteger(value) || value < minimum) throw new Error(`${path} must be an integer of at least ${minimum}`);
  return value;
}

/** As in Envoy, the default is 0, so a limit needs both `filter_enabled` and `filter_enforced`. */
function percent(message: unknown, field: string): number {
  const denominators = ['HUNDRED', 'TEN_THOUSAND', 'MILLION'];
  const exponent = denominators.indexOf(String(protoField(message, `${field}.default_value.denominator`) ?? 'HUNDRED'));
  if (exponent < 0) throw new Error(`${field}.default_value.denominator must be one of ${denominators.join(', ')}`);
  const numerator = integer(message, `${field}.default_value.numerator`, { minimum: 0, byDefault: 0 });
  // Each denominator is 100 times the previous one.
  return Math.min(100, numerator / 100 ** exponent);
}

function responseHeaders(message: unknown): HeaderChanges {
  const changes: Required<Omit<HeaderChanges, 'remove'>> = { set: [], add: [] };
  for (const option of [protoField(message, 'response_headers_to_add') ?? []].flat()) {
    const [name = '', value = ''] = ['key', 'value'].map((field) =>
      String(protoField(option, `header.${field}`) ?? ''),
    );
    if (!isValidField(name, value))
      throw new Error(`response_headers_to_add has an invalid header ${JSON.stringify(name)}`);
    const overwrite =
      protoField(option, 'append') === false || String(protoField(option, 'append_action')).startsWith('OVERWRITE');
    changes[overwrite ? 'set' : 'add'].push({ name, value });
  }
  return changes;
}

/** A number or a name such as "ServiceUnavailable". Envoy uses 429 in place of a status below 400. */
function statusOf(message: unknown): number {
  const code = protoField(message, 'status.code') ?? tooManyRequests;
  for (let status = 400; status < 600; status++)
    if (code === status || code === statusText(status).replaceAll(' ', '')) return status;
  return tooManyRequests;
}

/** Undefined without a token bucket. Throws an Error that names an invalid field. */
export function parseLocalRateLimit(message: unknown, source: RouteSource): RateLimit | undefined {
  if (!protoField(message, 'token_bucket')) return undefined;
  const fillInterval = milliseconds(String(protoField(message, 'token_bucket.fill_interval'))) ?? 0;
  if (fillInterval < minFillIntervalMs)
    throw new Error('token_bucket.fill_interval must be a duration of at least 0.05s');
  const statPrefix = protoField(message, 'stat_prefix');
  if (typeof statPrefix !== 'string' || !statPrefix) throw new Error('stat_prefix is required');
  return {
    source,
    statPrefix,
    maxTokens: integer(message, 'token_bucket.max_tokens', { minimum: 0, byDefault: 0 }),
    tokensPerFill: integer(message, 'token_bucket.tokens_per_fill', { minimum: 1, byDefault: 1 }),
    fillInterval,
    enabledPercent: percent(message, 'filter_enabled'),
    enforcedPercent: percent(message, 'filter_enforced'),
    status: statusOf(message),
    responseHeaders: responseHeaders(message),
    rateLimitHeaders: protoField(message, 'enable_x_ratelimit_headers') === 'DRAFT_VERSION_03',
  };
}
