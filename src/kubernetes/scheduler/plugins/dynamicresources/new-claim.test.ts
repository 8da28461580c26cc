// The claim generated for extended resources holds its devices from Reserve, and releases them on failure.

import { beforeAll, expect, test } from 'vitest';
import type { DeviceClass, Pod, ResourceSlice } from '../../../api/generated/types.ts';
import { AssumeCache, newSeriesRecorder, pods, resourceClaims } from '../../../client/index.ts';
import { TestCluster } from '../../../client/testing/test-cluster.ts';
import { SchedulerCache } from '../../cache/cache.ts';
import { CycleState } from '../../framework/types.ts';
import { node, pod } from '../../testing/fixture.ts';
import { dynamicResources, loadAllocator } from './index.ts';
import { claimWrites } from './writes.ts';

beforeAll(loadAllocator);

const gpus = { metadata: { name: 'gpu' }, spec: {} } as unknown as DeviceClass;
const pool = { name: 'a', generation: 1, resourceSliceCount: 1 };
const slice = {
  metadata: { name: 'a' },
  spec: { driver: 'gpu.example.com', nodeName: 'a', pool, devices: [{ name: '0' }] },
} as unknown as ResourceSlice;

/** Sets up the plugin and a node with one device. The claim cache stays empty until the informers are started. */
function start() {
  const cluster = new TestCluster();
  const { env, client, informers } = cluster.process('kube-scheduler');
  const { clock, random } = env;
  const { signal } = new AbortController();
  const recorder = newSeriesRecorder(env, client, 'default-scheduler', signal);
  const view = {
    claims: new AssumeCache(informers.of(resourceClaims)),
    inFlight: new Map(),
    deviceClass: () => gpus,
    classFor: () => gpus,
    slices: () => [slice],
    onClaimChange: () => () => {},
  };
  const writes = claimWrites({ client, clock, recorder, traceOf: () => undefined });
  const plugin = dynamicResources({ ...writes, view, clock, random });
  const cache = new SchedulerCache(clock);
  cache.setNode(node('a'));
  const fits = (user: Pod, state = new CycleState()) => {
    plugin.preFilter?.(state, user);
    return plugin.filter?.(state, user, cache.nodes()[0]!) === undefined;
  };
  const begin = (user: Pod) => {
    const state = new CycleState();
    expect(fits(user, state)).toBe(true);
    plugin.reserve?.(state, user, 'a');
    return { state, bound: plugin.preBind!(state, user, 'a') };
  };
  return { cluster, client, informers, signal, plugin, fits, begin };
}

const requesting = (name: string) => pod(name, { requests: { 'example.com/gpu': '1' } });

test('a generated claim holds its devices before the informer sees it', async () => {
  const { cluster, client, informers, signal, fits, begin } = start();
  const user = await cluster.simulation.finish(client.create(pods, requesting('p')));
  const { bound } = begin(user);
  await cluster.simulation.run(5000);
  expect((await cluster.simulation.finish(client.list(resourceClaims))).items).toHaveLength(1);
  expect(fits(requesting('q'))).toBe(false);
  informers.start(signal);
  expect(await cluster.simulation.finish(bound)).toBeUndefined();
  expect(fits(requesting('q'))).toBe(false);
});

test('a generated claim is deleted if the pod status update fails', async () => {
  const { cluster, client, informers, signal, plugin, begin } = start();
  informers.start(signal);
  const gone = requesting('p');
  const { state, bound } = begin(gone);
  expect(await cluster.simulation.finish(bound)).toMatchObject({ code: 'Error' });
  plugin.unreserve?.(state, gone, 'a');
  await cluster.simulation.run(1000);
  const left = (await cluster.simulation.finish(client.list(resourceClaims))).items;
  // The ResourceClaim controller removes the finalizer from unreserved claims.
  expect(left.map(({ metadata, status }) => [!!metadata.deletionTimestamp, status?.reservedFor])).toEqual([[true, []]]);
});
