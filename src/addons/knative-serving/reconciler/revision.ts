// Gives each Revision a Deployment and a PodAutoscaler. Only the autoscaler changes the number of replicas.

import { deployments, pods } from '../../../kubernetes/client/index.ts';
import { ownerKey } from '../../shared/run-controllers.ts';
import { conditionOf, isFailed, pending } from '../api/conditions.ts';
import { annotationKeys, deploymentName, labelKeys } from '../api/names.ts';
import { podAutoscalers, revisions } from '../api/resources.ts';
import type { PodAutoscaler, Revision } from '../api/types.ts';
import type { Config } from '../config/config.ts';
import { makeDeployment, progressDeadlineSeconds, revisionChildMetadata } from './deployment.ts';
import { addReconciler, labelKey, type ServingContext } from './reconciler.ts';
import { revisionHealth } from './revision-health.ts';

function reachability(revision: Revision): PodAutoscaler['spec']['reachability'] {
  const state = revision.metadata.labels?.[labelKeys.routingState];
  if (state === 'reserve' || isFailed(revision)) return 'Unreachable';
  return state === 'active' ? 'Reachable' : undefined;
}

const makePodAutoscaler = (revision: Revision, config: Config): PodAutoscaler => ({
  metadata: revisionChildMetadata(revision, {
    [annotationKeys.progressDeadline]: `${progressDeadlineSeconds(revision, config)}s`,
  }),
  spec: {
    containerConcurrency: revision.spec.containerConcurrency || undefined,
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: deploymentName(revision.metadata.name) },
    protocolType: 'http1',
    reachability: reachability(revision),
  },
});

/** The autoscaler reports -1 until it has metrics. */
const known = (scale = -1) => (scale < 0 ? undefined : scale);

export function addRevisionController(serving: ServingContext): void {
  const { informers, config } = serving;
  const selection = { labelSelector: labelKeys.revisionUid };
  const deploymentInformer = informers.of(deployments, selection);
  const autoscalerInformer = informers.of(podAutoscalers);
  const podInformer = informers.of(pods, selection);
  podInformer.addIndex('revision', ({ metadata }) =>
    metadata.deletionTimestamp ? [] : [metadata.labels?.[labelKeys.revisionUid] ?? ''],
  );

  addReconciler(serving, 'revision-controller', revisions, async (revision, { ensure, setStatus }) => {
    const condition = 'ResourcesAvailable';
    const deployment = await ensure(deploymentInformer, makeDeployment(revision, config), {
      condition,
      merge: true,
      preserve: ['replicas'],
    });
    const autoscaler = await ensure(autoscalerInformer, makePodAutoscaler(revision, config), { condition });
    const ownPods = podInformer.lister.byIndex('revision', revision.metadata.uid ?? '');
    await setStatus({
      fields: {
        actualReplicas: known(autoscaler.status?.actualScale),
        desiredReplicas: known(autoscaler.status?.desiredScale),
        containerStatuses: revision.spec.containers.map(({ name }) => ({ name })),
      },
      dependents: revisionHealth(revision, deployment, ownPods, autoscaler),
      informational: { Active: conditionOf(autoscaler) ?? pending('Deploying') },
    });
  })
    .watch(deploymentInformer, ownerKey(revisions))
    .watch(autoscalerInformer)
    .watch(podInformer, labelKey(labelKeys.revision));
}
