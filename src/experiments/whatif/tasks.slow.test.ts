// What the pods of Jobs and CronJobs do to an application, each beside a sound twin.

import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { createSimulator } from './experiment/create-simulator.ts';
import { cellFails, type Disruption } from './report.ts';
import { scenarioOfFile } from './testing/files.ts';
import {
  budget,
  claim,
  cronJob,
  deployment,
  job,
  object,
  service,
  spreadOverNodes,
  type WorkloadOptions,
} from './testing/scenarios.ts';

const workload = { kind: 'Deployment', namespace: 'default', name: 'web' };
const drain: Disruption = { type: 'drainNode', node: 'node-1' };
const rollout: Disruption = { type: 'rollout', workload };

/** The pods of web are on the nodes with these numbers. */
async function outcomesOf(objects: KubeObject[], nodes: number[], ...disruptions: Disruption[]) {
  const scenario = await scenarioOfFile(objects, { nodeCpu: 4 });
  const placement = nodes.map((number) => `node-${number}`);
  const simulator = createSimulator();
  await simulator.load({ ...scenario, workloads: scenario.workloads.map((each) => ({ ...each, placement })) });
  const outcomes = await simulator.experiment({ seed: 1 }, disruptions);
  return { web: outcomes['Deployment/default/web']!, service: outcomes['Service/default/web']! };
}

const web = (options: WorkloadOptions = {}) => deployment('web', { replicas: 2, ...options });
const labels = { app: 'web' };
const elsewhere = { nodeSelector: { 'kubernetes.io/hostname': 'node-3' } };
const alike = { labels, pod: elsewhere };
const cpu = (cores: string) => ({ resources: { requests: { cpu: cores } } });
const withAnnotations = (base: KubeObject, annotations: Record<string, string>) => ({
  ...base,
  metadata: { ...base.metadata, annotations },
});
const hook = { 'helm.sh/hook': 'pre-upgrade' };

describe('a budget with maxUnavailable', () => {
  const drainBeside = async (task: KubeObject) =>
    (await outcomesOf([web(), budget('web', { maxUnavailable: 1 }), task], [1, 2], drain)).web;

  it.each([
    ['a nightly CronJob', cronJob('report', alike, { schedule: '0 3 * * *' })],
    [
      'a CronJob whose next run comes before the last expires',
      cronJob('report', { ...alike, spec: { ttlSecondsAfterFinished: 90 } }),
    ],
    ['a Job', job('report', alike)],
    ['a Helm hook that stays', withAnnotations(job('report', alike), hook)],
  ])('blocks a drain if it also selects %s', async (_, task) => {
    const cause = { type: 'budgetSelectsTask', blocksDrain: true, field: 'spec.selector', task: { name: 'report' } };
    expect(await drainBeside(task)).toMatchObject({ verdict: 'stuck', causes: [cause] });
  });

  it.each([
    ['has other labels', cronJob('report')],
    ['keeps no history', cronJob('report', alike, { successfulJobsHistoryLimit: 0 })],
    ['expires', job('report', { ...alike, spec: { ttlSecondsAfterFinished: 10 } })],
    [
      'is deleted by Helm',
      withAnnotations(job('report', alike), { ...hook, 'helm.sh/hook-delete-policy': 'hook-succeeded' }),
    ],
  ])('lets a drain finish if the task %s', async (_, task) => {
    expect((await drainBeside(task)).verdict).toBe('reduced');
  });
});

it('a budget with minAvailable takes the pod of a Job for a replica', async () => {
  const app = [web(), service('web'), budget('web', { minAvailable: 1 })];
  const { service: down } = await outcomesOf([...app, cronJob('report', alike)], [1, 1], drain);
  expect(down.verdict).toBe('down');
  expect(down.causes[0]).toMatchObject({ type: 'budgetSelectsTask', blocksDrain: false });
  expect((await outcomesOf([...app, cronJob('report')], [1, 1], drain)).service.verdict).toBe('reduced');
});

it('a Service sends traffic to the pod of a Job, unless a readiness probe prevents that', async () => {
  const rolloutBeside = async (task: KubeObject) =>
    (await outcomesOf([web(), service('web'), task], [1, 2], rollout)).service;
  const outcome = await rolloutBeside(cronJob('report', { labels }));
  expect(outcome).toMatchObject({ working: { before: 2 }, causes: [{ type: 'serviceSelectsTask' }] });
  expect(outcome.deadTrafficSeconds).toBeGreaterThan(100);
  const container = { readinessProbe: { tcpSocket: { port: 80 } } };
  expect((await rolloutBeside(cronJob('report', { labels, container }))).verdict).toBe('unaffected');
});

describe('before any disruption, a Service that also selects the pod of a Job', () => {
  const numbered = [web(), service('web')];
  const named = [
    web({ container: { ports: [{ name: 'http', containerPort: 80 }] } }),
    service('web', { ports: [{ port: 80, targetPort: 'http' }] }),
  ];
  const report = job('report', { labels });

  it('fails', async () => {
    const outcome = (await outcomesOf([...numbered, report], [1, 2])).service;
    expect(outcome).toMatchObject({ verdict: 'reduced', causes: [{ type: 'serviceSelectsTask' }] });
    expect(cellFails(outcome)).toBe(true);
  });

  it.each([
    ['lacks the named port', [...named, report]],
    ['runs only before the install', [...numbered, withAnnotations(report, { 'helm.sh/hook': 'pre-install' })]],
  ])('is unaffected if that %s', async (_, objects) => {
    expect((await outcomesOf(objects, [1, 2])).service.verdict).toBe('unaffected');
  });
});

it('a Job whose name resembles a run of a CronJob is a task of its own', async () => {
  const objects = [web(), service('web'), cronJob('report'), job('report-1', { labels })];
  const { causes } = (await outcomesOf(objects, [1, 2])).service;
  expect(causes).toMatchObject([{ type: 'serviceSelectsTask', task: { kind: 'Job', name: 'report-1' } }]);
});

describe('a replacement waits for a Job', () => {
  const ports = [{ containerPort: 80, hostPort: 8080 }];
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const avoidsWeb = {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } },
      ],
    },
  };

  it.each<[string, KubeObject[]]>([
    ['for room', [web({ container: cpu('3') }), cronJob('report', { container: cpu('3') })]],
    ['for a host port', [web({ container: { ports } }), cronJob('report', { container: { ports } })]],
    ['that repels it', [web({ pod: { affinity: avoidsWeb } }), cronJob('report', { pod: { affinity: avoidsWeb } })]],
  ])('%s', async (_, objects) => {
    const outcome = (await outcomesOf(objects, [1, 2], drain)).web;
    expect(outcome.verdict).toBe('reduced');
    expect(outcome.reducedSeconds).toBeGreaterThan(100);
    expect(outcome.causes).toContainEqual({
      type: 'waitsForTask',
      object: expect.objectContaining({ name: 'report' }),
    });
  });

  it('that has taken its ReadWriteOnce volume', async () => {
    const container = { volumeMounts };
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'NotIn', values: ['node-3'] }];
    const nodeAffinity = {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    };
    const user = web({ replicas: 1, container, pod: { volumes, affinity: { nodeAffinity } } });
    const backup = job('backup', { container, pod: { volumes, ...elsewhere } });
    const outcome = (await outcomesOf([claim('data'), user, backup], [1], drain)).web;
    expect(outcome.downSeconds).toBeGreaterThan(100);
    expect(outcome.causes).toContainEqual(expect.objectContaining({ type: 'waitsForTask' }));
  });
});

it.each([
  ['count/pods', 'stuck'],
  ['pods', 'unaffected'],
])("with a CronJob's history and a quota of %s, a rollout is %s", async (resource, verdict) => {
  const quota = object('v1', 'ResourceQuota', 'pods', { spec: { hard: { [resource]: '5' } } });
  expect((await outcomesOf([quota, web(), cronJob('report')], [1, 2], rollout)).web.verdict).toBe(verdict);
});

describe('a Job that needs all nodes', () => {
  const high = object('scheduling.k8s.io/v1', 'PriorityClass', 'high', { value: 1000 });
  const app = [high, web({ container: cpu('2'), pod: spreadOverNodes('web') }), service('web')];
  const large = { container: cpu('3'), spec: { parallelism: 3 } };

  it('takes a Service down while it runs, if it has a higher priority', async () => {
    const outcomes = await outcomesOf(
      [...app, cronJob('report', { ...large, pod: { priorityClassName: 'high' } })],
      [1, 2],
    );
    expect(outcomes.service).toMatchObject({ verdict: 'down', staysDown: false });
    const field = 'spec.jobTemplate.spec.template.spec.priorityClassName';
    expect(outcomes.service.causes).toContainEqual(expect.objectContaining({ type: 'waitsForTask', field }));
    expect(outcomes.web.verdict).not.toBe('stuck');
  });

  it('waits otherwise', async () => {
    expect((await outcomesOf([...app, cronJob('report', large)], [1, 2])).service.verdict).toBe('unaffected');
  });
});
