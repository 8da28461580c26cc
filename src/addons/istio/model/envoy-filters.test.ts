import { expect, test } from 'vitest';
import type { EnvoyConfigPatch } from '../api/index.ts';
import { validate } from '../validation/index.ts';
import { envoyFilter } from './testing/objects.ts';
import { translate } from './testing/translate.ts';

const type = 'type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit';
const limit = {
  statPrefix: 'quota',
  status: { code: 'ServiceUnavailable' },
  token_bucket: { maxTokens: '3', fill_interval: '2s' },
  filter_enabled: { default_value: { numerator: 5000, denominator: 'TEN_THOUSAND' } },
};
const insert = (value: object): EnvoyConfigPatch => ({
  applyTo: 'HTTP_FILTER',
  match: { context: 'SIDECAR_INBOUND' },
  patch: { operation: 'INSERT_BEFORE', value: { name: 'quota', typed_config: { type_url: type, value } } },
});
const onRoute = (name: string): EnvoyConfigPatch => ({
  applyTo: 'HTTP_ROUTE',
  match: { routeConfiguration: { vhost: { name } } },
  patch: { operation: 'MERGE', value: { typed_per_filter_config: { quota: { '@type': type, ...limit } } } },
});
const filter = (...configPatches: EnvoyConfigPatch[]) =>
  envoyFilter('istio-system/quota', { workloadSelector: { labels: { version: 'v1' } }, configPatches });

test('limits the selected workload and direction', () => {
  const limitOf = (pod: string, listener: string) =>
    translate([filter(insert(limit))], `default/${pod}`).chains(listener)![0]!.http!.rateLimit;
  expect(limitOf('api-v1', 'virtualInbound_8080')).toMatchObject({
    maxTokens: 3,
    tokensPerFill: 1,
    fillInterval: 2000,
    enabledPercent: 50,
    enforcedPercent: 0,
    status: 503,
  });
  expect(limitOf('api-v1', '0.0.0.0_80')).toBeUndefined();
  expect(limitOf('api-v2', 'virtualInbound_8080')).toBeUndefined();
});

test("a route's limit needs the filter, and names the Service's port", () => {
  const limitOf = (...patches: EnvoyConfigPatch[]) =>
    translate([filter(...patches)], 'default/api-v1').routesFor('api', 'inbound|8080||')[0]!.rateLimit;
  expect(limitOf(insert({}), onRoute('inbound|http|80'))?.source.fieldPath).toBe('spec.configPatches[1]');
  expect(limitOf(insert({}), onRoute('inbound|http|8080'))).toBeUndefined();
  expect(limitOf(onRoute('inbound|http|80'))).toBeUndefined();
});

test('admission rejects an invalid limit and warns about what has no effect', () => {
  expect(validate(filter(insert(limit)))).toEqual({ errors: [], warnings: [] });
  expect(
    validate(filter({ applyTo: 'CLUSTER' }, insert({ ...limit, descriptors: [{}] }), insert({ token_bucket: 1 }))),
  ).toEqual({
    errors: [expect.stringContaining('[2]: token_bucket.fill_interval must be')],
    warnings: [expect.stringContaining('only patches that'), expect.stringContaining('[1]: descriptors')],
  });
});
