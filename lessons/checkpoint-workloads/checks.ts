import { cleanPath } from '../../src/base/files/path.ts';
import { deepEqual } from '../../src/base/lib/deep-equal.ts';
import { isYours } from '../../src/base/trace/event.ts';
import type { Deployment, Job, Node, PodTemplateSpec } from '../../src/kubernetes/api/generated/types.ts';
import { scaledValue } from '../../src/kubernetes/api/util/int-or-string.ts';
import { requiredNodeAffinityMatches } from '../../src/kubernetes/client/component-helpers/node-affinity.ts';
import { isControlledBy } from '../../src/kubernetes/client/controller/owner-references.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { containerWith, deployed, goal, hasLabels, selectsComponent, serves } from '../_helpers/checkpoint.ts';
import { canFinish, isWellSplit, keepsRunning, staysUp } from '../_helpers/command.ts';
import { all, locate, must, read, same, sameImage } from '../_helpers/criteria.ts';
import { runsAt } from '../_helpers/cron-schedule.ts';
import { count, has, logOf } from '../_helpers/queries.ts';

const roundUp = true;
const roundDown = false;
const platformLabel = /\.io\/(os|arch)$/;

function keepsCapacity(subject: string, { strategy, replicas = 1 }: Deployment['spec']): void {
  must(strategy?.type === 'RollingUpdate', `${subject} stop all pods before starting new ones.`);
  const { maxSurge = 0, maxUnavailable = 0 } = strategy.rollingUpdate ?? {};
  const surge = scaledValue(maxSurge, replicas, roundUp);
  let unavailable = scaledValue(maxUnavailable, replicas, roundDown);
  // If both round to zero, the controller allows one unavailable pod.
  if (surge === 0 && unavailable === 0) unavailable = 1;
  const fewest = replicas - unavailable;
  must(fewest >= 4, `${subject} allow only ${count(fewest, 'pod')} to be available.`);
  must(replicas + surge <= 5, `${subject} allow ${replicas + surge} pods at once.`);
}

/** The Deployment as it was when the rollout of its pod template began, as far as etcd's history reaches. */
async function atLastRollout(look: Look, current: Deployment): Promise<Deployment> {
  const subject = { kind: 'Deployment', namespace: 'default', name: 'storefront' };
  const writes = look.trace.events({ gates: ['committed'], subject }).filter(isYours);
  let earliest = current;
  for (const write of writes.toReversed()) {
    const query = `fieldSelector=metadata.name%3Dstorefront&resourceVersion=${write.subject?.resourceVersion}&resourceVersionMatch=Exact`;
    const [version] = await look
      .list<Deployment>(`/apis/apps/v1/namespaces/default/deployments?${query}`)
      .catch(() => []);
    if (!version || version.metadata.uid !== current.metadata.uid) break;
    if (!deepEqual(version.spec.template, current.spec.template)) break;
    if (!version.spec.paused) earliest = version;
  }
  return earliest;
}

/** Asserts the labels and image of a workload's pods, and returns their BusyBox container. */
function busyboxOf(kind: string, name: string, template: PodTemplateSpec) {
  hasLabels(`The ${kind} ${name}`, template, name);
  const container = containerWith(`The ${kind} ${name}`, template.spec!, 'busybox');
  isWellSplit(container);
  return container;
}

/** Asserts that a Job is complete, and returns its successful pods with the logs of a container. */
async function completed(look: Look, job: Job, container: string) {
  const { name } = job.metadata;
  await canFinish(look, job.spec.selector?.matchLabels ?? {});
  must(has(job, 'Complete'), `The Job ${name} ${has(job, 'Failed') ? 'has failed' : 'has not completed yet'}.`);
  const pods = (await all(look, 'Pod')).filter(
    ({ metadata, status }) => isControlledBy(metadata, job) && status?.phase === 'Succeeded',
  );
  must(pods.length > 0, `The pods of the Job ${name} were deleted, with their logs.`);
  return Promise.all(
    pods.map(async ({ metadata }) => ({ metadata, log: (await logOf(look, metadata.name!, container)).trim() })),
  );
}

async function report(look: Look) {
  const { spec } = await read(look, 'CronJob', 'report');
  const job = spec.jobTemplate.spec!;
  const container = busyboxOf('CronJob', 'report', job.template);
  must(runsAt(spec, '30 1 * * *'), `"${spec.schedule}" in ${spec.timeZone ?? 'UTC'} is not every night at 01:30 UTC.`);
  must(!spec.suspend, 'The CronJob report is suspended.');
  const overlap = spec.concurrencyPolicy === 'Replace' ? 'replaces' : 'starts beside';
  must(spec.concurrencyPolicy === 'Forbid', `A new run of the report ${overlap} one that is still active.`);
  same('The time limit of a whole run, in seconds,', job.activeDeadlineSeconds, 600);
  return { pod: job.template.spec, container };
}

export const checks: Record<string, Check> = {
  update: goal(async (look) => {
    const deployment = await read(look, 'Deployment', 'storefront');
    sameImage(containerWith('The Deployment storefront', deployment.spec.template.spec!, 'nginx'), 'nginx:1.27');
    keepsCapacity('The settings of storefront', deployment.spec);
    const { metadata, spec } = await atLastRollout(look, deployment);
    must(metadata.generation !== 1, 'The Deployment storefront was deleted and created again, which stopped its pods.');
    keepsCapacity('The last rollout began with settings that', spec);
    await serves(look, (await deployed(look, 'storefront')).pods);
  }),

  import: goal(async (look) => {
    const job = await read(look, 'Job', 'import');
    const { template, completions, parallelism, backoffLimit, completionMode } = job.spec;
    const container = busyboxOf('Job', 'import', template);
    same('The number of pods that must succeed', completions, 4);
    same('The number of pods at a time', parallelism, 2);
    same('The number of retries', backoffLimit, 2);
    must(
      (container.restartPolicy ?? template.spec?.restartPolicy) === 'Never',
      'A failed attempt would be repeated in the same pod.',
    );
    must(completionMode === 'Indexed', 'The pods of the Job import get no number.');
    for (const { metadata, log } of await completed(look, job, container.name)) {
      const part = metadata.annotations?.['batch.kubernetes.io/job-completion-index'];
      const printed = new Set(log.match(/\bpart \d+/gi)?.map((each) => each.toLowerCase()));
      must(
        printed.size === 1 && printed.has(`part ${part}`),
        `The pod for part ${part} printed "${log.slice(0, 60)}".`,
      );
    }
  }),

  report: goal(report),

  trial: goal(async (look) => {
    const { pod, container } = await report(look);
    const job = await read(look, 'Job', 'report-trial');
    must(
      deepEqual(job.spec.template.spec, pod),
      'The pods of report-trial differ from the current template of report.',
    );
    for (const { log } of await completed(look, job, container.name))
      must(log.includes('report sent'), `The Job report-trial printed "${log.slice(0, 60)}".`);
  }),

  agent: goal(async (look) => {
    const set = await read(look, 'DaemonSet', 'agent');
    const { template, selector } = set.spec!;
    const pod = template.spec!;
    const container = busyboxOf('DaemonSet', 'agent', template);
    selectsComponent('The DaemonSet agent', selector, 'agent');
    const { mount, volume, inVolume } = locate(pod, container, '/host/log');
    const source = volume.hostPath && cleanPath(`${volume.hostPath.path}/${inVolume}`);
    same("The node's directory at /host/log", source, '/var/log');
    must(mount.readOnly, 'The agent can write to /host/log.');
    keepsRunning(container);

    must(!pod.nodeName, `The agent runs only on ${pod.nodeName}.`);
    const nodes = await look.list<Node>('/api/v1/nodes');
    const platform = Object.entries(nodes[0]?.metadata.labels ?? {}).filter(([key]) => platformLabel.test(key));
    const labels = { ...Object.fromEntries(platform), 'kubernetes.io/hostname': 'new' };
    const futureNode = { metadata: { name: 'a node that joins later', labels } as Node['metadata'] } as Node;
    for (const node of [...nodes, futureNode])
      must(requiredNodeAffinityMatches({ spec: pod }, node), `The agent does not run on ${node.metadata.name}.`);

    const { observedGeneration, desiredNumberScheduled = 0, updatedNumberScheduled = 0 } = set.status ?? {};
    const pods = (await all(look, 'Pod')).filter(({ metadata }) => isControlledBy(metadata, set));
    must(
      observedGeneration === set.metadata.generation &&
        pods.length > 0 &&
        [pods.length, updatedNumberScheduled].every((each) => each === desiredNumberScheduled),
      `${updatedNumberScheduled} of ${count(desiredNumberScheduled, 'node')} have an up-to-date agent.`,
    );
    staysUp(look, pods, container.name);
  }),
};
