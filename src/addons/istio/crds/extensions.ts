// The specs of the kinds in telemetry.istio.io and extensions.istio.io.

import { schema } from '../../shared/crd.ts';
import { choice, double, duration, fields, policy, selector, targetRefs, uint32 } from './common.ts';

const { anyObject, array, boolean, int32, map, object, string } = schema;

const mode = choice('CLIENT_AND_SERVER CLIENT SERVER');
const providers = array(object({ 'name!': string({ minLength: 1 }) }));
const disabled = boolean();

const metricOverride = object({
  match: object({
    mode,
    metric: choice(
      'ALL_METRICS REQUEST_COUNT REQUEST_DURATION REQUEST_SIZE RESPONSE_SIZE TCP_OPENED_CONNECTIONS TCP_CLOSED_CONNECTIONS TCP_SENT_BYTES TCP_RECEIVED_BYTES GRPC_REQUEST_MESSAGES GRPC_RESPONSE_MESSAGES',
    ),
    customMetric: string(),
  }),
  disabled,
  tagOverrides: map(object({ operation: choice('UPSERT REMOVE'), value: string() })),
});

export const telemetry = policy({
  accessLogging: array(
    object({ match: object({ mode }), providers, disabled, filter: object({ expression: string() }) }),
  ),
  metrics: array(object({ providers, overrides: array(metricOverride), reportingInterval: duration() })),
  tracing: array(
    object({
      match: object({ mode }),
      providers,
      randomSamplingPercentage: schema.extend(double('The share of new traces to record.'), {
        minimum: 0,
        maximum: 100,
      }),
      ...fields(
        'disableSpanReporting disableContextPropagation enableIstioTags useRequestIdForTraceSampling',
        boolean(),
      ),
      customTags: map(
        object({
          ...fields('literal formatter', object({ 'value!': string() })),
          ...fields('environment header', object(fields('name! defaultValue', string()))),
        }),
      ),
    }),
  ),
});

const wasm = {
  ...fields('url! sha256 imagePullSecret verificationKey pluginName', string()),
  ...fields('pluginConfig vmConfig', anyObject()),
  imagePullPolicy: choice('UNSPECIFIED_POLICY IfNotPresent Always'),
  failStrategy: choice('FAIL_CLOSE FAIL_OPEN FAIL_RELOAD'),
  type: choice('UNSPECIFIED_PLUGIN_TYPE HTTP NETWORK'),
};

const placement = {
  priority: int32(),
  match: array(
    object({
      mode: choice('UNDEFINED CLIENT SERVER CLIENT_AND_SERVER'),
      ports: array(object({ 'number!': uint32() })),
    }),
  ),
};

export const wasmPlugin = policy({ ...placement, ...wasm, phase: choice('UNSPECIFIED_PHASE AUTHN AUTHZ STATS') });

export const trafficExtension = object({
  selector,
  targetRefs,
  ...placement,
  phase: choice('UNSPECIFIED AUTHN AUTHZ STATS'),
  wasm: object(wasm),
  lua: object({ 'inlineCode!': string() }),
});
