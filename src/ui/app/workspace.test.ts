import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Conductor } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { event } from '../../base/trace/testing/event.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { readStored, writeStored } from '../../cluster/storage/sandboxes/settings.ts';
import { closePage } from '../../cluster/storage/testing/close-page.ts';
import { Workspace } from './workspace.ts';

beforeEach(() => {
  vi.useFakeTimers();
  closePage();
  vi.stubGlobal('location', { search: '' });
  vi.stubGlobal('document', { visibilityState: 'hidden' });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function adopt(readOnly: boolean) {
  const conductor = new Conductor();
  const cluster = {
    readOnly,
    conductor,
    trace: new TraceLog(),
    clock: { now: () => Date.now(), rate: 1, paused: false, behind: 0, subscribe: () => () => {} },
    faults: { cuts: [] },
    processes: () => [],
    onProcesses: () => () => {},
    fetch: () => new Promise(() => {}),
  };
  const page = new Workspace({ kubectl: () => Promise.reject(new Error('not here')) });
  page.adopt(cluster as unknown as Cluster);
  return { page, conductor };
}

test('breakpoints of the last visit stop the cluster of this one', () => {
  writeStored('breakpoints', [{ kind: 'Pod', name: 'web' }]);
  const { page, conductor } = adopt(false);
  const about = (name: string) => ({
    gate: 'bind' as const,
    component: 'kube-scheduler-1',
    time: 1,
    traceId: 'a',
    spanId: 'b',
    subject: { kind: 'Pod', name },
  });
  conductor.arrived('kube-scheduler-1', 1, about('other') as never);
  expect(page.stepping.conductor.paused).toBe(false);
  conductor.arrived('kube-scheduler-1', 2, about('web') as never);
  expect(page.stepping.conductor.paused).toBe(true);
  page.release();
});

test('a stored condition on `will` is converted, or else kept and reported', async () => {
  const unconvertible = { when: 'will.endsWith("gone")' };
  writeStored('breakpoints', [unconvertible, { when: 'will.contains("bind")' }]);
  const { page, conductor } = adopt(false);
  await vi.dynamicImportSettled();
  const converted = { when: expect.stringMatching(/^intents\.exists/) };
  expect(readStored('breakpoints', [])).toEqual([unconvertible, converted]);
  expect(page.breakpoints.invalid).toEqual([{ stop: unconvertible, error: expect.stringContaining('Test intents') }]);
  conductor.arrived('kube-scheduler-1', 1, event({ gate: 'bind', intents: [{ type: 'bind', node: 'node-1' }] }));
  expect(page.stepping.conductor.paused).toBe(true);
  page.release();
});

test('a follower tab does not claim to have paused the cluster', () => {
  const { page } = adopt(true);
  page.stepping.togglePause();
  expect(page.stepping.conductor.paused).toBe(false);
  page.release();
});

/** How many different times the page shows in the next seconds. */
function timesShown(page: Workspace, seconds: number): number {
  const shown = new Set([page.clock.timeNow]);
  for (let second = 0; second < seconds; second++) {
    vi.advanceTimersByTime(1000);
    shown.add(page.clock.timeNow);
  }
  return shown.size - 1;
}

test('the page idles after 30 s without input, and catches up when the user returns', () => {
  const { page } = adopt(false);
  expect([timesShown(page, 30), timesShown(page, 23), page.ticker.isIdle]).toEqual([30, 4, true]);
  page.ticker.wake();
  expect(Date.now() - page.clock.timeNow).toBeLessThan(1000);
  expect([page.ticker.isIdle, timesShown(page, 20)]).toEqual([false, 20]);
});

test.each<[string, (page: Workspace) => unknown]>([
  ['the cluster works', ({ traffic }) => Object.assign(traffic, { active: new Map([['node-1', 'start a pod']]) })],
  ['a wire is cut', ({ faults }) => Object.assign(faults, { cuts: [{ a: 'etcd-1', b: 'etcd-2' }] })],
  ['something is selected', (page) => page.selection.select({ type: 'process', name: 'etcd-1' })],
])('the page does not idle while %s', (_, begin) => {
  const { page } = adopt(false);
  vi.advanceTimersByTime(40_000);
  begin(page);
  expect(timesShown(page, 60)).toBe(60);
});
