import { expect, test } from 'vitest';
import { autoscalingSettings, validateAutoscalingAnnotations } from './annotations.ts';
import { hpaClass, parseAutoscalerConfig } from './config.ts';

type Values = Record<string, string>;
const defaults = parseAutoscalerConfig();
const annotate = (values: Values) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`autoscaling.knative.dev/${name}`, value]));

test.each<[Values, number, object]>([
  [{}, 0, { target: 70, stableWindowMs: 60_000, panicWindowMs: 6000, initialScale: 1 }],
  [{ target: '10' }, 0, { target: 7, capacity: 10 }],
  [{ target: '50' }, 10, { target: 7 }],
  [{ metric: 'rps' }, 10, { target: 140 }],
  [{ target: '10', targetUtilizationPercentage: '80', minScale: '2' }, 0, { target: 8, minScale: 2 }],
  [{ window: '6s', 'panic-window-percentage': '1.0' }, 0, { panicWindowMs: 1000 }],
  [{ class: hpaClass }, 0, { metric: 'cpu' }],
  [{ target: '0', 'min-scale': 'two' }, 0, { target: 70, minScale: 0 }],
])('resolves %o with containerConcurrency %i', (values, limit, expected) => {
  expect(autoscalingSettings(annotate(values), defaults, limit)).toMatchObject(expected);
});

test.each<[Values, string]>([
  [{ 'min-scale': '3', maxScale: '2' }, 'max-scale=2 is less than min-scale=3'],
  [{ 'min-scale': '-1' }, 'expected 0 <= -1 <= 2147483647'],
  [{ window: '5s' }, 'expected 6s <= 5s <= 1h0m0s'],
  [{ window: '60' }, 'invalid value: 60'],
  [{ 'scale-down-delay': '1.5s' }, 'must be specified with at most second precision'],
  [{ target: '0' }, 'target 0 should be at least 0.01'],
  [{ metric: 'cpu' }, 'invalid value: cpu'],
  [{ 'initial-scale': '0' }, 'invalid value: 0'],
  [{ 'activation-scale': '1' }, 'activation-scale=1 must be greater than 1'],
  [{ 'target-burst-capacity': '-2' }, 'invalid value: -2'],
])('rejects the annotations %o', (values, message) => {
  expect(validateAutoscalingAnnotations(annotate(values), defaults)).toMatchObject([{ message }]);
});

test.each<[Values, string]>([
  [{ 'stable-window': '60' }, 'failed to parse "stable-window": time: missing unit in duration "60"'],
  [{ 'stable-window': '2s' }, 'stable-window = 2s, must be in [6s; 1h0m0s] range'],
  [{ 'enable-scale-to-zero': 'no' }, 'strconv.ParseBool: parsing "no": invalid syntax'],
  [{ 'max-scale-down-rate': '1' }, 'max-scale-down-rate = 1, must be greater than 1.0'],
  [{ 'max-scale-limit': '5' }, 'max-scale = 0, must be in [1, max-scale-limit(5)] range'],
])('rejects the configuration %o', (data, message) => {
  expect(() => parseAutoscalerConfig(data)).toThrow(message);
});
