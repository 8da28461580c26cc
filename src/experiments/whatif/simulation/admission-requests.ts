// The requests that experiments can make, and whether a policy's or webhook's rules and selectors match one of them.

import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import type { Operation } from '../../../kubernetes/apiserver/admission/admission.ts';
import { type Rule, ruleMatches } from '../../../kubernetes/apiserver/admission/matching.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { hasClaims, ofKind, templateOf } from '../input/workloads.ts';

type Labels = Record<string, string>;

export interface Request {
  operation: Operation;
  resource: { group: string; version: string; resource: string; namespaced: boolean };
  subresource: string;
  /** Omitted for a cluster-scoped resource. */
  namespace?: string | undefined;
  /** Omitted if they are not known, so that any objectSelector may match. */
  labels?: Labels | undefined;
}

export const namespaceNameLabel = 'kubernetes.io/metadata.name';

const anyWrite: Operation[] = ['CREATE', 'UPDATE', 'DELETE'];

type Target = Pick<Request, 'namespace' | 'labels'>;

/** `path` is a kind, or a kind and its subresource. */
function requests(apiVersion: string, path: string, operations: Operation[], target: Target = {}): Request[] {
  const [kind = '', subresource = ''] = path.split('/');
  const { group, version, plural, namespaced } = findKind(apiVersion, kind)!;
  const resource = { group, version, resource: plural, namespaced };
  return operations.map((operation) => ({ operation, resource, subresource, ...target }));
}

const targetOf = ({ metadata: { namespace, labels = {} } }: KubeObject): Target => ({ namespace, labels });

/** What a workload's controller creates besides pods. */
const dependentKinds: Record<string, [apiVersion: string, kind: string]> = {
  CronJob: ['batch/v1', 'Job'],
  DaemonSet: ['apps/v1', 'ControllerRevision'],
  Deployment: ['apps/v1', 'ReplicaSet'],
  StatefulSet: ['apps/v1', 'ControllerRevision'],
};

function workloadRequests(workload: KubeObject): Request[] {
  const { apiVersion, kind, metadata } = workload;
  const { namespace } = metadata;
  const pod = { namespace, labels: templateOf(workload).metadata?.labels ?? {} };
  const found = [
    ...requests('v1', 'Pod', anyWrite, pod),
    ...requests('v1', 'Pod/status', ['UPDATE'], pod),
    ...requests('v1', 'Pod/binding', ['CREATE'], { namespace, labels: {} }),
    ...requests('v1', 'Pod/eviction', ['CREATE'], { namespace, labels: {} }),
    ...['', '/status', '/scale'].flatMap((sub) => requests(apiVersion, kind + sub, ['UPDATE'], targetOf(workload))),
    ...requests('policy/v1', 'PodDisruptionBudget/status', ['UPDATE'], { namespace }),
  ];
  const dependent = dependentKinds[kind];
  if (dependent) found.push(...requests(...dependent, anyWrite, pod));
  if (hasClaims(workload)) {
    found.push(...requests('v1', 'PersistentVolumeClaim', ['CREATE', 'UPDATE'], { namespace }));
    found.push(...requests('storage.k8s.io/v1', 'VolumeAttachment', anyWrite));
  }
  return found;
}

/** What controllers, kubelets and disruptions write once the application runs. */
export function runtimeRequests(workloads: readonly KubeObject[], services: readonly KubeObject[]): Request[] {
  return [
    ...workloads.flatMap(workloadRequests),
    ...services.flatMap(({ metadata: { namespace } }) =>
      requests('discovery.k8s.io/v1', 'EndpointSlice', anyWrite, { namespace }),
    ),
    ...requests('v1', 'Node', ['UPDATE']),
    ...requests('v1', 'Node/status', ['UPDATE']),
    ...requests('coordination.k8s.io/v1', 'Lease', ['UPDATE'], { namespace: 'kube-node-lease', labels: {} }),
  ];
}

export const creationRequests = (objects: readonly KubeObject[]): Request[] =>
  objects.flatMap((object) => requests(object.apiVersion, object.kind, ['CREATE'], targetOf(object)));

/** The names of pods are generated, so a rule for certain names may match any. */
export const matchingRules = (all: readonly Request[], rules: readonly Rule[] = []): Request[] =>
  all.filter((request) =>
    rules.some((rule) => ruleMatches({ ...rule, resourceNames: [] }, { ...request, name: '' }, request.resource)),
  );

export interface Selectors {
  namespaceSelector?: LabelSelector | undefined;
  objectSelector?: LabelSelector | undefined;
}

/** `objects` has the Namespaces. One that is missing has only the label with its name. */
export function matchingSelectors(
  all: readonly Request[],
  { namespaceSelector = {}, objectSelector = {} }: Selectors,
  objects: readonly KubeObject[],
): Request[] {
  const namespaces = ofKind(objects, 'Namespace');
  const labelsOf = (name: string) => ({
    ...namespaces.find(({ metadata }) => metadata.name === name)?.metadata.labels,
    [namespaceNameLabel]: name,
  });
  return all.filter(
    ({ namespace, labels }) =>
      (!namespace || matches(namespaceSelector, labelsOf(namespace))) && (!labels || matches(objectSelector, labels)),
  );
}
