// When the date steps, as after a sleep or on a busy computer, nothing that waits for elapsed time happens early.

import { expect, test } from 'vitest';
import { useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import type { Job, Lease, Pod } from '../../src/kubernetes/api/generated/types.ts';

const { cluster, pass, call, send } = useSimulatedCluster();
const { simulation } = cluster;
const [minute, hour] = [60_000, 3_600_000];
const pods = '/api/v1/namespaces/default/pods';
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const jobs = '/apis/batch/v1/namespaces/default/jobs';
const cronJobs = '/apis/batch/v1/namespaces/default/cronjobs';

const list = async <T>(path: string): Promise<T[]> => (await send('GET', path)).items;
const sleeper = (spec: object = {}) => ({
  containers: [{ name: 'main', image: 'busybox', command: ['sleep', '100000'] }],
  ...spec,
});

/** A sleep of three days, and then seconds of which a busy computer withholds nine tenths. */
async function passWithSteps(seconds: number): Promise<void> {
  simulation.stepDate(72 * hour);
  for (let i = 0; i < seconds; i++) {
    await pass(1);
    simulation.stepDate(9000);
  }
}

/** Triggers a reconcile, so that the controller looks at its deadline before its timer fires. */
const touch = (path: string) => send('PATCH', path, { metadata: { annotations: { at: String(simulation.now()) } } });

test('leaders, nodes and pods are unaffected, and new objects get the new date', async () => {
  await send('POST', pods, { metadata: { name: 'web' }, spec: sleeper() });
  await pass(10);
  const state = async () => ({
    terms: await Promise.all(['etcd-1', 'etcd-2'].map(async (name) => (await cluster.debugRaft(name, {}))?.term)),
    leases: (await list<Lease>('/apis/coordination.k8s.io/v1/leases')).map(({ spec }) => [
      spec.holderIdentity,
      spec.leaseTransitions,
    ]),
    pods: (await list<Pod>('/api/v1/pods')).map(({ metadata, status }) => [metadata.uid, status]),
    warnings: await list('/api/v1/events?fieldSelector=type%3DWarning'),
    processes: cluster.processes(),
  });
  const before = await state();
  const { resourceVersion } = (await send('GET', pods)).metadata;
  await passWithSteps(90);
  expect(await state()).toEqual(before);
  expect(before.terms[0]).toBeGreaterThan(0);
  await send('GET', `${pods}?resourceVersion=${resourceVersion}&resourceVersionMatch=Exact`);
  const { metadata } = await send('POST', pods, { metadata: { name: 'late' }, spec: sleeper() });
  expect(simulation.now() - Date.parse(metadata.creationTimestamp)).toBeLessThan(2000);
});

test('deadlines and waiting periods run in elapsed time', async () => {
  const deployment = (name: string, spec: object, podSpec: object) => ({
    metadata: { name },
    spec: { ...spec, selector: { matchLabels: { name } }, template: { metadata: { labels: { name } }, spec: podSpec } },
  });
  const nodeName = 'node-2';
  const tolerations = [{ key: 'repair', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 60 }];
  const template = { spec: sleeper({ restartPolicy: 'Never', nodeName: 'node-1' }) };
  await send('POST', deployments, deployment('slow', { minReadySeconds: 60 }, sleeper({ nodeName: 'node-1' })));
  await send(
    'POST',
    deployments,
    deployment('stuck', { progressDeadlineSeconds: 60 }, sleeper({ nodeSelector: { no: 'node' } })),
  );
  await send('POST', jobs, { metadata: { name: 'limited' }, spec: { activeDeadlineSeconds: 60, template } });
  await send('POST', pods, { metadata: { name: 'limited' }, spec: { ...template.spec, activeDeadlineSeconds: 60 } });
  await send('POST', pods, { metadata: { name: 'tolerant' }, spec: sleeper({ nodeName, tolerations }) });
  await send('PATCH', `/api/v1/nodes/${nodeName}`, { spec: { taints: [{ key: 'repair', effect: 'NoExecute' }] } });
  await pass(10);

  const expired = async () => {
    for (const path of ['/apis/apps/v1/namespaces/default/replicasets', deployments, jobs, pods])
      for (const { metadata } of await list<Pod>(path)) await touch(`${path}/${metadata.name}`);
    await pass(2);
    const tolerant = await call('GET', `${pods}/tolerant`);
    const has = async (path: string, text: string) => JSON.stringify((await send('GET', path)).status).includes(text);
    return [
      await has(`${deployments}/slow`, '"availableReplicas":1'),
      await has(`${deployments}/stuck`, 'ProgressDeadlineExceeded'),
      await has(`${jobs}/limited`, 'DeadlineExceeded'),
      await has(`${pods}/limited`, 'DeadlineExceeded'),
      tolerant.code === 404 || tolerant.body.metadata.deletionTimestamp !== undefined,
    ];
  };
  await passWithSteps(40);
  expect(await expired()).toEqual([false, false, false, false, false]);
  await passWithSteps(45);
  expect(await expired()).toEqual([true, true, true, true, true]);
  await send('PATCH', `/api/v1/nodes/${nodeName}`, { spec: { taints: null } });
});

test("a pod's token outlives a sleep, and any other expires by the date", async () => {
  const { metadata } = await send('POST', pods, { metadata: { name: 'client' }, spec: sleeper() });
  const issue = async (spec: object) =>
    (await send('POST', '/api/v1/namespaces/default/serviceaccounts/default/token', { spec })).status.token;
  const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: 'client', uid: metadata.uid };
  const tokens = [await issue({ boundObjectRef }), await issue({})];
  simulation.stepDate(8 * hour);
  const valid = [];
  for (const token of tokens)
    valid.push(
      !!(await send('POST', '/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token } })).status.authenticated,
    );
  expect(valid).toEqual([true, false]);
});

test('CronJobs follow the date, without a burst', async () => {
  const stepTo = (period: number, offset: number) => simulation.stepDate(period - (simulation.now() % period) + offset);
  const runs = async (name: string) =>
    (await list<Job>(jobs)).filter(({ metadata }) => metadata.ownerReferences?.[0]?.name === name).length;
  stepTo(24 * hour, 30_000);
  const jobTemplate = { spec: { template: { spec: sleeper({ restartPolicy: 'Never' }) } } };
  for (const [name, schedule] of Object.entries({ minutely: '* * * * *', hourly: '0 * * * *' }))
    await send('POST', cronJobs, { metadata: { name }, spec: { schedule, jobTemplate } });
  await pass(1);

  simulation.stepDate(8 * hour + 58 * minute);
  await pass(20);
  expect([await runs('minutely'), await runs('hourly')]).toEqual([0, 0]);
  await pass(15);
  expect([await runs('minutely'), await runs('hourly')]).toEqual([1, 0]);
  // A short step over the hour starts its runs at once.
  stepTo(hour, 2000);
  await pass(2);
  expect([await runs('minutely'), await runs('hourly')]).toEqual([2, 1]);
});
