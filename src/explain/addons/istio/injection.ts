// Finds namespaces and pods that lack sidecars.

import { istioLabels, istioNamespace, proxyTypeOf } from '../../../addons/istio/api/index.ts';
import { peerWorkloadOf } from '../../../addons/istio/api/records.ts';
import { ignoredNamespaces, skipReason } from '../../../addons/istio/inject/inject.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf } from '../../../kubernetes/client/controller/owner-references.ts';
import { type KubeObject, keyOf } from '../../cluster-reader.ts';
import { field, locatedAt } from '../../observation.ts';
import { meshCauses as causes, type Injection } from './mesh-causes.ts';
import { at, type Messages } from './messages.ts';
import type { Snapshot } from './snapshot.ts';

const { injection, revision, inject } = istioLabels;

export const isSystemNamespace = (name = ''): boolean => name === istioNamespace || ignoredNamespaces.includes(name);

/** Whether the labels of a pod or its namespace select the injection webhook. */
export function requestsInjection({ namespaces }: Snapshot, { metadata: { namespace, labels } }: KubeObject): boolean {
  const inherited = namespaces.find(({ metadata }) => metadata.name === namespace)?.metadata.labels ?? {};
  if (injection in inherited) return inherited[injection] === 'enabled';
  const wanted = inherited[revision] ?? labels?.[revision];
  return wanted ? wanted === 'default' : labels?.[inject] === 'true';
}

/** The evidence that a pod has no sidecar. */
export function containersField(pod: Pod) {
  const names = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map(({ name }) => name);
  return field(pod, 'spec.containers[*].name', names);
}

export function injectionOf(snapshot: Snapshot, pod: Pod): Injection {
  const { namespace, labels } = pod.metadata;
  const controller = getControllerOf(pod.metadata)?.kind;
  const kind = controller === 'ReplicaSet' && labels?.['pod-template-hash'] ? 'Deployment' : controller;
  const owner = kind ? { kind, namespace, name: peerWorkloadOf(pod).name } : undefined;
  return { pod: keyOf(pod), isEnabled: requestsInjection(snapshot, pod), skipReason: skipReason(pod), owner };
}

export function* checkInjection(snapshot: Snapshot): Messages {
  for (const object of snapshot.namespaces) {
    const { name, labels = {} } = object.metadata;
    const isLabelled = revision in labels || labels[injection] === 'enabled' || labels[injection] === 'disabled';
    if (!isSystemNamespace(name) && !isLabelled) yield causes.istioNamespaceNotInjected(at(object, 'metadata.labels'));
  }
  for (const object of snapshot.pods) {
    // A pod without a UID comes from a file, and is injected when it is created.
    const existsInCluster = Boolean(object.metadata.uid);
    if (existsInCluster && !proxyTypeOf(object) && requestsInjection(snapshot, object) && !skipReason(object)) {
      const location = locatedAt(containersField(object));
      yield causes.istioPodMissingProxy({ ...location, injection: injectionOf(snapshot, object) });
    }
  }
}
