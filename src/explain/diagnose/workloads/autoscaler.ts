// Why a HorizontalPodAutoscaler does not scale its target, is held at its maximum, or scales by the wrong pods.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Deployment, Pod, PodSpec, V2HorizontalPodAutoscaler } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { quantityMilliValue } from '../../../kubernetes/api/quantity.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { type ClusterReader, find, type KubeObject, podsOf } from '../../cluster-reader.ts';
import { closestMatch, code, type Explanation, formatDuration, joinSentences, sentence } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { findSimilarObjects } from '../../similar-objects.ts';
import { conditionField, conditionOf } from '../conditions.ts';
import { type ControllerError, controllerErrorOf, explainError } from '../controller-error.ts';
import { autoscalerCauses, nextSync } from './autoscaler-causes.ts';
import { outdatedPod } from './pod-replacement.ts';

type Autoscaler = V2HorizontalPodAutoscaler;

export interface Autoscaling {
  hpa: Autoscaler;
  /** Undefined if it does not exist, or is a custom resource. */
  target: Deployment | undefined;
  pods: readonly Pod[];
  error: ControllerError | undefined;
}

const scalableKinds = ['Deployment', 'StatefulSet', 'ReplicaSet'];
const missingRequestError = /missing request for (?<resource>\S+)(?:.* of Pod (?<pod>\S+))?/;
const unservedApi = /could not find the requested resource|no custom metrics API/;
const noSamples = /no metrics returned from resource|did not receive metrics for targeted pods/;
const defaultDownscaleWindowSeconds = 300;
/** A new pod has no metrics until it has been scraped, and its CPU usage is ignored at first. */
const firstMetricsMs = 90_000;

const targetKey = ({ metadata: { namespace }, spec }: Autoscaler) => {
  const { kind, name } = spec.scaleTargetRef;
  return { kind, namespace, name };
};

export async function explainAutoscaler(reader: ClusterReader, hpa: Autoscaler): Promise<Explanation> {
  const key = targetKey(hpa);
  const target = scalableKinds.includes(key.kind) ? await find<Deployment>(reader, key) : undefined;
  const pods = target ? await podsOf(reader, target, key.kind) : [];
  const error = await controllerErrorOf(reader, hpa);
  const findings = await causesOf(reader, 'autoscaler', { hpa, target, pods, error });
  if (error) return explainError(error, findings);
  if (!conditionOf(hpa, 'ScalingActive')) {
    return { state: 'waiting', sentence: `It has not evaluated its metrics yet. ${nextSync}` };
  }

  const { spec, status } = hpa;
  const keeps = `It keeps ${key.kind} ${code(key.name)} at ${pluralize(status?.desiredReplicas ?? 0, 'pod')}`;
  const limited = conditionOf(hpa, 'ScalingLimited');
  const bounds =
    limited?.status === 'True'
      ? `, and scaling is limited: ${sentence(limited.message ?? '')}`
      : ` (between ${spec.minReplicas ?? 1} and ${spec.maxReplicas}).`;
  const stabilization = describeStabilization(hpa);
  return {
    state: stabilization ? 'waiting' : 'ok',
    warning: !stabilization && findings.length > 0,
    sentence: joinSentences(keeps + bounds, stabilization),
    findings,
    observations: [
      field(hpa, 'spec.metrics', spec.metrics),
      field(hpa, 'status.currentMetrics', status?.currentMetrics),
    ],
  };
}

/** What a stabilization window holds back, if it does. */
function describeStabilization(hpa: Autoscaler): string | undefined {
  const { minReplicas = 1, maxReplicas, behavior } = hpa.spec;
  const replicas = hpa.status?.desiredReplicas ?? 0;
  const reason = conditionOf(hpa, 'AbleToScale')?.reason;
  const describeWait = (amount: string, direction: string, seconds = defaultDownscaleWindowSeconds) =>
    `Its metrics call for ${amount} pods, but it scales ${direction} only once they have done so for its whole stabilization window, so within ${formatDuration(seconds * 1000)} if the load stays the same.`;
  if (reason === 'ScaleDownStabilized' && replicas > minReplicas) {
    return describeWait('fewer', 'down', behavior?.scaleDown?.stabilizationWindowSeconds);
  }
  if (reason === 'ScaleUpStabilized' && replicas < maxReplicas) {
    return describeWait('more', 'up', behavior?.scaleUp?.stabilizationWindowSeconds ?? 0);
  }
  return undefined;
}

export const unusableTarget: Rule<Autoscaling> = async (reader, { hpa, target, error }) => {
  if (!error) return undefined;
  const object = targetKey(hpa);
  const evidence = [field(hpa, 'spec.scaleTargetRef', hpa.spec.scaleTargetRef)];
  if (error.reason === 'ScalingDisabled' && target) {
    if (target.spec.replicas !== 0) return autoscalerCauses.scaleTargetUsable({ evidence, resolved: true });
    const minReplicas = hpa.spec.minReplicas ?? 1;
    const edit = patchOf(object, { spec: { replicas: minReplicas } });
    return autoscalerCauses.scaleTargetAtZero({ object, evidence, minReplicas, edit });
  }
  if (conditionOf(hpa, 'AbleToScale')?.status !== 'False') return undefined;
  const meant = error.message.includes('no matches for kind') && closestMatch(object.kind, scalableKinds);
  if (meant) return autoscalerCauses.scaleKindMisspelled({ evidence, meant });
  if (!error.message.includes('not found')) return undefined;
  if (target) return autoscalerCauses.scaleTargetUsable({ evidence, resolved: true });
  return autoscalerCauses.scaleTargetMissing({ object, evidence, similar: await findSimilarObjects(reader, object) });
};

export const lacksMetrics: Rule<Autoscaling> = (reader, { pods, error }) => {
  if (!error) return undefined;
  if (unservedApi.test(error.message)) return autoscalerCauses.metricsApiUnserved({});
  const [first] = pods;
  if (!first || !noSamples.test(error.message)) return undefined;
  const evidence = [field(first, 'status.conditions[Ready]', conditionOf(first, 'Ready')?.status)];
  if (!pods.some(isReady)) return autoscalerCauses.scaledPodsUnready({ evidence });
  const readyFor = (pod: Pod) =>
    elapsedSince(Date.parse(conditionOf(pod, 'Ready')?.lastTransitionTime ?? ''), reader.instant);
  const readyMs = Math.max(...pods.filter(isReady).map(readyFor));
  if (!(readyMs < firstMetricsMs)) return undefined;
  return autoscalerCauses.firstMetricsPending({ evidence, readyMs, transient: true });
};

/** A request defaults to the limit. */
function containerWithoutRequest(spec: PodSpec | undefined, resource: string): string | undefined {
  const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...(spec?.containers ?? []), ...sidecars].find(
    ({ resources }) => !(resources?.requests?.[resource] ?? resources?.limits?.[resource]),
  )?.name;
}

export const lacksRequest: Rule<Autoscaling> = async (reader, { hpa, target, pods, error }) => {
  const resource = missingRequestError.exec(error?.message ?? '')?.groups?.resource;
  if (!error || !resource || !target) return undefined;
  const container = containerWithoutRequest(target.spec.template.spec, resource);
  if (container) return autoscalerCauses.scaleTargetLacksRequest({ object: targetKey(hpa), container, resource });

  const pod = pods.find(({ spec }) => containerWithoutRequest(spec, resource));
  const outdated = pod && (await outdatedPod(reader, pod));
  if (pod && !outdated) return undefined;
  if (outdated?.blocker) return { ...outdated, subject: outdated.object };
  return autoscalerCauses.scaleTargetHasRequests({ resource, evidence: [error.observation], resolved: true });
};

export const countsForeignPod: Rule<Autoscaling> = async (reader, { target, pods, error }) => {
  if (!target) return undefined;
  const { selector } = target.spec;
  const foreign = (await reader.list<Pod>('Pod', target.metadata.namespace)).filter(
    (pod) => !pods.includes(pod) && !pod.metadata.deletionTimestamp && matches(selector, pod.metadata.labels),
  );
  const named = missingRequestError.exec(error?.message ?? '')?.groups?.pod;
  const blamed = foreign.find(({ metadata }) => metadata.name === named);
  const pod = blamed ?? foreign[0];
  if (!pod) return undefined;
  return autoscalerCauses.scaleSelectorTooWide({
    ...locatedAt(field(target, 'spec.selector', selector), field(pod, 'metadata.labels', pod.metadata.labels)),
    pod: pod.metadata.name,
    relevance: error && !blamed ? 'incidental' : undefined,
  });
};

/** Each metric's current value against its target. The status lists them in the order of the spec. */
function metricsOf({ spec, status }: Autoscaler) {
  return (spec.metrics ?? []).flatMap(({ resource, containerResource, pods, object, external }, index) => {
    const ofPods = resource ?? containerResource;
    const custom = pods ?? object ?? external;
    const target = (ofPods ?? custom)?.target;
    const read = status?.currentMetrics?.[index];
    const values = (read?.resource ?? read?.containerResource ?? read?.pods ?? read?.object ?? read?.external)?.current;
    const unit = (['averageUtilization', 'averageValue', 'value'] as const).find((each) => target?.[each]);
    const [current, wanted] = unit ? [values?.[unit], target?.[unit]] : [];
    if (!current || !wanted) return [];
    const isPercentage = unit === 'averageUtilization';
    return {
      index,
      metric: ofPods?.name ?? custom?.metric.name ?? '',
      current: isPercentage ? `${current}% of the request` : String(current),
      wanted: isPercentage ? `${wanted}%` : String(wanted),
      ratio: quantityMilliValue(current) / quantityMilliValue(wanted),
    };
  });
}

/** The metric that is furthest above its target decides the number of replicas. */
function limitOf(hpa: Autoscaler): Cause | undefined {
  const { minReplicas = 1, maxReplicas } = hpa.spec;
  const limited = conditionOf(hpa, 'ScalingLimited');
  const isActive = conditionOf(hpa, 'ScalingActive')?.status === 'True';
  if (!isActive || limited?.reason !== 'TooManyReplicas' || minReplicas === maxReplicas) return undefined;
  const [highest] = metricsOf(hpa).sort((a, b) => b.ratio - a.ratio);
  if (!highest || highest.ratio <= 1) return undefined;
  const metric = field(hpa, `spec.metrics[${highest.index}]`, hpa.spec.metrics?.[highest.index]);
  const location = locatedAt(metric, conditionField(hpa, limited));
  return autoscalerCauses.autoscalerAtMaximum({ ...location, ...highest, maxReplicas, relevance: 'decisive' });
}

export const heldAtMaximum: Rule<Autoscaling> = (_, { hpa }) => limitOf(hpa);

export const scaledToMaximum: Rule<KubeObject> = async (reader, { kind, metadata }) => {
  const autoscalers = await reader.list<Autoscaler>('HorizontalPodAutoscaler', metadata.namespace);
  return autoscalers
    .filter(({ spec: { scaleTargetRef } }) => scaleTargetRef.kind === kind && scaleTargetRef.name === metadata.name)
    .map(limitOf);
};
