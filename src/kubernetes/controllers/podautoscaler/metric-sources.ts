// Computes a replica count for each metric of a HorizontalPodAutoscaler (HPA). Upstream: the computeStatusFor functions
// of pkg/controller/podautoscaler/horizontal.go.
// Invariant: an unavailable metric proposes nothing; its MetricError carries the reason for the condition and Event.

import type { TraceContext } from '../../../base/env/trace.ts';
import { messageOf, wrapError } from '../../../base/lib/errors.ts';
import type {
  Pod,
  V2HorizontalPodAutoscaler,
  V2MetricSpec,
  V2MetricStatus,
  V2MetricTarget,
} from '../../api/generated/types.ts';
import { formatQuantity, milliQuantityOf, quantityMilliValue } from '../../api/quantity.ts';
import { printSelector } from '../../api/selection/labels.ts';
import type { MetricsClient } from './metrics-client.ts';
import { byAverage, byUtilization, byValue, byValuePerPod, type Tolerances } from './replica-calculator.ts';

export interface Target {
  hpa: V2HorizontalPodAutoscaler;
  /** Desired and current replicas, from the scale subresource. */
  specReplicas: number;
  statusReplicas: number;
  /** The selector in its text form, and the pods that it selects. */
  selector: string;
  pods: readonly Pod[];
  now: number;
  trace: TraceContext;
}

export interface MetricProposal {
  replicas: number;
  /** The metric's name in conditions and Events. */
  name: string;
  status: V2MetricStatus;
}

export class MetricError extends Error {
  /** "FailedGetResourceMetric" */
  readonly reason: string;
  /** The metric's description in the combined error message. */
  readonly about: string;

  constructor(reason: string, about: string, error: unknown) {
    super(messageOf(error));
    this.reason = reason;
    this.about = about;
  }
}

/** --horizontal-pod-autoscaler-tolerance */
const defaultTolerance = 0.1;

function tolerancesOf({ spec }: V2HorizontalPodAutoscaler): Tolerances {
  const share = (given: string | undefined) =>
    given === undefined ? defaultTolerance : quantityMilliValue(given) / 1000;
  return { up: share(spec.behavior?.scaleUp?.tolerance), down: share(spec.behavior?.scaleDown?.tolerance) };
}

/** Memory is formatted in binary units, as metrics-server does. */
const formatAmount = (milli: number, resource?: string) =>
  formatQuantity(milliQuantityOf(milli, resource === 'memory' ? 'BinarySI' : 'DecimalSI'));

const failed = (reason: string, about: string) => (error: unknown) => {
  throw new MetricError(reason, about, error);
};

/** Rejects with a MetricError. */
export function proposalOf(client: MetricsClient, target: Target, spec: V2MetricSpec): Promise<MetricProposal> {
  switch (spec.type) {
    case 'Resource':
      return ofResource(client, target, spec.resource!.name, spec.resource!.target).catch(
        failed('FailedGetResourceMetric', `${spec.resource!.name} resource metric value`),
      );
    case 'ContainerResource':
      return ofResource(
        client,
        target,
        spec.containerResource!.name,
        spec.containerResource!.target,
        spec.containerResource!.container,
      ).catch(
        failed('FailedGetContainerResourceMetric', `${spec.containerResource!.container} container metric value`),
      );
    case 'Pods':
      return ofPods(client, target, spec.pods!).catch(failed('FailedGetPodsMetric', 'pods metric value'));
    case 'Object':
      return ofObject(client, target, spec.object!).catch(failed('FailedGetObjectMetric', 'object metric value'));
    case 'External':
      return ofExternal(client, target, spec.external!).catch(
        failed(
          'FailedGetExternalMetric',
          `${spec.external!.metric.name} external metric value: failed to get external metric ${spec.external!.metric.name}`,
        ),
      );
    default:
      return Promise.reject(
        new MetricError('InvalidMetricSourceType', spec.type, `unknown metric source type "${spec.type}"`),
      );
  }
}

async function ofResource(
  client: MetricsClient,
  target: Target,
  resource: string,
  wanted: V2MetricTarget,
  container?: string,
): Promise<MetricProposal> {
  const { hpa, specReplicas, selector, pods, now, trace } = target;
  const tolerances = tolerancesOf(hpa);
  const kind = container ? `${resource} container resource` : `${resource} resource`;
  const statusOf = (current: object): V2MetricStatus =>
    container
      ? { type: 'ContainerResource', containerResource: { name: resource, container, current } }
      : { type: 'Resource', resource: { name: resource, current } };
  try {
    const metrics = await client
      .resource(resource, hpa.metadata.namespace!, selector, container, trace)
      .catch(wrapError(`unable to get metrics for resource ${resource}`));
    const measured = { pods, metrics, resource, now };
    if (wanted.averageValue !== undefined) {
      const { replicas, average } = byAverage(
        measured,
        specReplicas,
        quantityMilliValue(wanted.averageValue),
        tolerances,
      );
      return { replicas, name: kind, status: statusOf({ averageValue: formatAmount(average, resource) }) };
    }
    const { replicas, average, utilization } = byUtilization(
      measured,
      container,
      specReplicas,
      wanted.averageUtilization ?? 0,
      tolerances,
    );
    return {
      replicas,
      name: `${kind} utilization (percentage of request)`,
      status: statusOf({ averageUtilization: utilization, averageValue: formatAmount(average, resource) }),
    };
  } catch (error) {
    throw new Error(`failed to get ${resource} utilization: ${messageOf(error)}`);
  }
}

async function ofPods(
  client: MetricsClient,
  { hpa, specReplicas, selector, pods, now, trace }: Target,
  { metric, target }: NonNullable<V2MetricSpec['pods']>,
): Promise<MetricProposal> {
  const metrics = await client
    .pods(metric.name, hpa.metadata.namespace!, selector, metric.selector, trace)
    .catch(wrapError(`unable to get metric ${metric.name}`));
  const wanted = quantityMilliValue(target.averageValue ?? '0');
  const { replicas, average } = byAverage({ pods, metrics, now }, specReplicas, wanted, tolerancesOf(hpa));
  const status: V2MetricStatus = { type: 'Pods', pods: { metric, current: { averageValue: formatAmount(average) } } };
  return { replicas, name: `pods metric ${metric.name}`, status };
}

async function ofObject(
  client: MetricsClient,
  { hpa, specReplicas, statusReplicas, pods, trace }: Target,
  { metric, target, describedObject }: NonNullable<V2MetricSpec['object']>,
): Promise<MetricProposal> {
  const { namespace = '' } = hpa.metadata;
  const value = await client
    .object(metric.name, namespace, describedObject, metric.selector, trace)
    .catch((error: unknown) => {
      const where = `${describedObject.kind} ${namespace}/${describedObject.name}`;
      throw new Error(`unable to get metric ${metric.name}: ${where}/${messageOf(error)}`);
    });
  const name = `${describedObject.kind} metric ${metric.name}`;
  const statusOf = (current: object): V2MetricStatus => ({
    type: 'Object',
    object: { metric, describedObject, current },
  });
  return ofSingleValue(hpa, specReplicas, statusReplicas, pods, value, target, name, statusOf);
}

async function ofExternal(
  client: MetricsClient,
  { hpa, specReplicas, statusReplicas, pods, trace }: Target,
  { metric, target }: NonNullable<V2MetricSpec['external']>,
): Promise<MetricProposal> {
  const { namespace = '' } = hpa.metadata;
  const selector = printSelector(metric.selector);
  const value = await client
    .external(metric.name, namespace, metric.selector, trace)
    .catch(wrapError(`unable to get external metric ${namespace}/${metric.name}/${selector}`));
  const name = `external metric ${metric.name}(${selector})`;
  const statusOf = (current: object): V2MetricStatus => ({ type: 'External', external: { metric, current } });
  return ofSingleValue(hpa, specReplicas, statusReplicas, pods, value, target, name, statusOf);
}

/** Handles a metric with one value for all pods, against a Value or AverageValue target. */
function ofSingleValue(
  hpa: V2HorizontalPodAutoscaler,
  specReplicas: number,
  statusReplicas: number,
  pods: readonly Pod[],
  value: number,
  target: V2MetricTarget,
  name: string,
  statusOf: (current: object) => V2MetricStatus,
): MetricProposal {
  const tolerances = tolerancesOf(hpa);
  if (target.averageValue !== undefined) {
    const wanted = quantityMilliValue(target.averageValue);
    const { replicas, average } = byValuePerPod(statusReplicas, value, wanted, tolerances);
    return { replicas, name, status: statusOf({ averageValue: formatAmount(average) }) };
  }
  const replicas = byValue(pods, specReplicas, value, quantityMilliValue(target.value ?? '0'), tolerances);
  return { replicas, name, status: statusOf({ value: formatAmount(value) }) };
}
