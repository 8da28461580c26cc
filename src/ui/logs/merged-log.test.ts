import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import type { ContainerStatus, CoreV1Event, Pod } from '../../kubernetes/api/generated/types.ts';
import { logFormatter } from '../../kubernetes/cri/log-format.ts';
import { ContainerLog } from '../../nodes/hollow/log.ts';
import { later } from '../state/page-time.ts';
import { type Filter, maxEntries, maxLineLength } from './buffer.ts';
import { MergedLog, maxStreams } from './merged-log.ts';

const start = Date.parse('2026-01-01T00:00:00Z');
const at = (seconds: number) => new Date(start + seconds * 1000).toISOString();
const settle = (ms = 3000) => vi.advanceTimersByTimeAsync(ms);

/** The instances of each pod's container, newest first. */
let instances: Map<string, ContainerLog[]>;
let requests: AbortSignal[];
let isFrozen: boolean;
let log: MergedLog;

async function serve(path: string, { signal }: RequestInit): Promise<Response> {
  requests.push(signal!);
  while (isFrozen) await new Promise((resolve) => setTimeout(resolve, 100));
  const { pathname, searchParams: query } = new URL(path, 'http://apiserver');
  const instance = instances.get(pathname.split('/')[6]!)?.[query.has('previous') ? 1 : 0];
  if (!instance) return Response.json({}, { status: 400 });
  const lines = instance.read({
    follow: query.has('follow'),
    tailLines: Number(query.get('tailLines')),
    sinceTime: Date.parse(query.get('sinceTime') ?? at(0)),
    signal: signal!,
  });
  const format = logFormatter(true);
  const body = new ReadableStream({
    async pull(controller) {
      const { done, value } = await lines.next();
      if (done) return controller.close();
      controller.enqueue(format(value));
    },
  });
  return new Response(body);
}

function run(name: string) {
  const instance = new ContainerLog();
  instances.get(name)?.[0]?.close(start);
  instances.set(name, [instance, ...(instances.get(name) ?? [])]);
  return (seconds: number, text: string) => instance.append(start + seconds * 1000, 'stdout', `${text}\n`);
}

const pod = (name: string, status: Partial<ContainerStatus> = {}) =>
  ({
    metadata: { name, namespace: 'default', uid: name },
    spec: { nodeName: 'worker-1', containers: [] },
    status: { containerStatuses: [{ name: 'app', state: { running: {} }, ...status }] },
  }) as unknown as Pod;
const exited = (containerID: string, seconds: number) => ({
  terminated: { containerID, exitCode: 1, finishedAt: at(seconds) },
});
const texts = (filter: Partial<Filter> = {}, until?: number) =>
  log.buffer.select({ text: '', pod: '', container: '', ...filter }, until).map(({ text }) => text);
const openStreams = () => requests.filter(({ aborted }) => !aborted).length;

beforeEach(() => {
  vi.useFakeTimers();
  // Dilated time never goes back, as fake time does between tests.
  vi.spyOn(dilatedClock, 'after').mockImplementation(later);
  instances = new Map();
  requests = [];
  isFrozen = false;
  log = new MergedLog(serve, () => {});
});

afterEach(() => {
  log.close();
  vi.useRealTimers();
});

test('merges pods and Events by time, and filters by text, pod and time', async () => {
  const [a, b] = [run('a'), run('b')];
  a(1, 'GET /');
  b(2, '\x1b[31mget /cart\x1b[0m\r');
  log.follow([pod('a'), pod('b')]);
  const event = (count: number, seconds: number) =>
    ({
      metadata: { uid: 'e' },
      involvedObject: { kind: 'Pod', name: 'b' },
      reason: 'Unhealthy',
      message: 'probe failed',
      lastTimestamp: at(seconds),
      count,
    }) as CoreV1Event;
  for (const each of [event(1, 3), event(1, 3), event(2, 5)]) log.addEvents([each], () => true);
  await settle();
  a(4, '');
  await settle();
  expect(texts()).toEqual(['GET /', 'get /cart', 'Unhealthy: probe failed', '', 'Unhealthy (x2): probe failed']);
  expect(texts({ text: 'Get' })).toEqual(['GET /', 'get /cart']);
  expect(texts({ pod: 'b' }, start + 3000)).toEqual(['get /cart', 'Unhealthy: probe failed']);
});

test('reads previous instances and restarts once, even if the status lags behind the kubelet', async () => {
  run('a')(1, 'first');
  run('a')(2, 'same\nsame');
  log.follow([pod('a', { lastState: exited('1', 1) })]);
  await settle();
  const third = run('a');
  third(3, 'third');
  await settle();
  log.follow([pod('a', { lastState: exited('2', 2) })]);
  third(3, 'third');
  instances.get('a')![0]!.close(start);
  await settle();
  log.follow([pod('a', { state: { waiting: {} }, lastState: exited('3', 3) })]);
  await settle(10_000);
  const exit = 'Exited with code 1';
  expect(texts()).toEqual(['first', exit, 'same', 'same', exit, 'third', 'third', exit]);
  expect(openStreams()).toBe(0);
});

test('shows an unfinished last line once, when the container has exited', async () => {
  run('a')(1, 'first');
  const instance = instances.get('a')![0]!;
  instance.append(start + 2000, 'stdout', 'Password: ');
  log.follow([pod('a')]);
  await settle();
  expect(texts()).toEqual(['first']);
  instance.close(start + 3000);
  await settle();
  log.follow([pod('a', { state: exited('1', 3) })]);
  await settle(10_000);
  expect(texts()).toEqual(['first', 'Password: ', 'Exited with code 1']);
});

test('keeps the last lines of a deleted pod, and closes its stream', async () => {
  const a = run('a');
  log.follow([pod('a')]);
  await settle();
  log.follow([]);
  a(1, 'shutting down');
  await settle();
  expect([texts(), openStreams()]).toEqual([['shutting down'], 0]);
});

test('samples a flood and marks the gaps, without evicting a quiet pod', async () => {
  const [quiet, loud] = [run('quiet'), run('loud')];
  quiet(0, 'x'.repeat(100_000));
  log.follow([pod('quiet'), pod('loud')]);
  for (let tick = 0; tick < 60; tick++) {
    loud(tick / 2, Array.from({ length: 700 }, (_, i) => tick * 700 + i).join('\n'));
    await settle(500);
  }
  await settle();
  expect(texts()).toHaveLength(maxEntries);
  expect(texts({ pod: 'quiet' })).toEqual([`${'x'.repeat(maxLineLength)}… [truncated]`]);
  const lines = texts({ pod: 'loud' }).map(Number);
  expect(lines.at(-1)).toBe(41_999);
  // A note is NaN: numbers are consecutive unless one is between them.
  expect(lines.filter((line, i) => Math.abs(line - lines[i - 1]! - 1) > 0)).toEqual([]);
  expect(log.buffer.dropped).toBeLessThan(5000);
});

test('bounds the streams, and gives a free one to a waiting container', async () => {
  const names = Array.from({ length: maxStreams + 2 }, (_, i) => `p${i}`);
  for (const name of names) run(name)(1, name);
  log.follow(names.map((name) => pod(name)));
  await settle();
  expect([texts().length, log.queued]).toEqual([maxStreams, 2]);
  log.follow([pod(names.at(-1)!)]);
  await settle(5000);
  expect([texts().length, log.queued]).toEqual([maxStreams + 1, 0]);
  log.close();
  expect(openStreams()).toBe(0);
});

test('reports a node that does not respond, until it does', async () => {
  run('a')(1, 'back');
  isFrozen = true;
  log.follow([pod('a')]);
  await settle(9000);
  expect(log.problems).toEqual(['node worker-1 does not respond']);
  isFrozen = false;
  await settle();
  expect([log.problems, texts()]).toEqual([[], ['back']]);
});

test('reads once while the cluster is paused', async () => {
  run('a')(1, 'line');
  instances.get('a')![0]!.close(start);
  log.follow([pod('a')], { paused: true });
  await settle(60_000);
  expect([texts(), requests.length]).toEqual([['line'], 2]);
});
