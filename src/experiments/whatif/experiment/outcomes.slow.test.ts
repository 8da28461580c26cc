// Small applications, each with the outcome that Kubernetes' documented behaviour predicts.

import { describe, expect, it } from 'vitest';
import { zoneLabel } from '../../../cluster/config/config.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Disruption, Outcome } from '../report.ts';
import {
  barePod,
  budget,
  claim,
  claimSpec,
  daemonSet,
  deployment,
  node,
  object,
  type ScenarioOptions,
  scenarioOf,
  service,
  statefulSet,
  type WorkloadOptions,
} from '../testing/scenarios.ts';
import { createSimulator } from './create-simulator.ts';

/** A pair is a range of seconds. */
type Expected = {
  [K in Exclude<keyof Outcome, 'causes'>]?: Outcome[K] extends number ? number | [number, number] : Outcome[K];
};

interface Case {
  title: string;
  /** The workload `web` comes first. A Service `web` is added if there is none. */
  objects: KubeObject[];
  options?: ScenarioOptions;
  disruptions: Disruption[];
  service?: Expected;
  workload?: Expected;
}

const web = (kind = 'Deployment') => ({ kind, namespace: 'default', name: 'web' });
const deletePod = (kind?: string): Disruption => ({ type: 'deletePod', workload: web(kind) });
const rollout = (kind?: string): Disruption => ({ type: 'rollout', workload: web(kind) });
const badRollout = (kind?: string): Disruption => ({ type: 'badRollout', workload: web(kind) });
const drain = (n: number): Disruption => ({ type: 'drainNode', node: `node-${n}` });
const lose = (n: number): Disruption => ({ type: 'loseNode', node: `node-${n}` });
const loseControlPlane: Disruption = { type: 'loseControlPlane' };
const on = (...nodes: number[]): ScenarioOptions => ({ placement: { web: nodes.map((n) => `node-${n}`) } });

const unaffected: Expected = { verdict: 'unaffected', deadTrafficSeconds: 0 };
const downForGood: Expected = { verdict: 'down', staysDown: true };
const stuck: Expected = { verdict: 'stuck' };

const noProbe = { readinessProbe: undefined };
const httpGet = { path: '/', port: 80 };
const preStop = (seconds: number) => ({ lifecycle: { preStop: { sleep: { seconds } } } });
const tolerating = (tolerationSeconds?: number) => ({
  tolerations: [{ key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds }],
});
const onePerNode = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/hostname' },
      ],
    },
  },
};
const withClaim = (pod: WorkloadOptions['pod'] = {}): WorkloadOptions => ({
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }], ...pod },
});
const quota = (pods: number) => object('v1', 'ResourceQuota', 'pods', { spec: { hard: { pods: String(pods) } } });
const recreate = { strategy: { type: 'Recreate' } };
const withEtcdMembers = (count: number) => [1, 2, 3].map((n) => node(`node-${n}`, { controlPlane: n <= count }));
const twoZones = ['a', 'a', 'b'].map((zone, i) => node(`node-${i + 1}`, { labels: { [zoneLabel]: zone } }));
const loseZoneA: Disruption = { type: 'loseZone', zone: 'a', nodes: ['node-1', 'node-2'] };

const cases: Record<string, Case[]> = {
  'deleting a pod': [
    {
      title: 'takes a single replica down until its replacement is ready',
      objects: [deployment('web')],
      disruptions: [deletePod()],
      service: { verdict: 'down', downSeconds: [2, 4], deadTrafficSeconds: 0, staysDown: false },
    },
    {
      title: 'takes a single replica down even if its replacement starts at once',
      objects: [deployment('web', { container: noProbe })],
      options: { timing: { startupMs: 0 } },
      disruptions: [deletePod()],
      service: { verdict: 'down', downSeconds: 1 },
    },
    {
      title: 'reduces two replicas',
      objects: [deployment('web', { replicas: 2 })],
      disruptions: [deletePod()],
      service: { verdict: 'reduced', working: { before: 2, fewest: 1 }, reducedSeconds: [2, 4] },
    },
    {
      title: 'twice takes two replicas down',
      objects: [deployment('web', { replicas: 2 })],
      disruptions: [deletePod(), deletePod()],
      service: { verdict: 'down', downSeconds: [2, 4] },
    },
    {
      title: 'is bridged by a terminating endpoint that still serves',
      objects: [deployment('web', { container: preStop(10) })],
      disruptions: [deletePod()],
      service: unaffected,
    },
    {
      title: 'is not bridged for a headless Service, since DNS returns no terminating pod',
      objects: [deployment('web', { container: preStop(10) }), service('web', { clusterIP: 'None' })],
      disruptions: [deletePod()],
      service: { verdict: 'down', downSeconds: [2, 4] },
      workload: unaffected,
    },
    {
      title: 'sends traffic to the starting pod under publishNotReadyAddresses',
      objects: [deployment('web', { replicas: 2 }), service('web', { publishNotReadyAddresses: true })],
      options: { timing: { startupMs: 10_000 } },
      disruptions: [deletePod()],
      service: { verdict: 'reduced', deadTrafficSeconds: [9, 11] },
    },
    {
      title: "waits for a StatefulSet's pod to use its grace period",
      objects: [statefulSet('web', { pod: { terminationGracePeriodSeconds: 120 } })],
      options: { timing: { shutdownMs: 600_000 } },
      disruptions: [deletePod('StatefulSet')],
      service: { verdict: 'down', downSeconds: [121, 127], staysDown: false },
      workload: { verdict: 'down' },
    },
    {
      title: 'waits for a long initial delay',
      objects: [deployment('web', { container: { readinessProbe: { httpGet, initialDelaySeconds: 200 } } })],
      disruptions: [deletePod()],
      workload: { verdict: 'down', downSeconds: [200, 212] },
    },
    {
      title: 'by name takes down the Service of that one replica',
      objects: [
        statefulSet('web', { replicas: 2 }),
        service('web', { selector: { 'statefulset.kubernetes.io/pod-name': 'web-1' } }),
      ],
      disruptions: [{ type: 'deletePod', workload: { ...web('Pod'), name: 'web-1' } }],
      service: { verdict: 'down', downSeconds: [2, 4] },
      workload: { verdict: 'reduced' },
    },
    {
      title: 'loses a bare pod for good',
      objects: [barePod('web')],
      disruptions: [deletePod('Pod')],
      service: downForGood,
      workload: stuck,
    },
    {
      title: 'only reduces a Service that also selects another workload',
      objects: [
        deployment('web'),
        deployment('canary'),
        object('v1', 'Service', 'web', { spec: { selector: { tier: 'front' }, ports: [{ port: 80 }] } }),
      ].map(withPodLabel('tier', 'front')),
      disruptions: [deletePod()],
      service: { verdict: 'reduced' },
      workload: { verdict: 'down' },
    },
    {
      title: 'takes down a named port that only that workload has',
      objects: [
        deployment('web', { container: { ports: [{ name: 'admin', containerPort: 9000 }] } }),
        deployment('canary'),
        service('web', {
          selector: { tier: 'front' },
          ports: [
            { name: 'http', port: 80 },
            { name: 'admin', port: 81, targetPort: 'admin' },
          ],
        }),
      ].map(withPodLabel('tier', 'front')),
      disruptions: [deletePod()],
      service: { verdict: 'down', downSeconds: [2, 4] },
    },
  ],

  'a drain': [
    {
      title: 'takes down replicas that share the node',
      objects: [deployment('web', { replicas: 2 })],
      options: on(1, 1),
      disruptions: [drain(1)],
      service: { verdict: 'down', downSeconds: [2, 4] },
    },
    {
      title: 'is only delayed by a budget that leaves room',
      objects: [deployment('web', { replicas: 2 }), budget('web', { minAvailable: 1 })],
      options: { ...on(1, 1), timing: { startupMs: 42_000 } },
      disruptions: [drain(1)],
      service: { verdict: 'reduced', reducedSeconds: [84, 88] },
      workload: { verdict: 'reduced' },
    },
    {
      title: 'is blocked by a budget that leaves none',
      objects: [deployment('web'), budget('web', { minAvailable: 1 })],
      options: on(1),
      disruptions: [drain(1)],
      service: unaffected,
      workload: stuck,
    },
    {
      title: 'is blocked by two budgets for one pod',
      objects: [
        deployment('web', { replicas: 3 }),
        budget('web', { minAvailable: 1 }),
        budget('other', { minAvailable: 1, selector: {} }),
      ],
      options: on(1, 2, 3),
      disruptions: [drain(1)],
      workload: stuck,
    },
    {
      title: 'leaves a pod that fits on no other node',
      objects: [deployment('web', { replicas: 3, pod: onePerNode })],
      disruptions: [drain(1)],
      service: { verdict: 'reduced', staysReduced: true },
      workload: stuck,
    },
    {
      title: 'ignores a DaemonSet',
      objects: [daemonSet('web')],
      disruptions: [drain(1)],
      service: unaffected,
      workload: unaffected,
    },
    {
      title: 'moves a disk to another node',
      objects: [deployment('web', withClaim()), claim('data')],
      options: on(1),
      disruptions: [drain(1)],
      workload: { verdict: 'down', downSeconds: [2, 20] },
    },
  ],

  'losing a node': [
    {
      title: 'takes a single replica down for the grace period and the default toleration',
      objects: [deployment('web')],
      options: on(1),
      disruptions: [lose(1)],
      service: { verdict: 'down', downSeconds: [340, 365], deadTrafficSeconds: [40, 56], staysDown: false },
      workload: { verdict: 'down' },
    },
    {
      title: 'does nothing to pods elsewhere',
      objects: [deployment('web')],
      options: on(2),
      disruptions: [lose(1)],
      service: unaffected,
    },
    {
      title: 'waits for a long toleration',
      objects: [deployment('web', { pod: tolerating(1800) })],
      options: on(1),
      disruptions: [lose(1)],
      workload: { verdict: 'down', downSeconds: [1840, 1865] },
    },
    ...[undefined, 86_400].map((seconds) => ({
      title: `never replaces a pod with tolerationSeconds ${seconds}`,
      objects: [deployment('web', { pod: tolerating(seconds) })],
      options: on(1),
      disruptions: [lose(1)],
      service: downForGood,
      workload: stuck,
    })),
    {
      title: "leaves a StatefulSet's pod on it",
      objects: [
        statefulSet('web', {
          replicas: 2,
          pod: tolerating(5),
          spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec() }] },
        }),
      ],
      options: on(1, 2),
      disruptions: [lose(1)],
      service: { verdict: 'reduced', staysReduced: true },
      workload: stuck,
    },
    {
      title: 'keeps a disk attached while its pod is terminating',
      objects: [deployment('web', withClaim(tolerating(5))), claim('data')],
      options: on(1),
      disruptions: [lose(1)],
      service: downForGood,
      workload: stuck,
    },
    {
      title: 'detaches a disk six minutes after its pod is removed',
      objects: [deployment('web', withClaim({ ...tolerating(5), terminationGracePeriodSeconds: 0 })), claim('data')],
      options: on(1),
      disruptions: [lose(1)],
      workload: { verdict: 'down', downSeconds: [405, 440], staysDown: false },
    },
    {
      title: 'reduces a DaemonSet',
      objects: [daemonSet('web')],
      disruptions: [lose(1)],
      service: { verdict: 'reduced', deadTrafficSeconds: [40, 56] },
      workload: { verdict: 'reduced', staysReduced: true },
    },
    {
      title: 'sends no traffic to it under internalTrafficPolicy Local',
      objects: [daemonSet('web'), service('web', { internalTrafficPolicy: 'Local' })],
      disruptions: [lose(1)],
      service: { verdict: 'reduced', deadTrafficSeconds: 0 },
    },
    ...[
      {
        title: 'sends traffic to it from its own zone',
        loss: lose(1),
        deadTrafficSeconds: [40, 56] as [number, number],
      },
      { title: 'with its whole zone sends no traffic to it', loss: loseZoneA, deadTrafficSeconds: 0 },
    ].map(
      ({ title, loss, deadTrafficSeconds }): Case => ({
        title: `${title} under trafficDistribution PreferClose`,
        objects: [
          deployment('web', { replicas: 2, pod: tolerating(5) }),
          service('web', { trafficDistribution: 'PreferClose' }),
        ],
        options: { ...on(1, 3), nodes: twoZones },
        disruptions: [loss],
        service: { verdict: 'reduced', deadTrafficSeconds },
      }),
    ),
    {
      title: 'replaces a pod once a full quota no longer counts the lost one',
      objects: [deployment('web', { pod: tolerating(5) }), quota(1)],
      options: on(1),
      disruptions: [lose(1)],
      workload: { verdict: 'down', staysDown: false },
    },
    {
      title: 'with the only etcd member leaves its endpoint in use, and its pod unreplaced',
      objects: [deployment('web', { replicas: 2 })],
      options: { ...on(1, 2), nodes: withEtcdMembers(1) },
      disruptions: [lose(1)],
      service: { verdict: 'reduced', deadTrafficStays: true },
      workload: stuck,
    },
    {
      title: 'with one of three etcd members is repaired',
      objects: [deployment('web', { replicas: 2, pod: tolerating(5) })],
      options: { ...on(1, 2), nodes: withEtcdMembers(3) },
      disruptions: [lose(1)],
      workload: { verdict: 'reduced', reducedSeconds: [45, 70] },
    },
    {
      title: 'and another evicts the pods of both',
      objects: [deployment('web', { replicas: 2, pod: tolerating(5) })],
      options: on(1, 2),
      disruptions: [lose(1), lose(2)],
      workload: { verdict: 'down', downSeconds: [45, 70], staysDown: false },
    },
  ],

  'a rollout': [
    {
      title: 'with a readiness probe affects nothing',
      objects: [deployment('web')],
      disruptions: [rollout()],
      service: unaffected,
      workload: unaffected,
    },
    {
      title: 'of pods that start at once affects nothing',
      objects: [deployment('web', { replicas: 3, container: noProbe })],
      options: { timing: { startupMs: 0 } },
      disruptions: [rollout()],
      service: unaffected,
    },
    {
      title: 'without a readiness probe sends traffic to a pod that is starting',
      objects: [deployment('web', { container: noProbe })],
      options: { timing: { startupMs: 20_000 } },
      disruptions: [rollout()],
      service: { verdict: 'down', downSeconds: [18, 21], deadTrafficSeconds: [18, 21] },
    },
    {
      title: 'waits for minReadySeconds',
      objects: [deployment('web', { replicas: 2, container: noProbe, spec: { minReadySeconds: 90 } })],
      options: { timing: { startupMs: 10_000 } },
      disruptions: [rollout()],
      service: { verdict: 'reduced', reducedSeconds: 0, deadTrafficSeconds: [18, 22] },
      workload: unaffected,
    },
    {
      title: 'with Recreate is down while the old pods stop and the new ones start',
      objects: [deployment('web', { replicas: 2, spec: recreate })],
      options: { timing: { shutdownMs: 10_000 } },
      disruptions: [rollout()],
      service: { verdict: 'down', downSeconds: [12, 16] },
    },
    {
      title: 'never completes if the extra pod fits on no node',
      objects: [deployment('web', { replicas: 3, pod: onePerNode })],
      disruptions: [rollout()],
      service: unaffected,
      workload: stuck,
    },
    {
      title: 'never completes if a quota refuses the extra pod',
      objects: [deployment('web'), quota(1)],
      disruptions: [rollout()],
      workload: stuck,
    },
    {
      title: 'never settles if the kubelet rejects every extra pod',
      objects: [
        deployment('web', { container: { resources: { requests: { cpu: '3' } } }, pod: { nodeName: 'node-1' } }),
      ],
      disruptions: [rollout()],
      service: unaffected,
      workload: { verdict: 'neverSettles' },
    },
    {
      title: 'completes if the kubelet rejects new pods only until the old one has stopped',
      objects: [
        deployment('web', {
          container: { resources: { requests: { cpu: '3' } } },
          pod: { nodeName: 'node-1' },
          spec: { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } },
        }),
      ],
      options: { timing: { shutdownMs: 27_000 } },
      disruptions: [rollout()],
      workload: { verdict: 'down', downSeconds: [29, 37] },
    },
    {
      title: 'stops at its partition',
      objects: [statefulSet('web', { replicas: 3, spec: { updateStrategy: { rollingUpdate: { partition: 2 } } } })],
      disruptions: [rollout('StatefulSet')],
      workload: { verdict: 'reduced', reducedSeconds: [2, 4] },
    },
    {
      title: 'replaces no pod with OnDelete',
      objects: [statefulSet('web', { spec: { updateStrategy: { type: 'OnDelete' } } })],
      disruptions: [rollout('StatefulSet')],
      workload: unaffected,
    },
    {
      title: 'of a DaemonSet takes one node at a time',
      objects: [daemonSet('web')],
      disruptions: [rollout('DaemonSet')],
      workload: { verdict: 'reduced', working: { before: 3, fewest: 2 }, reducedSeconds: [6, 12] },
    },
    {
      title: "takes a node's only endpoint away under internalTrafficPolicy Local",
      objects: [deployment('web', { pod: onePerNode }), service('web', { internalTrafficPolicy: 'Local' })],
      disruptions: [rollout()],
      service: { verdict: 'reduced', staysReduced: true },
      workload: unaffected,
    },
    {
      title: 'falls back to a pod that is shutting down under externalTrafficPolicy Local',
      objects: [
        deployment('web', { pod: onePerNode, container: { readinessProbe: { httpGet } } }),
        service('web', { type: 'NodePort', externalTrafficPolicy: 'Local' }),
      ],
      options: { timing: { shutdownMs: 8000 } },
      disruptions: [rollout()],
      service: { verdict: 'reduced', deadTrafficSeconds: [7, 10] },
    },
  ],

  'a bad rollout': [
    {
      title: 'with Recreate leaves no pod',
      objects: [deployment('web', { replicas: 2, spec: recreate })],
      disruptions: [badRollout()],
      service: downForGood,
      workload: stuck,
    },
    {
      title: 'stalls while the old pod serves',
      objects: [deployment('web', { container: { image: 'registry.example:5000/web:1.2' } })],
      disruptions: [badRollout()],
      service: unaffected,
      workload: unaffected,
    },
    {
      title: 'uses up maxUnavailable',
      objects: [deployment('web', { replicas: 4 })],
      disruptions: [badRollout()],
      workload: { verdict: 'reduced', working: { before: 4, fewest: 3 }, staysReduced: true },
    },
    {
      title: 'of a StatefulSet breaks one pod',
      objects: [statefulSet('web', { replicas: 2 })],
      disruptions: [badRollout('StatefulSet')],
      service: { verdict: 'reduced', staysReduced: true },
      workload: { verdict: 'reduced', staysReduced: true },
    },
    {
      title: 'of a StatefulSet with one replica leaves no pod',
      objects: [statefulSet('web')],
      disruptions: [badRollout('StatefulSet')],
      service: downForGood,
      workload: stuck,
    },
    {
      title: "of a DaemonSet breaks one node's pod",
      objects: [daemonSet('web')],
      disruptions: [badRollout('DaemonSet')],
      service: { verdict: 'reduced', working: { before: 3, fewest: 2 } },
      workload: { verdict: 'reduced', staysReduced: true },
    },
    {
      title: 'of a DaemonSet with maxSurge keeps every old pod',
      objects: [daemonSet('web', { spec: { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } } })],
      disruptions: [badRollout('DaemonSet')],
      service: unaffected,
      workload: unaffected,
    },
  ],

  'losing the control plane': [
    {
      title: 'affects no running pod',
      objects: [deployment('web')],
      disruptions: [loseControlPlane],
      service: unaffected,
      workload: unaffected,
    },
    {
      title: 'with a node keeps the dead endpoint in use until it returns',
      objects: [deployment('web', { replicas: 2, pod: tolerating(5) })],
      options: on(1, 2),
      disruptions: [lose(1), loseControlPlane],
      service: { verdict: 'reduced', deadTrafficSeconds: [345, 380] },
      workload: { verdict: 'reduced', reducedSeconds: [350, 395] },
    },
  ],

  'before any disruption': [
    {
      title: 'a pod fits on no node',
      objects: [deployment('web', { replicas: 4, pod: onePerNode })],
      disruptions: [],
      service: unaffected,
      workload: { verdict: 'stuck', staysDown: false },
    },
    {
      title: 'a quota refuses a pod',
      objects: [deployment('web', { replicas: 2 }), quota(1)],
      disruptions: [],
      workload: stuck,
    },
    {
      title: 'a Service names a port that its pods lack',
      objects: [deployment('web'), service('web', { ports: [{ port: 80, targetPort: 'http' }] })],
      disruptions: [],
      service: downForGood,
      workload: unaffected,
    },
    {
      title: 'a workload without replicas leaves its Service without endpoints',
      objects: [deployment('web', { replicas: 0 })],
      disruptions: [],
      service: downForGood,
      workload: unaffected,
    },
    ...[[], [rollout()], [drain(1)]].map((disruptions) => ({
      title: `a liveness probe kills a starting pod: ${disruptions[0] ? `${disruptions[0].type} does not repeat it` : 'it is reported'}`,
      objects: [deployment('web', { container: { ...noProbe, livenessProbe: { httpGet, periodSeconds: 2 } } })],
      options: { ...on(1), timing: { startupMs: 30_000 } },
      disruptions,
      service: disruptions.length === 0 ? downForGood : unaffected,
      workload: disruptions.length === 0 ? stuck : unaffected,
    })),
  ],
};

function withPodLabel(key: string, value: string) {
  return (workload: KubeObject) => {
    const template = workload.spec?.['template'] as { metadata: { labels: object } } | undefined;
    if (template) template.metadata.labels = { ...template.metadata.labels, [key]: value };
    return workload;
  };
}

function expectOutcome(outcome: Outcome, expected: Expected = {}): void {
  const inRange = ([min, max]: number[]) =>
    expect.toSatisfy((seconds: number) => seconds >= min! && seconds <= max!, `${min} to ${max}`);
  const fields = Object.entries(expected).map(([key, value]) => [key, Array.isArray(value) ? inRange(value) : value]);
  expect(outcome).toMatchObject(Object.fromEntries(fields));
  if (outcome.verdict === 'down' || outcome.verdict === 'stuck') expect(outcome.causes).not.toEqual([]);
}

describe.each(Object.entries(cases))('%s', (_, group) => {
  it.each(group.map((each) => [each.title, each] as const))('%s', async (_, each) => {
    const hasService = each.objects.some(({ kind }) => kind === 'Service');
    const simulator = createSimulator();
    await simulator.load(scenarioOf(hasService ? each.objects : [...each.objects, service('web')], each.options));
    const outcomes = await simulator.experiment({ seed: 1 }, each.disruptions);
    expectOutcome(outcomes['Service/default/web']!, each.service);
    expectOutcome(outcomes[`${each.objects[0]!.kind}/default/web`]!, each.workload);
  });
});
