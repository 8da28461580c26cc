import { describe, expect, test } from 'vitest';
import type { DaemonSet, Deployment, PodDisruptionBudget, PodDisruptionBudgetSpec } from '../../api/generated/types.ts';
import { type Draft, daemonSets, deployments, events, nodes, podDisruptionBudgets, pods } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';
import { desiredHealthy, disruptedPods } from './budget-status.ts';

const template = (app: string) => ({
  metadata: { name: '', labels: { app } },
  spec: { containers: [{ name: 'main', image: `${app}:1` }], terminationGracePeriodSeconds: 5 },
});
const web: Draft<Deployment> = {
  metadata: { name: 'web', namespace: 'default' },
  spec: { replicas: 3, selector: { matchLabels: { app: 'web' } }, template: template('web') },
};
const agent: Draft<DaemonSet> = {
  metadata: { name: 'agent', namespace: 'default' },
  spec: { selector: { matchLabels: { app: 'agent' } }, template: template('agent') },
};
const budget = (name: string, app: string, spec: PodDisruptionBudgetSpec): Draft<PodDisruptionBudget> => ({
  metadata: { name, namespace: 'default' },
  spec: { selector: { matchLabels: { app } }, ...spec },
});
const condition = ({ status }: PodDisruptionBudget) => status?.conditions?.[0];

test('percentages of the expected pod count are rounded up', () => {
  const wanted = (spec: PodDisruptionBudgetSpec, expected: number) =>
    desiredHealthy(budget('b', 'a', spec) as PodDisruptionBudget, expected);
  expect(wanted({ minAvailable: 2 }, 7)).toBe(2);
  expect(wanted({ minAvailable: '50%' }, 7)).toBe(4);
  expect(wanted({ maxUnavailable: 1 }, 7)).toBe(6);
  expect(wanted({ maxUnavailable: '30%' }, 7)).toBe(4);
  expect(wanted({ maxUnavailable: 9 }, 7)).toBe(0);
});

test('a granted eviction counts as a disruption for two minutes', () => {
  const at = Date.UTC(2026, 0, 1);
  const one = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'one' }, spec: { containers: [] } };
  const status = { disruptedPods: { one: new Date(at).toISOString(), gone: new Date(at).toISOString() } };
  const given = { ...budget('b', 'a', {}), status } as unknown as PodDisruptionBudget;
  expect(disruptedPods(given, [one], { date: at + 30_000 })).toEqual({
    pods: { one: status.disruptedPods.one },
    overdue: [],
    recheckMs: 90_000,
  });
  expect(disruptedPods(given, [one], { date: at + 121_000 })).toEqual({ pods: {}, overdue: [one] });
});

describe('PodDisruptionBudgets', () => {
  test('limit the eviction subresource, and report why no disruptions are allowed', async () => {
    const cluster = await ControllerCluster.served({
      controllers: [
        'deployment-controller',
        'replicaset-controller',
        'daemonset-controller',
        'disruption-controller',
        'serviceaccount-controller',
      ],
      // Delay the evicted pod's replacement.
      pods: { startMs: 5000 },
    });
    const { client } = cluster;
    await cluster.do(client.create(nodes, { metadata: { name: 'node-1' }, spec: {} }));
    // Remove the not-ready taint that new nodes get.
    await cluster.change(nodes, 'node-1', (node) => {
      node.spec = {};
    });
    await cluster.do(client.create(podDisruptionBudgets, budget('web', 'web', { minAvailable: '60%' })));
    await cluster.do(client.create(podDisruptionBudgets, budget('agent', 'agent', { maxUnavailable: 1 })));
    await cluster.run(2000);
    expect(condition(await cluster.get(podDisruptionBudgets, 'web'))).toMatchObject({
      status: 'False',
      reason: 'InsufficientPods',
    });
    await cluster.do(client.create(deployments, web));
    await cluster.do(client.create(daemonSets, agent));
    const allows = (count: number) => async () =>
      ((await cluster.get(podDisruptionBudgets, 'web')).status?.disruptionsAllowed ?? 0) === count;
    expect(await cluster.until(allows(1))).toBe(true);
    const free = await cluster.get(podDisruptionBudgets, 'web');
    expect(free.status).toMatchObject({ currentHealthy: 3, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 1 });
    expect(condition(free)).toMatchObject({ type: 'DisruptionAllowed', status: 'True', reason: 'SufficientPods' });

    const [first, second] = (await cluster.list(pods)).filter(({ metadata }) => metadata.labels?.['app'] === 'web');
    const evict = ({ metadata }: typeof first & object) =>
      cluster.do(
        client
          .request('POST', client.path(pods, 'default', metadata.name, 'eviction'), {
            body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: metadata.name } },
          })
          .then(
            () => 'evicted',
            (error: Error) => error.message,
          ),
      );
    expect(await evict(first!)).toBe('evicted');
    expect(await evict(second!)).toBe("Cannot evict pod as it would violate the pod's disruption budget.");
    await cluster.run(2000);
    const used = await cluster.get(podDisruptionBudgets, 'web');
    expect(used.status).toMatchObject({ currentHealthy: 2, desiredHealthy: 2 });
    expect(used.status?.disruptionsAllowed ?? 0).toBe(0);
    expect(condition(used)).toMatchObject({ status: 'False', reason: 'InsufficientPods' });
    expect(await cluster.until(allows(1)), 'a new pod has taken its place').toBe(true);
    expect(await evict(second!)).toBe('evicted');

    // A DaemonSet has no scale subresource, so its expected pod count is unknown.
    expect(condition(await cluster.get(podDisruptionBudgets, 'agent'))).toMatchObject({
      status: 'False',
      reason: 'SyncFailed',
      message: 'daemonsets.apps does not implement the scale subresource',
    });
    const messages = (await cluster.list(events)).map(({ reason, message }) => `${reason} ${message}`);
    expect(messages).toContain('NoPods No matching pods found');
    expect(cluster.errors).toEqual([]);
  });

  test('unmanaged pods are reported in an Event; a stale DisruptionTarget condition is reset', async () => {
    const cluster = new ControllerCluster({ controllers: ['disruption-controller'] });
    const lone = {
      metadata: { name: 'lone', namespace: 'default', labels: { app: 'lone' } },
      spec: { containers: [] },
    };
    await cluster.do(cluster.client.create(pods, lone));
    await cluster.do(cluster.client.create(podDisruptionBudgets, budget('lone', 'lone', { minAvailable: '1%' })));
    await cluster.run(5000);
    const [event] = (await cluster.list(events)).filter(({ reason }) => reason === 'UnmanagedPods');
    expect(event?.message).toContain(
      '(selector: &LabelSelector{MatchLabels:map[string]string{app: lone,},MatchExpressions:[]LabelSelectorRequirement{},}) were found to be unmanaged',
    );
    await cluster.do(cluster.client.create(podDisruptionBudgets, budget('also', 'lone', { minAvailable: 1 })));
    const now = new Date(cluster.simulation.now()).toISOString().replace(/\.\d+/, '');
    const pod = await cluster.get(pods, 'lone');
    const target = { type: 'DisruptionTarget', status: 'True', lastTransitionTime: now };
    const conditions = [...(pod.status?.conditions ?? []), target];
    await cluster.do(cluster.client.updateStatus(pods, { ...pod, status: { ...pod.status, conditions } }));
    const mark = async () =>
      (await cluster.get(pods, 'lone')).status?.conditions?.find(({ type }) => type === 'DisruptionTarget')?.status;
    await cluster.run(100_000);
    expect(await mark()).toBe('True');
    await cluster.run(30_000);
    expect(await mark()).toBe('False');
    const recorded = (await cluster.list(events)).filter(({ reason }) => reason === 'MultiplePodDisruptionBudgets');
    expect(recorded.map(({ message }) => message)).toEqual([
      'Pod "default"/"lone" matches multiple PodDisruptionBudgets.  Chose "also" arbitrarily.',
    ]);
  });
});

test('a status update is retried after repeated server errors', async () => {
  const cluster = new ControllerCluster({ controllers: ['disruption-controller'], pods: false });
  let refusals = 0;
  // The second write records SyncFailed, so the next failure causes no status change that would requeue the budget.
  cluster.api.intercept = ({ method }) =>
    method === 'PUT' && [1, 3].includes(++refusals) ? new Response('busy', { status: 500 }) : undefined;
  await cluster.do(cluster.client.create(podDisruptionBudgets, budget('b', 'web', { minAvailable: 1 })));
  await cluster.run(5000);
  expect(condition(await cluster.get(podDisruptionBudgets, 'b'))?.reason).toBe('InsufficientPods');
});

test('a budget with neither minAvailable nor maxUnavailable allows no disruption', async () => {
  const cluster = await ControllerCluster.served({
    controllers: [
      'deployment-controller',
      'replicaset-controller',
      'disruption-controller',
      'serviceaccount-controller',
    ],
    pods: { startMs: 100 },
  });
  await cluster.do(cluster.client.create(deployments, web));
  await cluster.do(cluster.client.create(podDisruptionBudgets, budget('neither', 'web', {})));
  await cluster.do(cluster.client.create(podDisruptionBudgets, budget('zero', 'web', { minAvailable: 0 })));
  await cluster.run(10_000);
  const statusOf = async (name: string) => (await cluster.get(podDisruptionBudgets, name)).status;
  expect(await statusOf('neither')).toMatchObject({ currentHealthy: 3, expectedPods: 0, disruptionsAllowed: 0 });
  expect(await statusOf('zero')).toMatchObject({ expectedPods: 3, disruptionsAllowed: 3 });
});
