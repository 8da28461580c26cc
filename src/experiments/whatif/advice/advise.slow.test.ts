// Follows the advice as a learner does: edits the manifests, and runs again.

import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { compareReports } from '../compare.ts';
import { createSimulator } from '../experiment/create-simulator.ts';
import { defaultOptions } from '../report.ts';
import { runWithAdvice } from '../run.ts';
import { webhookConfiguration } from '../testing/admission.ts';
import { scenarioOfFile } from '../testing/files.ts';
import { allowIngress } from '../testing/network.ts';
import { budget, claim, deployment, object, service, spreadOverNodes } from '../testing/scenarios.ts';
import { renderReport } from '../text/render-report.ts';
import { applyEdit } from './edit.ts';

async function run(objects: KubeObject[], nodes: number) {
  const scenario = await scenarioOfFile(objects, { nodes });
  return runWithAdvice(scenario, { ...defaultOptions, seeds: 1 }, { simulators: [createSimulator()] });
}

const spread = spreadOverNodes('web', { matchLabelKeys: ['pod-template-hash'] });
const sound = deployment('web', { replicas: 2, pod: spread, container: { ports: [{ containerPort: 80 }] } });
const hook = deployment('hook');
const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
const autoscaler = object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', {
  spec: { scaleTargetRef, maxReplicas: 3 },
});
const taskPod = { restartPolicy: 'Never', containers: [{ name: 'task', image: 'busybox' }] };
const jobTemplate = { spec: { template: { metadata: { labels: { app: 'web' } }, spec: taskPod } } };
const cronJob = object('batch/v1', 'CronJob', 'report', { spec: { schedule: '0 * * * *', jobTemplate } });
const ownPods = { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/hostname' };
const antiAffinity = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [ownPods] } } };

describe('an application survives with the edit for', { timeout: 300_000 }, () => {
  it.each([
    [
      'one replica without a probe, on two nodes',
      2,
      [deployment('web', { container: { readinessProbe: undefined } }), service('web')],
      /readinessProbe.*PodDisruptionBudget/s,
    ],
    [
      'one replica whose budget blocks every drain',
      3,
      [deployment('web'), service('web'), budget('web', { minAvailable: 1 })],
      /^(?!.*PodDisruptionBudget).*replicas: 2/s,
    ],
    [
      'replicas beside an autoscaler',
      3,
      [deployment('web'), service('web'), autoscaler],
      /replicas: null.*minReplicas: 2|minReplicas: 2.*replicas: null/s,
    ],
    [
      'anti-affinity that leaves no room',
      3,
      [deployment('web', { replicas: 3, pod: antiAffinity }), service('web')],
      /affinity: null/,
    ],
    [
      "a budget that selects a CronJob's pods",
      3,
      [sound, budget('web', { maxUnavailable: 1 }), cronJob],
      /workload: web/,
    ],
    [
      'a wrong port in a Service and a policy',
      3,
      [sound, service('web', { ports: [{ port: 81, targetPort: 9090 }] }), allowIngress({ ports: [{ port: 81 }] })],
      /targetPort: 80\n.*port: 80\n|port: 80\n.*targetPort: 80\n/s,
    ],
    ['a webhook that covers its own pods', 3, [hook, service('hook'), webhookConfiguration(), sound], /NotIn/],
  ])('%s', async (_, nodes, objects, shown) => {
    const before = await run(objects, nodes);
    expect(renderReport(before).split('What would help')[1]).toMatch(shown);

    const edit = before.advice!.edits.flatMap(({ changes }) => changes);
    const after = await run(applyEdit({ objects, nodes: [] }, edit).objects, nodes);
    expect(after.result).toBe('survives');
    expect(compareReports(before, after).changes.filter(({ direction }) => direction === 'worse')).toEqual([]);
  });
});

it.each([
  ['stops the old pod first', { maxUnavailable: 1, maxSurge: 0 }],
  ['deadlocks', { maxUnavailable: 0, maxSurge: 1 }],
])('offers nothing for a ReadWriteOnce volume in a rollout that %s', { timeout: 120_000 }, async (_, rollingUpdate) => {
  const pod = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
  const container = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const web = deployment('web', { pod, container, spec: { strategy: { rollingUpdate } } });
  const report = await run([claim('data'), web, service('web')], 2);
  expect(report.advice?.edits).toEqual([]);
  expect(renderReport(report)).toMatch(/No edit was found.*--accept=service\/web/s);
});
