import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { slowStart } from '../../../kubernetes/api/testing/slow-start.ts';
import { runKubectl } from '../index.ts';
import type { Kube } from '../kube.ts';
import type { KubeObject } from '../object.ts';
import { podsTerminal } from '../testing/pods-server.ts';
import { clockAwaiting } from './slow-start.ts';

/** The pod `web-1`, which starts slowly for the simulation's next `slowMs` and never becomes ready. */
function slowPod(simulation: Simulation, slowMs: number) {
  const start = simulation.now();
  return () => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web-1', namespace: 'default', labels: { app: 'web' } },
    status: { conditions: [slowStart(start, simulation.now() < start + slowMs ? undefined : start + slowMs)] },
  });
}

/** `list` can replace the response to the request for the namespace's pods. */
async function wait(goal: string, slowMs: number, list?: () => Promise<Response>) {
  const simulation = new Simulation();
  const [start, pod] = [simulation.now(), slowPod(simulation, slowMs)];
  const { io, seen } = podsTerminal(async (path, init) => {
    if (path.includes('watch='))
      return new Promise((_, reject) => init?.signal?.addEventListener('abort', () => reject(init.signal?.reason)));
    if (list && path.endsWith('/pods')) return list();
    return Response.json(path.includes('/pods/') ? pod() : { items: [pod()] });
  });
  const command = `wait pod/web-1 --for=${goal} --timeout=30s`;
  expect(await simulation.finish(runKubectl(command, { ...io, clock: simulation }))).toBe(1);
  return { seconds: Math.round((simulation.now() - start) / 1000), notes: seen.err.match(/^Note:/gm)?.length ?? 0 };
}

test('the timeout of kubectl wait does not run during a slow start', async () => {
  expect(await wait('condition=Ready', 100_000)).toEqual({ seconds: 130, notes: 1 });
  expect(await wait('condition=Ready', 0)).toEqual({ seconds: 30, notes: 0 });
  expect(await wait('delete', 100_000)).toEqual({ seconds: 30, notes: 0 });
});

test('it expires if the pods cannot be listed', async () => {
  const forbidden = async () => new Response(null, { status: 403 });
  expect(await wait('condition=Ready', 100_000, forbidden)).toEqual({ seconds: 30, notes: 0 });
  expect(await wait('condition=Ready', 100_000, () => new Promise(() => {}))).toEqual({ seconds: 33, notes: 0 });
});

test.each([
  ['apps/v1', 'Deployment', 'web', { selector: { matchLabels: { app: 'web' } } }, 50],
  ['apps/v1', 'Deployment', 'db', { selector: { matchLabels: { app: 'db' } } }, 30],
  ['v1', 'Service', 'web', { selector: { app: 'web' } }, 50],
  ['serving.knative.dev/v1', 'Service', 'web', {}, 50],
  ['v1', 'ConfigMap', 'web', {}, 30],
  ['v1', 'Pod', 'web-2', {}, 30],
])('only its own pods extend a wait for %s %s %s', async (apiVersion, kind, name, spec, seconds) => {
  const simulation = new Simulation();
  const [start, pod] = [simulation.now(), slowPod(simulation, 20_000)];
  const kube = { io: { clock: simulation }, client: { json: async () => ({ items: [pod()] }) }, err() {} };
  const object = { apiVersion, kind, metadata: { name, namespace: 'default' }, spec } as KubeObject;
  const clock = clockAwaiting(kube as unknown as Kube, () => [object]);
  await simulation.finish(new Promise<void>((resolve) => clock.after(30_000, resolve)));
  expect(simulation.now() - start).toBe(seconds * 1000);
});
