import { afterEach, expect, test, vi } from 'vitest';
import { Conductor } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { openAutomation } from './automation.ts';
import { Workspace } from './workspace.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('calls that wait for the cluster reject if it fails to start', async () => {
  vi.useFakeTimers();
  vi.stubGlobal('location', { search: '' });
  vi.stubGlobal('document', { visibilityState: 'hidden' });
  const workspace = new Workspace({ kubectl: () => Promise.reject(new Error('not loaded')) });
  vi.stubGlobal('window', {});
  openAutomation(Promise.resolve(workspace));
  const { drydock } = window;
  const errors: string[] = [];
  for (const call of [drydock.shell('true'), drydock.kubectl('get pods'), drydock.fetch('/api')])
    call.catch((error) => errors.push(error.message));
  await vi.advanceTimersByTimeAsync(1000);
  expect(errors).toEqual([]);
  workspace.connection.failure = 'no storage';
  await vi.advanceTimersByTimeAsync(1000);
  expect(errors).toEqual(Array(3).fill('the cluster could not start: no storage'));
});

test('`cluster` is set once a call has reached the cluster', async () => {
  vi.stubGlobal('location', { search: '' });
  vi.stubGlobal('document', { visibilityState: 'hidden' });
  const workspace = new Workspace({ kubectl: () => Promise.reject(new Error('not loaded')) });
  const cluster: Partial<Cluster> = {
    trace: new TraceLog(),
    conductor: new Conductor(),
    fetch: async () => new Response(),
  };
  vi.spyOn(workspace.connection, 'cluster', 'get').mockReturnValue(cluster as Cluster);
  vi.stubGlobal('window', {});
  openAutomation(Promise.resolve(workspace));
  await window.drydock.fetch('/api');
  expect(window.drydock.cluster).toBe(cluster);
  await window.drydock.ready;
});
