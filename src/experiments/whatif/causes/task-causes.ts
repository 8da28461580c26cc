// How the pods of a task got a Service's traffic, or kept a workload's pod from starting.

import { targetPorts } from '../../../explain/diagnose/network/policy-check.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { hasRunTime } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { claimKeysOf, getControllerOf, resourceQuotas } from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { nameOf } from '../input/workloads.ts';
import { selectsPod } from '../network/policies.ts';
import { isHeadless } from '../network/ports.ts';
import type { Cause } from './cause.ts';
import type { Evidence } from './evidence.ts';
import type { PodHistory } from './history.ts';
import { allPods, fieldOf, noticeableMs, type Subject } from './subject.ts';

/** A pod that starts this soon after a task has finished was waiting for it. It covers the scheduler's backoff. */
const reactionMs = 15_000;

const podSpecPaths: Record<string, string> = {
  CronJob: 'spec.jobTemplate.spec.template.spec',
  Job: 'spec.template.spec',
  Pod: 'spec',
};

/** The manifest that a pod comes from, if that is a task. Its Job may be gone, so this goes by the name. */
export function taskOf({ scenario }: Evidence, pod: Pod): KubeObject | undefined {
  if (!hasRunTime(pod)) return undefined;
  const { name } = getControllerOf(pod.metadata) ?? pod.metadata;
  const isOrigin = ({ kind, metadata }: KubeObject) =>
    metadata.namespace === pod.metadata.namespace &&
    metadata.name === (kind === 'CronJob' ? name.replace(/-\d{8}$/, '') : name);
  return scenario.tasks?.map(({ object }) => object).find(isOrigin);
}

export function taskTrafficCause(evidence: Evidence, service: Service): Cause | undefined {
  // A named targetPort keeps traffic from a pod without that name.
  const hasPort = (pod: Pod) => isHeadless(service) || targetPorts(pod, service).length > 0;
  const endpoint = evidence.history.pods.find(
    ({ pod, readyAt }) => readyAt !== undefined && hasRunTime(pod) && selectsPod(service, pod) && hasPort(pod),
  );
  const task = endpoint && taskOf(evidence, endpoint.pod);
  return (
    task && { type: 'serviceSelectsTask', task: nameOf(task), ...fieldOf(evidence.column, service, 'spec.selector') }
  );
}

function waitedFor({ evidence }: Subject, waiting: PodHistory, { pod, finishedAt }: PodHistory): boolean {
  if (finishedAt === undefined || finishedAt < noticeableMs) return false;
  const { createdAt, scheduledAt = -1, runningAt = -1, failedScheduling } = waiting;
  if (createdAt >= finishedAt) {
    const { namespace } = pod.metadata;
    const hasQuota = evidence.world.all(resourceQuotas).some(({ metadata }) => metadata.namespace === namespace);
    // A replacement that follows an eviction did not wait for the quota.
    const madeRoom = ({ deletedAt = -1 }: PodHistory) => deletedAt >= finishedAt && deletedAt <= createdAt;
    return hasQuota && namespace === waiting.pod.metadata.namespace && !evidence.history.pods.some(madeRoom);
  }
  if (failedScheduling && scheduledAt >= finishedAt) return scheduledAt < finishedAt + reactionMs;
  const sharesClaim = claimKeysOf(pod).some((key) => claimKeysOf(waiting.pod).includes(key));
  return sharesClaim && runningAt >= finishedAt && pod.spec.nodeName !== waiting.pod.spec.nodeName;
}

export function taskDelayCause(subject: Subject): Cause | undefined {
  const { evidence } = subject;
  for (const run of evidence.history.pods) {
    const task = taskOf(evidence, run.pod);
    const waiting = task && allPods(subject).find((each) => waitedFor(subject, each, run));
    if (!task || !waiting) continue;
    const outranks = waiting.failedScheduling && (run.pod.spec.priority ?? 0) > (waiting.pod.spec.priority ?? 0);
    if (!outranks) return { type: 'waitsForTask', object: nameOf(task) };
    return { type: 'waitsForTask', ...fieldOf(nameOf(task), task, `${podSpecPaths[task.kind]}.priorityClassName`) };
  }
  return undefined;
}
