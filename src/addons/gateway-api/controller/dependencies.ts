// Maps a changed object to the HTTPRoutes and Gateways that depend on it.

import { type InformerFactory, type KubernetesObject, keyOf, type Resource } from '../../../kubernetes/client/index.ts';
import type { Gateway, HTTPRoute, ReferenceGrant } from '../api.ts';
import { isGatewayRef, isServiceRef } from '../model/attachment.ts';
import { targetKey } from '../model/references.ts';
import { backendRefsOf } from '../model/rules.ts';

export const gatewayKeysOf = (route: HTTPRoute): string[] =>
  (route.spec.parentRefs ?? []).filter(isGatewayRef).map((parent) => targetKey(parent, route));

export const usesService = (key: string) => (route: HTTPRoute) =>
  [...backendRefsOf(route), ...(route.spec.parentRefs ?? []).filter(isServiceRef)].some(
    (reference) => targetKey(reference, route) === key,
  );

export const usesSecret = (secret: KubernetesObject) => (gateway: Gateway) =>
  gateway.spec.listeners.some(({ tls }) =>
    tls?.certificateRefs?.some((reference) => targetKey(reference, gateway) === keyOf(secret)),
  );

export const isTrustedBy = (grant: ReferenceGrant) => (object: KubernetesObject) =>
  grant.spec.from.some(({ kind, namespace }) => kind === object.kind && namespace === object.metadata.namespace);

export const isIn = (namespace: KubernetesObject) => (object: KubernetesObject) =>
  object.metadata.namespace === namespace.metadata.name;

export const serviceKeyOf = ({ metadata }: KubernetesObject): string =>
  `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`;

/** For rare changes, which are not worth mapping exactly. */
export const allKeys = (informers: InformerFactory, resource: Resource) => (): string[] =>
  informers.of(resource).lister.list().map(keyOf);
