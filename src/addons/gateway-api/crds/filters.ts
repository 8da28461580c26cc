// The schemas of route filters.

import { type Schema, schema as s } from '../../shared/crd.ts';
import { backendRef, dnsName, list, localReference, namedList, port, type Rule, set, text } from './common.ts';

export const methods = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH'];
export const headerName = text(
  256,
  'The name. Header names are not case-sensitive.',
  "^[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+$",
);

const header = { 'name!': headerName, 'value!': text(4096, 'The value of the header.') };
const headerModifier = {
  set: namedList(16, header, 'Headers that replace any existing values.'),
  add: namedList(16, header, 'Headers that are appended to any existing values.'),
  remove: set(16, s.string(), 'The names of headers to remove.'),
};

const pathModifier = s.object(
  {
    'type!': s.enum(['ReplaceFullPath', 'ReplacePrefixMatch'], 'Which part of the path is replaced.'),
    replaceFullPath: s.string({ maxLength: 1024, description: 'Replaces the whole path.' }),
    replacePrefixMatch: s.string({ maxLength: 1024, description: "Replaces the rule's PathPrefix." }),
  },
  {
    description: 'The new path.',
    rules: ['FullPath', 'PrefixMatch'].flatMap((part): Rule[] => [
      [
        `self.type != 'Replace${part}' || has(self.replace${part})`,
        `replace${part} must be specified when type is set to 'Replace${part}'`,
      ],
      [
        `self.type == 'Replace${part}' || !has(self.replace${part})`,
        `type must be 'Replace${part}' when replace${part} is set`,
      ],
    ]),
  },
);

const requestMirror = s.object(
  {
    'backendRef!': backendRef(),
    percent: s.int32({ minimum: 0, maximum: 100, description: 'The percentage of requests to copy. Defaults to all.' }),
    fraction: s.object(
      { 'numerator!': s.int32({ minimum: 0 }), denominator: s.int32({ default: 100, minimum: 1 }) },
      {
        description: 'The fraction of requests to copy.',
        rules: [['self.denominator >= self.numerator', 'numerator must be less than or equal to denominator']],
      },
    ),
  },
  {
    description: 'Copies requests to another backend and discards its responses.',
    rules: [
      [
        '!has(self.percent) || !has(self.fraction)',
        'Only one of percent or fraction may be specified in HTTPRequestMirrorFilter',
      ],
    ],
  },
);

const requestRedirect = s.object(
  {
    scheme: s.enum(['http', 'https'], "Defaults to the request's scheme."),
    hostname: dnsName("Defaults to the request's host."),
    port: port("Defaults to the usual port of the scheme if that is set, otherwise to the listener's port."),
    path: pathModifier,
    statusCode: { type: 'integer', default: 302, enum: [301, 302, 303, 307, 308], description: 'The HTTP status.' },
  },
  'Responds with a redirect instead of forwarding the request.',
);

const urlRewrite = s.object(
  { hostname: dnsName('The new Host header.'), path: pathModifier },
  'Changes the host or path that the backend receives.',
);

const wildcardAlone = (field: string, others: string): Rule[] => [
  ["size(self) == 1 || !('*' in self)", `${field} cannot contain '*' alongside other ${others}`],
];
const origin = text(
  253,
  undefined,
  String.raw`(^\*$)|(^(http(s)?):\/\/(((\*\.)?([a-zA-Z0-9\-]+\.)*[a-zA-Z0-9-]+|\*)(:([0-9]{1,5}))?)$)`,
);
const cors = s.object(
  {
    allowOrigins: set(64, origin, 'The origins that may read responses.', wildcardAlone('AllowOrigins', 'origins')),
    allowMethods: set(
      9,
      s.enum([...methods, '*']),
      'The methods that they may use.',
      wildcardAlone('AllowMethods', 'methods'),
    ),
    allowHeaders: set(64, headerName, 'The headers that they may send.', wildcardAlone('AllowHeaders', 'methods')),
    exposeHeaders: set(64, headerName, 'The headers that they may read.'),
    allowCredentials: s.boolean('Whether requests may carry credentials.'),
    maxAge: s.int32({ default: 5, minimum: 1, description: 'How many seconds a preflight response may be cached.' }),
  },
  'Cross-origin resource sharing.',
);

const filterFields = {
  RequestHeaderModifier: ['requestHeaderModifier', s.object(headerModifier, 'Changes request headers.')],
  ResponseHeaderModifier: ['responseHeaderModifier', s.object(headerModifier, 'Changes response headers.')],
  RequestMirror: ['requestMirror', requestMirror],
  RequestRedirect: ['requestRedirect', requestRedirect],
  URLRewrite: ['urlRewrite', urlRewrite],
  ExtensionRef: ['extensionRef', s.object(localReference, 'A filter that is specific to an implementation.')],
  CORS: ['cors', cors],
} satisfies Record<string, [string, Schema]>;

type FilterType = keyof typeof filterFields;

function filters(types: FilterType[], rules: Rule[] = []): Schema {
  const union = types.flatMap((type): Rule[] => {
    const [field] = filterFields[type];
    return [
      [
        `self.type == '${type}' || !has(self.${field})`,
        `filter.${field} must be nil if the filter.type is not ${type}`,
      ],
      [`self.type != '${type}' || has(self.${field})`, `filter.${field} must be specified for ${type} filter.type`],
    ];
  });
  const once = types
    .filter((type) => type !== 'RequestMirror' && type !== 'ExtensionRef')
    .map((type): Rule => [`size(self.filter(each, each.type == '${type}')) < 2`, `${type} filter cannot be repeated`]);
  const fields = {
    'type!': s.enum(types, 'The filter. Its settings go in the field of the same name.'),
    ...Object.fromEntries(types.map((type) => filterFields[type])),
  };
  return list(16, s.object(fields, { rules: union }), 'Processing of matching requests and their responses.', [
    ...rules,
    ...once,
  ]);
}

export const httpFilters = filters(Object.keys(filterFields) as FilterType[], [
  [
    "self.all(each, each.type != 'RequestRedirect') || self.all(each, each.type != 'URLRewrite')",
    'May specify either httpRouteFilterRequestRedirect or httpRouteFilterRequestRewrite, but not both',
  ],
]);

export const grpcFilters = filters([
  'ResponseHeaderModifier',
  'RequestHeaderModifier',
  'RequestMirror',
  'ExtensionRef',
]);
