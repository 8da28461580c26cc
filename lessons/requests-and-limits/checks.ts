import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { quantityMilliValue } from '../../src/kubernetes/api/quantity.ts';
import { type Check, isReady } from '../../src/lessons/check.ts';
import { podNamed, podsOf } from '../_helpers/queries.ts';

/** In millicores. */
const maxEncoderRequest = 100;

/** In millicores. A pod-level request replaces the sum of the containers' requests. */
function cpuRequest({ spec }: Pod): number {
  const podLevel = spec.resources?.requests?.['cpu'];
  if (podLevel) return quantityMilliValue(podLevel);
  const requests = spec.containers.map(({ resources }) => resources?.requests?.['cpu'] ?? '0');
  return requests.reduce((sum, request) => sum + quantityMilliValue(request), 0);
}

const lacksCpu = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, message }) => type === 'PodScheduled' && message?.includes('Insufficient cpu')) ??
  false;

export const checks: Record<string, Check> = {
  full: async (look) =>
    (await podsOf(look, 'encoder')).some(lacksCpu) || 'No encoder pod is Pending for lack of CPU. Add more replicas.',

  seated: async (look) => {
    if (!(await look.get('/apis/apps/v1/namespaces/default/deployments/encoder')))
      return 'There is no Deployment named encoder. Apply resources-encoder.yaml.';
    const pods = await podsOf(look, 'encoder');
    const oversized = pods.find((pod) => cpuRequest(pod) > maxEncoderRequest);
    if (oversized) return `At least one encoder pod still requests ${cpuRequest(oversized)}m.`;
    const ready = pods.filter(isReady).length;
    return ready >= 4 || `${ready} of 4 encoder pods are ready.`;
  },

  'last-to-go': async (look) => {
    const pod = await podNamed(look, 'payroll');
    if (!pod) return 'There is no pod named payroll. Apply resources-payroll.yaml.';
    const { qosClass } = pod.status ?? {};
    if (qosClass !== 'Guaranteed')
      return `payroll is ${qosClass}. It needs CPU and memory limits equal to its requests.`;
    return isReady(pod) || 'payroll is Guaranteed, but not ready yet.';
  },

  doctor: async (look) => {
    const pod = await podNamed(look, 'alerting');
    if (!pod) return 'There is no pod named alerting yet.';
    if (cpuRequest(pod) < 600) return `alerting requests ${cpuRequest(pod)}m of CPU, but needs 600m.`;
    if ((pod.spec.priority ?? 0) <= 0)
      return 'alerting has no higher priority than the encoder pods. Recreate it with a PriorityClass.';
    if (!isReady(pod)) return 'alerting has a higher priority, but is not ready yet.';
    const isFull = (await podsOf(look, 'encoder')).some(lacksCpu);
    return isFull || 'The cluster is not full. Run 40 encoder replicas that request 600m each.';
  },
};
