// Scenario: creates, scales, rolls out and deletes Deployments behind a Service.

import type { Item, Read, Scenario } from './cluster-world.ts';

const container = (image: string) => ({
  name: 'main',
  image,
  ports: [{ containerPort: 80 }],
  // a shell without input would end at once
  ...(image.startsWith('busybox') ? { command: ['sleep', '86400'] } : {}),
});

const deployment = (name: string, replicas: number, image: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name, namespace: 'default' },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [container(image)] },
    },
  },
});

const service = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'default' },
  spec: { selector: { app: name }, ports: [{ port: 80 }] },
});

const expected = {
  deployments: {
    web: { replicas: 3, ready: 3, updated: 3, image: 'nginx:1.16.1' },
    worker: { replicas: 1, ready: 1, updated: 1, image: 'busybox:1.36' },
  },
  pods: { web: 3, worker: 1 },
  endpoints: { web: 3 },
  // web keeps its old, empty one
  replicaSets: 3,
};

export const deploymentScenario: Scenario = {
  expected,
  state: readState,
  async user({ create, merge, remove, wait }) {
    const apps = '/apis/apps/v1/namespaces/default/deployments';
    await create(apps, deployment('web', 2, 'nginx:1.14.2'), 'create Deployment web');
    await create('/api/v1/namespaces/default/services', service('web'), 'create Service web');
    await wait(2000);
    await create(apps, deployment('worker', 2, 'busybox:1.36'), 'create Deployment worker');
    await wait(8000);
    await merge(`${apps}/web`, { spec: { replicas: 3 } }, 'scale web to 3');
    await wait(5000);
    const image = {
      spec: {
        template: { spec: { containers: [container('nginx:1.16.1')] } },
      },
    };
    await merge(`${apps}/web`, image, 'roll web out to 1.16.1');
    await wait(6000);
    await merge(`${apps}/worker`, { spec: { replicas: 1 } }, 'scale worker to 1');
    await create(apps, deployment('gone', 1, 'busybox:1.36'), 'create Deployment gone');
    await wait(4000);
    await remove(`${apps}/gone`, 'delete Deployment gone');
    await wait(8000);
  },
};

async function readState(read: Read) {
  const list = async (path: string): Promise<Item[]> => (await read(path)).items;
  const byName = (a: Item, b: Item) => (a.metadata.name < b.metadata.name ? -1 : 1);
  const deployments = (await list('/apis/apps/v1/namespaces/default/deployments')).sort(byName);
  const pods = (await list('/api/v1/namespaces/default/pods')).filter(
    (pod) => pod.status?.phase === 'Running' && !pod.metadata.deletionTimestamp,
  );
  const slices = await list('/apis/discovery.k8s.io/v1/namespaces/default/endpointslices');
  const replicaSets = await list('/apis/apps/v1/namespaces/default/replicasets');
  const count = (items: Item[], label: string) => {
    const counts: Record<string, number> = {};
    for (const item of items) {
      const key = item.metadata.labels?.[label];
      if (key) counts[key] = (counts[key] ?? 0) + 1;
    }
    return Object.fromEntries(Object.entries(counts).sort());
  };
  const endpoints: Record<string, number> = {};
  for (const slice of slices) {
    const key = slice.metadata.labels?.['kubernetes.io/service-name'];
    if (!key || key === 'kubernetes') continue;
    const ready = (slice.endpoints ?? []).filter((endpoint: Item) => endpoint.conditions?.ready !== false).length;
    endpoints[key] = (endpoints[key] ?? 0) + ready;
  }
  return {
    deployments: Object.fromEntries(
      deployments.map((item) => [
        item.metadata.name,
        {
          replicas: item.spec?.replicas ?? 0,
          ready: item.status?.readyReplicas ?? 0,
          updated: item.status?.updatedReplicas ?? 0,
          image: item.spec?.template?.spec.containers[0]?.image ?? '',
        },
      ]),
    ),
    pods: count(pods, 'app'),
    endpoints,
    replicaSets: replicaSets.length,
  };
}
