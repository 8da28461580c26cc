import { beforeAll, expect, it } from 'vitest';
import { useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import { scenesOf } from './scenes.ts';

const deployments = '/apis/apps/v1/namespaces/default/deployments';
const { cluster, send } = useSimulatedCluster();
let seq = 0;

/** The captions of the scenes since the last call, with random names replaced. */
async function narration(): Promise<string[]> {
  await cluster.simulation.run(10_000);
  const scenes = scenesOf(cluster.trace.events({ afterSeq: seq }), cluster.trace);
  seq = cluster.trace.events({}, 1)[0]!.seq;
  // Scenes are in chronological order.
  expect(scenes.map(({ time }) => time)).toEqual(scenes.map(({ time }) => time).sort((a, b) => a - b));
  for (const [i, { revision }] of scenes.entries())
    expect(revision).toBeGreaterThanOrEqual(scenes[i - 1]?.revision ?? 1);
  const text = scenes.map(({ text }) => text).join('\n');
  return text
    .replace(/web-\w+-\w{5}/g, 'web-x-y')
    .replace(/web-\w+(?!-)/g, 'web-x')
    .split('\n');
}

beforeAll(async () => {
  seq = cluster.trace.events({}, 1)[0]!.seq;
}, 60_000);

it('narrates a first Apply in about ten sentences, for any number of pods', async () => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'nginx', image: 'nginx' }] } };
  const spec = { replicas: 8, selector: { matchLabels: { app: 'web' } }, template };
  await send('POST', deployments, { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  expect(await narration()).toEqual([
    'You created Deployment web.',
    'Deployment web had no ReplicaSet yet, so the Deployment controller created ReplicaSet web-x with 8 replicas.',
    'ReplicaSet web-x specifies 8 replicas and had none, so the ReplicaSet controller created 8.',
    'The scheduler assigned 8 pods of web to node-1 and node-2.',
    'Container nginx runs in 8 pods of web, on node-1 and node-2.',
  ]);
});

it('names a single pod and explains its placement', async () => {
  await send('PATCH', `${deployments}/web/scale`, { spec: { replicas: 9 } }, 'application/merge-patch+json');
  expect(await narration()).toEqual([
    'You scaled Deployment web.',
    'Deployment web specifies 9 replicas instead of 8, so the Deployment controller scaled ReplicaSet web-x to 9 replicas.',
    'ReplicaSet web-x specifies 9 replicas and had 8, so the ReplicaSet controller created 1.',
    expect.stringMatching(/^The scheduler assigned Pod web-x-y to node-\d: 2 of 2 nodes passed filtering\.$/),
    expect.stringMatching(/^Container nginx runs in Pod web-x-y, on node-\d\.$/),
  ]);
});

it('narrates one step of a rollout in full, then summarizes the other pods', async () => {
  const template = { spec: { containers: [{ name: 'nginx', image: 'nginx:2' }] } };
  await send('PATCH', `${deployments}/web`, { spec: { template } }, 'application/merge-patch+json');
  const lines = await narration();
  expect(lines.length).toBeLessThanOrEqual(12);
  expect(lines.slice(0, 3)).toEqual([
    'You changed Deployment web.',
    'The pod template of Deployment web changed, so the Deployment controller created ReplicaSet web-x with 3 replicas.',
    'ReplicaSet web-x specifies 3 replicas and had none, so the ReplicaSet controller created 3.',
  ]);
  expect(lines.at(-1)).toMatch(/^The other pods follow the same steps: \d more run now, and \d were stopped\.$/);
});

it('starts with the user when kube-proxy syncs for another reason between two of their writes', async () => {
  const createService = (namespace: string) =>
    send('POST', `/api/v1/namespaces/${namespace}/services`, {
      metadata: { name: 'web' },
      spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
    });
  await send('POST', '/api/v1/namespaces/default/configmaps', { metadata: { name: 'settings' } });
  await createService('kube-system');
  await cluster.simulation.run(2000);
  await createService('default');
  const lines = await narration();
  expect(lines[0]).toBe('You created ConfigMap settings and Service web.');
  expect(lines.at(-1)).toContain('update the kube-proxy rules');
});

it('narrates unschedulable pods and failures', async () => {
  const container = { name: 'main', image: 'busybox', resources: { requests: { cpu: '64' } } };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'huge' }, spec: { containers: [container] } };
  await send('POST', '/api/v1/namespaces/default/pods', pod);
  expect(await narration()).toEqual([
    'You created Pod huge.',
    'No node fits Pod huge, so it stays Pending: insufficient CPU.',
  ]);
  const leads = async (name: string) => ((await cluster.inspect(name)) as { role?: string } | undefined)?.role;
  const names = ['etcd-1', 'etcd-2', 'etcd-3'];
  const leader = names[(await Promise.all(names.map(leads))).indexOf('leader')]!;
  cluster.faults.kill(leader);
  expect((await narration()).filter((line) => line.startsWith('etcd'))).toEqual([
    `${leader} was killed: etcd stays available as long as it has a quorum.`,
    expect.stringMatching(/^etcd-\d is the etcd leader in term \d+: a quorum of members voted for it\.$/),
  ]);
});
