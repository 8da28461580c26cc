// Scheduler throughput on 5,000 nodes, from the first binding of a pending pod to the last. The API server and etcd run
// in this process, without controllers or kubelets. Workloads follow upstream's scheduler_perf.

import { startScheduler } from '../../src/kubernetes/scheduler/index.ts';
import { type Inside, server, startInside } from './inside.ts';
import { inParallel } from './parallel.ts';

interface Shape {
  /** Pods per node before the scheduler starts. */
  existingPods: (node: number) => object[];
  /** The nth that waits. */
  waiting: (i: number) => object;
  /** Builds the nth churn pod. Five are created per second, and they are not counted. */
  churn?: (i: number) => object;
}

const zone = 'topology.kubernetes.io/zone';
const labelled = { matchLabels: { app: 'bench' } };

const pod = (name: string, cpu: string, spec: object = {}) => ({
  metadata: { name, labels: { app: 'bench' } },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      { name: 'main', image: 'registry.k8s.io/pause:3.10', resources: { requests: { cpu, memory: '500Mi' } } },
    ],
    ...spec,
  },
});
const one = (node: number) => [pod(`there-${node}`, '100m')];
const four = (node: number) => [0, 1, 2, 3].map((i) => pod(`there-${node}-${i}`, '900m'));
const preemptor = (name: string) => pod(name, '3000m', { priorityClassName: 'high' });

export const shapes: Record<string, Shape> = {
  basic: { existingPods: (node) => (node % 5 === 0 ? one(node) : []), waiting: (i) => pod(`p-${i}`, '100m') },
  spread: {
    existingPods: one,
    waiting: (i) =>
      pod(`p-${i}`, '100m', {
        topologySpreadConstraints: [
          { maxSkew: 5, topologyKey: zone, whenUnsatisfiable: 'DoNotSchedule', labelSelector: labelled },
        ],
      }),
  },
  affinity: {
    existingPods: one,
    waiting: (i) =>
      pod(`p-${i}`, '100m', {
        affinity: {
          podAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: zone, labelSelector: labelled }],
          },
        },
      }),
  },
  // PreemptionAsync, which upstream's threshold is for
  'beside preemption': {
    existingPods: four,
    waiting: (i) => pod(`p-${i}`, '100m'),
    churn: (i) => preemptor(`churn-${i}`),
  },
  // PreemptionBasic: each pod preempts three.
  preemption: { existingPods: four, waiting: (i) => preemptor(`p-${i}`) },
};

export interface Scheduled {
  perSecond: number;
  /** Of this process, API server included. */
  cpuMsPerPod: number;
}

/** Schedules `count` pods of a shape. */
export async function schedule(shape: string, nodes: number, count: number): Promise<Scheduled> {
  const { existingPods, waiting, churn } = shapes[shape] as Shape;
  const inside = await startInside();
  let churning: NodeJS.Timeout | undefined;
  try {
    await prepare(inside, nodes, existingPods);
    await inParallel(16, count, async (i) => {
      await inside.ask('POST', '/api/v1/namespaces/default/pods', waiting(i));
    });
    const began = performance.now();
    let churned = 0;
    churning = setInterval(() => {
      // Based on elapsed time, so that late timers do not lower the rate.
      while (churn && churned < (performance.now() - began) / 200)
        void inside.ask('POST', '/api/v1/namespaces/default/pods', churn(churned++));
    }, 200);
    return await untilBound(inside, count);
  } finally {
    clearInterval(churning);
    await inside.stop();
  }
}

export function nodeDraft(i: number) {
  const name = `node-${i}`;
  const labels = { 'kubernetes.io/hostname': name, [zone]: `zone-${i % 3}` };
  const capacity = { cpu: '4', memory: '32Gi', pods: '110' };
  const conditions = [{ type: 'Ready', status: 'True' }];
  return { metadata: { name, labels }, status: { capacity, allocatable: capacity, conditions } };
}

export async function prepare({ ask }: Inside, nodes: number, existingPods: Shape['existingPods']): Promise<void> {
  await ask('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  await ask('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'high' }, value: 10 });
  await inParallel(16, nodes, async (i) => {
    const { metadata, status } = nodeDraft(i);
    const { name } = metadata;
    await ask('POST', '/api/v1/nodes', { metadata });
    await ask('PATCH', `/api/v1/nodes/${name}/status`, { status }, 'application/merge-patch+json');
    // No controller runs to remove a new node's taint.
    await ask('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } }, 'application/merge-patch+json');
    for (const each of existingPods(i) as ReturnType<typeof pod>[])
      await ask('POST', '/api/v1/namespaces/default/pods', { ...each, spec: { ...each.spec, nodeName: name } });
  });
}

async function untilBound(inside: Inside, count: number): Promise<Scheduled> {
  let bound = 0;
  let began = 0;
  let before = process.cpuUsage();
  const finished = new Promise<Scheduled>((resolve) => {
    inside.answered = (method, url, status) => {
      if (method !== 'POST' || !/\/p-\d+\/binding$/.test(url) || status >= 300 || ++bound < count) return;
      const { user, system } = process.cpuUsage(before);
      resolve({ perSecond: (count * 1000) / (performance.now() - began), cpuMsPerPod: (user + system) / 1000 / count });
    };
  });
  const env = inside.envOf('kube-scheduler-1');
  const { trace } = env;
  const gate: typeof trace.gate = ({ gate: name }) => {
    if (name !== 'dequeue' || began !== 0) return undefined;
    began = performance.now();
    before = process.cpuUsage();
    return undefined;
  };
  const scheduler = await startScheduler(
    { ...env, trace: { ...trace, gate } },
    { server, token: inside.token, leaderElect: false, onError: (w, e) => console.log(w, String(e).slice(0, 300)) },
  );
  const scheduled = await finished;
  await scheduler.stop();
  return scheduled;
}
