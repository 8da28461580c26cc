// Resolves references to Services and Secrets. The ReferenceGrant is checked first, so that a status never reveals
// whether an object exists in a namespace that has granted nothing.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import type { Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import {
  type BackendReference,
  type BackendTLSPolicy,
  type Gateway,
  group,
  type HTTPRoute,
  type Reference,
  type ReferenceGrant,
  type RouteKind,
} from '../api.ts';
import type { KeyPair, Problem, ProxySnapshot, Snapshot } from './snapshot.ts';

export const namespaceOf = (reference: Reference, from: KubernetesObject): string =>
  reference.namespace ?? from.metadata.namespace ?? '';

/** The "namespace/name" key of the referenced object. */
export const targetKey = (reference: Reference, from: KubernetesObject): string =>
  `${namespaceOf(reference, from)}/${reference.name}`;

export const groupKind = (of: RouteKind): string => (of.group ? `${of.kind}.${of.group}` : of.kind);

export const findTarget = <T extends KubernetesObject>(
  objects: readonly T[],
  reference: Reference,
  from: KubernetesObject,
): T | undefined =>
  objects.find(
    ({ metadata }) => metadata.name === reference.name && metadata.namespace === namespaceOf(reference, from),
  );

export function isPermitted(grants: readonly ReferenceGrant[], from: KubernetesObject, to: Reference): boolean {
  const { namespace } = from.metadata;
  if (namespaceOf(to, from) === namespace) return true;
  const coversSource = ({ spec }: ReferenceGrant) =>
    spec.from.some((each) => each.group === group && each.kind === from.kind && each.namespace === namespace);
  // An entry without a name covers every object of its kind.
  const coversTarget = ({ spec }: ReferenceGrant) =>
    spec.to.some((each) => each.group === to.group && each.kind === to.kind && (each.name ?? to.name) === to.name);
  return grants.some(
    (grant) => grant.metadata.namespace === to.namespace && coversSource(grant) && coversTarget(grant),
  );
}

export const notPermitted = (from: KubernetesObject, to: Reference): Problem => ({
  reason: 'RefNotPermitted',
  message: `No ReferenceGrant in namespace ${to.namespace} allows ${from.kind}s in namespace ${from.metadata.namespace} to refer to ${to.kind} ${to.name}`,
});

export interface ResolvedBackend {
  service: Service;
  port: ServicePort;
}

const requiresTls = ({ metadata, spec }: BackendTLSPolicy, { service, port }: ResolvedBackend) =>
  metadata.namespace === service.metadata.namespace &&
  spec.targetRefs.some(
    ({ kind, name, sectionName = port.name }) =>
      kind === 'Service' && name === service.metadata.name && sectionName === port.name,
  );

export function resolveBackend(
  snapshot: Pick<Snapshot, 'services' | 'referenceGrants' | 'backendTlsPolicies' | 'allowAllBackends'>,
  route: HTTPRoute,
  reference: BackendReference,
): ResolvedBackend | Problem {
  const kind = groupKind(reference);
  if (kind !== 'Service') {
    return {
      reason: 'InvalidKind',
      message: `Backend ${reference.name} has kind ${kind}, but only Service is supported`,
    };
  }
  if (!snapshot.allowAllBackends && !isPermitted(snapshot.referenceGrants, route, reference)) {
    return notPermitted(route, reference);
  }
  const subject = `Service ${targetKey(reference, route)}`;
  const service = findTarget(snapshot.services, reference, route);
  if (!service) return { reason: 'BackendNotFound', message: `${subject} does not exist` };
  // The specification advises against these, because they would bypass ReferenceGrants.
  if (service.spec.type === 'ExternalName') {
    return { reason: 'InvalidKind', message: `${subject} has type ExternalName, which is not supported` };
  }
  const port = service.spec.ports?.find((each) => each.port === reference.port && each.protocol === 'TCP');
  if (!port) return { reason: 'BackendNotFound', message: `${subject} has no TCP port ${reference.port}` };
  if (port.appProtocol === 'kubernetes.io/h2c' || port.appProtocol === 'kubernetes.io/wss') {
    return {
      reason: 'UnsupportedProtocol',
      message: `${subject} has appProtocol ${port.appProtocol}, but only plain HTTP/1.1 is supported`,
    };
  }
  const policy = snapshot.backendTlsPolicies.find((each) => requiresTls(each, { service, port }));
  if (policy) {
    return {
      reason: 'UnsupportedProtocol',
      message: `BackendTLSPolicy ${policy.metadata.name} requires TLS to ${subject}, but only plain HTTP/1.1 is supported`,
    };
  }
  return { service, port };
}

export function resolveCertificate(snapshot: ProxySnapshot, gateway: Gateway, reference: Reference): KeyPair | Problem {
  const invalid = (message: string) => ({ reason: 'InvalidCertificateRef', message });
  if (!isPermitted(snapshot.referenceGrants, gateway, reference)) return notPermitted(gateway, reference);
  const kind = groupKind(reference);
  if (kind !== 'Secret') return invalid(`Certificate ${reference.name} has kind ${kind}, but only Secret is supported`);
  const subject = `Secret ${targetKey(reference, gateway)}`;
  const secret = findTarget(snapshot.secrets, reference, gateway);
  if (!secret) return invalid(`${subject} does not exist`);
  const { 'tls.crt': cert, 'tls.key': key } = secret.data ?? {};
  if (!cert || !key) return invalid(`${subject} must contain tls.crt and tls.key`);
  const pair = { cert: textOfBase64(cert), key: textOfBase64(key) };
  const error = snapshot.keyPairError(pair);
  return error ? invalid(`${subject} does not contain a valid certificate and key: ${error}`) : pair;
}
