import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { compareQuantity } from '../../src/kubernetes/api/quantity.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { all, eventsOf, podNamed } from '../_helpers/queries.ts';

async function podOf(look: Look, name: string): Promise<Pod> {
  const pod = await podNamed(look, name);
  if (pod) return pod;
  // The learner creates bookkeeper, so Reset does not restore it.
  const advice = name === 'bookkeeper' ? '' : ' Press Reset to restore it.';
  throw new Error(`There is no pod named ${name}.${advice}`);
}

const pendingResize = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === 'PodResizePending');

/** The running container has this request or limit, and got it through a resize. */
const resizedTo =
  (name: string, resource: string, field: 'requests' | 'limits', wanted: string): Check =>
  async (look) => {
    const pod = await podOf(look, name);
    const pending = pendingResize(pod);
    if (pending) return `The resize of ${name} is ${pending.reason}: ${pending.message}`;
    const actual = pod.status?.containerStatuses?.[0]?.resources?.[field]?.[resource];
    const what = `${resource} ${field === 'limits' ? 'limit' : 'request'}`;
    if (actual === undefined) return `${name} has no running container with a ${what}.`;
    if (compareQuantity(actual, wanted) !== 0) return `The ${what} of ${name} is ${actual}, not ${wanted}.`;
    return (
      (pod.metadata.generation ?? 1) > 1 ||
      `${name} was created with this ${what}. Resize it to another value, and then back to ${wanted}.`
    );
  };

export const checks: Record<string, Check> = {
  memory: resizedTo('transcoder', 'memory', 'limits', '48Mi'),

  burstable: resizedTo('thumbnails', 'cpu', 'requests', '100m'),

  deferred: async (look) => {
    const { reason } = pendingResize(await podOf(look, 'transcoder')) ?? {};
    if (!reason) return 'transcoder has no pending resize. Request more CPU than its node has free.';
    return reason === 'Deferred' || `The resize is ${reason}. Request no more than the node's allocatable CPU.`;
  },

  withdrawn: async (look) => {
    const pod = await podOf(look, 'transcoder');
    if (!(await eventsOf(look, pod)).some(({ reason }) => reason === 'ResizeDeferred'))
      return 'No resize of transcoder has been deferred yet.';
    const cpu = pod.spec.containers[0]?.resources?.requests?.['cpu'] ?? 0;
    if (compareQuantity(cpu, '150m') > 0) return `The spec of transcoder still has a CPU request of ${cpu}.`;
    return !pendingResize(pod) || 'A resize of transcoder is still pending.';
  },

  restarted: all(
    async (look) => {
      const policies = (await podOf(look, 'bookkeeper')).spec.containers[0]?.resizePolicy ?? [];
      const restartsFor = (resource: string) =>
        policies.some((each) => each.resourceName === resource && each.restartPolicy === 'RestartContainer');
      const fix = 'Correct its resizePolicy, and recreate the pod.';
      if (!restartsFor('memory')) return `A change of memory would not restart the container. ${fix}`;
      return !restartsFor('cpu') || `A change of CPU would restart the container too. ${fix}`;
    },
    resizedTo('bookkeeper', 'memory', 'limits', '64Mi'),
    async (look) =>
      !!(await podOf(look, 'bookkeeper')).status?.containerStatuses?.[0]?.restartCount ||
      'The container has not restarted. If you resized it before it ran, change the limit and change it back.',
  ),
};
