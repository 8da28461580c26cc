// Emulation and a busy computer as causes: slow starts, and timeouts that Drydock cannot extend (docs/time.md).

import { slowStartDelay } from '../../../api/emulation.ts';
import type { Pod } from '../../../api/generated/types.ts';
import { apiPath } from '../../../api/paths.ts';
import { quantityMilliValue } from '../../../api/quantity.ts';
import { elapsedSince, type Instant } from '../../../lib/async/date-steps.ts';
import { type ClusterReader, hasNoEgress } from '../../cluster-reader.ts';
import { type Finding, finding } from '../../explanation.ts';

/** Follows a pod's name. */
export const startingSlowly = 'is starting slowly because its node is emulated';

export const slowStartFact =
  'Its probes, CPU limit and rollout deadlines allow for the time that emulation adds, so that is no reason to raise them.';

/** The ms since one of the pod's containers started, without the pod's slow start. NaN if it has not started. */
export function ageAfterSlowStart(pod: Pod, startedAt: string | undefined, now: Instant): number {
  const start = Date.parse(startedAt ?? '');
  return elapsedSince(start, now) - (slowStartDelay([pod], start, now) || 0);
}

/** How long before a program's timeout a slow start or a slowed clock may have caused it. */
const nearMs = 60_000;
/** Half of a node's CPU. */
const computingMillicores = 500;

export const wasStartingSlowly = (pod: Pod, time: number): boolean =>
  slowStartDelay([pod], time - nearMs, { date: time }) > 0;

async function isComputing(reader: ClusterReader, pod: Pod): Promise<boolean> {
  if (pod.status?.phase !== 'Running' || !(await hasNoEgress(reader, pod))) return false;
  const { namespace = 'default', name } = pod.metadata;
  const path = `/apis/metrics.k8s.io/v1beta1${apiPath`/namespaces/${namespace}/pods/${name}`}`;
  const { containers = [] } = JSON.parse((await reader.readProxied(path, pod)) || '{}') as {
    containers?: { usage: { cpu: string } }[];
  };
  return containers.some(({ usage }) => quantityMilliValue(usage.cpu) >= computingMillicores);
}

/** Why a program's own timeout expired at `time`, if one of `pods`, its own and its peers, or the computer was slow. */
export async function slownessAt(
  reader: ClusterReader,
  pods: readonly Pod[],
  time: number,
): Promise<Finding | undefined> {
  const cause = (text: string, advice: string) => ({ ...finding(`Likely cause: ${text}`, advice), transient: true });
  const raise = "Drydock does not extend a program's own timeouts. Try again, or raise that timeout for this cluster.";
  const starting = pods.find((pod) => wasStartingSlowly(pod, time));
  if (starting)
    return cause(`the pod ${starting.metadata.name} was starting slowly because its node is emulated.`, raise);
  // Only the current CPU usage is known.
  for (const pod of elapsedSince(time, reader.instant) < nearMs ? pods.slice(0, 4) : [])
    if (await isComputing(reader, pod))
      return cause(
        `the pod ${pod.metadata.name} is computing, which takes much longer on an emulated node than on a real one.`,
        raise,
      );
  return Math.abs((reader.slowedAt ?? Infinity) - time) < nearMs
    ? cause(
        'this computer was too busy to keep up with the cluster.',
        'Try again, and close other programs if it happens again.',
      )
    : undefined;
}
