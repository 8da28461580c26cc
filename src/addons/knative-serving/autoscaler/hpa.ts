// Reconciles PodAutoscalers of the HPA class by delegating to a HorizontalPodAutoscaler, which never scales to zero.
// Upstream: pkg/reconciler/autoscaling/hpa.

import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import type { V2HorizontalPodAutoscalerSpec, V2MetricSpec } from '../../../kubernetes/api/generated/types.ts';
import { horizontalPodAutoscalers, referenceTo } from '../../../kubernetes/client/index.ts';
import { ensureOwned } from '../../shared/owned.ts';
import { type AddonContext, ownerKey } from '../../shared/run-controllers.ts';
import { satisfied } from '../api/conditions.ts';
import { labelKeys } from '../api/names.ts';
import { podAutoscalers } from '../api/resources.ts';
import { type BaseReconciler, childMetadata } from './base-reconciler.ts';
import { hpaClass } from './config.ts';
import { isInitialized, isReachable, type ScaleTarget } from './scale-plan.ts';

/** The target is a percentage of the request for CPU, MiB for memory, and a value per pod for any other metric. */
function metricSpec(name: string, target: number): V2MetricSpec {
  if (name === 'cpu')
    return { type: 'Resource', resource: { name, target: { type: 'Utilization', averageUtilization: target } } };
  // The API server stores quantities in canonical form, and any other form would look like a change.
  const average = (base: number, suffixes: string[]) => {
    const power = suffixes.findLastIndex((_, exponent) => target % base ** exponent === 0);
    return { type: 'AverageValue', averageValue: `${target / base ** power}${suffixes[power]}` };
  };
  return name === 'memory'
    ? { type: 'Resource', resource: { name, target: average(1024, ['Mi', 'Gi', 'Ti']) } }
    : { type: 'Pods', pods: { metric: { name }, target: average(1000, ['', 'k', 'M', 'G']) } };
}

function hpaSpec({ pa, settings }: ScaleTarget) {
  const { explicitTarget, explicitWindowMs } = settings;
  const rules = explicitWindowMs && { stabilizationWindowSeconds: explicitWindowMs / 1000 };
  const minScale = isReachable(pa) ? settings.minScale : 0;
  return {
    scaleTargetRef: pa.spec.scaleTargetRef,
    minReplicas: minScale || 1,
    maxReplicas: settings.maxScale || maxInt32,
    ...(explicitTarget && { metrics: [metricSpec(settings.metric, Math.ceil(explicitTarget))] }),
    ...(rules && { behavior: { scaleUp: rules, scaleDown: rules } }),
  } satisfies V2HorizontalPodAutoscalerSpec;
}

export function addHpaController({ client, informers }: AddonContext, base: BaseReconciler): void {
  const informer = informers.of(horizontalPodAutoscalers, { labelSelector: labelKeys.revision });
  const owners = ownerKey(podAutoscalers);
  base
    .controller('hpa-autoscaler-controller', hpaClass, async (key, target, context) => {
      if (!target) {
        // After a change of class, a leftover HorizontalPodAutoscaler would compete with the KPA.
        const hpa = informer.lister.getByKey(key);
        if (!hpa || !owners(hpa).includes(key)) return;
        await context.plan({
          subject: referenceTo(hpa),
          intent: { type: 'delete', kind: 'HorizontalPodAutoscaler', name: hpa.metadata.name },
        });
        await client.delete(horizontalPodAutoscalers, hpa.metadata, {}, { trace: context.trace });
        return;
      }
      const { pa, sks, settings, readyPods, replicas } = target;
      const spec = hpaSpec(target);
      if (replicas === 0) await base.scale(context, target, spec.minReplicas, 'an HPA does not scale from zero');
      await ensureOwned(client, context, pa, informer, { metadata: childMetadata(pa), spec });
      await base.ensureServerlessService(context, target, { mode: 'Serve' });
      const minReady = Math.max(spec.minReplicas, Math.min(settings.initialScale, replicas));
      const initialized = isInitialized(pa) || (readyPods.length >= minReady && !!sks?.status?.serviceName);
      await base.updateStatus(context, target, { desired: replicas, active: satisfied, initialized });
    })
    .watch(informer, owners);
}
