// Populates the fake cluster deterministically: every kind in the cluster view, any number of pods, and an endless
// rollout.

import type { FakeCluster } from './fake-cluster.ts';

const owned = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: `uid-${name}`, controller: true }],
});

const templateOf = (app: string) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: 'main', image: 'nginx' }] },
});

const states = ['ready', 'ready', 'ready', 'ready', 'ready', 'ready', 'ready', 'working', 'ready', 'failed'] as const;

function podOf(name: string, owner: string, i: number, state: (typeof states)[number] | 'waiting') {
  const ready = state === 'ready';
  const waits = state === 'failed' ? { waiting: { reason: 'CrashLoopBackOff' } } : { running: {} };
  return {
    metadata: {
      name,
      namespace: 'default',
      uid: `uid-${name}`,
      labels: { app: owner, 'pod-template-hash': '7d4b9c6f5' },
      ...owned('ReplicaSet', `${owner}-7d4b9c6f5`),
    },
    spec: {
      containers: [{ name: 'main', image: 'nginx', resources: { requests: { cpu: '1m', memory: '1Mi' } } }],
      ...(state === 'waiting' ? {} : { nodeName: `node-${(i % 2) + 1}` }),
    },
    status: {
      phase: state === 'waiting' ? 'Pending' : 'Running',
      podIP: `10.244.${(i % 2) + 1}.${i % 250}`,
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses:
        state === 'waiting' ? [] : [{ name: 'main', ready, restartCount: 0, image: 'nginx', state: waits }],
    },
  };
}

const suffix = (i: number) => (i * 7919 + 100_000).toString(36).slice(-5);

/** Pods of Deployments with 20 replicas each. */
export function fillPods(cluster: FakeCluster, count: number): void {
  for (let i = 0; i < count; i++) {
    const owner = `app-${Math.floor(i / 20)}`;
    if (i % 20 === 0) {
      const replicas = Math.min(20, count - i);
      cluster.put('deployments', {
        metadata: { name: owner, namespace: 'default', uid: `uid-${owner}` },
        spec: { replicas, selector: { matchLabels: { app: owner } }, template: templateOf(owner) },
        status: { readyReplicas: replicas - 3 },
      });
      cluster.put('replicasets', {
        metadata: {
          name: `${owner}-7d4b9c6f5`,
          namespace: 'default',
          uid: `uid-${owner}-7d4b9c6f5`,
          ...owned('Deployment', owner),
        },
        spec: { replicas },
      });
    }
    const state = i === count - 1 ? 'waiting' : (states[i % states.length] ?? 'ready');
    cluster.put('pods', podOf(`${owner}-7d4b9c6f5-${suffix(i)}`, owner, i, state));
  }
}

/** Replaces `perSecond` pods a second. Returns a function that stops. */
export function rollPods(cluster: FakeCluster, perSecond: number): () => void {
  let i = 0;
  const pods = () => [...cluster.objects].filter(([key]) => key.startsWith('pods/')).map(([, pod]) => pod);
  let queue = pods();
  const timer = setInterval(() => {
    if (queue.length === 0) queue = pods();
    const old = queue.shift();
    const owner = old.metadata.labels?.app;
    if (!owner) return;
    i++;
    const name = `${owner}-7d4b9c6f5-r${i.toString(36)}`;
    cluster.remove('pods', 'default', old.metadata.name);
    cluster.put('pods', podOf(name, owner, i, 'waiting'));
    setTimeout(() => cluster.put('pods', podOf(name, owner, i, 'working')), 100);
    setTimeout(() => cluster.put('pods', podOf(name, owner, i, 'ready')), 600);
  }, 1000 / perSecond);
  return () => clearInterval(timer);
}

/** One or two of every kind that users apply. */
export function fillKinds(cluster: FakeCluster): void {
  const named = (name: string, rest: object = {}) => ({ metadata: { name, namespace: 'default', ...rest } });
  for (let i = 0; i < 3; i++)
    cluster.put('pods', podOf(`web-7d4b9c6f5-${suffix(i)}`, 'web', i, i === 2 ? 'working' : 'ready'));
  cluster.put('deployments', {
    ...named('web', { uid: 'uid-web' }),
    spec: { replicas: 3, selector: { matchLabels: { app: 'web' } }, template: templateOf('web') },
    status: { readyReplicas: 2 },
  });
  cluster.put('replicasets', {
    ...named('web-7d4b9c6f5', { uid: 'uid-web-7d4b9c6f5', ...owned('Deployment', 'web') }),
    spec: { replicas: 3 },
  });
  cluster.put('statefulsets', {
    ...named('db', { uid: 'uid-db' }),
    spec: { replicas: 1 },
    status: { readyReplicas: 1 },
  });
  const db = podOf('db-0', 'db', 1, 'ready');
  cluster.put('pods', {
    ...db,
    metadata: { ...db.metadata, labels: { app: 'db' }, ...owned('StatefulSet', 'db') },
    spec: {
      ...db.spec,
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } },
        { name: 'settings', configMap: { name: 'settings' } },
      ],
    },
  });
  cluster.put('daemonsets', {
    ...named('logs', { uid: 'uid-logs' }),
    status: { numberReady: 2, desiredNumberScheduled: 2 },
  });
  for (const i of [0, 1]) {
    const pod = podOf(`logs-${suffix(i)}`, 'logs', i, 'ready');
    cluster.put('pods', {
      ...pod,
      metadata: { ...pod.metadata, labels: { app: 'logs' }, ...owned('DaemonSet', 'logs') },
    });
  }
  cluster.put('cronjobs', { ...named('backup', { uid: 'uid-backup' }), spec: { schedule: '*/5 * * * *' } });
  cluster.put('jobs', {
    ...named('import', { uid: 'uid-import' }),
    spec: {},
    status: { conditions: [{ type: 'Failed', status: 'True' }] },
  });
  cluster.put('horizontalpodautoscalers', {
    ...named('web'),
    spec: { minReplicas: 2, maxReplicas: 5, scaleTargetRef: { kind: 'Deployment', name: 'web' } },
  });
  cluster.put('poddisruptionbudgets', { ...named('web'), spec: {}, status: { disruptionsAllowed: 1 } });
  for (const [name, clusterIP] of [
    ['web', '10.96.0.7'],
    ['db', 'None'],
  ]) {
    cluster.put('services', {
      ...named(name ?? ''),
      spec: { clusterIP, selector: { app: name }, ports: [{ port: name === 'db' ? 5432 : 80 }] },
    });
    const pods = [...cluster.objects].filter(
      ([key, pod]) => key.startsWith('pods/') && pod.metadata.labels.app === name,
    );
    cluster.put('endpointslices', {
      ...named(`${name}-1`, { labels: { 'kubernetes.io/service-name': name } }),
      endpoints: pods.map(([, pod]) => ({
        addresses: [pod.status.podIP],
        conditions: { ready: pod.status.conditions[0].status === 'True' },
        targetRef: { kind: 'Pod', name: pod.metadata.name, namespace: 'default' },
      })),
    });
  }
  cluster.put('ingresses', {
    ...named('shop'),
    spec: {
      rules: [{ host: 'shop.example', http: { paths: [{ path: '/', backend: { service: { name: 'web' } } }] } }],
    },
  });
  cluster.put('networkpolicies', {
    ...named('db-from-web'),
    spec: {
      podSelector: { matchLabels: { app: 'db' } },
      ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }],
    },
  });
  cluster.put('persistentvolumeclaims', {
    ...named('data-db-0'),
    spec: { volumeName: 'pv-1' },
    status: { phase: 'Bound', capacity: { storage: '1Gi' } },
  });
  cluster.put('persistentvolumes', {
    metadata: { name: 'pv-2' },
    spec: { capacity: { storage: '2Gi' } },
    status: { phase: 'Available' },
  });
  cluster.put('configmaps', { ...named('settings'), data: { 'app.ini': 'level=info' } });
  cluster.put('secrets', { ...named('password'), data: { password: 'aHVzaA==' } });
}
