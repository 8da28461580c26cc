// Translates security objects into a proxy's configuration.
// Invariant: no field is dropped silently. Whatever cannot be enforced gets an `error`, and fails closed.

import type { KubernetesObject } from '../../../../kubernetes/client/resources.ts';
import type {
  AuthorizationPolicy,
  AuthorizationRule,
  JwtRule,
  PeerAuthentication,
  RequestAuthentication,
} from '../security.ts';
import { attributeOf } from './attributes.ts';
import { type Condition, conditionsOf, type JwtProvider, type Policy, policySource, type Rule } from './config.ts';
import { extensionWarnings } from './extensions.ts';

const targetFields = ['selector', 'targetRef', 'targetRefs'];

/** The texts that Go's strconv.ParseBool reads as true. */
const goTrue = /^(1|t|T|true|True|TRUE)$/;

const conditionKeys: Record<'source' | 'operation', Record<string, string>> = {
  source: {
    principals: 'source.principal',
    namespaces: 'source.namespace',
    serviceAccounts: 'source.serviceAccount',
    trustDomains: 'source.trustDomain',
    requestPrincipals: 'request.auth.principal',
    ipBlocks: 'source.ip',
    remoteIpBlocks: 'remote.ip',
  },
  operation: { hosts: 'host', ports: 'destination.port', methods: 'method', paths: 'path' },
};

const jwtRuleFields: (keyof JwtRule)[] = [
  'issuer',
  'audiences',
  'jwks',
  'jwksUri',
  'jwks_uri',
  'timeout',
  'fromHeaders',
  'fromParams',
  'fromCookies',
  'outputPayloadToHeader',
  'outputClaimToHeaders',
  'forwardOriginalToken',
  'spaceDelimitedClaims',
];

/** The CRDs of another Istio version may admit fields that are unknown here. */
const unknownFields = (object: object | undefined, path: string, known: readonly string[]): string[] =>
  Object.keys(object ?? {}).flatMap((field) => (known.includes(field) ? [] : `${path}.${field}`));

const unknownFieldError = (path: string) => `${path} is not supported in this cluster`;

const unknownCondition = (fieldPath: string): Condition => ({
  fieldPath,
  key: '',
  values: [],
  negated: false,
  error: unknownFieldError(fieldPath),
});

/** `keys` has the condition key of each field, which also stands for its negation. */
function compileFields(fields: object | undefined, path: string, keys: Record<string, string>): Condition[] {
  return Object.entries(fields ?? {}).flatMap(([field, list]) => {
    const fieldPath = `${path}.${field}`;
    const positive = field.replace(/^not([A-Z])/, (_, initial: string) => initial.toLowerCase());
    const key = keys[positive];
    if (typeof key !== 'string' || !Array.isArray(list)) return unknownCondition(fieldPath);
    const values = list.map(String);
    const attribute = attributeOf(key);
    const invalid = values.find((value) => attribute?.isValid?.(value) === false);
    const condition: Condition = { fieldPath, key, values, negated: positive !== field };
    if (!attribute) condition.error = `the condition key ${JSON.stringify(key)} is not supported in this cluster`;
    else if (invalid !== undefined) condition.error = `${fieldPath} has the invalid value ${JSON.stringify(invalid)}`;
    return values.length > 0 ? condition : [];
  });
}

function compileRule(rule: AuthorizationRule, fieldPath: string): Rule {
  const alternatives = (list: 'from' | 'to', member: 'source' | 'operation') =>
    (rule[list] ?? []).map((entry: { source?: object; operation?: object }, index) => {
      const path = `${fieldPath}.${list}[${index}]`;
      return [
        ...compileFields(entry[member], `${path}.${member}`, conditionKeys[member]),
        ...unknownFields(entry, path, [member]).map(unknownCondition),
      ];
    });
  const when = (rule.when ?? []).flatMap(({ key, ...fields }, index) =>
    compileFields(fields, `${fieldPath}.when[${index}]`, { values: key }),
  );
  when.push(...unknownFields(rule, fieldPath, ['from', 'to', 'when']).map(unknownCondition));
  return { fieldPath, from: alternatives('from', 'source'), to: alternatives('to', 'operation'), when };
}

/** The mesh's trust domains are interchangeable, and in a principal "cluster.local" stands for them. */
function expandValue(
  key: string,
  value: string,
  namespace: string,
  trustDomains: readonly string[],
): readonly string[] {
  if (key === 'source.serviceAccount' && !value.includes('/')) return [`${namespace}/${value}`];
  if (key === 'source.trustDomain' && trustDomains.includes(value)) return trustDomains;
  const [domain = '', ...rest] = value.split('/');
  // A full principal is DOMAIN/ns/NAMESPACE/sa/ACCOUNT.
  const isFullPrincipal = key === 'source.principal' && rest.length === 4;
  if (isFullPrincipal && [...trustDomains, 'cluster.local'].includes(domain))
    return trustDomains.map((alias) => [alias, ...rest].join('/'));
  return [value];
}

export function compileAuthorizationPolicy(object: AuthorizationPolicy, trustDomains: readonly string[]): Policy {
  const { spec, metadata } = object;
  const source = policySource('AuthorizationPolicy', object, 'spec');
  const dryRun = goTrue.test(metadata.annotations?.['istio.io/dry-run'] ?? '');
  const [unknown] = unknownFields(spec, 'spec', [...targetFields, 'action', 'provider', 'rules']);
  if (unknown)
    return { source, dryRun, action: 'DENY', error: unknownFieldError(unknown), rules: [compileRule({}, unknown)] };

  const rules = (spec?.rules ?? []).map((rule, index) => compileRule(rule, `spec.rules[${index}]`));
  for (const condition of rules.flatMap(conditionsOf))
    condition.values = condition.values.flatMap((value) =>
      expandValue(condition.key, value, source.namespace, trustDomains),
    );
  const action = spec?.action ?? 'ALLOW';
  if (action === 'ALLOW' || action === 'DENY' || action === 'AUDIT') return { source, dryRun, action, rules };
  return { source, dryRun, action: 'DENY', error: unknownFieldError(`the action ${action}`), rules };
}

/** Where istiod gets the keys of a rule that has none inline: `jwksUri`, or else OpenID discovery. */
export const keysUrlOf = ({ jwksUri, issuer = '' }: JwtProvider): string =>
  jwksUri || `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;

export const jwksAdvice = `Serve the key set from a Service over http://, or put it in the field "jwks". In a here-document in the terminal, replace the jwksUri line with jwks: '$(curl -s URL | jq -c .)'`;

export function compileRequestAuthentication(object: RequestAuthentication): JwtProvider[] {
  const unknownInSpec = unknownFields(object.spec, 'spec', [...targetFields, 'jwtRules']);
  // Without jwtRules, an empty rule carries the error about an unknown field.
  const rules: JwtRule[] = object.spec?.jwtRules ?? (unknownInSpec.length > 0 ? [{}] : []);
  return rules.map((rule, index) => {
    const source = policySource('RequestAuthentication', object, `spec.jwtRules[${index}]`);
    const provider: JwtProvider = { ...rule, jwksUri: rule.jwksUri || rule.jwks_uri, source };
    const [unknown] = [...unknownInSpec, ...unknownFields(rule, source.fieldPath, jwtRuleFields)];
    if (unknown) provider.error = unknownFieldError(unknown);
    else if (!rule.jwks && !keysUrlOf(provider).startsWith('http://'))
      provider.error = `istiod cannot fetch ${keysUrlOf(provider)}: this cluster has no internet access and no public root certificates. ${jwksAdvice}`;
    return provider;
  });
}

export const unknownPeerFields = ({ spec }: PeerAuthentication): string[] => [
  ...unknownFields(spec, 'spec', ['selector', 'mtls', 'portLevelMtls']),
  ...unknownFields(spec?.mtls, 'spec.mtls', ['mode']),
];

/** What cannot be enforced in an object of any kind, and what happens instead. */
export function securityWarnings(object: KubernetesObject): string[] {
  if (object.kind === 'PeerAuthentication')
    return unknownPeerFields(object).map((path) => `${unknownFieldError(path)}, so the policy acts as STRICT`);
  if (object.kind === 'RequestAuthentication')
    return compileRequestAuthentication(object).flatMap(({ source, error }) =>
      error ? `${source.fieldPath} rejects all tokens, because ${error}` : [],
    );
  if (object.kind !== 'AuthorizationPolicy') return extensionWarnings(object);
  const { action, error, rules } = compileAuthorizationPolicy(object, []);
  if (error) return [`${error}, so the policy denies all requests that it would decide`];
  const effect = action === 'ALLOW' ? 'allows nothing' : 'applies without that condition';
  return rules.flatMap((rule) =>
    conditionsOf(rule).flatMap(({ error }) => (error ? `${error}, so ${rule.fieldPath} ${effect}` : [])),
  );
}
