// Conformance: Jobs and CronJobs. Our own tests of the same behaviours, named as the official ones.

import { describe, expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { type Any, allReady, conditionOf, core, kitOf } from '../support/workloads.ts';

const cluster = useCluster();
const { must, until } = cluster;
const { podsWhen } = kitOf(cluster);

const jobs = (ns: string) => `/apis/batch/v1/namespaces/${ns}/jobs`;
const template = (command: string, name: string) => ({
  metadata: { labels: { app: name } },
  spec: {
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'c', image: 'busybox', command: ['sh', '-c', command] }],
  },
});
const job = (name: string, command: string, spec: object = {}) => ({
  metadata: { name, labels: { e2e: name } },
  spec: { parallelism: 2, completions: 4, backoffLimit: 6, template: template(command, name), ...spec },
});
const owner = (pod: Any) => pod.metadata.ownerReferences?.find((reference: Any) => reference.controller);

describe('Jobs', () => {
  test('Job should adopt matching orphans and release non-matching pods', async () => {
    const ns = await cluster.namespace();
    const { metadata } = await must(201, 'POST', jobs(ns), job('adopt', 'sleep 100000'));
    const [pod] = await podsWhen(ns, 'adopt', allReady(2));
    const one = `${core(ns, 'pods')}/${pod.metadata.name}`;
    await must(200, 'PATCH', one, { metadata: { ownerReferences: null } }, mergePatch);
    await until(one, ({ body }) => owner(body)?.uid === metadata.uid);
    const gone = Object.fromEntries(Object.keys(pod.metadata.labels).map((label) => [label, null]));
    await must(200, 'PATCH', one, { metadata: { labels: gone } }, mergePatch);
    await until(one, ({ body }) => owner(body) === undefined);
  });

  test('Job should allow to use a pod failure policy to ignore failure matching on DisruptionTarget condition', async () => {
    const ns = await cluster.namespace();
    const rules = [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }];
    // Succeeds only on the second attempt, which finds the first one's file.
    const spec = { parallelism: 1, completions: 1, backoffLimit: 0, podFailurePolicy: { rules } };
    await must(201, 'POST', jobs(ns), job('evicted', 'sleep 100000', spec));
    const [pod] = await podsWhen(ns, 'evicted', allReady(1));
    const { name } = pod.metadata;
    await must(201, 'POST', `${core(ns, 'pods')}/${name}/eviction`, { metadata: { name } });
    await podsWhen(ns, 'evicted', (pods) => allReady(1)(pods) && pods[0].metadata.name !== name);
    const { body } = await until(`${jobs(ns)}/evicted`, (response) => response.body.status.ready === 1);
    expect([body.status.failed, conditionOf(body, 'Failed')]).toEqual([undefined, undefined]);
  });

  test('Job should apply changes to a job status', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', jobs(ns), job('told', 'sleep 100000'));
    await podsWhen(ns, 'told', allReady(2));
    const now = new Date().toISOString().replace(/\.\d+/, '');
    const condition = { type: 'CustomConditionType', status: 'True', lastTransitionTime: now };
    const one = `${jobs(ns)}/told`;
    const patched = await must(200, 'PATCH', `${one}/status`, { status: { conditions: [condition] } }, mergePatch);
    expect(conditionOf(patched, condition.type)).toMatchObject(condition);
    const read = await must(200, 'GET', `${one}/status`);
    expect(conditionOf(read, condition.type)).toMatchObject(condition);
  });

  test('Job should delete a job', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', jobs(ns), job('gone', 'sleep 100000'));
    await podsWhen(ns, 'gone', allReady(2));
    await must(200, 'DELETE', `${jobs(ns)}/gone`, { propagationPolicy: 'Foreground' });
    await until(`${jobs(ns)}/gone`, ({ code }) => code === 404);
    await podsWhen(ns, 'gone', (pods) => pods.length === 0);
  });

  test('Job should manage the lifecycle of a job', async () => {
    const ns = await cluster.namespace();
    const one = `${jobs(ns)}/life`;
    await must(201, 'POST', jobs(ns), job('life', 'exit 0', { suspend: true, parallelism: 1, completions: 1 }));
    await until(one, ({ body }) => conditionOf(body, 'Suspended')?.status === 'True');
    await must(200, 'PATCH', one, { metadata: { labels: { seen: 'yes' } }, spec: { suspend: false } }, mergePatch);
    await until(one, ({ body }) => conditionOf(body, 'Complete')?.status === 'True' && body.status.succeeded === 1);
    expect((await must(200, 'GET', '/apis/batch/v1/jobs?labelSelector=seen%3Dyes')).items).toHaveLength(1);
    await must(200, 'DELETE', `${jobs(ns)}?labelSelector=seen%3Dyes&propagationPolicy=Background`);
    await until(one, ({ code }) => code === 404);
  });
});

describe('CronJobs', () => {
  const cronJobs = (ns: string) => `/apis/batch/v1/namespaces/${ns}/cronjobs`;
  const cronJob = (name: string, spec: object) => ({
    metadata: { name },
    spec: {
      schedule: '*/1 * * * *',
      jobTemplate: { spec: { template: template('sleep 100000', name) } },
      ...spec,
    },
  });
  const active = (ns: string, name: string, holds: (list: Any[]) => boolean) =>
    until(`${cronJobs(ns)}/${name}`, ({ body }) => holds(body.status.active ?? []));
  const minute = () => cluster.fastForward(60_000);

  test('CronJob should schedule multiple jobs concurrently', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', cronJobs(ns), cronJob('allow', { concurrencyPolicy: 'Allow' }));
    await minute();
    await active(ns, 'allow', (list) => list.length >= 1);
    await minute();
    await active(ns, 'allow', (list) => list.length >= 2);
  });

  test('CronJob should not schedule jobs when suspended', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', cronJobs(ns), cronJob('resting', { suspend: true }));
    await must(201, 'POST', cronJobs(ns), cronJob('working', {}));
    await minute();
    await minute();
    await active(ns, 'working', (list) => list.length >= 1);
    const { items } = await must(200, 'GET', jobs(ns));
    expect(items.filter((item: Any) => owner(item).name === 'resting')).toEqual([]);
  });

  test('CronJob should not schedule new jobs when ForbidConcurrent', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', cronJobs(ns), cronJob('forbid', { concurrencyPolicy: 'Forbid' }));
    await minute();
    await active(ns, 'forbid', (list) => list.length === 1);
    const [first] = (await must(200, 'GET', jobs(ns))).items;
    await minute();
    const events = `${core(ns, 'events')}?fieldSelector=reason%3DJobAlreadyActive`;
    await until(events, ({ body }) => body.items.length > 0);
    expect((await must(200, 'GET', jobs(ns))).items.map(({ metadata }: Any) => metadata.uid)).toEqual([
      first.metadata.uid,
    ]);
  });

  test('CronJob should replace jobs when ReplaceConcurrent', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', cronJobs(ns), cronJob('replace', { concurrencyPolicy: 'Replace' }));
    await minute();
    const { body } = await active(ns, 'replace', (list) => list.length === 1);
    const { uid } = body.status.active[0];
    await minute();
    await active(ns, 'replace', (list) => list.length === 1 && list[0].uid !== uid);
    await until(jobs(ns), (response) => response.body.items.length === 1);
  });
});
