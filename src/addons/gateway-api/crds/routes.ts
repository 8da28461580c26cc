// The schemas of the route kinds.

import { schema as s } from '../../shared/crd.ts';
import {
  backendRefs,
  hostname,
  list,
  namedList,
  nonEmpty,
  type Rule,
  routeSchema,
  ruleName,
  text,
  withDefault,
} from './common.ts';
import { grpcFilters, headerName, httpFilters, methods } from './filters.ts';

const hostnames = list(
  16,
  hostname(),
  "The hosts to match, which may start with a wildcard label. Defaults to the listener's hostname.",
);
const comparison = s.enum(['Exact', 'RegularExpression'], {
  default: 'Exact',
  description: 'How values are compared.',
});
const valueMatches = (maxLength: number, description: string) =>
  namedList(
    16,
    { type: comparison, 'name!': headerName, 'value!': text(maxLength, 'The value to match.') },
    description,
  );
const headers = valueMatches(4096, 'Headers that must all match.');

const matchLimit: Rule = [
  'self.map(rule, has(rule.matches) ? size(rule.matches) : 0).sum() <= 128',
  'While 16 rules and 64 matches per rule are allowed, the total number of matches across all rules in a route must be less than 128',
];

const literalTypes = "['Exact', 'PathPrefix']";
const pathCharacters = "^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+$";
const literalPath = (test: string, message: string, scope = 'when type one of'): Rule => [
  `self.type == 'RegularExpression' || ${test}`,
  `${message} ${scope} ${literalTypes}`,
];
const anyPath = { type: 'PathPrefix', value: '/' };

const path = s.object(
  {
    type: s.enum(['Exact', 'PathPrefix', 'RegularExpression'], {
      default: 'PathPrefix',
      description: 'PathPrefix compares whole segments: /api matches /api/v1, but not /apis.',
    }),
    value: s.string({ default: '/', maxLength: 1024, description: 'The path to match.' }),
  },
  {
    default: anyPath,
    description: 'Matches the path, without the query.',
    rules: [
      literalPath("self.value.startsWith('/')", "value must be an absolute path and start with '/'"),
      ...['//', '/./', '/../', '%2f', '%2F', '#'].map((part) =>
        literalPath(`!self.value.contains('${part}')`, `must not contain '${part}'`),
      ),
      ...['/..', '/.'].map((end) => literalPath(`!self.value.endsWith('${end}')`, `must not end with '${end}'`)),
      literalPath(
        `self.value.matches("${pathCharacters}")`,
        `must only contain valid characters (matching ${pathCharacters})`,
        'for types',
      ),
    ],
  },
);

const duration = (description: string) => s.string({ pattern: '^([0-9]{1,5}(h|m|s|ms)){1,4}$', description });
const timeouts = s.object(
  {
    request: duration('The limit for the whole request.'),
    backendRequest: duration('The limit for one request to a backend.'),
  },
  {
    description: 'Time limits, such as 500ms or 1m30s. 0s means no limit.',
    rules: [
      [
        "!has(self.request) || !has(self.backendRequest) || duration(self.request) == duration('0s') || duration(self.backendRequest) <= duration(self.request)",
        'backendRequest timeout cannot be longer than request timeout',
      ],
    ],
  },
);

function prefixRules(type: string, field: string): Rule[] {
  const replaces = (owner: string) =>
    `has(${owner}.filters) && ${owner}.filters.exists(f, has(f.${field}) && has(f.${field}.path) && has(f.${field}.path.replacePrefixMatch))`;
  const onePrefix = "size(self.matches) == 1 && self.matches[0].path.type == 'PathPrefix'";
  const message = `using ${type} filter with path.replacePrefixMatch, exactly one PathPrefix match must be specified`;
  return [
    [`${onePrefix} || !(${replaces('self')})`, `When ${message}`],
    [
      `${onePrefix} || !has(self.backendRefs) || !self.backendRefs.exists(b, ${replaces('b')})`,
      `Within backendRefs, when ${message}`,
    ],
  ];
}

const httpMatch = s.object({
  path,
  method: s.enum(methods, 'Matches the HTTP method.'),
  headers,
  queryParams: valueMatches(1024, 'Query parameters that must all match.'),
});
const alternatives = 'Alternatives: a request must meet all conditions of at least one item.';

const httpRule = s.object(
  {
    name: ruleName,
    matches: withDefault([{ path: anyPath }], list(64, httpMatch, alternatives)),
    filters: httpFilters,
    backendRefs: backendRefs({ filters: httpFilters }),
    timeouts,
  },
  {
    rules: [
      [
        '!has(self.backendRefs) || size(self.backendRefs) == 0 || !has(self.filters) || !self.filters.exists(f, has(f.requestRedirect))',
        'RequestRedirect filter must not be used together with backendRefs',
      ],
      ...prefixRules('RequestRedirect', 'requestRedirect'),
      ...prefixRules('URLRewrite', 'urlRewrite'),
    ],
  },
);

export const httpRouteSchema = routeSchema('Routes HTTP requests from the listeners of a Gateway to backends.', {
  hostnames,
  rules: withDefault(
    [{ matches: [{ path: anyPath }] }],
    nonEmpty(
      list(16, httpRule, 'The rule with the most specific match handles a request. Order only breaks ties.', [
        matchLimit,
      ]),
    ),
  ),
});

const grpcName = (field: string, pattern: string): Rule => [
  `self.type != 'Exact' || !has(self.${field}) || self.${field}.matches(r'${pattern}')`,
  `${field} must only contain valid characters (matching ${pattern})`,
];
const grpcMethod = s.object(
  { type: comparison, service: s.string({ maxLength: 1024 }), method: s.string({ maxLength: 1024 }) },
  {
    description: 'Matches the gRPC service and method.',
    rules: [
      ['has(self.service) || has(self.method)', "One or both of 'service' or 'method' must be specified"],
      grpcName('service', String.raw`^(?i)\.?[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)*$`),
      grpcName('method', '^[A-Za-z_][A-Za-z_0-9]*$'),
    ],
  },
);
const grpcRule = s.object({
  name: ruleName,
  matches: list(64, s.object({ method: grpcMethod, headers }), alternatives),
  filters: grpcFilters,
  backendRefs: backendRefs({ filters: grpcFilters }),
});

export const grpcRouteSchema = routeSchema('Routes gRPC calls to backends.', {
  hostnames,
  rules: list(16, grpcRule, 'The rule with the most specific match handles a call.', [matchLimit]),
});

const forwarding = {
  'rules!': nonEmpty(
    list(1, s.object({ name: ruleName, 'backendRefs!': nonEmpty(backendRefs()) }), 'Where the traffic goes.'),
  ),
};

export const tcpRouteSchema = routeSchema('Forwards TCP connections to backends.', forwarding);
export const udpRouteSchema = routeSchema('Forwards UDP datagrams to backends.', forwarding);
export const tlsRouteSchema = routeSchema('Routes TLS connections by server name (SNI).', {
  'hostnames!': nonEmpty(
    list(1024, hostname(), 'The server names to match.', [
      ['!self.exists(name, isIP(name))', 'Hostnames cannot contain an IP'],
    ]),
  ),
  ...forwarding,
});
