import { expect, test } from 'vitest';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { conclude } from '../causes/render.ts';
import { type Fixture, fakeCluster, type PodOptions, pod, service, tcp } from '../testing/fake-cluster.ts';
import { traceback } from '../testing/traceback.ts';
import { explainRequest } from './explain-request.ts';
import type { Exchange } from './model.ts';

const sent = 119_000;
const stamped = (time: number, ...lines: string[]) =>
  lines.map((line) => `${new Date(time).toISOString()} ${line}`).join('\n');
const during = (...lines: string[]) => stamped(sent + 10, ...lines);
const web = (name: string, options: PodOptions = {}) =>
  pod(name, { metadata: { labels: { app: 'web' } }, listeners: [tcp(80)], ...options });

/** From the terminal, through a port-forward. */
const toPod: Exchange = {
  method: 'GET',
  url: 'http://localhost/',
  authority: 'localhost',
  target: tcp(80, 'localhost'),
  peer: { kind: 'Pod', namespace: 'shop', name: 'a' },
  time: sent,
  response: { status: 500 },
  steps: [],
  notes: [],
};

function addContainer({ spec, status }: Pod, name: string): void {
  spec.containers.push({ name, image: name });
  status?.containerStatuses?.push({ ...status.containerStatuses[0]!, name });
}

async function explainResponse(response: NonNullable<Exchange['response']>, ...fixtures: Fixture[]) {
  const client = pod('client') as Pod;
  const reader = fakeCluster([client, ...service('web'), ...fixtures]);
  const request = { method: 'GET', url: 'http://web/cart', authority: 'web', target: tcp(80, 'web') };
  const exchange = { ...request, time: sent, duration: 50, response, steps: [], notes: [] };
  const why = conclude(await explainRequest(reader, [exchange], client, 'shop'));
  const logs = (why.observations ?? []).filter((each) => each.type === 'log');
  const lineCounts = Object.fromEntries(logs.map((log) => [`${log.object.name}/${log.container}`, log.lines.length]));
  return { ...why, lineCounts };
}

test('without a cause, it shows the response, that nothing was logged, and what it ruled out', async () => {
  const why = await explainResponse({ status: 404, body: '<title>404 Not Found</title><h1>No\n cart</h1>' }, web('a'));
  expect(why.sentence).toBe('The server in the pod a responded to `/cart` with 404. The cause is not known.');
  expect(why.fix).toBeUndefined();
  expect(why.observations).toMatchObject([
    { type: 'record', text: 'GET http://web/cart got 404 Not Found: No cart' },
    { type: 'log', duringRequest: true, lines: [] },
  ]);
  expect(why.ruledOut?.join(' ')).toMatch(/endpoint.*No NetworkPolicy/);
  expect(why.path?.map(({ name }) => name)).toEqual(['client', 'web', 'a']);
});

test('it quotes the error of the replica that logged, and shows the variable that the error names', async () => {
  const container = { env: [{ name: 'REGION', value: 'mars-1' }] };
  const why = await explainResponse({ status: 500 }, web('a'), web('b', { container, log: during('error: mars-1?') }));
  expect(why.sentence).toContain('During the request, the pod b logged `error: mars-1?`. The cause is not known.');
  expect(why.lineCounts).toEqual({ 'b/main': 1 });
  expect(why.observations).toContainEqual(expect.objectContaining({ type: 'field', value: 'mars-1' }));
});

test('it shows the log of the database that the server connected to', async () => {
  const connections = [{ ...tcp(5432, '10.96.0.9'), ageMs: 90_000 }];
  const log = during('ERROR: relation "carts" does not exist');
  const db = [...service('db', { clusterIP: '10.96.0.9' }), pod('db', { container: { image: 'postgres' }, log })];
  const why = await explainResponse({ status: 500 }, web('a', { connections }), ...db);
  expect(why.lineCounts).toEqual({ 'a/main': 0, 'db/main': 1 });
  expect(why.sentence).toContain('the pod db logged `ERROR: relation "carts" does not exist`');
});

test('it shows every container of a pod that the server connected to', async () => {
  const connections = [{ ...tcp(5432, '10.96.0.9'), ageMs: 90_000 }];
  const db = pod('db', { log: during('ERROR: too many clients') }) as Pod;
  addContainer(db, 'pooler');
  const dbService = service('db', { clusterIP: '10.96.0.9' });
  const why = await explainResponse({ status: 500 }, web('a', { connections }), ...dbService, db);
  expect(why.lineCounts).toEqual({ 'a/main': 0, 'db/main': 1, 'db/pooler': 1 });
});

const refused = 'Error: connect ECONNREFUSED 127.0.0.1:6379';

test.each([
  ['during a 500', 500, during(refused), 'observed'],
  ['during a 404', 404, during(refused), 'inferred'],
  ['1 s before a 500', 500, stamped(sent - 1000, refused, '"GET /cart HTTP/1.1" 500 0'), undefined],
])('a connection error that was logged %s', async (_, status, log, basis) => {
  const { findings } = await explainResponse({ status }, web('a', { log }));
  expect(findings.find(({ text }) => text.includes('is the pod itself'))?.basis).toBe(basis);
});

test('the log does not reach the headline if the command also sent other requests', async () => {
  const reader = fakeCluster([web('a', { log: during(refused) })]);
  const exchange = { ...toPod, hasOtherRequests: true };
  const why = conclude(await explainRequest(reader, [exchange], undefined, 'shop'));
  expect(why.sentence).toBe('The server in the pod a responded to `/` with 500. The cause is not known.');
  expect(why.findings).toMatchObject([{ basis: 'inferred', text: expect.stringContaining(refused) }]);
});

test("an error in the response's body is followed too", async () => {
  const { cause } = await explainResponse({ status: 500, body: refused }, web('a'));
  expect(cause?.text).toContain('is the pod itself');
  expect(cause?.evidence.map(({ type }) => type)).not.toContain('log');
});

test("a sidecar's log is shown, but its error is not the cause", async () => {
  const server = web('a', { log: during(refused) }) as Pod;
  addContainer(server, 'shipper');
  const reader = fakeCluster([server]);
  const readProxied = async (path: string) => (path.includes('=shipper') ? during(refused) : '');
  const why = conclude(await explainRequest({ ...reader, readProxied }, [toPod], undefined, 'shop'));
  expect(why.cause).toBeUndefined();
  expect(why.sentence).toContain('the container `shipper` of a logged');
});

const raised = /logged `ZeroDivisionError: division by zero`\. The exception comes from line 5 of \/app\/app\.py\.$/;

test("the server's own exception is the cause of an unanswered request, without a guess about TLS", async () => {
  const { response, ...request } = toPod;
  const exchange: Exchange = { ...request, failure: { layer: 'response', message: 'Empty reply from server' } };
  const reader = fakeCluster([web('a', { log: during(...traceback) })]);
  const why = conclude(await explainRequest(reader, [exchange], undefined, 'shop'));
  expect(why.sentence).toMatch(raised);
  expect(why.findings).toMatchObject([{ basis: 'observed' }]);
  expect(why.fix?.text).toContain('line 5 of /app/app.py');
});

test('an exception is the cause of a 500, but not of a 404', async () => {
  const server = web('a', { log: during(...traceback) });
  expect((await explainResponse({ status: 500 }, server)).sentence).toMatch(raised);
  expect((await explainResponse({ status: 404 }, server)).cause).toBeUndefined();
});

test.each([
  ['nginx', [refused], true],
  ['shop', [refused], false],
  ['shop', [refused, '"GET /cart HTTP/1.1" 500 -'], true],
  ['nginx', [refused, '"GET /other HTTP/1.1" 200 -'], false],
])('the error of the API behind the image %s, with the log %j', async (image, lines, isCause) => {
  const connections = [{ ...tcp(80, '10.96.0.9'), ageMs: 1000 }];
  const api = [...service('api', { clusterIP: '10.96.0.9' }), pod('api', { log: during(...lines) })];
  const why = await explainResponse({ status: 500 }, web('a', { connections, container: { image } }), ...api);
  expect(why.sentence).toMatch(isCause ? /the pod api logged .*is the pod itself/ : /The cause is not known\.$/);
});
