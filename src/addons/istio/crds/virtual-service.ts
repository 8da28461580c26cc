// The spec of VirtualService.

import { schema } from '../../shared/crd.ts';
import {
  choice,
  destination,
  double,
  duration,
  exportTo,
  fields,
  oneOf,
  stringMap,
  strings,
  uint32,
} from './common.ts';

const { array, boolean, int32, map, object, string } = schema;

const stringMatch = oneOf(
  'exact prefix regex',
  object({ exact: string(), prefix: string(), regex: string('An RE2 expression that must match the whole value.') }),
);
const percentage = object({ value: double('From 0 to 100.') }, 'The share of requests that this applies to.');
const headers = object(
  fields('request response', object({ set: stringMap(), add: stringMap(), remove: strings() })),
  'Changes to headers.',
);
const weighted = {
  'destination!': destination,
  weight: int32("This destination's share, relative to the sum of the weights."),
};
const matches = 'The rule applies if any entry matches. Within an entry, all conditions must hold.';

const sourceMatch = {
  port: uint32('The port that the client addressed.'),
  sourceLabels: stringMap('Labels of the calling pod.'),
  sourceNamespace: string('The namespace of the calling pod.'),
  gateways: strings('Overrides spec.gateways.'),
};

const httpMatch = object({
  ...sourceMatch,
  ...fields('name statPrefix', string()),
  ...fields('uri scheme method authority', stringMatch),
  ...fields('headers withoutHeaders queryParams', map(stringMatch)),
  ignoreUriCase: boolean(),
});

const fault = object(
  {
    delay: oneOf(
      'fixedDelay exponentialDelay',
      object({ ...fields('fixedDelay exponentialDelay', duration()), percent: int32(), percentage }),
    ),
    abort: oneOf(
      'httpStatus grpcStatus http2Error',
      object({ httpStatus: int32(), grpcStatus: string(), http2Error: string(), percentage }),
    ),
  },
  "Delays or fails requests in the caller's proxy. The rule's timeout and retries do not apply to the fault.",
);

const httpRoute = object({
  name: string('Appears in access logs.'),
  match: array(httpMatch, matches),
  route: array(object({ ...weighted, headers }), 'The destinations to forward to.'),
  redirect: oneOf(
    'port derivePort',
    object(
      {
        ...fields('uri prefixRewrite authority scheme', string()),
        port: uint32(),
        derivePort: choice('FROM_PROTOCOL_DEFAULT FROM_REQUEST_PORT'),
        redirectCode: uint32('Default: 301.'),
      },
      'Responds with a redirect.',
    ),
  ),
  directResponse: object(
    {
      'status!': uint32(),
      body: oneOf('string bytes', object({ string: string(), bytes: string({ format: 'byte' }) })),
    },
    'Responds without contacting a destination.',
  ),
  delegate: object(fields('name namespace', string()), 'A VirtualService without hosts that holds further rules.'),
  rewrite: object({
    uri: string('Replaces the matched prefix, or else the whole path.'),
    authority: string('Replaces the Host header.'),
    uriRegexRewrite: object(fields('match rewrite', string())),
  }),
  timeout: duration('The limit for a request with all its retries. Default: none.'),
  retries: object({
    attempts: int32('The number of retries. 0 disables them.'),
    perTryTimeout: duration('The limit for each attempt.'),
    retryOn: string('Conditions or status codes, separated by commas, such as "5xx,connect-failure".'),
    backoff: duration('The base interval between attempts.'),
    ...fields('retryIgnorePreviousHosts retryRemoteLocalities', boolean()),
  }),
  fault,
  mirror: schema.extend(destination, 'Receives a copy of each request. Its responses are discarded.'),
  mirrors: array(object({ 'destination!': destination, percentage })),
  mirrorPercentage: percentage,
  ...fields('mirrorPercent mirror_percent', uint32('Deprecated: use mirrorPercentage.')),
  corsPolicy: object({
    allowOrigins: array(stringMatch),
    ...fields('allowOrigin allowMethods allowHeaders exposeHeaders', strings()),
    maxAge: duration(),
    allowCredentials: boolean(),
    unmatchedPreflights: choice('UNSPECIFIED FORWARD IGNORE'),
  }),
  headers,
});

const connectionMatch = { ...sourceMatch, destinationSubnets: strings() };
const route = array(object(weighted));

export const virtualService = object({
  hosts: strings('The hosts that clients address. A host may start with a wildcard.'),
  gateways: strings('The Gateways that use these rules. "mesh", the default, stands for all sidecars.'),
  http: array(httpRoute, 'Rules for HTTP requests. The first match wins.'),
  tcp: array(
    object({ match: array(object({ ...connectionMatch, sourceSubnet: string() }), matches), route }),
    'Rules for TCP connections.',
  ),
  tls: array(
    object({ 'match!': array(object({ ...connectionMatch, 'sniHosts!': strings() }), matches), route }),
    'Rules for TLS connections that the proxy does not terminate.',
  ),
  exportTo,
});
