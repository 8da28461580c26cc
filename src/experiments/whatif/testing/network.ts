// Builders of NetworkPolicies, Ingresses and routes, for tests.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { object } from './scenarios.ts';

export const podsOf = (app: string) => ({ podSelector: { matchLabels: { app } } });

export const networkPolicy = (name: string, spec: object): KubeObject =>
  object('networking.k8s.io/v1', 'NetworkPolicy', name, { spec: { podSelector: {}, ...spec } });

export const defaultDeny = (...policyTypes: string[]): KubeObject => networkPolicy('deny', { policyTypes });

/** A policy for the pods of the workload web. */
export const allowIngress = (...ingress: object[]): KubeObject => networkPolicy('allow', { ...podsOf('web'), ingress });

export function ingress(name: string, port: number | string): KubeObject {
  const backend = { service: { name, port: typeof port === 'string' ? { name: port } : { number: port } } };
  const rules = [{ http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  return object('networking.k8s.io/v1', 'Ingress', `to-${name}`, { spec: { rules } });
}

export const httpRoute = (backend: object, parent: object = {}): KubeObject =>
  object('gateway.networking.k8s.io/v1', 'HTTPRoute', 'site', {
    spec: { parentRefs: [{ name: 'gateway', ...parent }], rules: [{ backendRefs: [backend] }] },
  });
