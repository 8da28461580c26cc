// Validates the kinds of security.istio.io.

import { messageOf } from '../../../base/lib/errors.ts';
import { isIp, parseCidr } from '../../../kubernetes/api/names.ts';
import type {
  AuthorizationPolicy,
  AuthorizationRule,
  PeerAuthentication,
  RequestAuthentication,
} from '../api/index.ts';
import { checkSelector, type Findings, isEmpty } from './common.ts';

const isPort = (text: string) => /^\d+$/.test(text) && Number(text) <= 65535;

const plainAttribute =
  /^(source\.(ip|namespace|principal|serviceAccount|trustDomain)|remote\.ip|destination\.(ip|port)|connection\.sni|request\.auth\.(principal|audiences|presenter)|experimental\.envoy\.filters\..*)$/;
const ipKey = /(IpBlocks|\.ip)$/;
const portKey = /(Ports|\.port)$/;
const serviceAccountKey = /serviceAccounts?$/i;
const httpOnlyKey = /^(not)?(request|hosts|methods|paths)/i;
const mapAttribute = /^request\.(headers|auth\.claims)/;
const indexedMapAttribute = /^request\.(headers|auth\.claims)\[.+\]$/;
const booleanText = /^(true|false|[tf01])$/i;

/** @param key a field of a source or an operation, or the key of a condition */
function* valueErrors(key: string, values: readonly string[] = []): Generator<string> {
  for (const value of values) {
    if (!value) {
      yield `empty value not allowed, found in ${key}`;
    } else if (ipKey.test(key) && !isIp(value) && !parseCidr(value)) {
      yield value.includes('/') ? `bad CIDR range (${value})` : `bad IP address (${value})`;
    } else if (portKey.test(key) && !isPort(value)) {
      yield `bad port (${value})`;
    } else if (serviceAccountKey.test(key) && value.includes('*')) {
      yield `wildcard not allowed, found in ${key}`;
    }
  }
}

function* checkFields(fields: Partial<Record<string, string[]>> | undefined, name: string, at: string): Findings {
  if (!fields) {
    yield `\`${name}\` must not be nil, ${at}`;
    return;
  }
  if (!Object.values(fields).some((values) => values?.length)) yield `\`${name}\` must not be empty, ${at}`;
  const has = (pattern: RegExp) => Object.keys(fields).some((field) => pattern.test(field));
  if (has(/serviceAccounts/i) && has(/^(not)?(namespaces|principals)/i)) {
    yield `cannot set serviceAccounts with namespaces or principals, ${at}`;
  }
  for (const [field, values] of Object.entries(fields)) {
    yield* valueErrors(field.charAt(0).toUpperCase() + field.slice(1), values);
  }
}

function* checkRule({ from, to, when = [] }: AuthorizationRule, at: string): Findings {
  for (const [name, list] of Object.entries({ from, to })) {
    if (list && isEmpty(list)) yield `\`${name}\` must not be empty, ${at}`;
  }
  for (const { source } of from ?? []) yield* checkFields(source, 'from.source', at);
  for (const { operation } of to ?? []) yield* checkFields(operation, 'to.operation', at);
  for (const { key, values = [], notValues = [] } of when) {
    const all = [...values, ...notValues];
    if (all.length === 0) yield `at least one of \`values\` or \`notValues\` must be set for key ${key}`;
    const errors = [...valueErrors(key, all)];
    if (mapAttribute.test(key)) {
      if (!indexedMapAttribute.test(key)) errors.push(`bad key (${key}): should have format a[b]`);
    } else if (!plainAttribute.test(key)) {
      errors.push(`unknown attribute: ${key}`);
    }
    for (const error of errors) yield `invalid \`value\` for \`key\` ${key}: ${error}`;
  }
}

/** On a TCP port, a DENY rule ignores its HTTP conditions. */
function hasOnlyHttpConditions({ from = [], to = [], when = [] }: AuthorizationRule): boolean {
  const keys = [
    ...from.flatMap(({ source = {} }) => Object.keys(source)),
    ...to.flatMap(({ operation = {} }) => Object.keys(operation)),
    ...when.map(({ key }) => key),
  ];
  return keys.length > 0 && keys.every((key) => httpOnlyKey.test(key));
}

export function* checkAuthorizationPolicy({ metadata, spec = {} }: AuthorizationPolicy): Findings {
  const { action = 'ALLOW', provider, rules = [] } = spec;
  const dryRun = metadata.annotations?.['istio.io/dry-run'];
  if (dryRun !== undefined && !booleanText.test(dryRun)) {
    yield `${metadata.namespace}/${metadata.name} has annotation istio.io/dry-run with invalid value (${dryRun})`;
  }
  yield* checkSelector(spec.selector);
  if (action === 'CUSTOM' && !provider?.name) yield '`provider.name` must not be empty';
  if (action !== 'CUSTOM' && provider) yield `\`provider\` must not be with non CUSTOM action, found ${action}`;
  if ((action === 'DENY' || action === 'CUSTOM') && rules.length === 0) {
    yield `${action} action without \`rules\` is meaningless as it will never be triggered, add an empty rule \`{}\` if you want it be triggered for every request`;
  }
  for (const [index, rule] of rules.entries()) yield* checkRule(rule, `found at rule ${index}`);
  if (action === 'DENY' && rules.some(hasOnlyHttpConditions)) {
    yield {
      warning:
        'configured AuthorizationPolicy will deny all traffic to TCP ports under its scope due to the use of only HTTP attributes in a DENY rule; it is recommended to explicitly specify the port',
    };
  }
}

export function* checkPeerAuthentication({ spec = {} }: PeerAuthentication): Findings {
  yield* checkSelector(spec.selector);
  if (Object.keys(spec.portLevelMtls ?? {}).some((port) => !isPort(port) || Number(port) === 0)) {
    yield 'port must be in range 1..65535';
  }
}

export function* checkRequestAuthentication({ spec = {} }: RequestAuthentication): Findings {
  yield* checkSelector(spec.selector);
  for (const { issuer, jwks, jwksUri, jwks_uri } of spec.jwtRules ?? []) {
    if (!issuer && !jwksUri && !jwks_uri) yield 'issuer or jwksUri must be non-empty string';
    try {
      if (jwks && !Array.isArray(JSON.parse(jwks)?.keys)) {
        yield 'jwks parse error: expected an object with a list "keys"';
      }
    } catch (error) {
      yield `jwks parse error: ${messageOf(error)}`;
    }
  }
}
