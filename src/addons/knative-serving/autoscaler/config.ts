// Parses and validates the config-autoscaler ConfigMap. Upstream: pkg/autoscaler/config.

import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';

export const kpaClass = 'kpa.autoscaling.knative.dev';
export const hpaClass = 'hpa.autoscaling.knative.dev';
export const minTarget = 0.01;
export const minWindowMs = 6000;
export const maxWindowMs = 3_600_000;

export const autoscalerDefaults = {
  'pod-autoscaler-class': kpaClass,
  'container-concurrency-target-default': '100',
  'container-concurrency-target-percentage': '70',
  'requests-per-second-target-default': '200',
  'target-burst-capacity': '211',
  'activator-capacity': '100',
  'stable-window': '60s',
  'panic-window-percentage': '10',
  'panic-threshold-percentage': '200',
  'max-scale-up-rate': '1000',
  'max-scale-down-rate': '2',
  'scale-down-delay': '0s',
  'enable-scale-to-zero': 'true',
  'scale-to-zero-grace-period': '30s',
  'scale-to-zero-pod-retention-period': '0s',
  'initial-scale': '1',
  'allow-zero-initial-scale': 'false',
  'min-scale': '0',
  'max-scale': '0',
  'max-scale-limit': '0',
};

type Data = Readonly<Record<string, string>>;
export type AutoscalerConfig = ReturnType<typeof read>;

const decimalPattern = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

export function parseDecimal(text: string): number | undefined {
  if (!decimalPattern.test(text)) return undefined;
  const value = Number(text);
  return Number.isFinite(value) ? value : undefined;
}

export const parseInteger = (text: string): number | undefined => (/^[+-]?\d+$/.test(text) ? Number(text) : undefined);

function parseBoolean(text: string): boolean | undefined {
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true;
  return /^(0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;
}

function read(data: Data) {
  const reader =
    <T>(parse: (text: string) => T | undefined, problem: (quoted: string) => string) =>
    (key: keyof typeof autoscalerDefaults): T => {
      const text = data[key] ?? autoscalerDefaults[key];
      const value = parse(text);
      if (value !== undefined) return value;
      throw new Error(`failed to parse data: failed to parse "${key}": ${problem(JSON.stringify(text))}`);
    };
  const syntax = (type: string) => (quoted: string) => `strconv.Parse${type}: parsing ${quoted}: invalid syntax`;
  const decimal = reader(parseDecimal, syntax('Float'));
  const integer = reader(parseInteger, syntax('Int'));
  const boolean = reader(parseBoolean, syntax('Bool'));
  const duration = reader(parseDuration, (quoted) => {
    const isBareNumber = /^"\d+"$/.test(quoted);
    return isBareNumber ? `time: missing unit in duration ${quoted}` : `time: invalid duration ${quoted}`;
  });
  const percentage = decimal('container-concurrency-target-percentage');
  return {
    class: data['pod-autoscaler-class'] ?? kpaClass,
    concurrencyTarget: decimal('container-concurrency-target-default'),
    // Upstream reads values up to 1 as fractions.
    concurrencyTargetPercentage: percentage > 1 ? percentage : percentage * 100,
    rpsTarget: decimal('requests-per-second-target-default'),
    targetBurstCapacity: decimal('target-burst-capacity'),
    activatorCapacity: decimal('activator-capacity'),
    stableWindowMs: duration('stable-window'),
    panicWindowPercentage: decimal('panic-window-percentage'),
    panicThresholdPercentage: decimal('panic-threshold-percentage'),
    maxScaleUpRate: decimal('max-scale-up-rate'),
    maxScaleDownRate: decimal('max-scale-down-rate'),
    scaleDownDelayMs: duration('scale-down-delay'),
    enableScaleToZero: boolean('enable-scale-to-zero'),
    gracePeriodMs: duration('scale-to-zero-grace-period'),
    retentionPeriodMs: duration('scale-to-zero-pod-retention-period'),
    initialScale: integer('initial-scale'),
    allowZeroInitialScale: boolean('allow-zero-initial-scale'),
    minScale: integer('min-scale'),
    maxScale: integer('max-scale'),
    maxScaleLimit: integer('max-scale-limit'),
  };
}

function firstProblem(config: AutoscalerConfig): string | undefined {
  const { minScale, maxScale, maxScaleLimit, initialScale, targetBurstCapacity, stableWindowMs } = config;
  const window = formatDuration(stableWindowMs);
  const delay = formatDuration(config.scaleDownDelayMs);
  const fraction = config.concurrencyTargetPercentage / 100;
  const wholeSeconds = 'must be specified with at most second precision';
  if (config.gracePeriodMs <= 0) {
    return `scale-to-zero-grace-period must be positive, was: ${formatDuration(config.gracePeriodMs)}`;
  }
  if (config.scaleDownDelayMs < 0) return `scale-down-delay cannot be negative, was: ${delay}`;
  if (config.scaleDownDelayMs % 1000) return `scale-down-delay = ${delay}, ${wholeSeconds}`;
  if (config.retentionPeriodMs < 0) {
    return `scale-to-zero-pod-retention-period cannot be negative, was: ${formatDuration(config.retentionPeriodMs)}`;
  }
  if (targetBurstCapacity < 0 && targetBurstCapacity !== -1) {
    return `target-burst-capacity must be either non-negative or -1 (for unlimited), was: ${targetBurstCapacity.toFixed(6)}`;
  }
  if (fraction <= 0 || fraction > 1) {
    return `container-concurrency-target-percentage = ${fraction.toFixed(6)} is outside of valid range of (0, 100]`;
  }
  if (fraction * config.concurrencyTarget < minTarget) {
    return `container-concurrency-target-percentage and container-concurrency-target-default yield target concurrency of ${fraction * config.concurrencyTarget}, can't be less than ${minTarget}`;
  }
  if (config.rpsTarget < minTarget) {
    return `requests-per-second-target-default must be at least ${minTarget}, was: ${config.rpsTarget}`;
  }
  if (config.activatorCapacity < 1) return `activator-capacity = ${config.activatorCapacity}, must be at least 1`;
  if (config.maxScaleUpRate <= 1) return `max-scale-up-rate = ${config.maxScaleUpRate}, must be greater than 1.0`;
  if (config.maxScaleDownRate <= 1) return `max-scale-down-rate = ${config.maxScaleDownRate}, must be greater than 1.0`;
  if (stableWindowMs < minWindowMs || stableWindowMs > maxWindowMs) {
    return `stable-window = ${window}, must be in [6s; 1h0m0s] range`;
  }
  if (stableWindowMs % 1000) return `stable-window = ${window}, ${wholeSeconds}`;
  if (config.panicWindowPercentage < 1 || config.panicWindowPercentage > 100) {
    return `panic-window-percentage = ${config.panicWindowPercentage}, must be in [1, 100] interval`;
  }
  if (initialScale < (config.allowZeroInitialScale ? 0 : 1)) {
    return `initial-scale = ${initialScale}, must be at least 0 (or at least 1 when allow-zero-initial-scale is false)`;
  }
  if (minScale < 0) return `min-scale = ${minScale}, must be at least 0`;
  const lowest = maxScaleLimit > 0 ? 1 : 0;
  if (maxScale < lowest || (maxScaleLimit > 0 && maxScale > maxScaleLimit)) {
    return `max-scale = ${maxScale}, must be in [${lowest}, max-scale-limit(${maxScaleLimit})] range`;
  }
  if (maxScaleLimit < 0) return `max-scale-limit = ${maxScaleLimit}, must be at least 0`;
  if (maxScale > 0 && minScale > maxScale) return `min-scale (${minScale}) must be less than max-scale (${maxScale})`;
  return undefined;
}

/** Throws an Error with upstream's message for the first invalid value. */
export function parseAutoscalerConfig(data: Data = {}): AutoscalerConfig {
  const config = read(data);
  const problem = firstProblem(config);
  if (problem) throw new Error(problem);
  return config;
}
