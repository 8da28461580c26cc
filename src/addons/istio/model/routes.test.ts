import { expect, test } from 'vitest';
import type { HttpRoute } from '../api/index.ts';
import { validate } from '../validation/index.ts';
import { to, virtualService } from './testing/objects.ts';
import { api, translate } from './testing/translate.ts';

const route = [to('api')];
const routesOf = (...http: HttpRoute[]) => translate([virtualService('api', { hosts: ['api'], http })]).routesFor();
const named = (key: string, host: string, more: object = {}) =>
  virtualService(key, { hosts: [host], http: [{ name: key, route }], ...more });

test.each([
  ['the oldest', [named('old', 'api'), named('new', api)], 'old'],
  ['an exact host over a wildcard', [named('any', '*.local'), named('exact', 'api')], 'exact'],
  ['the longest wildcard', [named('short', '*.local'), named('long', '*.cluster.local')], 'long'],
  ['a private one', [named('public', 'api'), named('private', 'api', { exportTo: ['.'] })], 'private'],
  ['none with a short name in another namespace', [named('team/a', 'api')], 'default'],
  ['none that is not exported', [named('team/a', api, { exportTo: ['.'] })], 'default'],
  ['none for a gateway only', [named('a', 'api', { gateways: ['edge'] })], 'default'],
])('of several VirtualServices, a sidecar uses %s', (_, objects, name) => {
  expect(translate(objects).routesFor()).toMatchObject([{ name }]);
});

test('omits rules for other proxies and after a catch-all', () => {
  const others = [{ sourceLabels: { app: 'x' } }, { sourceNamespace: 'x' }, { port: 1 }, { gateways: ['edge'] }];
  expect(routesOf({ match: [...others, { sourceLabels: { app: 'client' } }], route }, { route })).toMatchObject([
    { source: { fieldPath: 'spec.http[0].match[4]' } },
  ]);
  expect(routesOf({ match: others, route })).toMatchObject([{ name: 'default' }]);
});

test.each<[HttpRoute, object]>([
  [{}, { retry: { retries: 2, on: ['connect-failure'] }, timeout: undefined }],
  [
    { retries: { attempts: 1, retryOn: '503, reset,cancelled', perTryTimeout: '0.5s' } },
    { retry: { on: [503, 'reset'] }, perTryTimeout: 500 },
  ],
  [
    { fault: { abort: { httpStatus: 500 }, delay: { fixedDelay: '1m', percent: 5 } } },
    { fault: { abort: { percent: 0 }, delay: { percent: 5, duration: 60_000 } } },
  ],
  [{ mirror: { host: 'api' } }, { mirrors: [{ percent: 100 }] }],
  [{ mirrors: [{ destination: { host: 'api' }, percentage: {} }] }, { mirrors: [{ percent: 0 }] }],
  [{ route: [to('api', 'v1', 3), to('api', 'v2')] }, { backends: [{ weight: 3 }] }],
  [
    { match: [{ headers: { '@request.auth.claims[a.b][c]': { exact: 'x' } } }] },
    { match: { headers: undefined, claims: [{ path: ['a.b', 'c'] }] } },
  ],
])('translates %j', (rule, expected) => {
  expect(routesOf({ route, ...rule })).toMatchObject([expected]);
});

test('a delegate narrows and inherits from its root', () => {
  const under = (prefix: string) => [{ uri: { prefix } }];
  const { routesFor, problems } = translate([
    virtualService('root', {
      hosts: ['api'],
      http: [
        { delegate: { name: 'absent' } },
        { match: under('/a'), timeout: '1s', delegate: { name: 'leaf', namespace: 'team' } },
      ],
    }),
    virtualService('team/leaf', {
      http: [
        { match: under('/a/b'), route },
        { match: under('/b'), route },
        { route, timeout: '2s' },
      ],
    }),
  ]);
  expect(routesFor()).toMatchObject([
    {
      match: { path: { value: '/a/b' } },
      timeout: 1000,
      backends: [{ cluster: 'outbound|80||api.team.svc.cluster.local' }],
    },
    { match: { path: { value: '/a' } }, timeout: 2000, source: { name: 'leaf', fieldPath: 'spec.http[2]' } },
  ]);
  expect(problems).toEqual([
    expect.stringContaining('default/absent does not exist'),
    expect.stringContaining('leaf: spec.http[1] is ignored'),
  ]);
});

test('ignores a VirtualService that expands to a million routes', () => {
  const { routesFor, problems } = translate([
    virtualService('root', { hosts: ['api'], http: Array(1000).fill({ delegate: { name: 'leaf' } }) }),
    virtualService('leaf', { http: Array(1000).fill({ match: [{ uri: { exact: '/a' } }], route }) }),
    named('next', 'api'),
  ]);
  expect(routesFor()).toMatchObject([{ name: 'next' }]);
  expect(problems).toEqual(['root: ignored: it expands to more than 2 MiB of proxy configuration']);
});

test("admission warns that Envoy's header variables are not expanded", () => {
  const http = [{ route, headers: { request: { set: { peer: '%DOWNSTREAM_REMOTE_ADDRESS%' } } } }];
  expect(validate(virtualService('api', { hosts: ['api'], http })).warnings).toEqual([
    expect.stringContaining('header peer'),
  ]);
});
