// The Gateway API kinds that are acted on, as the API server returns them: with defaults applied.

import type { Condition, LabelSelector } from '../../kubernetes/api/generated/types.ts';
import type { KubernetesObject, Resource } from '../../kubernetes/client/index.ts';

export const group = 'gateway.networking.k8s.io';

export interface Reference {
  group: string;
  kind: string;
  name: string;
  namespace?: string;
}

export interface GatewayClass extends KubernetesObject {
  spec: { controllerName: string; description?: string; parametersRef?: Reference };
  status?: { conditions?: Condition[] };
}

export type RouteKind = Pick<Reference, 'group' | 'kind'>;

export interface Listener {
  name: string;
  port: number;
  protocol: string;
  hostname?: string;
  tls?: { certificateRefs?: Reference[]; options?: Record<string, string> };
  allowedRoutes: { kinds?: RouteKind[]; namespaces: { from: 'All' | 'Same' | 'Selector'; selector?: LabelSelector } };
}

interface ClientValidation {
  validation?: { caCertificateRefs: Reference[]; mode?: string };
}

export interface GatewayStatus {
  addresses?: { type: string; value: string }[];
  conditions?: Condition[];
  listeners?: { name: string; attachedRoutes: number; supportedKinds: RouteKind[]; conditions: Condition[] }[];
}

export interface Gateway extends KubernetesObject {
  spec: {
    gatewayClassName: string;
    listeners: Listener[];
    addresses?: { type: string; value?: string }[];
    infrastructure?: {
      labels?: Record<string, string>;
      annotations?: Record<string, string>;
      parametersRef?: Reference;
    };
    tls?: { frontend?: { default: ClientValidation; perPort?: { port: number; tls: ClientValidation }[] } };
  };
  status?: GatewayStatus;
}

export interface ParentReference extends Reference {
  sectionName?: string;
  port?: number;
}

export interface BackendReference extends Reference {
  port?: number;
}

export interface ValueMatch {
  type: 'Exact' | 'RegularExpression';
  name: string;
  value: string;
}

export interface HTTPRouteMatch {
  path: { type: 'Exact' | 'PathPrefix' | 'RegularExpression'; value: string };
  method?: string;
  headers?: ValueMatch[];
  queryParams?: ValueMatch[];
}

interface HeaderModifier {
  set?: { name: string; value: string }[];
  add?: { name: string; value: string }[];
  remove?: string[];
}

export interface PathModifier {
  replaceFullPath?: string;
  replacePrefixMatch?: string;
}

export interface HTTPRouteFilter {
  type: string;
  requestHeaderModifier?: HeaderModifier;
  responseHeaderModifier?: HeaderModifier;
  requestRedirect?: {
    scheme?: 'http' | 'https';
    hostname?: string;
    port?: number;
    path?: PathModifier;
    statusCode: number;
  };
  urlRewrite?: { hostname?: string; path?: PathModifier };
  requestMirror?: {
    backendRef: BackendReference;
    percent?: number;
    fraction?: { numerator: number; denominator: number };
  };
  cors?: {
    allowOrigins?: string[];
    allowMethods?: string[];
    allowHeaders?: string[];
    exposeHeaders?: string[];
    allowCredentials?: boolean;
    maxAge: number;
  };
  extensionRef?: Reference;
}

export interface HTTPRouteRule {
  name?: string;
  matches: HTTPRouteMatch[];
  filters?: HTTPRouteFilter[];
  backendRefs?: (BackendReference & { weight: number; filters?: HTTPRouteFilter[] })[];
  timeouts?: { request?: string; backendRequest?: string };
}

export interface RouteParentStatus {
  parentRef: ParentReference;
  controllerName: string;
  conditions: Condition[];
}

export interface HTTPRoute extends KubernetesObject {
  spec: { parentRefs?: ParentReference[]; hostnames?: string[]; rules: HTTPRouteRule[] };
  status?: { parents: RouteParentStatus[] };
}

export interface ReferenceGrant extends KubernetesObject {
  spec: {
    from: { group: string; kind: string; namespace: string }[];
    to: { group: string; kind: string; name?: string }[];
  };
}

/** Read only to fail closed. */
export interface BackendTLSPolicy extends KubernetesObject {
  spec: { targetRefs: (Reference & { sectionName?: string })[] };
}

const v1 = { group, version: 'v1', namespaced: true };

export const gatewayClasses: Resource<GatewayClass> = {
  ...v1,
  resource: 'gatewayclasses',
  kind: 'GatewayClass',
  namespaced: false,
};
export const gateways: Resource<Gateway> = { ...v1, resource: 'gateways', kind: 'Gateway' };
export const httpRoutes: Resource<HTTPRoute> = { ...v1, resource: 'httproutes', kind: 'HTTPRoute' };
/** Read as v1beta1, which older releases of upstream's CRDs also serve. */
export const referenceGrants: Resource<ReferenceGrant> = {
  ...v1,
  version: 'v1beta1',
  resource: 'referencegrants',
  kind: 'ReferenceGrant',
};

export const backendTlsPolicies: Resource<BackendTLSPolicy> = {
  ...v1,
  resource: 'backendtlspolicies',
  kind: 'BackendTLSPolicy',
};

/** The other kinds of the standard channel, which are stored but not acted on. */
export const unsupportedKinds = {
  grpcRoutes: { ...v1, resource: 'grpcroutes', kind: 'GRPCRoute' },
  tlsRoutes: { ...v1, resource: 'tlsroutes', kind: 'TLSRoute' },
  tcpRoutes: { ...v1, resource: 'tcproutes', kind: 'TCPRoute' },
  udpRoutes: { ...v1, resource: 'udproutes', kind: 'UDPRoute' },
  listenerSets: { ...v1, resource: 'listenersets', kind: 'ListenerSet' },
  backendTlsPolicies,
};
