import { expect, test } from 'vitest';
import type { Ingress } from '../../../kubernetes/api/generated/types.ts';
import { describeCause } from '../../causes/render.ts';
import { type Fixture, fakeCluster, object, pod, service } from '../../testing/fake-cluster.ts';
import { diagnoses } from './index.ts';

const backend = { service: { name: 'api', port: { number: 80 } } };
const rule = (host: string, path: string) => ({ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } });
const served = { loadBalancer: { ingress: [{ ip: '172.18.0.2' }] } };
const labels = { 'app.kubernetes.io/component': 'controller' };

/** An access line. The backend responds unless `by` says otherwise. */
function line(path: string, status: number, by: 'backend' | 'nginx' | 'no rule' = 'backend', host = 'shop.test') {
  const [upstream, headerTime] = by === 'backend' ? ['10.244.1.2:80', '0.001'] : ['-', '-'];
  const route = by === 'no rule' ? '' : 'shop/site/api';
  const location = status === 301 ? '/api' : '-';
  return `10.244.0.1 "GET ${path} HTTP/1.1" ${status} ${host} ${upstream} [${route}] 119.000 0.002 http://${host} "${path}" "${headerTime}" "${location}" "-"`;
}
const tooLarge = `2026/01/01 00:01:59 [error] 4#4: *9 client intended to send too large body: 2500000 bytes, client: 10.244.0.1, request: "GET /api HTTP/1.1"`;

async function evidence(log: string[], rewrite?: string, edited?: string, others: Fixture[] = []): Promise<string> {
  const annotations = rewrite ? { 'nginx.ingress.kubernetes.io/rewrite-target': rewrite } : {};
  const site = object(
    'Ingress',
    'site',
    { spec: { rules: [rule('shop.test', '/api'), rule('root.test', '/')] }, status: served },
    { annotations, managedFields: edited ? [{ time: edited }] : [] },
  );
  const reader = fakeCluster([
    site,
    ...others,
    pod('nginx', { metadata: { namespace: 'ingress-nginx', labels }, log: log.join('\n') }),
  ]);
  const { failures } = await diagnoses.evidence!(reader, { kind: 'Ingress', object: site as Ingress, pods: [] });
  const lines = failures.map(({ count, text, cause }) => {
    const words = cause && describeCause(cause);
    return [count, text, words?.text, words?.fix?.command].join(' ');
  });
  return lines.join('\n');
}

test.each<[string, string[], RegExp, string?]>([
  ['404 from the backend', [line('/api', 404), line('/api', 404)], /^2 .*forwards the path unchanged/],
  ['404 under the path /', [line('/a', 404, 'backend', 'root.test')], /got 404 from the endpoint \S+ *$/],
  ['one request that why repeated', [line('/api', 404), line('/api', 404).replace(/"-"$/, '"why-1-0"')], /^1 /],
  [
    'another host',
    [line('/api', 404, 'no rule', '172.18.0.2')],
    /No route on that port has the host `172.18.0.2`.*`shop.test`/,
  ],
  ['another path', [line('/a', 404, 'no rule')], /matches `\/a`\. The rules match the prefix `\/api`/],
  ['rewrite-target without a capture', [line('/api/a.css', 200)], /replaces the whole path/, '/'],
  ['a large body', [tooLarge, line('/api', 413, 'no rule')], /limit of 1m.*proxy-body-size=4m/],
  ['a failure before an unrelated reload', [line('/api', 413, 'no rule'), 'I: configuration changed'], /limit of 1m/],
  ['a redirect loop', [line('/api', 301)], /redirect loop, sent by the application/],
  ['intermittent errors', [500, 200, 500, 200].map((status) => line('/api', status)), /^2 .*got 500/],
])('reports %s', async (_, log, expected, rewrite) => {
  expect(await evidence(log, rewrite)).toMatch(expected);
});

test.each([
  ['a large body for another host', [line('/api', 413, 'no rule', 'other.test')]],
  ['an occasional 404', [line('/api', 200), line('/api/a', 404)]],
  ['a failure followed by a success', [line('/api', 502, 'nginx'), line('/api', 200)]],
  ['a failure before a change', [line('/api', 503, 'nginx'), 'I: configuration changed: 1 Ingresses']],
  ['a wrong host followed by the right one', [line('/api', 404, 'no rule', 'a.test'), line('/api', 200)]],
])('raises no alarm for %s', async (_, log) => {
  expect(await evidence(log)).toBe('');
});

test('raises no alarm for a failure before the Ingress was edited', async () => {
  const log = [line('/api', 413, 'no rule'), 'I: configuration changed'];
  expect(await evidence(log, undefined, '1970-01-01T00:01:59Z')).toBe('');
});

test('a 503 is traced to a port that the Service lacks', async () => {
  const api = service('api', { ports: [{ port: 8080 }] });
  expect(await evidence([line('/api', 503, 'nginx')], undefined, undefined, api)).toMatch(
    /has no TCP port 80; it has TCP 8080/,
  );
});

const stripped = (to: string) => line('/api/', 301).replace('"/api/" "0.001" "/api"', `"/" "0.001" "${to}"`);

test('a redirect that loses the stripped prefix is the cause of the 404 at its target', async () => {
  const missing = line('/login', 404, 'no rule');
  expect(await evidence([stripped('/login'), missing], '/$2')).toMatch(
    /got 404.*strips the prefix `\/api`, and the application redirects to `\/login` without it/,
  );
  expect(await evidence([stripped('/login'), line('/login', 200)], '/$2')).toBe('');
  expect(await evidence([stripped('/api/login'), line('/api/login', 404)], '/$2')).not.toContain('strips');
  expect(await evidence([stripped('/login'), missing, stripped('/api/login')], '/$2')).not.toContain('strips');
});

test.each([
  ['401@2 200@3 401@2 200@3 401@2', true],
  ['401@2 200@3 401@2 200@3', false],
  ['401@2 200@3 401@2 200@2 401@2', false],
  ['401@2 401@2 401@2 200@3 200@3', false],
])('statuses at endpoints %s show that replicas differ: %s', async (responses, differ) => {
  const log = responses.split(' ').map((each, i) => {
    const [status, host] = each.split('@');
    return line('/api', Number(status)).replace('1.2:80', `1.${host}:80`).replace('119.000', `119.${i}00`);
  });
  expect(await evidence(log)).toMatch(
    differ ? /all 3 times at 10.244.1.2:80, and succeeded all 2 times at 10.244.1.3:80/ : /^$/,
  );
});

const at = (seconds: number) => new Date(seconds * 1000).toISOString();
const terminating = (since: number) =>
  object(
    'Pod',
    'old',
    { spec: { containers: [] }, status: { podIP: '10.244.1.2' } },
    { deletionTimestamp: at(since + 30), deletionGracePeriodSeconds: 30 },
  );

test.each([
  ['is terminating', terminating(118), true],
  ['was deleted later', terminating(125), false],
])('a 502 from a pod that %s', async (_, fixture, isRollout) => {
  const reset = line('/api', 502).replace('"0.001"', '"-"');
  const others = [fixture, ...service('api'), pod('api')];
  expect((await evidence([reset], undefined, undefined, others)).includes('as in a rollout')).toBe(isRollout);
});

async function causeAt(log: string, fields: object = {}, annotations = {}) {
  const spec = { rules: [rule('shop.test', '/api')] };
  const site = object('Ingress', 'site', { spec, status: served, ...fields }, { annotations });
  const reader = fakeCluster([site, pod('nginx', { metadata: { namespace: 'ingress-nginx', labels }, log })]);
  const [request] = await diagnoses.requests!(reader, { since: 0 });
  return request?.cause && describeCause(request.cause);
}

test("a request's cause has the controller's record as evidence, without the query", async () => {
  expect(await causeAt(line('/api?token=abc', 404))).toMatchObject({
    basis: 'observed',
    relevance: 'onPath',
    evidence: [{ text: 'GET http://shop.test/api, status 404, upstream 10.244.1.2:80' }],
  });
});

test.each([
  ['/api/typo', '/api/typo', 'inferred'],
  ['/api/typo', '/typo', 'inferred'],
  ['/api/', '/', 'observed'],
  ['/api/users', '//users', 'observed'],
])("the route's part in a 404 for %s, sent as %s, is %s", async (path, sent, basis) => {
  const cause = await causeAt(line(path, 404).replace(`"${path}"`, `"${sent}"`));
  expect(cause?.basis).toBe(basis);
});

test('a rewrite-target without a capture does not outrank the reason for a 401', async () => {
  const cause = await causeAt(line('/api/a', 401), {}, { 'nginx.ingress.kubernetes.io/rewrite-target': '/' });
  expect(cause).toMatchObject({ text: expect.stringContaining('replaces the whole path'), relevance: 'onPath' });
});

test('the paths of an Ingress that no controller serves are not blamed', async () => {
  const cause = await causeAt(line('/api', 404, 'no rule'), { status: {} });
  expect(cause?.text).toBe('The Ingress `site` has a rule for that URL, but no controller serves it.');
});

test('an Exact path that the request only begins with is named as exact', async () => {
  const spec = { rules: [{ host: 'shop.test', http: { paths: [{ path: '/api', pathType: 'Exact', backend }] } }] };
  expect((await causeAt(line('/api/a', 404, 'no rule'), { spec }))?.text).toContain('The rules match exactly `/api`');
});

test.each([
  [401, 'auth-type', 'basic'],
  [403, 'whitelist-source-range', '10.0.0.0/8'],
])('the status %i of nginx is traced to %s', async (status, name, value) => {
  const cause = await causeAt(line('/api', status, 'nginx'), {}, { [`nginx.ingress.kubernetes.io/${name}`]: value });
  expect(cause?.text).toBe(`The controller refused the request. The Ingress limits access with \`${name}\`.`);
});

test("a redirect's query, which may contain credentials, is left out", async () => {
  const text = await evidence([line('/api?k=hunter2', 301).replace('"/api" "-"', '"/api?k=hunter2" "-"')]);
  expect(text).toContain('a redirect to `/api`');
  expect(text).not.toContain('hunter2');
});
