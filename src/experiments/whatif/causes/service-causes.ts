// The causes that lie between a Service and its pods.

import type { Service, ServicePort } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { services } from '../../../kubernetes/client/index.ts';
import { podIndexLabel, podNameLabel } from '../../../kubernetes/controllers/statefulset/identity.ts';
import { selectedKeys } from '../experiment/releases.ts';
import { objectKey } from '../input/workloads.ts';
import { keyOf } from '../scenario.ts';
import type { Cause } from './cause.ts';
import type { Evidence } from './evidence.ts';
import type { PodHistory } from './history.ts';
import { earlyReadinessCause } from './probe-causes.ts';
import {
  allPods,
  availableNodes,
  fieldOf,
  isOnLostNode,
  podsOf,
  type Subject,
  subjectOf,
  workloadField,
} from './subject.ts';

const serviceField = ({ column }: Evidence, service: Service, path: string) => fieldOf(column, service, path);

const selects = ({ metadata, spec }: Service, { pod }: PodHistory) =>
  metadata.namespace === pod.metadata.namespace && matches({ matchLabels: spec?.selector }, pod.metadata.labels);

/** The workloads whose pods a Service selects. */
export function backendsOf(evidence: Evidence, service: Service): Subject[] {
  const selector = { matchLabels: service.spec?.selector };
  return evidence.scenario.workloads.flatMap((workload) => {
    if (workload.namespace !== service.metadata.namespace) return [];
    // A selector may name a label that only the pods have, such as a StatefulSet's pod name.
    const pods = podsOf(evidence, workload);
    const selected = pods.filter(({ pod }) => matches(selector, pod.metadata.labels));
    if (pods.length > 0 && selected.length === 0) return [];
    const subject = subjectOf(evidence, workload);
    return subject && (selected.length > 0 || matches(selector, subject.podLabels)) ? [subject] : [];
  });
}

/** Why a port has no endpoints, however healthy the pods are. */
export function wiringCause(evidence: Evidence, service: Service, backends: readonly Subject[]): Cause | undefined {
  if (backends.length === 0) return { type: 'serviceSelector', ...serviceField(evidence, service, 'spec.selector') };
  if (backends.every(({ object }) => object.spec?.replicas === 0)) {
    return { type: 'scaledToZero', ...workloadField(backends[0]!, 'spec.replicas') };
  }
  const containers = backends.flatMap(({ podSpec }) => [...podSpec.containers, ...(podSpec.initContainers ?? [])]);
  const declared = containers.flatMap(({ ports = [] }) => ports);
  const isUnknown = ({ targetPort, protocol }: ServicePort) =>
    typeof targetPort === 'string' && !declared.some((each) => each.name === targetPort && each.protocol === protocol);
  const ports = service.spec?.ports ?? [];
  const index = ports.findIndex(isUnknown);
  if (index < 0) return undefined;
  return { type: 'targetPort', ...serviceField(evidence, service, `spec.ports[${index}].targetPort`) };
}

/** Whether one of the pods worked at every moment. */
export function alwaysHadWorkingPod({ history }: Evidence, pods: readonly PodHistory[]): boolean {
  const spans = pods.flatMap(({ servingAt, readyAt, stoppedAt = Number.POSITIVE_INFINITY }) => {
    if (servingAt === undefined || readyAt === undefined) return [];
    return [{ from: Math.max(servingAt, readyAt), to: stoppedAt }];
  });
  let coveredUntil = 0;
  for (const { from, to } of spans.sort((a, b) => a.from - b.from)) {
    if (from <= coveredUntil) coveredUntil = Math.max(coveredUntil, to);
  }
  return coveredUntil > history.durationMs;
}

/** Why a Service was down although one of its workloads' pods worked. */
export function narrowSelectorCause(
  evidence: Evidence,
  service: Service,
  pods: readonly PodHistory[],
): Cause | undefined {
  if (pods.every((pod) => selects(service, pod))) return undefined;
  return { type: 'narrowSelector', ...serviceField(evidence, service, 'spec.selector') };
}

/** A release has taken the old pods from the Service. The value is the manifest's, from before the release. */
export function versionSelectorCause({ column, disruptions, scenario }: Evidence): Cause | undefined {
  const isColumn = (key: string) => key === keyOf(column);
  const release = disruptions
    .filter((each) => each.type === 'release')
    .find(({ services }) => services.map(keyOf).some(isColumn));
  if (!release) return undefined;
  const manifest = scenario.objects.find((each) => isColumn(objectKey(each)));
  const labels = selectedKeys(manifest, Object.keys(release.labels));
  return labels.length > 0
    ? { type: 'selectsVersion', labels, ...fieldOf(column, manifest, 'spec.selector') }
    : undefined;
}

/** A node that was not disrupted itself lost its last endpoint. */
export function localPolicyCause(
  evidence: Evidence,
  service: Service,
  backends: readonly Subject[],
): Cause | undefined {
  const policies = ['internalTrafficPolicy', 'externalTrafficPolicy'] as const;
  const local = policies.find((policy) => service.spec?.[policy] === 'Local');
  if (!local || !backends[0]) return undefined;
  const byNode = Map.groupBy(backends.flatMap(allPods), ({ pod }) => pod.spec.nodeName);
  const lostEndpoint = availableNodes(backends[0]).some(({ metadata }) => {
    const pods = byNode.get(metadata.name) ?? [];
    return pods.some(({ servingAt }) => servingAt === 0) && !alwaysHadWorkingPod(evidence, pods);
  });
  return lostEndpoint ? { type: 'localTrafficPolicy', ...serviceField(evidence, service, `spec.${local}`) } : undefined;
}

function publishesAllCause(evidence: Evidence, service: Service): Cause {
  const { clusterIP, selector = {} } = service.spec ?? {};
  const isForPeers = clusterIP === 'None' || podNameLabel in selector || podIndexLabel in selector;
  const pods = evidence.history.pods.filter((pod) => selects(service, pod));
  const servesClients = (other: Service) =>
    other.spec?.selector && !other.spec.publishNotReadyAddresses && pods.every((pod) => selects(other, pod));
  const other = evidence.world.all(services).find(servesClients);
  const clientService = other && { ...evidence.column, name: other.metadata.name };
  const field = serviceField(evidence, service, 'spec.publishNotReadyAddresses');
  return { type: 'publishNotReadyAddresses', isForPeers, ...(clientService && { clientService }), ...field };
}

/** Why requests went to a pod that did not serve. */
export function deadTrafficCauses(evidence: Evidence, service: Service, backends: readonly Subject[]): Cause[] {
  if (evidence.outcome.deadTrafficSeconds === 0) return [];
  const causes: Cause[] = [];
  const publishesAll = service.spec?.publishNotReadyAddresses;
  if (publishesAll) causes.push(publishesAllCause(evidence, service));

  const withLostPod = backends.find((subject) =>
    subject.oldPods.some((old) => isOnLostNode(subject, old) && selects(service, old)),
  );
  if (withLostPod && !publishesAll) {
    const types = { none: 'nodeFailureDetection', temporary: 'controlPlaneDown', permanent: 'quorumLost' } as const;
    causes.push({ type: types[withLostPod.losses.controlPlane], object: evidence.column });
  }
  return [...causes, ...backends.flatMap((subject) => earlyReadinessCause(subject) ?? [])];
}
