import type { V2HorizontalPodAutoscaler } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { criterion, must, same } from '../_helpers/criteria.ts';
import { podsOf } from '../_helpers/queries.ts';

/** The CPU request in autoscaling-gallery.yaml. */
const galleryRequestMillicores = 40;

const hpaNamed = (look: Look, name: string) =>
  look.get<V2HorizontalPodAutoscaler>(`/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/${name}`);

const withHpa =
  (check: (hpa: V2HorizontalPodAutoscaler, look: Look) => ReturnType<Check>): Check =>
  async (look) => {
    const hpa = await hpaNamed(look, 'thumbnailer');
    return hpa ? check(hpa, look) : 'There is no HPA named thumbnailer.';
  };

const targetOf = ({ spec }: V2HorizontalPodAutoscaler, name: string) =>
  spec.metrics?.find(({ resource }) => resource?.name === name)?.resource?.target;

const cpuUtilization = ({ status }: V2HorizontalPodAutoscaler) =>
  status?.currentMetrics?.find(({ resource }) => resource?.name === 'cpu')?.resource?.current.averageUtilization;

const twoPodsReady: Check = async (look) =>
  (await podsOf(look, 'thumbnailer')).filter(isReady).length >= 2 || 'Fewer than 2 thumbnailer pods are ready.';

export const checks: Record<string, Check> = {
  hpa: withHpa(async (hpa) => {
    const { scaleTargetRef, minReplicas, maxReplicas } = hpa.spec;
    if (scaleTargetRef.kind !== 'Deployment' || scaleTargetRef.name !== 'thumbnailer')
      return 'scaleTargetRef must name the Deployment thumbnailer.';
    if (minReplicas !== 1 || maxReplicas !== 4)
      return `The HPA allows ${minReplicas} to ${maxReplicas} replicas, not 1 to 4.`;
    if (targetOf(hpa, 'cpu')?.averageUtilization !== 50) return 'The target must be a CPU utilization of 50%.';
    return !!hpa.status?.conditions?.length || 'Waiting for the HPA controller, which runs every 15 seconds.';
  }),

  request: withHpa(async (hpa, look) => {
    const pods = await podsOf(look, 'thumbnailer');
    if (!pods.some(({ spec }) => spec.containers[0]?.resources?.requests?.['cpu'] === '100m'))
      return 'No thumbnailer pod has a CPU request of which 50m is 50%.';
    return (
      cpuUtilization(hpa) !== undefined || 'The HPA has no measurement of the new pod yet. This can take a minute.'
    );
  }),

  'scale-up': withHpa(async (hpa, look) => {
    const { desiredReplicas = 0, lastScaleTime } = hpa.status ?? {};
    const utilization = cpuUtilization(hpa);
    if (lastScaleTime && utilization && desiredReplicas > (hpa.spec.minReplicas ?? 1)) return twoPodsReady(look);
    return `The HPA has not scaled up yet. CPU utilization is ${utilization === undefined ? 'unknown' : `${utilization}%`}.`;
  }),

  'scale-down': withHpa(async (hpa, look) => {
    if (!hpa.status?.lastScaleTime) return 'The HPA has not scaled up yet. Complete the previous step first.';
    const utilization = cpuUtilization(hpa);
    if (utilization === undefined) return 'The HPA has no current CPU measurement.';
    if (utilization > 10) return `CPU utilization was last measured at ${utilization}%. Stop the load, then wait.`;
    const isScaledDown = hpa.status.desiredReplicas === 1 && (await podsOf(look, 'thumbnailer')).length === 1;
    return isScaledDown || 'The pods are idle. The HPA scales down to minReplicas after its stabilization window.';
  }),

  'two-metrics': withHpa(async (hpa, look) => {
    if (hpa.spec.minReplicas !== 2) return `minReplicas is ${hpa.spec.minReplicas}, not 2.`;
    if (targetOf(hpa, 'cpu')?.averageUtilization !== 50) return 'Keep the CPU metric with its target of 50%.';
    const memory = targetOf(hpa, 'memory');
    if (!memory) return 'The HPA has no memory metric.';
    if (memory.averageValue !== '64Mi') return 'The memory target must have the type AverageValue and the value 64Mi.';
    return twoPodsReady(look);
  }),

  'own-hpa': criterion(async (look) => {
    const hpa = await hpaNamed(look, 'gallery');
    must(hpa, 'There is no HPA named gallery yet.');
    const { scaleTargetRef, minReplicas, maxReplicas, behavior } = hpa.spec;
    const { apiVersion, kind, name } = scaleTargetRef;
    same('scaleTargetRef', `${apiVersion} ${kind} ${name}`, 'apps/v1 Deployment gallery');
    same('minReplicas', minReplicas, 2);
    same('maxReplicas', maxReplicas, 5);
    const perContainer = hpa.spec.metrics?.find(({ containerResource }) => containerResource?.name === 'cpu');
    const percent = (targetOf(hpa, 'cpu') ?? perContainer?.containerResource?.target)?.averageUtilization;
    must(percent, 'The HPA has no CPU target of the type Utilization.');
    must(
      percent === 75,
      `${percent}% of the container's request is ${(percent * galleryRequestMillicores) / 100}m, not 30m.`,
    );
    same('The stabilization window for scaling down', behavior?.scaleDown?.stabilizationWindowSeconds, 600);
    const ready = (await podsOf(look, 'gallery')).filter(isReady).length;
    must(ready >= 2, `${ready} of 2 gallery pods are ready. Apply autoscaling-gallery.yaml, and wait for the HPA.`);
  }),
};
