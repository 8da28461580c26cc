// The CustomResourceDefinitions, with upstream's names, categories and columns. The webhook does most validation.

import type { Resource } from '../../../kubernetes/client/index.ts';
import { type Column, crdManifest, type Schema, schema } from '../../shared/crd.ts';
import * as api from '../api/resources.ts';
import { kinds } from '../kinds.ts';
import { intOrString, revisionSpec } from './revision-schema.ts';

const { array, boolean, int32, int64, map, object, string } = schema;

const stringMap = map(string());
const reference = (description: string) =>
  object({ apiVersion: string(), 'kind!': string(), 'name!': string(), namespace: string() }, description);

const commonStatus = {
  observedGeneration: int64('The generation of the spec that this status describes.'),
  conditions: array(
    object({
      'type!': string(),
      'status!': string(),
      reason: string(),
      message: string(),
      severity: string(),
      lastTransitionTime: string(),
    }),
    'Ready summarizes all conditions that have no severity.',
  ),
};

const template = object(
  {
    metadata: object(
      { name: string(), namespace: string(), labels: stringMap, annotations: stringMap },
      { 'x-kubernetes-preserve-unknown-fields': true },
    ),
    spec: revisionSpec,
  },
  'Every change to the template creates a Revision. Autoscaling annotations belong in its metadata.',
);

const traffic = array(
  object({
    tag: string('Gives this target a URL of its own, TAG-NAME.NAMESPACE.DOMAIN.'),
    revisionName: string('Pins the target to one Revision.'),
    configurationName: string('Follows the latest ready Revision of this Configuration. Not allowed in a Service.'),
    latestRevision: boolean('Whether the target follows the latest ready Revision.'),
    percent: int64('The share of requests to the main URL.'),
    url: string('The URL of a tagged target. Set only in the status.'),
  }),
  'How requests are split between Revisions. The percentages must add up to 100.',
);

const latestRevisions = {
  latestCreatedRevisionName: string('The Revision of the current template, which may not be ready.'),
  latestReadyRevisionName: string('The newest Revision that has become ready.'),
};
const addressable = { url: string('The URL for clients.'), address: object({ url: string() }, 'The URL for pods.') };
const loadBalancer = object({ ingress: array(object({ domainInternal: string() })) });

const ingressPath = object({
  path: string('A path prefix.'),
  headers: map(object({ 'exact!': string() })),
  rewriteHost: string(),
  appendHeaders: stringMap,
  'splits!': array(
    object({
      'serviceNamespace!': string(),
      'serviceName!': string(),
      'servicePort!': intOrString,
      percent: int32({ minimum: 0, maximum: 100 }),
      appendHeaders: stringMap,
    }),
  ),
});

const ready: Column[] = [
  ['Ready', ".status.conditions[?(@.type=='Ready')].status"],
  ['Reason', ".status.conditions[?(@.type=='Ready')].reason"],
];
const url: Column = ['URL', '.status.url'];
const latest: Column[] = [
  ['LatestCreated', '.status.latestCreatedRevisionName'],
  ['LatestReady', '.status.latestReadyRevisionName'],
];

interface Kind {
  description: string;
  spec: Schema;
  status?: Record<string, Schema>;
  columns?: Column[];
}

function define(of: Resource, { description, spec, status, columns }: Kind) {
  const [area = ''] = of.group.split('.');
  return crdManifest(of, {
    schema: object({ 'spec!': spec, ...(status && { status: object({ ...commonStatus, ...status }) }) }, description),
    shortNames: kinds[of.group]?.find(([kind]) => kind === of.kind)?.slice(2),
    categories: area === 'serving' ? ['all', 'knative', area] : ['knative-internal', area],
    columns,
  });
}

export const crds = () => [
  define(api.knativeServices, {
    description:
      'An application that scales with its requests. It manages a Configuration and a Route of the same name.',
    spec: object({ 'template!': template, traffic }),
    status: { ...latestRevisions, ...addressable, traffic },
    columns: [url, ...latest, ...ready],
  }),
  define(api.configurations, {
    description: 'The template from which Revisions are created.',
    spec: object({ 'template!': template }),
    status: latestRevisions,
    columns: [...latest, ...ready],
  }),
  define(api.revisions, {
    description: 'An immutable snapshot of a template. Each Revision has its own Deployment and scales independently.',
    spec: revisionSpec,
    status: {
      actualReplicas: int32('The number of ready pods.'),
      desiredReplicas: int32('The number of pods that the autoscaler requests.'),
      containerStatuses: array(object({ name: string(), imageDigest: string() })),
    },
    columns: [
      ['Config Name', ".metadata.labels['serving\\.knative\\.dev/configuration']"],
      ['Generation', ".metadata.labels['serving\\.knative\\.dev/configurationGeneration']"],
      ...ready,
      ['Actual Replicas', '.status.actualReplicas', 'integer'],
      ['Desired Replicas', '.status.desiredReplicas', 'integer'],
    ],
  }),
  define(api.routes, {
    description: 'A URL whose requests are split between Revisions.',
    spec: object({ traffic }),
    status: { ...addressable, traffic },
    columns: [url, ...ready],
  }),
  define(api.domainMappings, {
    description: "Serves an application at a custom host name, which is this object's name.",
    spec: object({
      'ref!': reference('A Knative Service, a Route or a Kubernetes Service in the same namespace.'),
      tls: object({ 'secretName!': string() }, 'Serves HTTPS with the certificate in this Secret.'),
    }),
    status: addressable,
    columns: [url, ...ready],
  }),
  define(api.podAutoscalers, {
    description: "Scales a Revision's Deployment, according to the annotations copied from the Revision.",
    spec: object({
      'scaleTargetRef!': reference('The Deployment to scale.'),
      'protocolType!': string(),
      containerConcurrency: int64(),
      reachability: string('Unreachable if no Route refers to the Revision. Its minimum scale is then ignored.'),
    }),
    status: { serviceName: string(), metricsServiceName: string(), desiredScale: int32(), actualScale: int32() },
    columns: [
      ['DesiredScale', '.status.desiredScale', 'integer'],
      ['ActualScale', '.status.actualScale', 'integer'],
      ...ready,
    ],
  }),
  define(api.metrics, {
    description: "Configures how the autoscaler measures a Revision's load.",
    spec: object({
      'stableWindow!': int64('In nanoseconds.'),
      'panicWindow!': int64('In nanoseconds.'),
      'scrapeTarget!': string('The Service whose pods are scraped.'),
    }),
    status: {},
    columns: ready,
  }),
  define(api.serverlessServices, {
    description: "Points a Revision's Kubernetes Service at either its pods or the activator.",
    spec: object({
      mode: string('Serve sends requests to the pods, and Proxy sends them through the activator.'),
      'objectRef!': reference('The Deployment whose pods serve the requests.'),
      'protocolType!': string(),
      numActivators: int32(),
    }),
    status: { serviceName: string(), privateServiceName: string() },
    columns: [
      ['Mode', '.spec.mode'],
      ['Activators', '.spec.numActivators', 'integer'],
      ['ServiceName', '.status.serviceName'],
      ['PrivateServiceName', '.status.privateServiceName'],
      ...ready,
    ],
  }),
  define(api.knativeIngresses, {
    description: 'The routing rules of a Route or DomainMapping, for the networking layer to implement.',
    spec: object({
      'rules!': array(
        object({
          'hosts!': array(string()),
          visibility: schema.enum(['ExternalIP', 'ClusterLocal']),
          'http!': object({ 'paths!': array(ingressPath) }),
        }),
      ),
      tls: array(object({ 'hosts!': array(string()), 'secretName!': string(), 'secretNamespace!': string() })),
      httpOption: schema.enum(['Enabled', 'Redirected']),
    }),
    status: { publicLoadBalancer: loadBalancer, privateLoadBalancer: loadBalancer },
    columns: ready,
  }),
  define(api.clusterDomainClaims, {
    description: 'Reserves a host name for the DomainMappings of one namespace.',
    spec: object({ 'namespace!': string() }),
  }),
];
