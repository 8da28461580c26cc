// Scenario: scales and rolls out a DaemonSet and a StatefulSet with a PodDisruptionBudget, next to an autoscaled
// Deployment.
//
// Invariants: no ordinal runs twice, on any nodes; the StatefulSet's pods terminate one at a time; the budget is never
// exceeded; the autoscaler stays within maxReplicas.

import type { Item, Read, Scenario } from './cluster-world.ts';

const apps = '/apis/apps/v1/namespaces/default';
const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';

const containers = (image: string) => [{ name: 'main', image }];
const set = (kind: string, name: string, image: string, spec: object) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name, namespace: 'default' },
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: containers(image) } },
    ...spec,
  },
});
const image = (name: string) => ({ spec: { template: { spec: { containers: containers(name) } } } });

/** Each pod's usage stays above the target, so the autoscaler reaches maxReplicas. */
const shop = set('Deployment', 'shop', 'nginx:1.14.2', {
  template: {
    metadata: { labels: { app: 'shop' }, annotations: { 'usage.drydock.dev/cpu': '90m' } },
    spec: { containers: [{ name: 'main', image: 'nginx:1.14.2', resources: { requests: { cpu: '50m' } } }] },
  },
});
const scaling = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'shop' }, maxReplicas: 3 };

export const setScenario: Scenario = {
  async user({ create, merge, wait }) {
    await create(`${apps}/daemonsets`, set('DaemonSet', 'agent', 'nginx:1.14.2', {}), 'create DaemonSet agent');
    const db = set('StatefulSet', 'db', 'nginx:1.14.2', { replicas: 2, serviceName: 'db' });
    await create(`${apps}/statefulsets`, db, 'create StatefulSet db');
    const budget = { metadata: { name: 'db' }, spec: { selector: { matchLabels: { app: 'db' } }, maxUnavailable: 1 } };
    await create(budgets, budget, 'create PodDisruptionBudget db');
    await create(`${apps}/deployments`, shop, 'create Deployment shop');
    const scaler = { metadata: { name: 'shop' }, spec: scaling };
    await create('/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers', scaler, 'autoscale shop');
    await wait(10_000);
    await merge(`${apps}/daemonsets/agent`, image('nginx:1.16.1'), 'roll agent out to 1.16.1');
    await merge(`${apps}/statefulsets/db`, { spec: { replicas: 4 } }, 'scale db to 4');
    await wait(12_000);
    await merge(`${apps}/statefulsets/db`, image('nginx:1.16.1'), 'roll db out to 1.16.1');
    await wait(6000);
    await merge(`${apps}/statefulsets/db`, { spec: { replicas: 3 } }, 'scale db to 3');
    await wait(4000);
    // Refused until the budget allows it.
    await create('/api/v1/namespaces/default/pods/db-1/eviction', { metadata: { name: 'db-1' } }, 'evict db-1');
    await wait(6000);
  },

  expected: {
    agent: { wanted: 2, available: 2, updated: 2 },
    db: { replicas: 3, ready: 3, updated: 3, settled: true },
    budget: { expected: 3, healthy: 3, allowed: 1 },
    pods: [
      'agent on node-1 runs nginx:1.16.1',
      'agent on node-2 runs nginx:1.16.1',
      'db-0 runs nginx:1.16.1',
      'db-1 runs nginx:1.16.1',
      'db-2 runs nginx:1.16.1',
      'shop runs nginx:1.14.2',
      'shop runs nginx:1.14.2',
      'shop runs nginx:1.14.2',
    ],
    // The number of revisions depends on whether a controller observed each template.
    madeFromNewest: { agent: true, db: true },
  },

  async state(read) {
    const [agent, db, budget] = await Promise.all(
      [`${apps}/daemonsets/agent`, `${apps}/statefulsets/db`, `${budgets}/db`].map(
        async (path) => (await read(path)).status,
      ),
    );
    const pods: Item[] = (await read('/api/v1/namespaces/default/pods')).items;
    const revisions: Item[] = (await read(`${apps}/controllerrevisions`)).items;
    const isAtNewestRevision = (app: string) => {
      const [newest] = revisions
        .filter(({ metadata }) => metadata.labels.app === app)
        .sort((a, b) => b.revision - a.revision);
      const label = 'controller-revision-hash';
      const hash = newest?.metadata.labels[label] ?? newest?.metadata.name;
      return pods.every(({ metadata }) => metadata.labels.app !== app || metadata.labels[label] === hash);
    };
    return {
      agent: {
        wanted: agent.desiredNumberScheduled,
        available: agent.numberAvailable ?? 0,
        updated: agent.updatedNumberScheduled ?? 0,
      },
      db: {
        replicas: db.replicas,
        ready: db.readyReplicas ?? 0,
        updated: db.updatedReplicas ?? 0,
        settled: db.currentRevision === db.updateRevision,
      },
      budget: {
        expected: budget.expectedPods,
        healthy: budget.currentHealthy,
        allowed: budget.disruptionsAllowed,
      },
      pods: pods
        .filter(({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp)
        .map(({ metadata, spec }) => {
          const { app } = metadata.labels;
          const who = app === 'agent' ? `agent on ${spec.nodeName}` : app === 'shop' ? app : metadata.name;
          return `${who} runs ${spec.containers[0].image}`;
        })
        .sort(),
      madeFromNewest: { agent: isAtNewestRevision('agent'), db: isAtNewestRevision('db') },
    };
  },

  async violations(read) {
    const found: string[] = [];
    const pods: Item[] = (await read('/api/v1/namespaces/default/pods?labelSelector=app%3Ddb')).items;
    const evicted = ({ status }: Item) => status.conditions?.some(({ type }: Item) => type === 'DisruptionTarget');
    const going = pods
      .filter((pod) => pod.metadata.deletionTimestamp && !evicted(pod))
      .map(({ metadata }) => metadata.name);
    if (going.length > 1) found.push(`pods of db going at once: ${going.join()}`);
    const { status } = await read(`${budgets}/db`);
    const { currentHealthy = 0, desiredHealthy = 0, disruptionsAllowed = 0 } = status ?? {};
    if (disruptionsAllowed > Math.max(0, currentHealthy - desiredHealthy))
      found.push(
        `the budget allows ${disruptionsAllowed} of ${currentHealthy} healthy pods, of which ${desiredHealthy} are needed`,
      );
    const { spec } = await read(`${apps}/deployments/shop`);
    if (spec.replicas > scaling.maxReplicas) found.push(`shop was scaled to ${spec.replicas}`);
    found.push(...(await duplicateOrdinals(read)));
    return found;
  },
};

/** Ordinals that run on two nodes. A node that does not answer is not asked again. */
async function duplicateOrdinals(read: Read): Promise<string[]> {
  const running = await Promise.all(
    ['node-1', 'node-2'].map(async (node) => {
      const summary = await read(`/api/v1/nodes/${node}/proxy/stats/summary`).catch(() => ({ pods: [] }));
      return new Set<string>(summary.pods.map(({ podRef }: Item) => podRef.name));
    }),
  );
  const [first, second] = running as [Set<string>, Set<string>];
  return [...first].filter((name) => name.startsWith('db-') && second.has(name)).map((name) => `${name} runs twice`);
}
