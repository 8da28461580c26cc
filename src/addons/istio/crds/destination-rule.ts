// The spec of DestinationRule.

import { schema } from '../../shared/crd.ts';
import {
  choice,
  connectionPool,
  double,
  duration,
  exportTo,
  fields,
  oneOf,
  portSelector,
  selector,
  stringMap,
  strings,
  uint32,
} from './common.ts';

const { array, boolean, int32, map, object, string } = schema;

const consistentHash = oneOf(
  'httpHeaderName httpCookie useSourceIp httpQueryParameterName',
  object(
    {
      ...fields('httpHeaderName httpQueryParameterName', string()),
      httpCookie: object({
        ...fields('name! path ttl', string()),
        attributes: array(object(fields('name! value', string()))),
      }),
      useSourceIp: boolean(),
      minimumRingSize: uint32(),
      ringHash: object({ minimumRingSize: uint32() }),
      maglev: object({ tableSize: uint32() }),
    },
    'Sends requests with the same key to the same endpoint.',
  ),
);

const failover = {
  enabled: boolean(),
  failover: array(object(fields('from to', string()))),
  failoverPriority: strings(),
};

const loadBalancer = oneOf(
  'simple consistentHash',
  object(
    {
      simple: choice('UNSPECIFIED LEAST_CONN RANDOM PASSTHROUGH ROUND_ROBIN LEAST_REQUEST', 'Default: LEAST_REQUEST.'),
      consistentHash,
      localityLbSetting: object({ ...failover, distribute: array(object({ from: string(), to: map(uint32()) })) }),
      zoneAwareLbSetting: object({ ...failover, minClusterSize: uint32() }),
      warmup: object({ 'duration!': duration(), ...fields('minimumPercent aggression', double()) }),
      warmupDurationSecs: duration(),
    },
    'How an endpoint is chosen.',
  ),
);

const outlierDetection = object(
  {
    consecutive5xxErrors: uint32('The errors in a row that eject an endpoint. Default: 5.'),
    consecutiveGatewayErrors: uint32('The same, counting only 502, 503 and 504.'),
    consecutiveLocalOriginFailures: uint32(),
    consecutiveErrors: int32('Deprecated.'),
    splitExternalLocalOriginErrors: boolean(),
    outlierDetectionHttpErrorCodes: array(uint32()),
    interval: duration('Default: 10s.'),
    baseEjectionTime: duration('Multiplied by the number of ejections. Default: 30s.'),
    maxEjectionPercent: int32('The share of endpoints that may be ejected. Default: 10.'),
    minHealthPercent: int32('Below this share of healthy endpoints, all are used.'),
  },
  'Temporarily removes failing endpoints from load balancing.',
);

const tls = object(
  {
    mode: choice('DISABLE SIMPLE MUTUAL ISTIO_MUTUAL'),
    ...fields('clientCertificate privateKey caCertificates caCrl credentialName sni', string()),
    subjectAltNames: strings(),
    insecureSkipVerify: boolean(),
  },
  'TLS to the destination. Without it, mutual TLS is used wherever the destination accepts it.',
);

const portPolicy = { loadBalancer, connectionPool, outlierDetection, tls };

const trafficPolicy = object({
  ...portPolicy,
  portLevelSettings: array(object({ port: portSelector, ...portPolicy }), {
    maxItems: 4096,
    description: 'Replaces these settings for single ports.',
  }),
  tunnel: object({ protocol: string(), 'targetHost!': string(), 'targetPort!': uint32() }),
  proxyProtocol: object({ version: choice('V1 V2') }),
  retryBudget: object({ percent: double(), minRetryConcurrency: uint32(), budgetInterval: string() }),
});

export const destinationRule = object({
  'host!': string('A Service, or a host of a ServiceEntry.'),
  trafficPolicy,
  subsets: array(
    object({ 'name!': string(), labels: stringMap('The labels of its pods.'), trafficPolicy }),
    'Named groups of endpoints that a VirtualService can route to.',
  ),
  workloadSelector: schema.extend(selector, 'Restricts the rule to these calling pods.'),
  exportTo,
});
