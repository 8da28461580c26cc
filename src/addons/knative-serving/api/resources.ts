// The API resources of Knative Serving.

import type { KubernetesObject, Resource } from '../../../kubernetes/client/index.ts';
import type {
  ClusterDomainClaim,
  Configuration,
  DomainMapping,
  KnativeIngress,
  KnativeService,
  Metric,
  PodAutoscaler,
  Revision,
  Route,
  ServerlessService,
} from './types.ts';

const groupVersion =
  (group: string, version: string) =>
  <T extends KubernetesObject>(resource: string, kind: string, { namespaced = true } = {}): Resource<T> => ({
    group,
    version,
    resource,
    kind,
    namespaced,
  });

const serving = groupVersion('serving.knative.dev', 'v1');
const servingBeta = groupVersion('serving.knative.dev', 'v1beta1');
const autoscaling = groupVersion('autoscaling.internal.knative.dev', 'v1alpha1');
const networking = groupVersion('networking.internal.knative.dev', 'v1alpha1');

export const knativeServices = serving<KnativeService>('services', 'Service');
export const configurations = serving<Configuration>('configurations', 'Configuration');
export const revisions = serving<Revision>('revisions', 'Revision');
export const routes = serving<Route>('routes', 'Route');
export const domainMappings = servingBeta<DomainMapping>('domainmappings', 'DomainMapping');
export const podAutoscalers = autoscaling<PodAutoscaler>('podautoscalers', 'PodAutoscaler');
export const metrics = autoscaling<Metric>('metrics', 'Metric');
export const serverlessServices = networking<ServerlessService>('serverlessservices', 'ServerlessService');
export const knativeIngresses = networking<KnativeIngress>('ingresses', 'Ingress');
export const clusterDomainClaims = networking<ClusterDomainClaim>('clusterdomainclaims', 'ClusterDomainClaim', {
  namespaced: false,
});
