// The specs of the kinds in security.istio.io.

import { schema } from '../../shared/crd.ts';
import { choice, duration, exclusive, fields, named, policy, selector, strings } from './common.ts';

const { array, boolean, map, object, string } = schema;

/** Each field, such as `paths`, with its negation, `notPaths`. */
const withNegations = (descriptions: Record<string, string>) =>
  Object.fromEntries(
    Object.entries(descriptions).flatMap(([name, description]) => [
      [name, strings(description)],
      [`not${name.charAt(0).toUpperCase()}${name.slice(1)}`, strings(`The negation of ${name}.`)],
    ]),
  );

const source = withNegations({
  principals: 'Identities such as "cluster.local/ns/default/sa/frontend". Requires mutual TLS.',
  namespaces: "The caller's namespace. Requires mutual TLS.",
  serviceAccounts: 'NAMESPACE/NAME, or a name in this namespace. Requires mutual TLS.',
  trustDomains: "The trust domain of the caller's identity. Requires mutual TLS.",
  requestPrincipals: 'ISSUER/SUBJECT of a verified JWT. Requires a RequestAuthentication.',
  ipBlocks: "The connection's source address, as IP addresses or CIDR blocks.",
  remoteIpBlocks: "The original client's address, as reported by trusted proxies.",
});

const operation = withNegations({
  hosts: 'Values of the Host header.',
  ports: 'Ports of the pod, not of its Service.',
  methods: 'HTTP methods.',
  paths: 'Paths, which may start or end with "*".',
});

export const authorizationPolicy = policy({
  action: choice(
    'ALLOW DENY AUDIT CUSTOM',
    'Default: ALLOW. DENY is evaluated first. Once a pod has an ALLOW policy, requests that match none are denied.',
  ),
  provider: named,
  rules: array(
    object({
      from: array(object({ source: object(source) }), 'Any of these callers.'),
      to: array(object({ operation: object(operation) }), 'Any of these operations.'),
      when: array(
        object({
          'key!': string('Such as request.headers[version].'),
          ...withNegations({ values: 'Any of these values.' }),
        }),
        'All of these conditions.',
      ),
    }),
    { maxItems: 512, description: 'The policy matches if any rule does. An empty rule matches everything.' },
  ),
});

const mtls = object({
  mode: choice(
    'UNSET DISABLE PERMISSIVE STRICT',
    'STRICT requires mutual TLS, PERMISSIVE also accepts plain text, and UNSET inherits.',
  ),
});

export const peerAuthentication = object(
  { selector, mtls, portLevelMtls: map(mtls, { minProperties: 1, description: 'Overrides by port of the pod.' }) },
  {
    rules: [
      [
        '!has(self.portLevelMtls) || has(self.selector) && has(self.selector.matchLabels) && size(self.selector.matchLabels) > 0',
        'portLevelMtls requires selector',
      ],
    ],
  },
);

const nonEmpty = string({ minLength: 1 });

const jwtRule = object(
  {
    issuer: schema.extend(nonEmpty, 'The required "iss" claim.'),
    audiences: array(nonEmpty, 'The accepted "aud" claims.'),
    jwks: string('The public keys, as a JSON Web Key Set.'),
    ...fields(
      'jwksUri jwks_uri',
      string({
        maxLength: 2048,
        rules: [
          ["self.startsWith('http://') || self.startsWith('https://')", 'url must have scheme http:// or https://'],
        ],
      }),
    ),
    fromHeaders: array(object({ 'name!': nonEmpty, prefix: string() })),
    ...fields('fromParams fromCookies spaceDelimitedClaims', array(nonEmpty)),
    forwardOriginalToken: boolean('Passes the token on to the application.'),
    outputPayloadToHeader: string(),
    outputClaimToHeaders: array(object({ 'claim!': nonEmpty, 'header!': string({ pattern: '^[-_A-Za-z0-9]+$' }) })),
    timeout: duration(),
  },
  { rules: [exclusive('jwks jwksUri jwks_uri', 'only one of jwks or jwksUri can be set')] },
);

export const requestAuthentication = policy({ jwtRules: array(jwtRule, { maxItems: 4096 }) });
