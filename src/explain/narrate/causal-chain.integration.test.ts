import { expect, it } from 'vitest';
import { useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import { causalChain } from './causal-chain.ts';

const deployments = '/apis/apps/v1/namespaces/default/deployments';
const { cluster, send } = useSimulatedCluster();

/** The causal chain of the latest change to any pod. */
function story(): string[] {
  const event = cluster.trace.events({ gates: ['committed'], subject: { kind: 'Pod', namespace: 'default' } }, 1)[0]!;
  return causalChain(cluster.trace, event).map(({ text }) => text.replace(/web-\w+(-\w{5})?/g, 'web-x'));
}

it("starts at the user's action and names each component that made a decision", async () => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'c', image: 'nginx' }] } };
  const spec = { replicas: 2, selector: { matchLabels: { app: 'web' } }, template };
  await send('POST', deployments, { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  await cluster.simulation.run(10_000);
  expect(story()).toEqual([
    'You created Deployment web.',
    'Deployment web had no ReplicaSet yet, so the Deployment controller created ReplicaSet web-x with 2 replicas.',
    'ReplicaSet web-x specifies 2 replicas and had none, so the ReplicaSet controller created 2.',
    expect.stringMatching(/^The scheduler chose node-\d for Pod web-x: 2 of 2 nodes passed filtering\.$/),
    expect.stringMatching(/^Pod web-x is assigned to node-\d, whose kubelet will start c\.$/),
  ]);
});

it("shows only the user's latest change", async () => {
  await send('PATCH', `${deployments}/web/scale`, { spec: { replicas: 3 } }, 'application/merge-patch+json');
  await cluster.simulation.run(10_000);
  expect(story().slice(0, 3)).toEqual([
    'You scaled Deployment web.',
    'Deployment web specifies 3 replicas instead of 2, so the Deployment controller scaled ReplicaSet web-x to 3 replicas.',
    'ReplicaSet web-x specifies 3 replicas and had 2, so the ReplicaSet controller created 1.',
  ]);
});

it('traces a restarting container back to the user, and shows each step once', async () => {
  const container = { name: 'main', image: 'busybox', command: ['sh', '-c', 'exit 1'] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'crash' }, spec: { containers: [container] } };
  await send('POST', '/api/v1/namespaces/default/pods', pod);
  await cluster.simulation.run(60_000);
  const rows = story();
  expect(rows.slice(0, 2)).toEqual([
    'You created Pod crash.',
    expect.stringMatching(/^The scheduler chose node-\d for Pod crash/),
  ]);
  expect(new Set(rows).size).toBe(rows.length);
  expect(rows.at(-1)).toMatch(/^Container main in Pod crash has terminated, so node-\d will restart it\.$/);
});
