// Derives a Revision's ContainerHealthy and ResourcesAvailable conditions from its pods, Deployment and PodAutoscaler.

import type { Deployment, Pod } from '../../../kubernetes/api/generated/types.ts';
import { conditionOf, failed, pending, type State, satisfied } from '../api/conditions.ts';
import type { PodAutoscaler, Revision } from '../api/types.ts';

const containerStatuses = (pods: Pod[]) =>
  pods.flatMap(({ status }) => [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]);

/** Once a Revision has started, a single exit is not a failure: its node may have restarted. */
function containerFailure(pods: Pod[], initialized: boolean): State | undefined {
  for (const { name, image, state, lastState } of containerStatuses(pods)) {
    const { reason = '', message } = state?.waiting ?? {};
    if (['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull'].includes(reason))
      return failed('ContainerMissing', `Unable to fetch image "${image}": ${message}`);
    const exitIsFailure = name !== 'queue-proxy' && (!initialized || reason === 'CrashLoopBackOff');
    const exit = lastState?.terminated;
    if (exitIsFailure && exit) {
      const fallback = exit.exitCode ? exit.reason : 'container exited with no error';
      return failed(`ExitCode${exit.exitCode}`, `Container failed with: ${exit.message || fallback}`);
    }
  }
  return undefined;
}

function resourceFailure({ status }: Deployment, pods: Pod[]): State | undefined {
  const find = (type: string, value: string) =>
    [status, ...pods.map((pod) => pod.status)]
      .flatMap<{ type: string; status: string; reason?: string; message?: string }>((each) => each?.conditions ?? [])
      .find((condition) => condition.type === type && condition.status === value);
  const timedOut = find('Progressing', 'False');
  const waiting = timedOut && containerStatuses(pods).find(({ state }) => state?.waiting?.message)?.state?.waiting;
  const cause = find('ReplicaFailure', 'True') ?? find('PodScheduled', 'False') ?? waiting ?? timedOut;
  return cause && failed(cause.reason ?? '', cause.message);
}

export function revisionHealth(revision: Revision, deployment: Deployment, pods: Pod[], autoscaler: PodAutoscaler) {
  const initialized =
    conditionOf(autoscaler, 'ScaleTargetInitialized')?.status === 'True' && !!autoscaler.status?.serviceName;
  const available = deployment.status?.availableReplicas;
  const starting = deployment.spec?.replicas && !available;
  const timedOut = !initialized && conditionOf(autoscaler, 'Active')?.reason === 'TimedOut';

  function next(type: string, failure: State | undefined): State | undefined {
    const old = conditionOf(revision, type);
    // The first message is kept, because later ones only report the backoff.
    if (starting && failure) return old?.status === 'False' && old.reason === failure.reason ? old : failure;
    // The cause outlives the pods if their container failed, or if the Revision never started.
    const persistent = type === 'ContainerHealthy' || (!initialized && !starting);
    if (old?.status === 'False' && !available && persistent) return old;
    return initialized ? satisfied : undefined;
  }

  return {
    ContainerHealthy: next('ContainerHealthy', containerFailure(pods, initialized)) ?? pending('Deploying'),
    ResourcesAvailable:
      next('ResourcesAvailable', resourceFailure(deployment, pods)) ??
      (timedOut ? failed('ProgressDeadlineExceeded', 'Initial scale was never achieved') : pending('Deploying')),
  };
}
