import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { slowStart } from '../../../kubernetes/api/testing/slow-start.ts';
import { conclude } from '../../causes/render.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { createClusterReader } from '../../create-reader.ts';
import { explainRequest } from '../../request/explain-request.ts';
import type { Exchange } from '../../request/model.ts';
import { reasonNotToRepeat } from '../../request/repetition.ts';
import {
  diagnose,
  event,
  type Fixture,
  fakeCluster,
  object,
  type PodOptions,
  pod,
  running,
  service,
  tcp,
} from '../../testing/fake-cluster.ts';
import { explain } from '../diagnose.ts';

/** A pod that has been starting slowly since time 0. The cluster's time is 120 s. */
function slow(name: string, options: PodOptions, ended?: number): Fixture {
  const fixture = pod(name, options);
  const { status = {} } = fixture as Pod;
  status.conditions = [...(status.conditions ?? []), slowStart(0, ended)];
  return fixture;
}

const probed = { container: { readinessProbe: { httpGet: { port: 80 } } }, state: running, listeners: [] };
const refused = event(
  'api',
  'Unhealthy',
  'Readiness probe failed: dial tcp 10.244.1.5:80: connect: connection refused',
);
const throttled = {
  container: { resources: { limits: { cpu: '250m' } } },
  listeners: [],
  containers: [{ name: 'main', argv: [], imageArgv: [], uid: 0, cpuPeriods: { total: 400, throttled: 399 } }],
};
const replicaSet = object('ReplicaSet', 'api', { spec: { replicas: 1 } });
const metadata = { ownerReferences: [{ uid: 'api', controller: true }] };

test.each<[string, Fixture[]]>([
  ['a pod that is not ready', [slow('api', probed), refused]],
  ['a pod without probes', [slow('api', throttled)]],
  ['its Service', [...service('api'), slow('api', throttled)]],
  ['its ReplicaSet', [replicaSet, slow('api-1', { ...throttled, metadata })]],
])('%s waits for a slow start', async (_, fixtures) => {
  const text = await diagnose(fixtures);
  expect(text).toMatch(/^waiting: .*starting slowly because its node is emulated/);
  expect(text).not.toMatch(/Raise|startupProbe|may still be/);
});

test('a slow start hides neither success nor a wrong port', async () => {
  const api = slow('api', { listeners: [tcp(8080)] });
  expect(await diagnose([api])).toMatch(/^ok:/);
  expect(await diagnose([...service('api'), api])).toMatch(/^stuck: .*listens on TCP 8080/);
});

test('a slow start does not hide that the previous one ran out of memory', async () => {
  const api = slow('api', { container: { resources: { limits: { memory: '32Mi' } } }, listeners: [] });
  const terminated = { exitCode: 137, reason: 'OOMKilled', finishedAt: new Date(100_000).toISOString() };
  Object.assign((api as Pod).status?.containerStatuses?.[0] ?? {}, { restartCount: 3, lastState: { terminated } });
  const text = await diagnose([api]);
  expect(text).toContain('32Mi');
  expect(text).not.toContain('needs no change');
});

test('the time allowed for opening a port begins after a slow start', async () => {
  expect(await diagnose([slow('api', probed, 110_000), refused])).toMatch(/^waiting:/);
  expect(await diagnose([slow('api', probed, 10_000), refused])).toMatch(/^stuck: (?!.*emulat)/);
});

test('an exceeded allowance suggests an endless loop', async () => {
  const exceeded = event('api', 'EmulationAllowanceExceeded', '');
  expect(await diagnose([pod('api', probed), refused, exceeded])).toMatch(/^stuck: .*endless loop.*drydock up/);
  const uninspected = await diagnose([pod('api', { ...probed, listeners: undefined }), refused, exceeded]);
  expect(uninspected).toContain('was refused. It kept computing');
  const notFound = event('api', 'Unhealthy', 'Readiness probe failed: HTTP probe failed with statuscode: 404');
  expect(await diagnose([pod('api', probed), notFound, exceeded])).not.toContain('endless loop');
});

const exited = (exitCode: number, log = ''): PodOptions => ({
  state: { terminated: { exitCode, reason: 'Error', finishedAt: new Date(100_000).toISOString() } },
  connections: [{ ...tcp(80, '10.96.0.7'), ageMs: 25_000 }],
  log,
});
const api = (ended: number) => [...service('api'), slow('api', { listeners: [tcp(80)] }, ended)];

test.each([
  [28, ''],
  [1, 'requests.exceptions.ReadTimeout: Read timed out. (read timeout=5)'],
])('a client that gave up (%i, %s) names the slow start of its server', async (exitCode, log) => {
  const client = pod('client', exited(exitCode, log));
  expect(await diagnose([client, ...api(105_000)])).toContain('The pod api was starting slowly');
  expect(await diagnose([client, ...api(10_000)])).not.toContain('emulat');
});

test("an init container waits for its server's slow start", async () => {
  const client = pod('client', {
    spec: { initContainers: [{ name: 'wait' }] },
    connections: [{ ...tcp(80, '10.96.0.7'), ageMs: 1000 }],
  }) as Pod;
  Object.assign(client.status!, { initContainerStatuses: [{ name: 'wait', state: running }] });
  expect(await diagnose([client, ...service('api'), slow('api', throttled)])).toMatch(
    /^waiting: .*api is starting slowly/,
  );
});

/** A container whose share of the CPU was `busy` in each of the 10 s intervals since time 0. */
const used = (...busy: number[]) => [
  {
    ...{ name: 'main', argv: ['gunicorn', '--timeout=30', 'app:app'], imageArgv: [], uid: 0 },
    cpuHistory: busy.map((share, i) => ({ from: i * 10_000, to: (i + 1) * 10_000, busy: share, throttled: 0 })),
  },
];
const idle = Array<number>(12).fill(0.02);

test('a worker timeout is blamed on what happened in its own 30 s', async () => {
  const log = [
    '[CRITICAL] WORKER TIMEOUT (pid:7)',
    '[ERROR] Error handling request /export',
    'File "/srv/app.py", line 8, in export',
    'requests.get(url)',
    ...Array<string>(80).fill('File "/usr/local/lib/python3.13/socket.py", line 1, in readinto'),
  ]
    .map((line) => `${new Date(100_000).toISOString()} ${line}`)
    .join('\n');
  const options = { log, listeners: [tcp(80)] };
  const why = async (web: Fixture, more: Partial<ClusterReader> = {}) =>
    (await explain({ ...fakeCluster([web]), ...more }, keyOf(web)))?.sentence;
  const aborted = pod('web', options);
  expect(JSON.stringify((await explain(fakeCluster([aborted]), keyOf(aborted)))?.observations)).toContain(
    '/srv/app.py',
  );
  expect(await why(slow('web', options))).toContain('was starting slowly');
  expect(await why(pod('web', { ...options, containers: used(...idle.with(8, 1).with(9, 1)) }))).toContain('computing');
  // It started before the request, and its new worker starts after it.
  const slept = await why(slow('web', { ...options, containers: used(...idle.with(6, 1).with(10, 1)) }, 70_000), {
    slowedAt: 90_000,
  });
  expect(slept).toContain('--timeout (30 s)');
  expect(slept).toContain('hardly used the CPU');
  expect(slept).not.toMatch(/emulat|computer/);
  expect(await why(pod('web', options), { slowedAt: 90_000 })).toContain('computer was too busy');
  expect(await why(pod('web', options), { slowedAt: 110_000 })).not.toContain('computer');
});

test("work just before a client's short timeout is not its cause", async () => {
  const client = pod('client', exited(1, 'ReadTimeout: Read timed out. (read timeout=5)'));
  const server = (busy: number) => pod('api', { listeners: [tcp(80)], containers: used(...idle.with(9, busy)) });
  expect(await diagnose([client, ...service('api'), server(0.5)])).not.toMatch(/computing|hardly/);
  expect(await diagnose([client, ...service('api'), server(1)])).toContain('api was computing');
  expect(await diagnose([client, ...service('api'), server(0)])).toContain('api hardly used the CPU');
});

test('a request that was slow, timed out or killed its server is not repeated', async () => {
  const reason = (outcome: Partial<Exchange>, server = pod('api')) => {
    const exchange = { ...toApi, duration: 100, ...outcome };
    const reader = fakeCluster([...service('api'), server]);
    return reasonNotToRepeat({ reader, exchange, proxied: [], caller: undefined, home: 'shop' }, exchange.duration);
  };
  const response = { status: 500 };
  expect(await reason({ response })).toBeUndefined();
  expect(await reason({ response, duration: 8000 })).toContain('took 8 s');
  expect(await reason({ failure: { layer: 'response', message: '', unanswered: true } })).toContain('timed out');
  expect(await reason({ failure: { layer: 'connect', message: '', unanswered: true } })).toBeUndefined();
  expect(await reason({ response, time: 100_000 }, pod('api', exited(1)))).toContain('ended during it');
});

const toApi: Exchange = {
  ...{ method: 'GET', url: 'http://api/', authority: 'api', target: { address: 'api', port: 80 } },
  ...{ time: 110_000, steps: [], notes: [], peer: { kind: 'Service', namespace: 'shop', name: 'api' } },
};

async function request(server: Fixture, message: string, unanswered = false) {
  const exchange: Exchange = { ...toApi, failure: { layer: 'response', message, unanswered } };
  return conclude(await explainRequest(fakeCluster([...service('api'), server]), [exchange], undefined, 'shop'));
}

test('a request names a slow start, and a timeout alone is no verdict', async () => {
  expect((await request(slow('api', throttled), 'reset')).sentence).toContain('starting slowly');
  expect(await request(pod('api', { listeners: [tcp(80)] }), 'No response within 10 s', true)).toMatchObject({
    state: 'unknown',
    sentence: expect.stringContaining('could not tell'),
  });
});

test('says what a node that did not respond leaves open', async () => {
  const web = pod('web');
  const nodes = await fakeCluster([]).list('Node');
  const reader = createClusterReader({
    now: 0,
    fetch: async () => Response.json({}),
    known: (kind) => ({ Pod: [web], Node: nodes })[kind] ?? [],
    readNode: () => Promise.reject(new DOMException('timed out', 'TimeoutError')),
  });
  expect((await explain(reader, keyOf(web)))?.facts?.join()).toMatch(/node-1 did not respond in time.*could not tell/);
});
