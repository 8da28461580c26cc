// Conversions for built-in kinds with several versions: HorizontalPodAutoscaler (autoscaling/v1, stored as v2) and
// Event (events.k8s.io/v1, stored as core v1). The storage version is the lossless one.

import { decodeTyped } from '../../api/serializer/decode.ts';
import type { KubeObject } from '../object.ts';

/** Conversions between API versions, by "plural.group/version". */
export type Conversions = Record<
  string,
  { fromStorage: (object: KubeObject) => KubeObject; toStorage: (object: KubeObject) => KubeObject }
>;

type Fields = Record<string, unknown>;

interface CpuMetric {
  type: string;
  resource?: { name: string; target?: { averageUtilization?: number }; current?: { averageUtilization?: number } };
}

const isCpu = (metric: CpuMetric) => metric.type === 'Resource' && metric.resource?.name === 'cpu';
const metricsAnnotation = 'autoscaling.alpha.kubernetes.io/metrics';
const conditionsAnnotation = 'autoscaling.alpha.kubernetes.io/conditions';
const behaviorAnnotation = 'autoscaling.alpha.kubernetes.io/behavior';

function autoscalerToV1(object: KubeObject): KubeObject {
  const { metrics, behavior, ...spec } = (object['spec'] ?? {}) as Fields & {
    metrics?: CpuMetric[];
    behavior?: unknown;
  };
  const { currentMetrics, conditions, ...status } = (object['status'] ?? {}) as Fields & {
    currentMetrics?: CpuMetric[];
    conditions?: unknown[];
  };
  const cpu = metrics?.find((metric) => isCpu(metric) && metric.resource?.target?.averageUtilization !== undefined);
  const others = metrics?.filter((metric) => metric !== cpu) ?? [];
  const current = currentMetrics?.find(isCpu)?.resource?.current?.averageUtilization;
  const annotations = {
    ...object.metadata.annotations,
    ...(others.length > 0 && { [metricsAnnotation]: JSON.stringify(others) }),
    ...(behavior !== undefined && { [behaviorAnnotation]: JSON.stringify(behavior) }),
    ...(conditions && conditions.length > 0 && { [conditionsAnnotation]: JSON.stringify(conditions) }),
  };
  return {
    ...object,
    apiVersion: 'autoscaling/v1',
    metadata: Object.keys(annotations).length > 0 ? { ...object.metadata, annotations } : object.metadata,
    spec: { ...spec, ...(cpu && { targetCPUUtilizationPercentage: cpu.resource?.target?.averageUtilization }) },
    status: {
      currentReplicas: 0,
      desiredReplicas: 0,
      ...status,
      ...(current !== undefined && { currentCPUUtilizationPercentage: current }),
    },
  };
}

/** Converts a resource metric from the autoscaling/v1 annotation format to v2. */
function metricOfV2(metric: Fields): Fields {
  const field = metric['resource'] ? 'resource' : 'containerResource';
  const { targetAverageUtilization, targetAverageValue, ...source } = (metric[field] ?? {}) as Fields;
  if (!metric[field] || 'target' in source) return metric;
  const type = targetAverageUtilization === undefined ? 'AverageValue' : 'Utilization';
  const target = { type, averageUtilization: targetAverageUtilization, averageValue: targetAverageValue };
  return { ...metric, [field]: { ...source, target } };
}

/** Decodes a v2 field from a v1 round-trip annotation. A malformed annotation is ignored. */
function parsePreserved(part: 'spec' | 'status', field: string, text: string | undefined): unknown {
  if (!text) return undefined;
  try {
    const value = JSON.parse(text);
    const isMetricList = field === 'metrics' && Array.isArray(value);
    const object = { [part]: { [field]: isMetricList ? value.map(metricOfV2) : value } };
    const decoded = decodeTyped<Record<typeof part, Fields | undefined>>('V2HorizontalPodAutoscaler', object).object;
    return decoded[part]?.[field];
  } catch {
    return undefined;
  }
}

function autoscalerFromV1(object: KubeObject): KubeObject {
  const { targetCPUUtilizationPercentage: target, ...spec } = (object['spec'] ?? {}) as Fields;
  const { currentCPUUtilizationPercentage: current, ...status } = (object['status'] ?? {}) as Fields;
  const {
    [metricsAnnotation]: metrics,
    [behaviorAnnotation]: behavior,
    [conditionsAnnotation]: conditions,
    ...annotations
  } = object.metadata.annotations ?? {};
  const list = [...((parsePreserved('spec', 'metrics', metrics) as unknown[] | undefined) ?? [])];
  const restored = {
    behavior: parsePreserved('spec', 'behavior', behavior),
    conditions: parsePreserved('status', 'conditions', conditions),
  };
  if (target !== undefined)
    list.unshift({
      type: 'Resource',
      resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: target } },
    });
  const { annotations: _, ...metadata } = object.metadata;
  return {
    ...object,
    apiVersion: 'autoscaling/v2',
    metadata: Object.keys(annotations).length > 0 ? { ...metadata, annotations } : metadata,
    spec: {
      ...spec,
      ...(list.length > 0 && { metrics: list }),
      ...(restored.behavior !== undefined && { behavior: restored.behavior }),
    },
    status: {
      ...status,
      ...(restored.conditions !== undefined && { conditions: restored.conditions }),
      ...(current !== undefined && {
        currentMetrics: [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: current } } }],
      }),
    },
  };
}

// Field names of events.k8s.io/v1 and of v1.
const eventNames = [
  ['note', 'message'],
  ['regarding', 'involvedObject'],
  ['reportingController', 'reportingComponent'],
  ['deprecatedSource', 'source'],
  ['deprecatedFirstTimestamp', 'firstTimestamp'],
  ['deprecatedLastTimestamp', 'lastTimestamp'],
  ['deprecatedCount', 'count'],
] as const;

const coreFieldNames = new Map<string, string>(eventNames);
const eventsFieldNames = new Map<string, string>(eventNames.map(([inEvents, inCore]) => [inCore, inEvents]));

function renamed(object: KubeObject, apiVersion: string, names: ReadonlyMap<string, string>): KubeObject {
  const out: KubeObject = { apiVersion, kind: object.kind, metadata: object.metadata };
  for (const [field, value] of Object.entries(object))
    if (field !== 'apiVersion') out[names.get(field) ?? field] = value;
  return out;
}

export const conversions: Conversions = {
  'horizontalpodautoscalers.autoscaling/v1': { fromStorage: autoscalerToV1, toStorage: autoscalerFromV1 },
  'events.events.k8s.io/v1': {
    fromStorage: (object) => renamed(object, 'events.k8s.io/v1', eventsFieldNames),
    toStorage: (object) => renamed(object, 'v1', coreFieldNames),
  },
};
