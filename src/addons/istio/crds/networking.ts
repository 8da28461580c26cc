// The specs of the smaller kinds in networking.istio.io.

import { schema } from '../../shared/crd.ts';
import {
  choice,
  connectionPool,
  destination,
  exclusive,
  exportTo,
  fields,
  named,
  oneOf,
  portNumber,
  selector,
  stringMap,
  strings,
  targetRefs,
  uint32,
  workloadSelector,
} from './common.ts';

const { anyObject, array, boolean, int32, map, object, string } = schema;

const certificateFiles = fields('serverCertificate privateKey caCertificates', string());

const serverTls = object({
  mode: choice('PASSTHROUGH SIMPLE MUTUAL AUTO_PASSTHROUGH ISTIO_MUTUAL OPTIONAL_MUTUAL'),
  credentialName: string("A Secret with the certificate and key, in the namespace of the gateway's pods."),
  httpsRedirect: boolean('Redirects HTTP requests to HTTPS.'),
  ...certificateFiles,
  tlsCertificates: array(object(certificateFiles)),
  ...fields('caCertCredentialName caCrl', string()),
  ...fields('credentialNames subjectAltNames cipherSuites verifyCertificateHash verifyCertificateSpki', strings()),
  ...fields('minProtocolVersion maxProtocolVersion', choice('TLS_AUTO TLSV1_0 TLSV1_1 TLSV1_2 TLSV1_3')),
  insecureSkipVerify: boolean(),
});

export const gateway = object({
  selector: stringMap('The labels of the gateway pods to configure, in any namespace.'),
  servers: array(
    object({
      'port!': object({
        'number!': uint32(),
        'name!': string(),
        'protocol!': string('Such as HTTP, HTTPS, TLS or TCP.'),
        targetPort: uint32(),
      }),
      'hosts!': strings('The hosts to serve. A "NAMESPACE/" prefix restricts which VirtualServices may bind.'),
      tls: serverTls,
      ...fields('name bind defaultEndpoint', string()),
    }),
    'The ports to open.',
  ),
});

export const workloadEntry = object({
  ...fields('address network locality serviceAccount', string()),
  ports: map(portNumber, { maxProperties: 128 }),
  labels: stringMap(),
  weight: uint32(),
});

export const workloadGroup = object({
  metadata: object(fields('labels annotations', stringMap())),
  'template!': workloadEntry,
  probe: anyObject(),
});

export const serviceEntry = object(
  {
    'hosts!': array(string({ maxLength: 256, rules: [["self != '*'", 'hostname cannot be wildcard']] }), {
      minItems: 1,
      maxItems: 256,
    }),
    addresses: strings('Virtual IP addresses or CIDR blocks.'),
    ports: schema.listMap(
      ['name'],
      object({ 'name!': string(), 'number!': portNumber, protocol: string(), targetPort: portNumber }),
      { maxItems: 256 },
    ),
    location: choice('MESH_EXTERNAL MESH_INTERNAL'),
    resolution: choice(
      'NONE STATIC DNS DNS_ROUND_ROBIN DYNAMIC_DNS',
      'How endpoints are found. NONE, the default, uses the address that the client connected to.',
    ),
    endpoints: array(workloadEntry, { maxItems: 4096 }),
    workloadSelector: schema.extend(workloadSelector, 'Selects the endpoints by label.'),
    subjectAltNames: strings(),
    exportTo,
  },
  {
    rules: [
      exclusive('workloadSelector endpoints', 'only one of WorkloadSelector or Endpoints can be set'),
      ["!has(self.endpoints) || has(self.resolution) && self.resolution != 'NONE'", 'NONE mode cannot set endpoints'],
    ],
  },
);

const listenerPort = object({ ...fields('name protocol', string()), ...fields('number targetPort', uint32()) });
const listener = { bind: string(), captureMode: choice('DEFAULT IPTABLES NONE') };

export const sidecar = object({
  workloadSelector,
  ingress: array(
    object({ ...listener, 'port!': listenerPort, defaultEndpoint: string(), tls: serverTls, connectionPool }),
  ),
  egress: array(
    object({ ...listener, port: listenerPort, 'hosts!': strings('The visible services, as NAMESPACE/HOST.') }),
  ),
  inboundConnectionPool: connectionPool,
  outboundTrafficPolicy: object({ mode: choice('REGISTRY_ONLY ALLOW_ANY'), egressProxy: destination }),
});

const filter = object({ name: string(), subFilter: named });

const patchMatch = oneOf(
  'listener routeConfiguration cluster waypoint',
  object({
    context: choice('ANY SIDECAR_INBOUND SIDECAR_OUTBOUND GATEWAY WAYPOINT'),
    proxy: object({ proxyVersion: string(), metadata: stringMap() }),
    listener: object({
      ...fields('name portName listenerFilter', string()),
      portNumber: uint32(),
      filterChain: object({
        ...fields('name sni transportProtocol applicationProtocols', string()),
        destinationPort: uint32(),
        filter,
      }),
    }),
    routeConfiguration: object({
      ...fields('name portName gateway', string()),
      portNumber: uint32(),
      vhost: object({
        ...fields('name domainName', string()),
        route: object({ name: string(), action: choice('ANY ROUTE REDIRECT DIRECT_RESPONSE') }),
      }),
    }),
    cluster: object({ ...fields('name service subset', string()), portNumber: uint32() }),
    waypoint: object({ filter, portNumber: uint32(), route: named }),
  }),
);

export const envoyFilter = object(
  {
    workloadSelector,
    targetRefs,
    priority: int32(),
    configPatches: array(
      object({
        applyTo: choice(
          'INVALID LISTENER FILTER_CHAIN NETWORK_FILTER HTTP_FILTER ROUTE_CONFIGURATION VIRTUAL_HOST HTTP_ROUTE CLUSTER EXTENSION_CONFIG BOOTSTRAP LISTENER_FILTER',
        ),
        match: patchMatch,
        patch: object({
          operation: choice(
            'INVALID MERGE ADD REMOVE INSERT_BEFORE INSERT_AFTER INSERT_FIRST REPLACE MERGE_AND_REPLACE_LIST',
          ),
          filterClass: choice('UNSPECIFIED AUTHN AUTHZ STATS'),
          value: anyObject('Envoy configuration.'),
        }),
      }),
    ),
  },
  { rules: [exclusive('workloadSelector targetRefs', 'only one of targetRefs or workloadSelector can be set')] },
);

export const proxyConfig = object({
  selector,
  concurrency: int32({ minimum: 0 }),
  environmentVariables: stringMap(),
  image: object({ imageType: string() }),
});
