// Diagnoses that rest on a controller's own error or limit, or on a pod that only etcd's history still has.

import { beforeAll, expect, test } from 'vitest';
import { singleControlPlane, useSimulatedCluster } from '../../src/cluster/testing/simulated-cluster.ts';
import { explain } from '../../src/explain/diagnose/diagnose.ts';
import { resource } from '../../src/explain/testing/advice-case.ts';
import { busybox, deployment, type Json, shellCommand } from '../../src/explain/testing/stuck-state.ts';
import { collectionPath } from '../../src/kubernetes/api/paths.ts';
import { findKind } from '../../src/kubernetes/api/resources.ts';

const { cluster, pass, send, reader } = useSimulatedCluster(singleControlPlane);
const pathOf = (apiVersion: unknown, kind: unknown) => collectionPath(findKind(`${apiVersion}`, `${kind}`)!, 'default');
const why = async (kind: string, name: string) =>
  (await cluster.simulation.finish(explain(reader(), { kind, namespace: 'default', name })))!;

const job = (name: string, podSpec: Json, spec: Json = { activeDeadlineSeconds: 30 }, labels: Json = {}) => {
  const template = {
    metadata: { labels },
    spec: { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, ...podSpec },
  };
  return resource('batch/v1', 'Job', name, { spec: { ...spec, template } });
};
const succeeds = { ...busybox, name: 'migrate', ...shellCommand('exit 0') };
const utilization = (name: string) => ({
  type: 'Resource',
  resource: { name, target: { type: 'Utilization', averageUtilization: 80 } },
});

const crashes = { ...busybox, ...shellCommand('echo no table; exit 3') };
const misreads = { ...busybox, envFrom: [{ configMapRef: { name: 'setings' } }] };
const cronJob = (name: string, { spec }: Json, more: Json = {}) =>
  resource('batch/v1', 'CronJob', name, { spec: { schedule: '2 * * * *', jobTemplate: { spec }, ...more } });
const keepsNone = { failedJobsHistoryLimit: 0, successfulJobsHistoryLimit: 0 };

const objects = [
  job('seed', { containers: [crashes], restartPolicy: 'OnFailure' }, { backoffLimit: 1 }),
  cronJob('sweep', job('', { containers: [crashes] }, { backoffLimit: 0 }), keepsNone),
  cronJob('prune', job('', { containers: [crashes] }, { backoffLimit: 0, ttlSecondsAfterFinished: 0 })),
  cronJob('export', job('', { containers: [misreads] }, { activeDeadlineSeconds: 5 }), keepsNone),
  cronJob('rotate', job('', { containers: [succeeds] }), keepsNone),

  deployment('ledger', {}, {}, { app: 'ledger', role: 'server' }),
  job('totals', { containers: [succeeds] }, {}, { app: 'ledger' }),
  resource('policy/v1', 'PodDisruptionBudget', 'ledger', {
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: 'ledger' } } },
  }),
  deployment(
    'notes',
    {},
    {
      template: {
        metadata: { labels: { app: 'notes' }, annotations: { 'usage.drydock.dev/memory': '13Mi' } },
        spec: { containers: [{ ...busybox, resources: { requests: { cpu: '100m', memory: '8Mi' } } }] },
      },
    },
  ),
  resource('autoscaling/v2', 'HorizontalPodAutoscaler', 'notes', {
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'notes' },
      maxReplicas: 3,
      metrics: [utilization('cpu'), utilization('memory')],
    },
  }),
  job('schema', { containers: [succeeds, { ...busybox, name: 'db-proxy' }] }),
  job('import', { containers: [{ ...busybox, envFrom: [{ configMapRef: { name: 'settings' } }] }] }),
  job('backup', { containers: [busybox] }),
  job('report', { containers: [busybox], serviceAccountName: 'reporter' }, {}),
];

beforeAll(async () => {
  for (const object of objects) await send('POST', pathOf(object.apiVersion, object.kind), object);
  await pass(150);
}, 120_000);

test("a budget that selects a Job's pods reports its controller's error until its selector is narrowed", async () => {
  const { state, sentence, cause } = await why('PodDisruptionBudget', 'ledger');
  expect([state, cause?.relevance]).toEqual(['stuck', 'decisive']);
  expect(sentence).toMatch(/scale subresource\. Its selector `app=ledger` matches pods of a Job \(totals-\w+\)/);

  const narrowed = { spec: { selector: { matchLabels: { app: 'ledger', role: 'server' } } } };
  await send('PATCH', `${pathOf('policy/v1', 'PodDisruptionBudget')}/ledger`, narrowed);
  await pass(2);
  expect(await why('PodDisruptionBudget', 'ledger')).toMatchObject({ state: 'ok', findings: [] });
});

test.each(['HorizontalPodAutoscaler', 'Deployment'])(
  'the %s names the metric that holds it at the maximum',
  async (kind) => {
    const { warning, sentence, fix } = await why(kind, 'notes');
    expect(warning).toBe(true);
    expect(sentence).toMatch(/memory metric holds .* maxReplicas \(3\): it is 162% .* do not lower each pod's memory/);
    expect(fix?.text).toContain('remove the memory metric');
  },
);

test.each([
  ['schema', /`migrate` exited with code 0, and `db-proxy` kept the pod running until the deadline/],
  ['import', /before its deletion: .*ConfigMap `settings`/],
  ['backup', /^It exceeded its activeDeadlineSeconds \(30\) and was terminated\.$/],
])('the Job %s is explained by its deleted pod', async (name, expected) => {
  const { items } = await send('GET', `/api/v1/namespaces/default/pods?labelSelector=job-name=${name}`);
  expect(items).toEqual([]);
  expect((await why('Job', name)).sentence).toMatch(expected);
});

test('the advice about a deleted pod promises no retry', async () => {
  expect((await why('Job', 'import')).fix?.text).toMatch(/create the ConfigMap\. A failed Job does not run again/);
});

test('a Job with restartPolicy OnFailure has the exit code of its deleted pod', async () => {
  expect((await why('Job', 'seed')).sentence).toMatch(/before its deletion: It exited with code 3/);
});

test.each([
  ['sweep', /exited with code 3.* With failedJobsHistoryLimit 0/, /kubectl patch cronjob sweep /],
  ['prune', /exited with code 3.* With ttlSecondsAfterFinished 0/, /kubectl patch cronjob prune /],
  ['export', /there is no ConfigMap `setings`/, /kubectl get configmaps/],
])('the CronJob %s has a warning with the cause of its deleted Job', async (name, cause, command) => {
  const { warning, sentence, fix } = await why('CronJob', name);
  expect(sentence).toMatch(/failed and has been deleted/);
  expect(sentence).toMatch(cause);
  expect(warning).toBe(true);
  expect(fix?.command).toMatch(command);
  expect(fix?.text).not.toMatch(/automatically|delete the pod/);
});

test('a CronJob whose deleted Job succeeded has no warning', async () => {
  const { warning, sentence } = await why('CronJob', 'rotate');
  expect(sentence).toMatch(/it succeeded, and has been deleted/);
  expect(warning).toBeFalsy();
});

test('a Warning Event stops counting once its controller has made progress', async () => {
  expect((await why('Job', 'report')).sentence).toMatch(
    /controller reported: .* There is no ServiceAccount `reporter`/,
  );
  await send('POST', pathOf('v1', 'ServiceAccount'), resource('v1', 'ServiceAccount', 'reporter', {}));
  expect(await why('Job', 'report')).toMatchObject({ state: 'waiting', cause: { resolved: true } });
  await pass(150);
  expect(await why('Job', 'report')).toMatchObject({ sentence: expect.stringMatching(/1 active\.$/), findings: [] });
});
