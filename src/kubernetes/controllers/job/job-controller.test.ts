import { describe, expect, test } from 'vitest';
import type { Job, JobSpec, Pod } from '../../api/generated/types.ts';
import { jobs, pods } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';
import { formatIndexes, indexOf, parseIndexes } from './job-indexes.ts';

const controllers = ['job-controller', 'ttl-after-finished-controller'];

async function start(
  spec: Partial<JobSpec>,
  restartPolicy = 'Never',
  cluster = new ControllerCluster({ controllers, pods: false }),
) {
  const template = { spec: { restartPolicy, containers: [{ name: 'main', image: 'work' }] } };
  await cluster.do(
    cluster.client.create(jobs, { metadata: { name: 'work', namespace: 'default' }, spec: { template, ...spec } }),
  );
  await cluster.run(500);
  return cluster;
}

async function end(cluster: ControllerCluster, phase: 'Succeeded' | 'Failed', of = (_: Pod) => true) {
  for (const pod of await cluster.list(pods)) {
    if (pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed' || !of(pod)) continue;
    const finishedAt = new Date(cluster.simulation.now()).toISOString();
    const exitCode = phase === 'Failed' ? 3 : 0;
    const containerStatuses = [
      {
        name: 'main',
        image: 'work',
        imageID: '',
        ready: false,
        restartCount: 0,
        state: { terminated: { exitCode, finishedAt } },
      },
    ];
    // Patch, as a kubelet does, because the controller may be removing its finalizer concurrently.
    const patch = { status: { phase, containerStatuses } };
    await cluster.do(
      cluster.client.patch(pods, pod.metadata, 'application/merge-patch+json', patch, { subresource: 'status' }),
    );
  }
  await cluster.run(500);
}

const job = (cluster: ControllerCluster) => cluster.get(jobs, 'work');
const condition = (of: Job, type: string) => of.status?.conditions?.find((each) => each.type === type);

describe('a Job', () => {
  test('runs to completion with limited parallelism, counting each pod once', async () => {
    const cluster = await start({ completions: 5, parallelism: 2 });
    expect(await cluster.list(pods)).toHaveLength(2);
    for (let round = 0; round < 3; round++) await end(cluster, 'Succeeded');
    const done = await job(cluster);
    expect(done.status).toMatchObject({ succeeded: 5, failed: 0, active: 0, uncountedTerminatedPods: {} });
    expect(condition(done, 'Complete')).toMatchObject({ status: 'True', reason: 'CompletionsReached' });
    expect(done.status?.completionTime).toBeDefined();
    const all = await cluster.list(pods);
    expect(all).toHaveLength(5);
    expect(all.flatMap((pod) => pod.metadata.finalizers ?? [])).toEqual([]);
    expect(cluster.errors).toEqual([]);
  });

  test('backs off exponentially and fails after backoffLimit', async () => {
    const cluster = await start({ backoffLimit: 2 });
    await end(cluster, 'Failed');
    await cluster.run(8000);
    expect(await cluster.list(pods)).toHaveLength(1);
    await cluster.run(3000);
    expect(await cluster.list(pods)).toHaveLength(2);
    await end(cluster, 'Failed');
    await cluster.run(18_000);
    expect(await cluster.list(pods)).toHaveLength(2);
    await cluster.run(3000);
    await end(cluster, 'Failed');
    expect((await job(cluster)).status).toMatchObject({ failed: 3 });
    expect(condition(await job(cluster), 'Failed')).toMatchObject({
      reason: 'BackoffLimitExceeded',
      message: 'Job has reached the specified backoff limit',
    });
  });

  test('Indexed: creates one pod per index, exposes the index to it, and retries a failed index', async () => {
    const cluster = await start({ completions: 3, parallelism: 3, completionMode: 'Indexed' });
    const first = await cluster.list(pods);
    expect(first.map(indexOf).sort()).toEqual([0, 1, 2]);
    expect(first.find((pod) => indexOf(pod) === 1)?.spec).toMatchObject({ hostname: 'work-1' });
    await end(cluster, 'Failed', (pod) => indexOf(pod) === 1);
    await end(cluster, 'Succeeded');
    expect((await job(cluster)).status).toMatchObject({ completedIndexes: '0,2', succeeded: 2, failed: 1 });
    await cluster.run(11_000);
    await end(cluster, 'Succeeded');
    expect((await job(cluster)).status?.completedIndexes).toBe('0-2');
    expect(condition(await job(cluster), 'Complete')?.status).toBe('True');
  });

  test('stops at activeDeadlineSeconds', async () => {
    const cluster = await start({ activeDeadlineSeconds: 30 });
    await cluster.run(31_000);
    expect(await cluster.list(pods).then((all) => all.filter((pod) => !pod.metadata.deletionTimestamp))).toEqual([]);
    expect(condition(await job(cluster), 'FailureTarget')).toMatchObject({ reason: 'DeadlineExceeded' });
  });

  test('activeDeadlineSeconds does not run during a slow start', async () => {
    const cluster = await start({ activeDeadlineSeconds: 30 });
    await cluster.startSlowly(100_000);
    await cluster.run(25_000);
    expect(condition(await job(cluster), 'FailureTarget')).toBeUndefined();
    await cluster.run(10_000);
    expect(condition(await job(cluster), 'FailureTarget')).toMatchObject({ reason: 'DeadlineExceeded' });
  });

  test('creates no pods until it is resumed', async () => {
    const cluster = await start({ suspend: true });
    expect(await cluster.list(pods)).toEqual([]);
    expect(condition(await job(cluster), 'Suspended')).toMatchObject({ status: 'True', reason: 'JobSuspended' });
    await cluster.change(jobs, 'work', (object) => {
      object.spec!.suspend = false;
    });
    await cluster.run(500);
    expect(await cluster.list(pods)).toHaveLength(1);
    expect(condition(await job(cluster), 'Suspended')).toMatchObject({ status: 'False', reason: 'JobResumed' });
  });

  test('fails immediately when an exit code matches a FailJob rule', async () => {
    const rules = [{ action: 'FailJob', onExitCodes: { operator: 'In', values: [3] } }];
    const cluster = await start({ podFailurePolicy: { rules } });
    await end(cluster, 'Failed');
    await cluster.run(1000);
    const failed = condition(await job(cluster), 'Failed');
    expect(failed?.reason).toBe('PodFailurePolicy');
    expect(failed?.message).toMatch(
      /^Container main for pod default\/work-\w+ failed with exit code 3 matching FailJob rule at index 0$/,
    );
  });

  test('with restartPolicy OnFailure the restarts count towards backoffLimit', async () => {
    const cluster = await start({ backoffLimit: 2 }, 'OnFailure');
    const restarted = async (restartCount: number) => {
      const [pod] = await cluster.list(pods);
      const containerStatuses = [{ name: 'main', image: '', imageID: '', ready: true, restartCount }];
      await cluster.do(cluster.client.updateStatus(pods, { ...pod!, status: { phase: 'Running', containerStatuses } }));
      await cluster.run(500);
    };
    await restarted(1);
    expect((await job(cluster)).status?.conditions).toBeUndefined();
    await restarted(2);
    const done = await job(cluster);
    expect(condition(done, 'Failed')).toMatchObject({ status: 'True', reason: 'BackoffLimitExceeded' });
    expect(await cluster.list(pods)).toEqual([]);
  });

  test("removes its pods' tracking finalizers when deleted while running", async () => {
    const cluster = await start({});
    const key = { namespace: 'default', name: 'work' };
    await cluster.do(cluster.client.delete(jobs, key, { propagationPolicy: 'Background' }));
    await cluster.run(500);
    const left = await cluster.list(pods);
    expect(left.map((pod) => pod.metadata.finalizers ?? [])).toEqual([[]]);
  });

  test('counts a manually deleted pod as failed even if it exits with 0, and replaces it', async () => {
    const cluster = await start({});
    const [first] = await cluster.list(pods);
    // An extra finalizer keeps the pod terminating, as a kubelet waiting for its containers would.
    await cluster.change(pods, first!.metadata.name, (pod) => {
      pod.metadata.finalizers?.push('example.com/hold');
    });
    await cluster.do(cluster.client.delete(pods, first!.metadata));
    await end(cluster, 'Succeeded');
    expect((await job(cluster)).status).toMatchObject({ failed: 1, uncountedTerminatedPods: {} });
    await cluster.run(11_000);
    await end(cluster, 'Succeeded');
    expect((await job(cluster)).status).toMatchObject({ failed: 1, succeeded: 1, terminating: 0 });
    expect(condition(await job(cluster), 'Complete')?.status).toBe('True');
  });

  test('podReplacementPolicy Failed: replaces a pod only after it has terminated', async () => {
    const cluster = await start({ podReplacementPolicy: 'Failed' });
    const [first] = await cluster.list(pods);
    await cluster.do(cluster.client.delete(pods, first!.metadata));
    await cluster.run(60_000);
    expect(await cluster.list(pods)).toHaveLength(1);
    expect((await job(cluster)).status).toMatchObject({ terminating: 1, failed: 0 });
    await end(cluster, 'Failed');
    await cluster.run(11_000);
    expect((await cluster.list(pods)).map((pod) => pod.metadata.deletionTimestamp)).toEqual([undefined]);
  });

  test('podReplacementPolicy Failed: replaces a deleted pod that was never scheduled', async () => {
    const cluster = new ControllerCluster({
      controllers: [...controllers, 'pod-garbage-collector-controller'],
      pods: false,
    });
    await start({ podReplacementPolicy: 'Failed' }, 'Never', cluster);
    const [first] = await cluster.list(pods);
    await cluster.do(cluster.client.delete(pods, first!.metadata));
    await cluster.run(60_000);
    const [second] = await cluster.list(pods);
    expect([second?.metadata.name === first?.metadata.name, second?.metadata.deletionTimestamp]).toEqual([
      false,
      undefined,
    ]);
    expect((await job(cluster)).status).toMatchObject({ failed: 1, active: 1, terminating: 0 });
  });

  test('backoffLimitPerIndex fails one index while the others continue', async () => {
    const cluster = await start({
      completionMode: 'Indexed',
      completions: 3,
      parallelism: 3,
      backoffLimit: 2_147_483_647,
      backoffLimitPerIndex: 1,
    });
    const one = (pod: Pod) => indexOf(pod) === 1;
    await end(cluster, 'Failed', one);
    await cluster.run(11_000);
    const again = (await cluster.list(pods)).find((pod) => one(pod) && pod.status?.phase !== 'Failed');
    expect(again?.metadata.annotations).toMatchObject({ 'batch.kubernetes.io/job-index-failure-count': '1' });
    await end(cluster, 'Failed', one);
    expect((await job(cluster)).status).toMatchObject({ failedIndexes: '1', failed: 2, active: 2 });
    await cluster.run(60_000);
    expect((await cluster.list(pods)).filter(one)).toHaveLength(2);
    await end(cluster, 'Succeeded');
    expect((await job(cluster)).status).toMatchObject({ completedIndexes: '0,2', failedIndexes: '1' });
    expect(condition(await job(cluster), 'Failed')).toMatchObject({
      reason: 'FailedIndexes',
      message: 'Job has failed indexes',
    });
  });

  test('FailIndex fails an index immediately; exceeding maxFailedIndexes fails the Job', async () => {
    const cluster = await start({
      completionMode: 'Indexed',
      completions: 4,
      parallelism: 4,
      backoffLimitPerIndex: 5,
      maxFailedIndexes: 1,
      podFailurePolicy: { rules: [{ action: 'FailIndex', onExitCodes: { operator: 'In', values: [3] } }] },
    });
    await end(cluster, 'Failed', (pod) => indexOf(pod) === 0);
    expect((await job(cluster)).status).toMatchObject({ failedIndexes: '0', active: 3 });
    await end(cluster, 'Failed', (pod) => indexOf(pod) === 2);
    expect(condition(await job(cluster), 'FailureTarget')).toMatchObject({ reason: 'MaxFailedIndexesExceeded' });
  });

  test('completes early when its success policy is met', async () => {
    const cluster = await start({
      completionMode: 'Indexed',
      completions: 4,
      parallelism: 4,
      successPolicy: { rules: [{ succeededIndexes: '1-3', succeededCount: 2 }] },
    });
    await end(cluster, 'Succeeded', (pod) => indexOf(pod) === 0);
    await end(cluster, 'Succeeded', (pod) => indexOf(pod) === 1);
    expect((await job(cluster)).status?.conditions).toBeUndefined();
    await end(cluster, 'Succeeded', (pod) => indexOf(pod) === 3);
    const done = await job(cluster);
    const common = { status: 'True', reason: 'SuccessPolicy', message: 'Matched rules at index 0' };
    expect(condition(done, 'SuccessCriteriaMet')).toMatchObject(common);
    expect(condition(done, 'Complete')).toMatchObject(common);
    expect(done.status).toMatchObject({ completedIndexes: '0,1,3', succeeded: 3, active: 0 });
  });

  test('deletes its pods on suspension without counting them as failed', async () => {
    const cluster = await start({ backoffLimit: 0 });
    await cluster.change(jobs, 'work', (object) => {
      object.spec!.suspend = true;
    });
    await cluster.run(500);
    expect(await cluster.list(pods)).toEqual([]);
    expect((await job(cluster)).status).toMatchObject({ active: 0, failed: 0 });
    await cluster.change(jobs, 'work', (object) => {
      object.spec!.suspend = false;
    });
    await cluster.run(500);
    expect(await cluster.list(pods)).toHaveLength(1);
    expect(condition(await job(cluster), 'Suspended')?.status).toBe('False');
  });

  test('is deleted ttlSecondsAfterFinished after it finishes', async () => {
    const cluster = await start({ ttlSecondsAfterFinished: 60 });
    await end(cluster, 'Succeeded');
    await cluster.run(55_000);
    expect((await job(cluster)).metadata.deletionTimestamp).toBeUndefined();
    await cluster.run(10_000);
    expect((await job(cluster)).metadata.deletionTimestamp).toBeDefined();
  });
});

test('every status update passes API validation when a deleted pod exits 0 and the Job reaches backoffLimit', async () => {
  const served = await ControllerCluster.served({
    controllers: [...controllers, 'serviceaccount-controller'],
    pods: false,
  });
  await served.run(5000);
  const limits = { completionMode: 'Indexed', completions: 2, parallelism: 2, backoffLimit: 1 };
  const cluster = await start(limits, 'Never', served);
  const killed = (await cluster.list(pods)).find((pod) => indexOf(pod) === 0);
  await cluster.change(pods, killed!.metadata.name, (pod) => {
    pod.metadata.finalizers?.push('example.com/hold');
  });
  await cluster.do(cluster.client.delete(pods, killed!.metadata));
  await cluster.run(500);
  await end(cluster, 'Succeeded');
  expect((await job(cluster)).status).toMatchObject({ failed: 1, succeeded: 1, completedIndexes: '1' });
  await cluster.change(pods, killed!.metadata.name, (pod) => {
    delete pod.metadata.finalizers;
  });
  await cluster.run(11_000);
  await end(cluster, 'Failed');
  await cluster.run(1000);
  const done = await job(cluster);
  expect(done.status).toMatchObject({ failed: 2, succeeded: 1, completedIndexes: '1' });
  expect(condition(done, 'Failed')).toMatchObject({ reason: 'BackoffLimitExceeded' });
  expect(cluster.errors).toEqual([]);
});

test('a started Job can be suspended and resumed, which resets its deadline', async () => {
  const served = await ControllerCluster.served({
    controllers: [...controllers, 'serviceaccount-controller'],
    pods: false,
  });
  await served.run(5000);
  const cluster = await start({ activeDeadlineSeconds: 600 }, 'Never', served);
  const started = (await job(cluster)).status?.startTime;
  for (const suspend of [true, false]) {
    await cluster.change(jobs, 'work', (object) => {
      object.spec!.suspend = suspend;
    });
    await cluster.run(2000);
  }
  const resumed = await job(cluster);
  expect(condition(resumed, 'Suspended')).toMatchObject({ status: 'False', reason: 'JobResumed' });
  expect(resumed.status?.startTime).not.toBe(started);
  expect(cluster.errors).toEqual([]);
});

test('an orphaned pod is adopted again and counted', async () => {
  const served = await ControllerCluster.served({
    controllers: [...controllers, 'serviceaccount-controller'],
    pods: false,
  });
  await served.run(5000);
  const cluster = await start({ completions: 8, parallelism: 8 }, 'Never', served);
  for (const { metadata } of await cluster.list(pods)) {
    const patch = { metadata: { ownerReferences: null } };
    await cluster.do(cluster.client.patch(pods, metadata, 'application/merge-patch+json', patch));
  }
  await cluster.run(5000);
  const adopted = await cluster.list(pods);
  expect(adopted.map(({ metadata }) => [metadata.ownerReferences?.length, metadata.finalizers?.length])).toEqual(
    Array.from({ length: 8 }, () => [1, 1]),
  );
  await end(cluster, 'Succeeded');
  await cluster.run(1000);
  expect((await job(cluster)).status).toMatchObject({ succeeded: 8 });
  expect(cluster.errors).toEqual([]);
});

test('indexes are written as ranges and read back', () => {
  expect(formatIndexes([7, 1, 2, 3, 9, 10])).toBe('1-3,7,9,10');
  expect([...parseIndexes('1-3,7,x,9-10')]).toEqual([1, 2, 3, 7, 9, 10]);
  expect(formatIndexes(parseIndexes(undefined))).toBe('');
});

test('the tracking finalizer is removed from a pod created after its Job finished', async () => {
  const cluster = await start({ completions: 1 });
  const [{ metadata, spec }] = (await cluster.list(pods)) as [Pod];
  await end(cluster, 'Succeeded');
  const { namespace, labels, finalizers, ownerReferences } = metadata;
  const late = { name: 'late', namespace, labels, finalizers, ownerReferences };
  expect((await cluster.do(cluster.client.create(pods, { metadata: late, spec }))).metadata.finalizers).toHaveLength(1);
  await cluster.run(500);
  expect((await cluster.get(pods, 'late')).metadata.finalizers ?? []).toEqual([]);
});
