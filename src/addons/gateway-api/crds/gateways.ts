// The schemas of GatewayClass, Gateway and ListenerSet.

import { type Schema, schema as s } from '../../shared/crd.ts';
import { group } from '../api.ts';
import {
  apiGroup,
  conditions,
  controller,
  dnsName,
  domainPath,
  hostname,
  hostnamePattern,
  kind,
  list,
  localReference,
  namedList,
  namespace,
  nonEmpty,
  options,
  pendingStatus,
  port,
  type Rule,
  referenceTo,
  subdomain,
  text,
  withDefault,
} from './common.ts';

const parameters = 'An object with settings that are specific to the implementation.';

export const gatewayClassSchema = s.object(
  {
    'spec!': s.object(
      {
        'controllerName!': s.extend(controller, { rules: [['self == oldSelf', 'Value is immutable']] }),
        description: s.string({ maxLength: 64, description: 'A short note for users of the class.' }),
        parametersRef: s.object({ ...localReference, namespace }, parameters),
      },
      'The controller and its settings.',
    ),
    status: pendingStatus(['Accepted'], {
      supportedFeatures: namedList(64, { 'name!': s.string() }, 'The conformance features that the controller claims.'),
    }),
  },
  'Names the controller that implements the Gateways of this class.',
);

const atomic = { 'x-kubernetes-list-type': 'atomic' };
const selector = s.object(
  {
    matchLabels: s.map(s.string(), 'Labels that must all be present.'),
    matchExpressions: s.array(
      s.object({
        'key!': s.string(),
        'operator!': s.string('In, NotIn, Exists or DoesNotExist.'),
        values: s.array(s.string(), atomic),
      }),
      { ...atomic, description: 'Requirements that must all be met.' },
    ),
  },
  { 'x-kubernetes-map-type': 'atomic', description: 'Selects namespaces by their labels, if from is Selector.' },
);

const allowedNamespaces = (from: 'Same' | 'None') =>
  s.object(
    {
      from: s.enum([...new Set(['All', 'Selector', 'Same', from])], {
        default: from,
        description: "Same means the Gateway's own namespace.",
      }),
      selector,
    },
    { default: { from }, description: 'The namespaces that they may be in.' },
  );

const routeKinds = list(
  8,
  s.object({ group: withDefault(group, apiGroup), 'kind!': kind }),
  'The kinds of route that may attach.',
);
const secretRef = s.object(referenceTo('Secret'));

const listener = {
  'name!': dnsName("Unique within the Gateway. A route's sectionName refers to it."),
  'port!': port('The port that clients connect to.'),
  'protocol!': text(
    255,
    'HTTP, HTTPS, TLS, TCP or UDP.',
    `^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?$|${subdomain}\\/[A-Za-z0-9]+$`,
  ),
  hostname: hostname('The host to match, which may start with a wildcard label. Defaults to all hosts.'),
  tls: s.object(
    {
      mode: s.enum(['Terminate', 'Passthrough'], {
        default: 'Terminate',
        description: 'Whether the Gateway decrypts the traffic.',
      }),
      certificateRefs: list(
        64,
        secretRef,
        'Secrets with tls.crt and tls.key. One in another namespace needs a ReferenceGrant there.',
      ),
      options: options('TLS settings that are specific to the implementation.'),
    },
    {
      description: 'Settings for the protocols HTTPS and TLS.',
      rules: [
        [
          "self.mode != 'Terminate' || has(self.certificateRefs) && size(self.certificateRefs) > 0 || has(self.options) && size(self.options) > 0",
          'certificateRefs or options must be specified when mode is Terminate',
        ],
      ],
    },
  ),
  allowedRoutes: s.object(
    { kinds: routeKinds, namespaces: allowedNamespaces('Same') },
    {
      default: { namespaces: { from: 'Same' } },
      description: "The routes that may attach. Defaults to those in the Gateway's namespace.",
    },
  ),
};

const none = (fault: string, message: string): Rule => [`!self.exists(a, ${fault})`, message];
const unique = (same: string, message: string): Rule => [`self.all(a, self.exists_one(b, ${same}))`, message];

const listeners = nonEmpty(
  namedList(64, listener, 'The ports, protocols and hostnames on which traffic is accepted.', [
    none(
      "has(a.tls) && a.protocol in ['HTTP', 'TCP', 'UDP']",
      "tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']",
    ),
    none(
      "has(a.tls) && a.protocol == 'HTTPS' && a.tls.mode != 'Terminate'",
      'tls mode must be Terminate for protocol HTTPS',
    ),
    none("!has(a.tls) && a.protocol == 'TLS'", 'tls mode must be set for protocol TLS'),
    none(
      "has(a.hostname) && a.protocol in ['TCP', 'UDP']",
      "hostname must not be specified for protocols ['TCP', 'UDP']",
    ),
    unique('a.name == b.name', 'Listener name must be unique within the Gateway'),
    unique(
      'a.port == b.port && a.protocol == b.protocol && has(a.hostname) == has(b.hostname) && (!has(a.hostname) || a.hostname == b.hostname)',
      'Combination of port, protocol and hostname must be unique for each listener',
    ),
  ]),
);

const listenerStatuses = namedList(
  64,
  {
    'name!': dnsName('The name of the listener.'),
    'attachedRoutes!': s.int32('The number of routes attached to it.'),
    supportedKinds: routeKinds,
    'conditions!': conditions,
  },
  'The state of each listener.',
);

const isIp = { enum: ['IPAddress'] };
const address = (value: Record<string, Schema>, requirement: string) =>
  s.object(
    {
      type: withDefault(
        'IPAddress',
        text(253, 'Usually IPAddress or Hostname.', `^Hostname|IPAddress|NamedAddress|${domainPath}$`),
      ),
      ...value,
    },
    {
      oneOf: [
        { properties: { type: isIp, value: { anyOf: [{ format: 'ipv4' }, { format: 'ipv6' }] } } },
        { properties: { type: { not: isIp } } },
      ],
      rules: [
        [
          `self.type != 'Hostname' || !has(self.value) || self.value.matches(r'${hostnamePattern}')`,
          `Hostname value must ${requirement} valid characters (matching ${hostnamePattern})`,
        ],
      ],
    },
  );

const requestedAddresses = list(
  16,
  address({ value: s.string({ maxLength: 253, description: 'The address.' }) }, 'be empty or contain only'),
  'Requests specific addresses. By default, one is assigned.',
  ['IPAddress', 'Hostname'].map((type) =>
    none(
      `a.type == '${type}' && has(a.value) && !self.exists_one(b, b.type == a.type && has(b.value) && b.value == a.value)`,
      `${type} values must be unique`,
    ),
  ),
);

const keyRules = (noun: string): Rule[] => [
  none(
    `!a.matches(r'^(${subdomain}/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')`,
    `${noun} keys must be in the form of an optional DNS subdomain prefix followed by a required name segment of up to 63 characters.`,
  ),
  none(
    "size(a.split('/')[0]) >= 253",
    `If specified, the ${noun.toLowerCase()} key's prefix must be a DNS subdomain not longer than 253 characters in total.`,
  ),
];

const infrastructure = s.object(
  {
    labels: s.map(s.string({ minLength: 0, maxLength: 63, pattern: '^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$' }), {
      maxProperties: 8,
      description: 'Labels for those objects.',
      rules: keyRules('Label'),
    }),
    annotations: s.extend(options('Annotations for those objects.'), { rules: keyRules('Annotation') }),
    parametersRef: s.object(localReference, parameters),
  },
  'Settings for the objects that the controller creates for the Gateway.',
);

const clientValidation = s.object({
  validation: s.object(
    {
      'caCertificateRefs!': nonEmpty(
        list(16, s.object({ ...localReference, namespace }), 'The trusted CA certificates.'),
      ),
      mode: s.enum(['AllowValidOnly', 'AllowInsecureFallback'], { default: 'AllowValidOnly' }),
    },
    'How client certificates are verified.',
  ),
});

const mutualTls = s.object(
  {
    backend: s.object({ clientCertificateRef: secretRef }, 'The certificate to present to backends.'),
    frontend: s.object(
      {
        'default!': clientValidation,
        perPort: s.listMap(
          ['port'],
          s.object({ 'port!': port('The port of the listeners.'), 'tls!': clientValidation }),
          {
            maxItems: 64,
            rules: [unique('a.port == b.port', 'Port for TLS configuration must be unique within the Gateway')],
          },
        ),
      },
      'Verification of client certificates on HTTPS listeners.',
    ),
  },
  "Mutual TLS. Server certificates go in a listener's tls field.",
);

export const gatewaySchema = s.object(
  {
    'spec!': s.object(
      {
        'gatewayClassName!': text(253, 'The GatewayClass whose controller implements this Gateway.'),
        'listeners!': listeners,
        addresses: requestedAddresses,
        infrastructure,
        allowedListeners: s.object({ namespaces: allowedNamespaces('None') }, 'The ListenerSets that may attach.'),
        tls: mutualTls,
      },
      'The class and listeners of the Gateway.',
    ),
    status: pendingStatus(['Accepted', 'Programmed'], {
      addresses: list(
        16,
        address({ 'value!': text(253, 'The address.') }, 'only contain'),
        'Where clients reach the Gateway.',
      ),
      listeners: listenerStatuses,
      attachedListenerSets: s.int32('The number of attached ListenerSets.'),
    }),
  },
  'Requests a proxy or load balancer, with listeners that routes attach to.',
);

export const listenerSetSchema = s.object(
  {
    'spec!': s.object({
      'parentRef!': s.object(referenceTo('Gateway', group), 'The Gateway to extend.'),
      'listeners!': listeners,
    }),
    status: pendingStatus(['Accepted', 'Programmed'], { listeners: listenerStatuses }),
  },
  'Adds listeners to a Gateway.',
);
