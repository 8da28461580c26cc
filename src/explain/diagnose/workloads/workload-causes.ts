// Why a workload, a Job or a CronJob does not have the pods that it should.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, formatList, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';
import { resumeRollout } from './replacement-causes.ts';

const names = (containers: string[]) => formatList(containers.map(code));
const makeSidecar = 'Move a sidecar to initContainers, with restartPolicy: Always.';

/** The selector and these labels hold the Job's UID, so the API server generates them again. */
function rerunKeepingPods({ name, namespace }: ObjectKey): string {
  const generated =
    '.spec.selector, .spec.template.metadata.labels["controller-uid", "batch.kubernetes.io/controller-uid"]';
  const filter = `.spec.template.spec.restartPolicy = "Never" | del(${generated})`;
  return `kubectl get job ${name}${namespaceFlag(namespace)} -o json | jq '${filter}' | kubectl replace --force -f -`;
}

export const workloadCauses = defineCauses({
  deploymentPaused: ({ object }: { object: ObjectKey }) => ({
    text: 'It is paused: changes to its pod template are not rolled out until it is resumed.',
    advice: resumeRollout(object),
  }),
  rolloutLacksRoom(cause: { oldPod: string; maxUnavailable: string | number; replicas: number }) {
    const rounding = cause.maxUnavailable === 0 ? '' : ', which rounds down to 0,';
    return {
      text: `The new pod would fit in place of ${cause.oldPod}, but with maxUnavailable ${cause.maxUnavailable}${rounding} no old pod stops before a new one is ready.`,
      advice: `Set maxUnavailable to 1${cause.replicas === 1 ? ', at the cost of a short outage' : ''}.`,
    };
  },
  governingServiceMissing: ({ service, similar }: { service: string; similar: SimilarObjects }) => ({
    text: withSimilar(
      `Its pods have no DNS records: its serviceName is ${code(service)}, and there is no such Service.`,
      similar,
    ),
    advice: 'Create a headless Service of that name, or create the StatefulSet again with the right serviceName.',
  }),
  daemonSetWithoutNodes: ({ nodes }: { nodes: number }) => ({
    text: `It has no eligible nodes: none of the ${pluralize(nodes, 'node')} matches its nodeSelector, affinity and tolerations.`,
    advice: { text: 'Label a node accordingly, or relax the rule.', command: 'kubectl get nodes --show-labels' },
  }),

  jobSuspended: () => ({ text: 'It is suspended, so it has no pods until it is resumed.', advice: 'Resume the Job.' }),
  jobWithoutParallelism: () => 'Its parallelism is 0, so it has no pods until that is raised.',
  jobDeadlineExceeded: ({ seconds }: { seconds: number | undefined }) => ({
    text: `It exceeded its activeDeadlineSeconds (${seconds}) and was terminated.`,
    advice: 'Raise the deadline if the work needs longer, or find out why the program does not exit.',
  }),
  jobPodNeverStarted: ({ message }: { message: string }) => `Its last pod could not start: ${sentence(message)}`,
  /** `rerun` is the Job, if a command can create it again. */
  jobLogDeleted: ({ rerun }: { rerun: ObjectKey | undefined }) => ({
    text: 'With restartPolicy OnFailure, the pod was then deleted with the log that would show why.',
    advice: {
      text: 'Run it with restartPolicy Never, which keeps failed pods and their logs.',
      ...(rerun && { command: rerunKeepingPods(rerun) }),
    },
  }),
  jobMayHaveSidecar: ({ running }: { running: string[] }) => ({
    text: `${names(running)} may be a sidecar that never exits.`,
    advice: `${makeSidecar} That needs a new Job.`,
  }),
  jobPodKeptRunning: ({ exited, running }: { exited: string[]; running: string[] }) => ({
    text: `${names(exited)} exited with code 0, and ${names(running)} kept the pod running until the deadline. A Job's pod completes only when all its containers have exited.`,
    advice: `${makeSidecar} If that container has work to finish, raise the deadline instead.`,
  }),

  cronJobSuspended: () => ({
    text: 'It is suspended, so it starts no Jobs until it is resumed.',
    advice: 'Resume the CronJob.',
  }),
  cronJobWithoutTime: () => ({
    text: 'Its startingDeadlineSeconds is 0, so every run counts as missed, and no Job is started.',
    advice: 'Remove the deadline, or raise it.',
  }),
  cronJobKeepsNoFailure: () => ({
    text: 'With failedJobsHistoryLimit 0, a failed Job is deleted at once, with its pods and their logs.',
    advice: { text: 'Keep a failed Job, and read the log of the next run.', outsidePod: true },
  }),
  cronJobsExpire: ({ seconds }: { seconds: number }) => ({
    text: `With ttlSecondsAfterFinished ${seconds}, a finished Job is deleted with its pods and their logs.`,
    advice: { text: 'Remove that field or raise it, and read the log of the next run.', outsidePod: true },
  }),
  cronScheduleNeverDue: ({ schedule }: { schedule: string }) =>
    `Its schedule ${code(schedule)} matches no date, so it never runs. The fields are minute, hour, day of the month, month and day of the week.`,
});
