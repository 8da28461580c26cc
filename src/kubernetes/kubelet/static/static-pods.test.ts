// Static pods on a hollow node whose manifest directory the test fills.

import { beforeAll, expect, test } from 'vitest';
import './manifest.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { createHollowNode } from '../../../nodes/hollow/index.ts';
import { pods } from '../../client/resources.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import { NodeWorld, type StartedNode } from '../testing/node-world.ts';

let world: NodeWorld;
let node: StartedNode;
let os: NodeOs;
let files = new Map<string, Uint8Array>();
let notify = () => {};

const manifest = (image: string, spec = '') => `apiVersion: v1
kind: Pod
metadata: {name: web, labels: {role: static}}
spec:
  hostNetwork: true
  containers: [{name: main, image: "${image}"}]
  ${spec}
`;

function write(texts: Record<string, string>): void {
  files = new Map(Object.entries(texts).map(([name, text]) => [name, toBytes(text)]));
  notify();
}

const containers = async () => (await node.hollow.runtime.listContainers()).filter(({ state }) => state === 'running');
const images = async () => (await containers()).map(({ image }) => image.split(':')[1]);
const mirrors = async () => (await world.call(world.client.list(pods, 'default'))).items;
const phases = async () => (await mirrors()).map(({ status }) => status?.phase);
const eventually = <T>(read: () => Promise<T>) =>
  expect.poll(() => world.simulation.run(2000).then(read), { interval: 1, timeout: 10_000 });

beforeAll(async () => {
  world = await NodeWorld.start();
  const hollow = createHollowNode(world.simulation.env('machine-1'));
  const watchFiles: NodeOs['watchFiles'] = async (_path, _signal, changed) => {
    notify = () => changed(files);
    notify();
  };
  os = Object.assign(Object.create(hollow.os), { watchFiles });
  node = await world.node('node-1', { on: { hollow } as StartedNode, kubelet: { os, server: 'http://down:6443' } });
});

test('starts, restarts, replaces and stops a pod without an API server', async () => {
  write({ 'web.yaml': manifest('nginx:1.26') });
  await eventually(images).toEqual(['1.26']);
  await world.call(node.hollow.runtime.stopContainer((await containers())[0]?.id ?? '', 0));
  await eventually(containers).toMatchObject([{ metadata: { attempt: 1 } }]);
  write({});
  write({ 'web.yaml': manifest('nginx:1.26') });
  await eventually(containers).toMatchObject([{ metadata: { attempt: 0 } }]);
  write({});
  await eventually(() => node.hollow.runtime.listPodSandboxes()).toEqual([]);
  write({ 'web.yaml': manifest('nginx:1.27') });
  await eventually(images).toEqual(['1.27']);
});

test('the container survives a kubelet restart, a new comment and the deletion of its mirror pod', async () => {
  const before = await containers();
  await world.call(node.kubelet.stop());
  world.simulation.kill('node-1');
  node = await world.node('node-1', { on: node, kubelet: { os } });
  await eventually(phases).toEqual(['Running']);
  const { metadata } = await world.pod('web-node-1');
  expect(metadata).toMatchObject({
    labels: { role: 'static' },
    annotations: { 'kubernetes.io/config.source': 'file' },
  });
  write({ 'web.yaml': manifest('nginx:1.27', '# comment') });
  await world.call(world.client.delete(pods, metadata));
  await eventually(phases).toEqual(['Running']);
  expect((await world.pod('web-node-1')).metadata.uid).not.toBe(metadata.uid);
  expect(await containers()).toEqual(before);
});

test('applies a change made while the kubelet was stopped', async () => {
  await world.call(node.kubelet.stop());
  world.simulation.kill('node-1');
  write({ 'web.yaml': manifest('nginx:1.28') });
  node = await world.node('node-1', { on: node, kubelet: { os } });
  await eventually(images).toEqual(['1.28']);
  await eventually(mirrors).toMatchObject([{ spec: { containers: [{ image: 'nginx:1.28' }] } }]);
  write({});
  await eventually(mirrors).toEqual([]);
});

test('reports invalid manifests', async () => {
  write({
    'a.yaml': 'a: [',
    'b.yaml': manifest(''),
    'c.yaml': manifest('nginx', 'volumes: [{name: v, secret: {secretName: s}}]'),
    '.d.yaml.swp': 'x',
  });
  await eventually(async () => (await world.events('node-1')).filter((each) => /^Invalid/.test(each)).sort()).toEqual([
    expect.stringContaining("/etc/kubernetes/manifests/a.yaml: couldn't parse as pod(yaml: line 1"),
    expect.stringContaining('b.yaml: invalid pod: spec.containers[0].image: Required value'),
    expect.stringContaining('c.yaml: static pods may not reference secrets'),
  ]);
});
