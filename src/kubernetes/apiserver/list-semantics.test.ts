// resourceVersion semantics of lists and watches, and consistency between API servers that share an etcd.

import { beforeAll, describe, expect, test } from 'vitest';
import { createApiServer } from './index.ts';
import { type Answer, type Harness, startHarness } from './testing/harness.ts';

const path = '/api/v1/namespaces/default/configmaps';
const merge = { 'content-type': 'application/merge-patch+json' };
let api: Harness;
let before: string;
let now: string;

beforeAll(async () => {
  api = await startHarness();
  for (const name of ['a', 'b']) await api.call('POST', path, { metadata: { name } });
  before = (await api.call('GET', path)).body.metadata.resourceVersion;
  await api.call('PATCH', `${path}/a`, { data: { k: 'v' } }, merge);
  await api.call('POST', path, { metadata: { name: 'c' } });
  now = (await api.call('GET', path)).body.metadata.resourceVersion;
});

const names = ({ body }: Answer) =>
  body.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name).join('');

describe('a list', () => {
  test.each([
    ['', 'abc', undefined],
    ['?resourceVersion=', 'abc', undefined],
    ['?resourceVersion=0', 'abc', undefined],
    ['?resourceVersion=BEFORE', 'abc', undefined],
    ['?resourceVersion=BEFORE&resourceVersionMatch=NotOlderThan', 'abc', undefined],
    ['?resourceVersion=BEFORE&resourceVersionMatch=Exact', 'ab', 'BEFORE'],
    ['?resourceVersion=NOW&resourceVersionMatch=Exact', 'abc', 'NOW'],
    ['?resourceVersion=BEFORE&limit=5', 'ab', 'BEFORE'],
    ['?resourceVersion=0&limit=5', 'abc', undefined],
  ])('returns the right revision for "%s"', async (query, expected, at) => {
    const fill = (text: string) => text.replace('BEFORE', before).replace('NOW', now);
    const response = await api.call('GET', path + fill(query));
    expect([response.code, names(response)]).toEqual([200, expected]);
    const { resourceVersion } = response.body.metadata;
    if (at) expect(resourceVersion).toBe(fill(at));
    else expect(Number(resourceVersion)).toBeGreaterThanOrEqual(Number(now));
  });

  test('at a future revision waits, then times out', async () => {
    const future = String(Number(now) + 1000);
    const { code, body } = await api.simulation.finish(api.call('GET', `${path}?resourceVersion=${future}`));
    expect([code, body.reason, body.message]).toEqual([
      504,
      'Timeout',
      expect.stringMatching(new RegExp(`^Timeout: Too large resource version: ${future}, current: \\d+$`)),
    ]);
    expect(body.details).toMatchObject({ causes: [{ reason: 'ResourceVersionTooLarge' }], retryAfterSeconds: 1 });
  });

  test.each([
    ['?resourceVersionMatch=Exact', 'resourceVersionMatch is forbidden unless resourceVersion is provided'],
    [
      '?resourceVersion=0&resourceVersionMatch=Exact',
      'resourceVersionMatch "exact" is forbidden for resourceVersion "0"',
    ],
    [
      '?resourceVersion=5&resourceVersionMatch=Near',
      'Unsupported value: "Near": supported values: "Exact", "NotOlderThan", ""',
    ],
    ['?sendInitialEvents=true', 'sendInitialEvents is forbidden for list'],
  ])('with %s is rejected', async (query, why) => {
    const { code, body } = await api.call('GET', path + query);
    expect([code, body.reason, body.message]).toEqual([422, 'Invalid', expect.stringContaining(why)]);
  });
});

/** Collects the events of a watch until it times out. */
async function watched(query: string, during: () => Promise<unknown> = async () => {}) {
  const response = await api.raw('GET', `${path}?watch=1&${query}`);
  const text = response.text();
  await during();
  await api.simulation.run(70_000);
  return (await text)
    .trim()
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}
const summarize = (events: { type: string; object: { metadata: { name?: string } } }[]) =>
  events.map(({ type, object }) => (object.metadata.name ? `${type} ${object.metadata.name}` : type));

describe('a watch', () => {
  test('starts with the current state, or after the given resourceVersion', async () => {
    expect(summarize(await watched('timeoutSeconds=1'))).toEqual(['ADDED a', 'ADDED b', 'ADDED c']);
    expect(summarize(await watched('timeoutSeconds=1&resourceVersion=0'))).toEqual(['ADDED a', 'ADDED b', 'ADDED c']);
    expect(summarize(await watched(`timeoutSeconds=1&resourceVersion=${before}`))).toEqual(['MODIFIED a', 'ADDED c']);
    expect(summarize(await watched(`timeoutSeconds=1&resourceVersion=${now}`))).toEqual([]);
  });

  test('with allowWatchBookmarks gets a bookmark every minute and on timeout', async () => {
    const events = await watched(`resourceVersion=${now}&allowWatchBookmarks=true&timeoutSeconds=65`, () =>
      api.call('PATCH', '/api/v1/namespaces/default', { metadata: { labels: { a: 'b' } } }, merge),
    );
    expect(summarize(events)).toEqual(['BOOKMARK', 'BOOKMARK']);
    for (const { object } of events) {
      expect(object).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1' });
      // The bookmark advances past changes to other resources.
      expect(Number(object.metadata.resourceVersion)).toBeGreaterThan(Number(now));
    }
  });

  test.each([['sendInitialEvents=true&resourceVersionMatch=NotOlderThan'], [''], ['resourceVersion=0']])(
    'with initial events (%s) marks their end with a bookmark',
    async (query) => {
      const events = await watched(`${query}&allowWatchBookmarks=true&timeoutSeconds=1`);
      expect(summarize(events).slice(0, 4)).toEqual(['ADDED a', 'ADDED b', 'ADDED c', 'BOOKMARK']);
      const { creationTimestamp, annotations } = events[3].object.metadata;
      expect([creationTimestamp, annotations]).toEqual([undefined, { 'k8s.io/initial-events-end': 'true' }]);
    },
  );

  test.each([
    ['sendInitialEvents=true', 'sendInitialEvents requires setting resourceVersionMatch to NotOlderThan'],
    [
      'resourceVersion=1&resourceVersionMatch=Exact',
      'resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided',
    ],
    [
      'continue=abc&resourceVersionMatch=NotOlderThan&sendInitialEvents=true',
      'resourceVersionMatch is forbidden when continue is provided',
    ],
  ])('with %s is rejected', async (query, why) => {
    const { code, body } = await api.call('GET', `${path}?watch=1&${query}`);
    expect([code, body.reason, body.message]).toEqual([422, 'Invalid', expect.stringContaining(why)]);
  });

  test('is also served at the deprecated /watch/ path', async () => {
    const response = await api.raw('GET', '/api/v1/watch/namespaces/default/configmaps/b?timeoutSeconds=1');
    const text = response.text();
    await api.simulation.run(2000);
    expect(summarize([JSON.parse((await text).trim())])).toEqual(['ADDED b']);
  });
});

test('a watch of one object rejects a field selector that does not select its name', async () => {
  const watch = '/api/v1/watch/namespaces/default/configmaps/b?fieldSelector=';
  for (const selector of ['metadata.name%3Da', 'metadata.namespace%3Ddefault'])
    expect((await api.call('GET', watch + selector)).body).toMatchObject({
      code: 400,
      message: "fieldSelector metadata.name doesn't match requested name",
    });
});

describe('an invalid resourceVersion', () => {
  const wrong = (text: string, why = 'invalid syntax') =>
    `resourceVersion: Invalid value: "${text}": strconv.ParseUint: parsing "${text}": ${why}`;
  test.each([
    [`${path}?resourceVersion=abc`, `invalid resource version: ${wrong('abc')}`],
    [`${path}?resourceVersion=-3&resourceVersionMatch=Exact`, `invalid resource version: ${wrong('-3')}`],
    [
      `${path}?resourceVersion=18446744073709551616`,
      `invalid resource version: ${wrong('18446744073709551616', 'value out of range')}`,
    ],
    [`${path}?watch=1&resourceVersion=1.5`, wrong('1.5')],
    [`${path}/b?resourceVersion=now`, wrong('now')],
  ])('in %s is rejected', async (url, why) => {
    const { code, body } = await api.call('GET', url);
    expect([code, body.reason, body.message]).toEqual([400, 'BadRequest', why]);
  });

  test('a get returns data no older than its resourceVersion, and times out on a future one', async () => {
    const { body } = await api.call('GET', `${path}/b`);
    const { resourceVersion } = body.metadata;
    expect((await api.call('GET', `${path}/b?resourceVersion=0`)).body).toEqual(body);
    expect((await api.call('GET', `${path}/b?resourceVersion=${resourceVersion}`)).body).toEqual(body);
    const later = api.call('GET', `${path}/b?resourceVersion=${Number(resourceVersion) + 1000}`);
    await api.simulation.run(4000);
    expect(await later).toMatchObject({ code: 504, body: { reason: 'Timeout' } });
  });
});

test('a write through one API server is immediately visible through another', async () => {
  const env = api.simulation.env('kube-apiserver-2');
  const tokens = [
    { token: 'admin-token', user: 'kubernetes-admin', groups: ['system:masters'] },
    { token: 'ann', user: 'ann', groups: [] },
  ];
  const starting = createApiServer(env, { host: 'kube-apiserver-2:6443', etcd: api.etcd.client, tokens });
  const second = await api.simulation.finish(starting);
  const send = async (method: string, where: string, body?: object, token = 'admin-token') => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const request = new Request(`http://kube-apiserver:6443${where}`, {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    });
    const response = await second.handle(request);
    return { code: response.status, body: await response.json() };
  };
  for (let i = 0; i < 20; i++) {
    await api.call('POST', path, { metadata: { name: `first-${i}` } });
    expect((await send('GET', `${path}/first-${i}`)).code).toBe(200);
    await send('POST', path, { metadata: { name: `second-${i}` } });
    const list = await api.call('GET', `${path}?fieldSelector=metadata.name=second-${i}`);
    expect(list.body.items.length).toBe(1);
    await send('DELETE', `${path}/second-${i}`);
    expect((await api.call('GET', `${path}/second-${i}`)).code).toBe(404);
  }
  // Of two updates from the same resourceVersion, one conflicts, even on different servers.
  const [read, readToo] = [
    (await api.call('GET', `${path}/first-0`)).body,
    (await send('GET', `${path}/first-0`)).body,
  ];
  expect(read).toEqual(readToo);
  const codes = await Promise.all([
    api.call('PUT', `${path}/first-0`, { ...read, data: { by: 'first' } }),
    send('PUT', `${path}/first-0`, { ...read, data: { by: 'second' } }),
  ]);
  expect(codes.map(({ code }) => code).sort()).toEqual([200, 409]);
  await second.stop();
});
