// Tests HPAs against the real API server and metrics API, backed by a fake kubelet.

import { beforeAll, describe, expect, test } from 'vitest';
import type { Deployment, V2HorizontalPodAutoscaler, V2MetricSpec } from '../../api/generated/types.ts';
import { type Draft, deployments, events, horizontalPodAutoscalers, nodes, pods } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';

const deployment = (name: string, request?: string): Draft<Deployment> => ({
  metadata: { name, namespace: 'default' },
  spec: {
    replicas: 1,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { name: '', labels: { app: name } },
      spec: {
        containers: [
          { name: 'main', image: `${name}:1`, ...(request ? { resources: { requests: { cpu: request } } } : {}) },
        ],
        terminationGracePeriodSeconds: 1,
      },
    },
  },
});

const autoscaler = (name: string, metric?: V2MetricSpec, target = name): Draft<V2HorizontalPodAutoscaler> => ({
  metadata: { name, namespace: 'default' },
  spec: {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: target },
    minReplicas: 1,
    maxReplicas: 6,
    metrics: [
      metric ?? {
        type: 'Resource',
        resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } },
      },
    ],
  },
});

let cluster: ControllerCluster;
/** Total CPU usage per app, in millicores. */
const load: Record<string, number> = { web: 100, idle: 0 };

beforeAll(async () => {
  cluster = await ControllerCluster.served({
    controllers: [
      'deployment-controller',
      'replicaset-controller',
      'horizontal-pod-autoscaler-controller',
      'serviceaccount-controller',
    ],
    pods: { nodes: ['node-1'] },
  });
  const { client, simulation } = cluster;
  await cluster.do(client.create(nodes, { metadata: { name: 'node-1', labels: { disk: 'ssd' } }, spec: {} }));
  const kubelet = simulation.env('node-1');
  kubelet.network.serve('node-1:10250', async () => {
    const all = (await client.list(pods)).items.filter(({ status }) => status?.phase === 'Running');
    const time = new Date(simulation.now()).toISOString();
    const measure = (usageNanoCores: number) => ({
      cpu: { time, usageNanoCores },
      memory: { time, workingSetBytes: 2 ** 20 },
    });
    const summaries = all.map(({ metadata }) => {
      const app = metadata.labels?.['app'] ?? '';
      const mates = all.filter((each) => each.metadata.labels?.['app'] === app).length;
      const share = ((load[app] ?? 0) * 1e6) / mates;
      return { podRef: { uid: metadata.uid }, containers: [{ name: 'main', ...measure(share) }] };
    });
    return Response.json({ node: measure(123_456_789), pods: summaries });
  });
  for (const each of [deployment('web', '200m'), deployment('idle')])
    await cluster.do(client.create(deployments, each));
  await cluster.run(5000);
}, 60_000);

const condition = async (name: string, type: string) => {
  const hpa = await cluster.get(horizontalPodAutoscalers, name);
  const found = hpa.status?.conditions?.find((each) => each.type === type);
  return found && `${found.status} ${found.reason}: ${found.message}`;
};
const replicas = async (name: string) => (await cluster.get(deployments, name)).spec.replicas;
const messagesOf = async (name: string) =>
  (await cluster.list(events))
    .filter(({ involvedObject }) => involvedObject.name === name)
    .map(({ reason, message }) => `${reason} ${message}`);

test('metrics.k8s.io reports node and pod usage as metrics-server does', async () => {
  const { client } = cluster;
  const read = <T>(path: string, query = {}) =>
    cluster.do(client.request<T>('GET', `/apis/metrics.k8s.io/v1beta1${path}`, { query }));
  expect(await read('/nodes')).toMatchObject({
    kind: 'NodeMetricsList',
    items: [{ metadata: { name: 'node-1', labels: { disk: 'ssd' } }, usage: { cpu: '123456789n', memory: '1Mi' } }],
  });
  const list = await read<{ items: { metadata: { name: string } }[] }>('/namespaces/default/pods', {
    labelSelector: 'app=web',
  });
  expect(list.items).toHaveLength(1);
  const { name } = list.items[0]!.metadata;
  expect(await read(`/namespaces/default/pods/${name}`)).toMatchObject({
    kind: 'PodMetrics',
    metadata: { name, labels: { app: 'web' } },
    containers: [{ name: 'main', usage: { cpu: '100m', memory: '1Mi' } }],
  });
  await expect(read('/namespaces/default/pods/absent')).rejects.toThrow('pods.metrics.k8s.io "absent" not found');
});

describe('a HorizontalPodAutoscaler', () => {
  test('scales up at the maximum rate under load, and down after the stabilization window', async () => {
    await cluster.do(cluster.client.create(horizontalPodAutoscalers, autoscaler('web')));
    await cluster.run(20_000);
    expect(await condition('web', 'ScalingActive')).toBe(
      'True ValidMetricFound: the HPA was able to successfully calculate a replica count from cpu resource utilization (percentage of request)',
    );
    expect(await replicas('web')).toBe(1);
    load['web'] = 580;
    expect(await cluster.until(async () => (await replicas('web')) === 4)).toBe(true);
    expect(await cluster.until(async () => (await replicas('web')) === 6)).toBe(true);
    await cluster.run(30_000);
    const { status } = await cluster.get(horizontalPodAutoscalers, 'web');
    expect(status).toMatchObject({
      currentReplicas: 6,
      desiredReplicas: 6,
      currentMetrics: [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: 48 } } }],
    });
    expect(await messagesOf('web')).toContain(
      'SuccessfulRescale New size: 4; reason: cpu resource utilization (percentage of request) above target',
    );
    await cluster.change(horizontalPodAutoscalers, 'web', (hpa) => {
      hpa.spec.behavior = { scaleDown: { stabilizationWindowSeconds: 60 } };
    });
    load['web'] = 50;
    await cluster.run(40_000);
    expect(await replicas('web')).toBe(6);
    expect(await condition('web', 'AbleToScale')).toMatch(/^True ScaleDownStabilized: /);
    expect(await cluster.until(async () => (await replicas('web')) === 1, 200_000)).toBe(true);
    expect(await messagesOf('web')).toContain('SuccessfulRescale New size: 1; reason: All metrics below target');
  });

  test('reports a missing resource request, metrics API or target, and an ambiguous selector', async () => {
    const external: V2MetricSpec = {
      type: 'External',
      external: { metric: { name: 'queue' }, target: { type: 'AverageValue', averageValue: '30' } },
    };
    const perPod: V2MetricSpec = {
      type: 'Pods',
      pods: { metric: { name: 'requests' }, target: { type: 'AverageValue', averageValue: '1k' } },
    };
    for (const each of [autoscaler('idle'), autoscaler('lost', undefined, 'nothing')])
      await cluster.do(cluster.client.create(horizontalPodAutoscalers, each));
    await cluster.run(20_000);
    expect(await condition('idle', 'ScalingActive')).toMatch(
      /^False FailedGetResourceMetric: the HPA was unable to compute the replica count: failed to get cpu utilization: missing request for cpu in container main of Pod idle-/,
    );
    expect(await condition('lost', 'AbleToScale')).toMatch(
      /^False FailedGetScale: the HPA controller was unable to get the target's current scale: .*"nothing" not found$/,
    );
    await cluster.change(horizontalPodAutoscalers, 'idle', (hpa) => {
      hpa.spec.metrics = [external];
    });
    await cluster.run(20_000);
    expect(await condition('idle', 'ScalingActive')).toBe(
      'False FailedGetExternalMetric: the HPA was unable to compute the replica count: unable to get external metric default/queue/nil: unable to fetch metrics from external metrics API: the server could not find the requested resource (get queue.external.metrics.k8s.io)',
    );
    await cluster.change(horizontalPodAutoscalers, 'idle', (hpa) => {
      hpa.spec.metrics = [perPod];
    });
    await cluster.run(20_000);
    // One entry per metric, even if it is unavailable.
    expect((await cluster.get(horizontalPodAutoscalers, 'idle')).status?.currentMetrics).toEqual([{ type: '' }]);
    expect(await messagesOf('idle')).toContain(
      'FailedGetPodsMetric unable to get metric requests: unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered',
    );
    await cluster.do(cluster.client.create(horizontalPodAutoscalers, autoscaler('rival', undefined, 'idle')));
    await cluster.run(40_000);
    expect(await condition('rival', 'ScalingActive')).toBe(
      'False AmbiguousSelector: pods by selector app=idle are controlled by multiple HPAs: [default/idle default/rival]',
    );
    expect(cluster.errors).toEqual([]);
  });
});
