// Diagnoses incomplete Jobs, and CronJobs that do not run.

import type { CronJob, Job, JobCondition, Pod } from '../../../api/generated/types.ts';
import { isStartingSlowly } from '../../../api/slow-start.ts';
import { pluralize } from '../../../lib/pluralize.ts';
import { argsOf, type ClusterReader, eventsAbout, keyOf, newest, ownedBy } from '../../cluster-reader.ts';
import { type Explanation, type Fix, formatDuration, formatList, sentence } from '../../explanation.ts';
import { explainDeletion } from '../deletion.ts';
import { explainPod } from '../pods/pod.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { explainRefusal } from './pod-refusal.ts';
import { jobTemplateChanges, titleOf, workloadsOf } from './pod-template.ts';

const defaultBackoffLimit = 6;
/** Leaves room for a suffix within the 63 characters of a Job's name. */
const maxNamePrefixLength = 45;
const everyMinuteOfSomeHours = /^\* (?!\* )/;

async function rerun(reader: ClusterReader, job: Job): Promise<Fix> {
  const [cron] = await workloadsOf(reader, job);
  if (!cron) {
    return {
      text: 'Fix what failed, then delete the Job and create it again: its template cannot be changed.',
      command: `kubectl delete job ${argsOf(job)}`,
    };
  }
  const changes = jobTemplateChanges(job, cron);
  if (!changes) return { text: `Fix what failed. The next Job comes from the jobTemplate of the ${titleOf(cron)}.` };
  const suffix = Math.floor(reader.now / 1000).toString(36);
  const name = `${cron.metadata.name.slice(0, maxNamePrefixLength)}-manual-${suffix}`;
  return {
    text: `The ${titleOf(cron)} has since changed in ${changes}. Wait for its next Job, or start one now.`,
    command: `kubectl create job ${name} --from=cronjob/${argsOf(cron)}`,
  };
}

function describeFailure({ spec, status }: Job, { reason, message }: JobCondition, failedPod: Pod | undefined): string {
  if (reason === 'DeadlineExceeded') {
    return `It exceeded its activeDeadlineSeconds (${spec?.activeDeadlineSeconds}) and was terminated.`;
  }
  if (reason !== 'BackoffLimitExceeded') return `It has failed: ${sentence(message ?? reason ?? '')}`;
  const limit = spec.backoffLimit ?? defaultBackoffLimit;
  if (spec.template.spec?.restartPolicy === 'OnFailure' && !failedPod) {
    return `Its container failed until backoffLimit (${limit}) was reached. With restartPolicy OnFailure the pod is then deleted with its log; Never keeps both.`;
  }
  return `It has failed after ${pluralize(status?.failed ?? 0, 'failed pod')}: backoffLimit is ${limit}.`;
}

/** A pod's name and diagnosis, with a leading space. */
async function describePod(reader: ClusterReader, pod: Pod): Promise<string> {
  const why = await explainPod(reader, pod);
  return ` ${pod.metadata.name}: ${why.sentence}`;
}

export async function explainJob(reader: ClusterReader, job: Job): Promise<Explanation> {
  const deletion = explainDeletion(job);
  if (deletion) return deletion;
  const { metadata, spec, status = {} } = job;
  const condition = (type: string) => status.conditions?.find((each) => each.type === type && each.status === 'True');
  const pods = ownedBy(await reader.list<Pod>('Pod', metadata.namespace), job);
  if (condition('Complete')) {
    return { state: 'ok', sentence: `It is complete: ${pluralize(status.succeeded ?? 0, 'pod')} exited with code 0.` };
  }

  const failed = condition('Failed') ?? condition('FailureTarget');
  if (failed) {
    const last = pods.find((pod) => pod.status?.phase === 'Failed');
    const why = last ? await describePod(reader, last) : '';
    return {
      state: 'stuck',
      sentence: describeFailure(job, failed, last) + why,
      fix: await rerun(reader, job),
      ...(last ? { about: keyOf(last) } : {}),
    };
  }
  if (spec?.suspend) {
    return {
      state: 'stuck',
      sentence: 'It is suspended, so it has no pods.',
      fix: {
        text: 'Resume the Job.',
        command: `kubectl patch job ${metadata.name} -n ${metadata.namespace} -p '{"spec":{"suspend":false}}'`,
      },
    };
  }

  const active = pods.filter((pod) => pod.status?.phase === 'Pending' || pod.status?.phase === 'Running');
  for (const pod of active) {
    const why = await explainPod(reader, pod);
    if (why.state === 'stuck') {
      return { ...why, sentence: `${pod.metadata.name}: ${why.sentence}`, about: why.about ?? keyOf(pod) };
    }
    const named = (state: 'running' | 'terminated') =>
      formatList(
        (pod.status?.containerStatuses ?? []).filter((each) => each.state?.[state]).map(({ name }) => `\`${name}\``),
      );
    if (named('running') && named('terminated')) {
      return {
        state: 'waiting',
        sentence: `In ${pod.metadata.name}, ${named('terminated')} exited, but not ${named('running')}. A Job's pod completes only when all its containers have exited.`,
        fix: { text: 'Move a sidecar to initContainers, with restartPolicy: Always. That needs a new Job.' },
        about: keyOf(pod),
      };
    }
  }

  const refused = (await eventsAbout(reader, job)).find(({ reason }) => reason === 'FailedCreate');
  if (pods.length === 0 && refused) return explainRefusal(reader, refused, 'Its pods cannot be created:');
  const retried = newest(pods.filter((pod) => pod.status?.phase === 'Failed'));
  const starting = pods.find(isStartingSlowly);
  const done = status.succeeded ?? 0;
  const retries = status.failed ? `, ${status.failed} failed` : '';
  const wanted = pluralize(spec?.completions ?? 1, 'pod');
  let text = `It is in progress: ${done} of ${wanted} done, ${status.active ?? 0} active${retries}.`;
  if (starting) text += ` ${starting.metadata.name} ${startingSlowly}.`;
  if (retried) text += await describePod(reader, retried);
  return { state: 'waiting', sentence: text };
}

export async function explainCronJob(reader: ClusterReader, cron: CronJob): Promise<Explanation> {
  const deletion = explainDeletion(cron);
  if (deletion) return deletion;
  const { metadata, spec, status = {} } = cron;
  if (spec?.suspend) {
    return {
      state: 'stuck',
      sentence: 'It is suspended, so it starts no Jobs.',
      fix: {
        text: 'Resume the CronJob.',
        command: `kubectl patch cronjob ${metadata.name} -n ${metadata.namespace} -p '{"spec":{"suspend":false}}'`,
      },
    };
  }

  // `kubectl create job --from` causes UnexpectedJob.
  const latest = (await eventsAbout(reader, cron)).find(({ reason }) => reason !== 'UnexpectedJob');
  const zone = spec?.timeZone ? `in ${spec.timeZone}` : '(UTC)';
  const schedule = `Its schedule is \`${spec?.schedule}\` ${zone}`;
  if (latest?.type === 'Warning') {
    return { state: 'stuck', sentence: `${schedule}, and its controller reported: ${sentence(latest.message ?? '')}` };
  }
  const job = newest(ownedBy(await reader.list<Job>('Job', metadata.namespace), cron));
  const why = job && (await explainJob(reader, job));
  const hasProblem = why?.state === 'stuck' || why?.about || job?.status?.failed;
  if (job && why && why.state !== 'ok' && hasProblem) {
    return {
      ...why,
      sentence: `${schedule}. Its latest Job is ${job.metadata.name}. ${why.sentence}`,
      about: why.about ?? keyOf(job),
    };
  }

  const active = status.active ?? [];
  if (active.length > 0 && spec?.concurrencyPolicy === 'Forbid') {
    return {
      state: 'waiting',
      sentence: `${schedule}. ${formatList(active.map(({ name }) => name ?? ''))} is still running, and concurrencyPolicy Forbid prevents concurrent Jobs.`,
    };
  }

  const last = status.lastScheduleTime
    ? `It last started a Job ${formatDuration(reader.now - Date.parse(status.lastScheduleTime))} ago.`
    : 'It has not started a Job yet.';
  const hint = everyMinuteOfSomeHours.test(spec.schedule)
    ? ' The first field is the minute, so it runs every minute of the matching hours.'
    : '';
  const timeOfDay = new Date(reader.now).toISOString().slice(11, 16); // HH:MM
  return {
    state: 'ok',
    sentence: `${schedule}. ${last}${hint}`,
    facts: [`The cluster time is ${timeOfDay} UTC; +5 min in the top bar's clock menu fast-forwards it.`],
  };
}
