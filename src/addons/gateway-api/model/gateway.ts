// Validates a Gateway and its listeners, and collects the routes of each. A faulty listener does not affect the others.

import type { Gateway, GatewayClass, HTTPRoute, Listener, Reference } from '../api.ts';
import { istioTlsModeOption } from '../names.ts';
import { allowsHttpRoutes, attach, isHttp, isHttpRouteKind, parentGateway } from './attachment.ts';
import { anyHost, intersect } from './hostnames.ts';
import { groupKind, resolveCertificate } from './references.ts';
import { hasValidRule } from './rules.ts';
import { isProblem, type KeyPair, type Problem, type ProxySnapshot, type Snapshot } from './snapshot.ts';

export interface ResolvedListener {
  spec: Listener;
  routes: HTTPRoute[];
  keyPair?: KeyPair;
  clientCa?: string;
  rejected?: Problem;
  conflict?: Problem;
  overlap?: Problem;
  unresolved?: Problem;
  /** Whether the proxy can serve it. */
  valid: boolean;
}

export interface ResolvedGateway {
  gateway: Gateway;
  listeners: ResolvedListener[];
  rejected?: Problem;
}

/** The Gateway's class, if it belongs to this controller. */
export const managedClass = (snapshot: Snapshot, gateway: Gateway): GatewayClass | undefined =>
  snapshot.gatewayClasses.find(
    ({ metadata, spec }) =>
      metadata.name === gateway.spec.gatewayClassName && spec.controllerName === snapshot.controllerName,
  );

export const invalidParameters = (reference: Reference | undefined): Problem | undefined =>
  reference && {
    reason: 'InvalidParameters',
    message: `parametersRef refers to ${groupKind(reference)} ${reference.name}, but this controller takes no parameters`,
  };

export function clientValidationOf({ spec }: Gateway, { port }: Listener) {
  const frontend = spec.tls?.frontend;
  return (frontend?.perPort?.find((each) => each.port === port)?.tls ?? frontend?.default)?.validation;
}

function listenerRejection(snapshot: ProxySnapshot, gateway: Gateway, listener: Listener): Problem | undefined {
  const { protocol, port } = listener;
  if (!isHttp(listener))
    return { reason: 'UnsupportedProtocol', message: `Protocol ${protocol} is not supported, only HTTP and HTTPS` };
  if (snapshot.reservedPorts.includes(port))
    return { reason: 'PortUnavailable', message: `Port ${port} is reserved by the proxy` };
  const validatesClients = clientValidationOf(gateway, listener) || listener.tls?.options?.[istioTlsModeOption];
  // Fail closed: serving the listener would admit clients that the Gateway is meant to reject.
  if (protocol === 'HTTPS' && validatesClients && !snapshot.clientCa)
    return {
      reason: 'UnsupportedValue',
      message: 'Client certificate validation is not supported',
    };
  return undefined;
}

function certificateOf(snapshot: ProxySnapshot, gateway: Gateway, { tls }: Listener): KeyPair | Problem {
  const results = (tls?.certificateRefs ?? []).map((reference) => resolveCertificate(snapshot, gateway, reference));
  return (
    results.find(isProblem) ??
    results[0] ?? { reason: 'InvalidCertificateRef', message: 'An HTTPS listener requires tls.certificateRefs' }
  );
}

function resolveListener(
  snapshot: ProxySnapshot,
  gateway: Gateway,
  spec: Listener,
  routes: HTTPRoute[],
): ResolvedListener {
  const peers = gateway.spec.listeners.filter(
    (each) => each !== spec && each.port === spec.port && isHttp(each) && isHttp(spec),
  );
  const conflicting = peers.find(({ protocol }) => protocol !== spec.protocol);
  const conflict = conflicting && {
    reason: 'ProtocolConflict',
    message: `Port ${spec.port} cannot serve both ${spec.protocol} (listener ${spec.name}) and ${conflicting.protocol} (listener ${conflicting.name})`,
  };
  const rejected = listenerRejection(snapshot, gateway, spec) ?? conflict;
  const kind = spec.allowedRoutes.kinds?.find((each) => !isHttpRouteKind(each));
  const unresolved = kind && {
    reason: 'InvalidRouteKinds',
    message: `Route kind ${groupKind(kind)} is not supported, only HTTPRoute`,
  };
  const listener = { spec, routes, rejected, conflict, unresolved, valid: !rejected && allowsHttpRoutes(spec) };
  if (spec.protocol !== 'HTTPS') return listener;

  const keyPair = certificateOf(snapshot, gateway, spec);
  if (isProblem(keyPair)) return { ...listener, unresolved: keyPair, valid: false };
  const ca = snapshot.clientCa?.(gateway, spec);
  if (ca && isProblem(ca)) return { ...listener, unresolved: ca, valid: false };
  const overlapping = peers.find(
    ({ protocol, hostname = anyHost }) => protocol === 'HTTPS' && intersect(spec.hostname, [hostname]).length > 0,
  );
  const overlap = overlapping && {
    reason: 'OverlappingHostnames',
    message: `The hostname overlaps with that of listener ${overlapping.name}`,
  };
  return { ...listener, keyPair, clientCa: ca?.pem, overlap };
}

function gatewayRejection(snapshot: ProxySnapshot, gateway: Gateway, gatewayClass: GatewayClass): Problem | undefined {
  const { spec } = gateway;
  const ofClass = invalidParameters(gatewayClass.spec.parametersRef);
  if (ofClass)
    return { ...ofClass, message: `GatewayClass ${spec.gatewayClassName} is not accepted: ${ofClass.message}` };
  if (snapshot.infrastructureProblem) return snapshot.infrastructureProblem(gateway);
  const address = spec.addresses?.find(({ type }) => type !== 'IPAddress');
  if (address)
    return { reason: 'UnsupportedAddress', message: `Address type ${address.type} is not supported, only IPAddress` };
  return invalidParameters(spec.infrastructure?.parametersRef);
}

/** Returns undefined for a Gateway that is not this controller's. */
export function resolveGateway(snapshot: ProxySnapshot, gateway: Gateway): ResolvedGateway | undefined {
  const gatewayClass = managedClass(snapshot, gateway);
  if (!gatewayClass) return undefined;
  const attachments = snapshot.httpRoutes.map((route) => ({
    route,
    listeners: (route.spec.parentRefs ?? [])
      .filter((parent) => parentGateway([gateway], route, parent) && hasValidRule(route))
      .map((parent) => attach(snapshot.namespaces, gateway, route, parent))
      .flatMap((result) => (isProblem(result) ? [] : result)),
  }));
  const listeners = gateway.spec.listeners.map((spec) => {
    const routes = attachments.filter((each) => each.listeners.includes(spec)).map(({ route }) => route);
    return resolveListener(snapshot, gateway, spec, routes);
  });
  return { gateway, listeners, rejected: gatewayRejection(snapshot, gateway, gatewayClass) };
}

export const servedListeners = ({ rejected, listeners }: ResolvedGateway): ResolvedListener[] =>
  rejected ? [] : listeners.filter(({ valid }) => valid);
