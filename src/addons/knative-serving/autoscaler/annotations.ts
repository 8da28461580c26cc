// Validates the autoscaling.knative.dev annotations and merges them with config-autoscaler.
// Upstream: pkg/apis/autoscaling and pkg/reconciler/autoscaling/resources.

import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import {
  type AutoscalerConfig,
  hpaClass,
  kpaClass,
  maxWindowMs,
  minTarget,
  minWindowMs,
  parseDecimal,
  parseInteger,
} from './config.ts';

type Annotations = Readonly<Record<string, string>> | undefined;

interface AnnotationError {
  message: string;
  /** Annotation keys. */
  paths: string[];
}

const prefix = 'autoscaling.knative.dev/';
const minPanicThresholdPercentage = 110;
const maxPanicThresholdPercentage = 1000;
const defaultRpsUtilizationPercentage = 70;
const unlimitedBurstCapacity = -1;
const exponentialAlgorithms = ['weighted-exponential', 'weightedExponential'];

/** Finds an annotation by its name ("min-scale") or its older camel-case name ("minScale"). */
function find(annotations: Annotations, name: string): { key: string; text: string | undefined } {
  const legacy = prefix + name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const key = [prefix + name, legacy].find((key) => annotations?.[key] !== undefined) ?? prefix + name;
  return { key, text: annotations?.[key] };
}

export function validateAutoscalingAnnotations(annotations: Annotations, config: AutoscalerConfig): AnnotationError[] {
  const errors: AnnotationError[] = [];
  const text = (name: string) => find(annotations, name).text;
  const fail = (message: string, ...names: string[]) => {
    errors.push({ message, paths: names.map((name) => find(annotations, name).key) });
    return undefined;
  };
  const invalid = (name: string) => fail(`invalid value: ${text(name)}`, name);
  /** Records an error unless the annotation is absent or in range. Returns its value only if it is valid. */
  const checkNumber = (name: string, parse: typeof parseDecimal, min = -Infinity, max = Infinity) => {
    const given = text(name);
    if (given === undefined) return undefined;
    const value = parse(given);
    if (value === undefined) return invalid(name);
    const format = parse === parseDuration ? formatDuration : String;
    return value < min || value > max ? fail(`expected ${format(min)} <= ${given} <= ${format(max)}`, name) : value;
  };

  const scaler = text('class') ?? config.class;
  if (text('class')?.endsWith('.knative.dev') && scaler !== kpaClass && scaler !== hpaClass) invalid('class');

  const min = checkNumber('min-scale', parseInteger, 0, maxInt32) ?? 0;
  const max = checkNumber('max-scale', parseInteger, 0, maxInt32);
  if (max && max < min) fail(`max-scale=${max} is less than min-scale=${min}`, 'max-scale', 'min-scale');
  const limit = config.maxScaleLimit;
  if (limit && max === 0) fail(`max-scale=0 (unlimited), must be less than ${limit}`, 'max-scale');
  if (limit && max && max > limit) fail(`expected 1 <= ${max} <= ${limit}`, 'max-scale');
  const activation = checkNumber('activation-scale', parseInteger);
  if (activation !== undefined) {
    const setting = `activation-scale=${activation}`;
    if (min > activation) fail(`min-scale=${min} is greater than ${setting}`, 'activation-scale');
    else if (max && max < activation) fail(`max-scale=${max} is less than ${setting}`, 'activation-scale');
    else if (activation < 2) fail(`${setting} must be greater than 1`, 'activation-scale');
  }
  const initial = checkNumber('initial-scale', parseInteger) ?? 1;
  if (initial < (config.allowZeroInitialScale ? 0 : 1)) {
    const suffix = initial < 0 ? ' must be greater than 0' : '=0 not allowed by cluster';
    errors.push({ message: `invalid value: ${initial}`, paths: [find(annotations, 'initial-scale').key + suffix] });
  }

  checkNumber('panic-window-percentage', parseDecimal, 1, 100);
  checkNumber('panic-threshold-percentage', parseDecimal, minPanicThresholdPercentage, maxPanicThresholdPercentage);
  checkNumber('target-utilization-percentage', parseDecimal, 1, 100);
  const target = checkNumber('target', parseDecimal);
  if (target !== undefined && target < minTarget) {
    fail(`target ${text('target')} should be at least ${minTarget}`, 'target');
  }
  const burst = checkNumber('target-burst-capacity', parseDecimal) ?? 0;
  if (burst < 0 && burst !== unlimitedBurstCapacity) invalid('target-burst-capacity');

  checkNumber('scale-to-zero-pod-retention-period', parseDuration, 0, maxWindowMs);
  for (const [name, shortest] of Object.entries({ window: minWindowMs, 'scale-down-delay': 0 })) {
    const durationMs = checkNumber(name, parseDuration, shortest, maxWindowMs) ?? 0;
    if (durationMs % 1000 !== 0) fail('must be specified with at most second precision', name);
  }

  if (scaler === hpaClass && text('metric') === '') invalid('metric');
  if (scaler === kpaClass) {
    if (![undefined, 'concurrency', 'rps'].includes(text('metric'))) invalid('metric');
    if (![undefined, '', 'linear', ...exponentialAlgorithms].includes(text('metric-aggregation-algorithm'))) {
      invalid('metric-aggregation-algorithm');
    }
  }
  return errors;
}

export type AutoscalingSettings = ReturnType<typeof autoscalingSettings>;

/** The settings in effect for a Revision. Invalid annotations, which can bypass the webhook, are ignored. */
export function autoscalingSettings(annotations: Annotations, config: AutoscalerConfig, containerConcurrency = 0) {
  const text = (name: string) => find(annotations, name).text;
  const number = (name: string, parse: typeof parseDecimal, min = 0) => {
    const value = parse(text(name) ?? '');
    return value !== undefined && value >= min ? value : undefined;
  };
  const scaler = text('class') ?? config.class;
  const metric = text('metric') ?? (scaler === hpaClass ? 'cpu' : 'concurrency');
  const explicitTarget = number('target', parseDecimal, minTarget);
  const explicitWindowMs = number('window', parseDuration, minWindowMs);
  let capacity = explicitTarget ?? config.concurrencyTarget;
  if (metric === 'rps') capacity = explicitTarget ?? config.rpsTarget;
  else if (containerConcurrency > 0) capacity = Math.min(containerConcurrency, explicitTarget ?? Infinity);
  const defaultUtilization = metric === 'rps' ? defaultRpsUtilizationPercentage : config.concurrencyTargetPercentage;
  const utilization = number('target-utilization-percentage', parseDecimal, 1) ?? defaultUtilization;
  const stableWindowMs = Math.min(maxWindowMs, explicitWindowMs ?? config.stableWindowMs);
  const panicPercentage = number('panic-window-percentage', parseDecimal, 1) ?? config.panicWindowPercentage;
  const panicWindowSeconds = Math.round((stableWindowMs * panicPercentage) / (100 * 1000));
  const panicThresholdPercentage =
    number('panic-threshold-percentage', parseDecimal, minPanicThresholdPercentage) ?? config.panicThresholdPercentage;
  return {
    class: scaler,
    metric,
    explicitTarget,
    explicitWindowMs,
    /** The load that one pod can take. */
    capacity,
    /** The load per pod that the autoscaler aims for. */
    target: Math.max(minTarget, (capacity * utilization) / 100),
    exponential: exponentialAlgorithms.includes(text('metric-aggregation-algorithm') ?? ''),
    stableWindowMs,
    panicWindowMs: Math.max(1, panicWindowSeconds) * 1000,
    panicThreshold: panicThresholdPercentage / 100,
    targetBurstCapacity:
      number('target-burst-capacity', parseDecimal, unlimitedBurstCapacity) ?? config.targetBurstCapacity,
    minScale: number('min-scale', parseInteger) ?? config.minScale,
    /** 0 is unlimited. */
    maxScale: number('max-scale', parseInteger) ?? config.maxScale,
    initialScale: number('initial-scale', parseInteger, config.allowZeroInitialScale ? 0 : 1) ?? config.initialScale,
    activationScale: number('activation-scale', parseInteger, 1) ?? 1,
    scaleDownDelayMs: number('scale-down-delay', parseDuration) ?? config.scaleDownDelayMs,
    retentionPeriodMs: number('scale-to-zero-pod-retention-period', parseDuration) ?? config.retentionPeriodMs,
    gracePeriodMs: config.gracePeriodMs,
    enableScaleToZero: config.enableScaleToZero,
    maxScaleUpRate: config.maxScaleUpRate,
    maxScaleDownRate: config.maxScaleDownRate,
    activatorCapacity: config.activatorCapacity,
  };
}
