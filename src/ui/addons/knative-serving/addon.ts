// Knative Serving in the page.

import type { KnativeService } from '../../../addons/knative-serving/api/types.ts';
import type { KubeObject } from '../../state/kube.ts';
import type { UiAddon } from '../registry.ts';

/** The Revision that the chart shows for an object, as "namespace/name". */
function detailOf(kind: string, object: KubeObject): string | undefined {
  const { metadata, status } = object as KnativeService;
  if (kind === 'Revision.serving.knative.dev') return `${metadata.namespace}/${metadata.name}`;
  const latest = kind === 'Service.serving.knative.dev' ? status?.latestReadyRevisionName : undefined;
  return latest && `${metadata.namespace}/${latest}`;
}

export const knativeServing: UiAddon<'autoscaling'> = {
  title: 'Knative',
  view: {
    id: 'autoscaling',
    title: 'Autoscaling',
    description: 'The requests and pods of Knative Services over time',
    needs: { addon: 'Knative Serving', list: 'namespaces', key: 'knative-serving' },
    followsClock: true,
    button: { label: 'Autoscaling chart', detailOf },
    load: () => import('./AutoscalingChart.svelte'),
  },
  chips: () => import('./chips.ts'),
  idleReason: 'NoTraffic',
  linkSteps: {
    apiVersion: 'serving.knative.dev/v1',
    transientPodLabel: 'serving.knative.dev/revision',
    load: () => import('./link-steps.ts'),
  },
  terms: {
    activator: "Knative's shared proxy, which holds requests until a pod has capacity for them.",
    'Knative Service': 'Runs an HTTP application that scales with its requests, down to zero pods. Abbreviated ksvc.',
    'panic mode':
      "The response of Knative's autoscaler to a burst: it follows a short average and does not scale down.",
    'queue-proxy': "Knative's sidecar, which measures the requests to a pod and limits their concurrency.",
  },
};
