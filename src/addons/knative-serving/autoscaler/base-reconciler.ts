// What the reconcilers of the KPA and HPA classes share. Upstream: pkg/reconciler/autoscaling/reconciler.go.

import { messageOf } from '../../../base/lib/errors.ts';
import {
  configMaps,
  deployments,
  keyOf,
  pods,
  type ReconcileContext,
  referenceTo,
} from '../../../kubernetes/client/index.ts';
import { ensureOwned, ensureStatus } from '../../shared/owned.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { conditionOf, nextConditions, pending, satisfied } from '../api/conditions.ts';
import { labelKeys, systemNamespace } from '../api/names.ts';
import { podAutoscalers, serverlessServices } from '../api/resources.ts';
import type { PodAutoscaler, ServerlessService } from '../api/types.ts';
import { ipsOf, privateServiceName, revisionEndpoints, revisionKeys } from '../serverlessservice/endpoints.ts';
import { autoscalingSettings } from './annotations.ts';
import { parseAutoscalerConfig } from './config.ts';
import type { ScalePlan, ScaleTarget } from './scale-plan.ts';

export type BaseReconciler = ReturnType<typeof baseReconciler>;

export const childMetadata = ({ metadata: { namespace, name, labels } }: PodAutoscaler) => ({
  namespace,
  name,
  labels,
});

export function baseReconciler({ env, client, informers, controller, log }: AddonContext) {
  const paInformer = informers.of(podAutoscalers);
  const sksInformer = informers.of(serverlessServices);
  const deploymentInformer = informers.of(deployments, { labelSelector: labelKeys.revision });
  const podInformer = informers.of(pods, { labelSelector: labelKeys.revision });
  const endpointsInformer = revisionEndpoints(informers);
  const configInformer = informers.of(configMaps, {
    namespace: systemNamespace,
    fieldSelector: 'metadata.name=config-autoscaler',
  });

  let config = parseAutoscalerConfig();
  const loadConfig = () => {
    try {
      config = parseAutoscalerConfig(configInformer.lister.list()[0]?.data);
    } catch (error) {
      log('error', `Ignoring invalid config-autoscaler: ${messageOf(error)}`);
    }
  };
  configInformer.addHandler({ onAdd: loadConfig, onUpdate: loadConfig, onDelete: loadConfig });
  const settingsOf = (pa: PodAutoscaler) =>
    autoscalingSettings(pa.metadata.annotations, config, pa.spec.containerConcurrency);

  function targetOf(key: string): ScaleTarget | undefined {
    const pa = paInformer.lister.getByKey(key);
    if (!pa || pa.metadata.deletionTimestamp) return undefined;
    const { namespace, name } = pa.metadata;
    const deployment = deploymentInformer.lister.get(namespace, pa.spec.scaleTargetRef.name);
    return (
      deployment && {
        pa,
        sks: sksInformer.lister.getByKey(key),
        settings: settingsOf(pa),
        replicas: deployment.spec?.replicas ?? 1,
        readyPods: ipsOf(endpointsInformer.lister.get(namespace, privateServiceName(name))),
        pods: () =>
          podInformer.lister.list(namespace).filter(({ metadata }) => metadata.labels?.[labelKeys.revision] === name),
      }
    );
  }

  return {
    /** Registers a controller for one class. The target is undefined once it is deleted or has another class. */
    controller(
      name: string,
      scalerClass: string,
      reconcile: (key: string, target: ScaleTarget | undefined, context: ReconcileContext) => Promise<void>,
    ) {
      const hasClass = (pa: PodAutoscaler | undefined) => pa && settingsOf(pa).class === scalerClass;
      const ownKeys: typeof revisionKeys = (object) =>
        revisionKeys(object).filter((key) => hasClass(paInformer.lister.getByKey(key)));
      return controller(
        name,
        (key, context) => {
          const target = targetOf(key);
          return reconcile(key, hasClass(target?.pa) ? target : undefined, context);
        },
        { workers: 2 },
      )
        .watch(paInformer, (pa) => (hasClass(pa) ? [keyOf(pa)] : []))
        .watch(sksInformer, ownKeys)
        .watch(deploymentInformer, ownKeys)
        .watch(endpointsInformer, ownKeys)
        .watch(configInformer, () => paInformer.lister.list().map(keyOf));
    },

    async scale(
      context: ReconcileContext,
      { pa }: ScaleTarget,
      replicas: number,
      why: string,
      saw?: Record<string, number | boolean>,
    ) {
      const deployment = { namespace: pa.metadata.namespace, name: pa.spec.scaleTargetRef.name };
      await context.plan({
        subject: referenceTo(pa),
        saw,
        intent: { type: 'scale', kind: 'Deployment', name: deployment.name, replicas, message: why },
      });
      await client.patch(
        deployments,
        deployment,
        'application/merge-patch+json',
        { spec: { replicas } },
        { trace: context.trace },
      );
    },

    ensureServerlessService: (
      context: ReconcileContext,
      { pa }: ScaleTarget,
      spec: Pick<ServerlessService['spec'], 'mode' | 'numActivators'>,
    ) =>
      ensureOwned(client, context, pa, sksInformer, {
        metadata: childMetadata(pa),
        spec: { ...spec, objectRef: pa.spec.scaleTargetRef, protocolType: pa.spec.protocolType },
      }),

    updateStatus(
      context: ReconcileContext,
      { pa, sks, readyPods }: ScaleTarget,
      plan: Pick<ScalePlan, 'desired' | 'active' | 'initialized'>,
    ) {
      const sksReady = conditionOf(sks);
      return ensureStatus(client, context, podAutoscalers, pa, {
        observedGeneration: pa.metadata.generation,
        serviceName: sks?.status?.serviceName ?? '',
        metricsServiceName: sks?.status?.privateServiceName ?? '',
        desiredScale: plan.desired,
        actualScale: readyPods.length,
        conditions: nextConditions(pa, env.clock.now(), {
          Active: plan.active,
          ScaleTargetInitialized: plan.initialized ? satisfied : pending(),
          SKSReady:
            sksReady?.status === 'True'
              ? satisfied
              : pending('NotReady', sksReady?.message ?? 'No Private Service Name'),
        }),
      });
    },
  };
}
