import { beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { defaultClusterConfig, rackAnnotation } from '../../../cluster/config/config.ts';
import { choose, openReady } from '../../testing/open-page.ts';
import { fillKinds, fillPods } from '../../testing/populate.ts';

beforeEach(() => page.viewport(1440, 900));

test('every commonly applied kind is listed, searchable and can be opened', async () => {
  const { screen, cluster } = await openReady();
  fillKinds(cluster);
  for (const name of [/^sts db 1\/1/, /^cj backup/, /^ing shop shop.example to web/, /^pvc data-db-0 1Gi Bound/])
    await expect.element(screen.getByRole('button', { name })).toBeInTheDocument();
  await choose('Options', 'Show all controls');
  await screen.getByRole('searchbox', { name: 'Search the cluster view' }).fill('ingress');
  await expect.element(screen.getByRole('button', { name: /^sts db/ })).not.toBeInTheDocument();
  await screen.getByRole('button', { name: /^ing shop/ }).click();
  await expect.element(screen.getByRole('heading', { name: 'shop' })).toBeVisible();
});

test("a replay's nodes are grouped by the racks that they stand in for", async () => {
  const { screen, cluster } = await openReady();
  cluster.put('nodes', { metadata: { name: 'node-1', annotations: { [rackAnnotation]: 'rack-a' } } });
  cluster.put('nodes', { metadata: { name: 'node-2', annotations: { [rackAnnotation]: 'rack-b' } } });
  const rack = (name: string) => screen.getByRole('region', { name: `Rack ${name}` });
  await expect.element(rack('rack-a').getByRole('button', { name: /^node-1/ })).toBeVisible();
  await expect.element(rack('rack-b').getByRole('button', { name: /^node-2/ })).toBeVisible();
  expect(screen.getByRole('button', { name: /^node-1/ }).elements()).toHaveLength(1);
});

test("a cluster with its own racks still shows a node that has a replay's rack annotation", async () => {
  const racks = [{ name: 'rack-a', subnet: '172.19.0.0/24', zone: 'zone-a' }];
  const { screen, cluster } = await openReady({ config: { ...defaultClusterConfig, racks } });
  cluster.put('nodes', { metadata: { name: 'imported', annotations: { [rackAnnotation]: 'rack-b' } } });
  await expect.element(screen.getByRole('button', { name: /^imported/ })).toBeVisible();
});

test('opening the inspector moves nothing in the cluster view', async () => {
  const { screen, cluster } = await openReady();
  fillKinds(cluster);
  const pod = screen.getByRole('button', { name: /^Pod db 0/ });
  await expect.element(pod).toBeVisible();
  const moving = document.getAnimations().filter(({ effect }) => effect?.getTiming().iterations === 1);
  await Promise.all(moving.map(({ finished }) => finished));
  const before = pod.element().getBoundingClientRect();
  await pod.click();
  await expect.element(screen.getByRole('heading', { name: 'db-0' })).toBeVisible();
  expect(pod.element().getBoundingClientRect()).toEqual(before);
});

test('a pod shows its image pull progress', async () => {
  const { screen, cluster } = await openReady();
  const metadata = { name: 'slow', namespace: 'default', uid: 'uid-slow' };
  const spec = { nodeName: 'node-1', containers: [{ name: 'main', image: 'node' }] };
  cluster.put('pods', { metadata, spec, status: { phase: 'Pending' } });
  const recordEvent = (name: string, reason: string, message: string) =>
    cluster.put('events', { metadata: { name, namespace: 'default' }, involvedObject: metadata, reason, message });
  recordEvent('slow.1', 'Pulling', 'Pulling image "node": 10 MB of 40 MB');
  await expect.element(screen.getByRole('button', { name: 'Pod slow Pulling 25%' })).toBeVisible();
  recordEvent('slow.2', 'Pulled', 'Successfully pulled image "node"');
  await expect.element(screen.getByRole('button', { name: 'Pod slow ContainerCreating' })).toBeVisible();
});

test('a pod shows that it is starting slowly, also in the inspector', async () => {
  const { screen, cluster } = await openReady();
  const report = (status: string) =>
    cluster.put('pods', {
      metadata: { name: 'api', namespace: 'default' },
      spec: { nodeName: 'node-1', containers: [{ name: 'main', image: 'python' }] },
      status: { phase: 'Running', conditions: [{ type: 'drydock.dev/SlowStart', status }] },
    });
  report('True');
  await screen.getByRole('button', { name: 'Pod api Starting slowly 0/1' }).click();
  const message = screen.getByText(/Starting slowly, because its node is emulated/);
  await expect.element(message).toBeVisible();
  report('False');
  await expect.element(screen.getByRole('button', { name: 'Pod api Running 0/1' })).toBeVisible();
  await expect.element(message).not.toBeInTheDocument();
});

test('many pods are squares under their owners, thousands a heat map', async () => {
  const { screen, cluster } = await openReady();
  fillPods(cluster, 80);
  await expect.element(screen.getByRole('button', { name: /^Pod app-0-.* Running/ }).first()).toBeVisible();
  expect(document.querySelectorAll('canvas').length).toBe(0);
  fillPods(cluster, 1200);
  await expect.poll(() => document.querySelectorAll('canvas').length).toBeGreaterThan(0);
});

test('the text view lists changes silently and opens the objects it names', async () => {
  const { screen, cluster } = await openReady();
  await choose('Options', 'Show as text');
  const changes = screen.getByRole('log', { name: 'Recent changes' });
  await expect.element(changes).toBeVisible();
  await expect.element(changes).toHaveAttribute('aria-live', 'off');
  fillKinds(cluster);
  await expect.element(changes).toMatchTextContent(/Pod \S+ was added/);
  await screen.getByRole('button', { name: 'StatefulSet db' }).click();
  await expect.element(screen.getByRole('heading', { name: 'db' })).toBeVisible();
  await choose('Options', 'Show as text');
  await expect.element(screen.getByRole('button', { name: /^Pod db 0/ })).toBeVisible();
});
