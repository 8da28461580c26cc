// The rules that make a fault the cause for the objects that it touches: a node, its pods, and their workloads and Services.

import type { Lease, Node, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { type Cause, chainOf } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { hasFailed } from '../causes/render.ts';
import { type ClusterReader, type KubeObject, ownedBy, podsOf } from '../cluster-reader.ts';
import { conditionOf } from '../diagnose/conditions.ts';
import { podCauses } from '../diagnose/pods/pod-causes.ts';
import type { Explanation } from '../explanation.ts';
import { causesOf, type Rule } from '../rules/rule.ts';
import { activeFaults } from './active-faults.ts';
import { hasEnded } from './effects.ts';
import { type Fault, faultCauses } from './fault-causes.ts';
import { clusterHealth, type Health } from './health.ts';

/** An object in a cluster that has a fault, or has just had one. */
export interface FaultSubject {
  kind: string;
  name: string;
  /** The pods that it is, owns or selects. */
  pods: readonly Pod[];
  /** Its diagnosis without the faults. */
  why: Explanation;
  health: Health;
}

export async function healthOf(reader: ClusterReader): Promise<Health> {
  const { processes, faults, instant } = reader;
  const active = activeFaults(reader);
  // Most clusters have never had a fault, and need no requests.
  const hadFault = active.length > 0 || Object.keys(faults.changedAt).length > 0;
  const [nodes, pods, leases] = await Promise.all([
    hadFault ? reader.list<Node>('Node') : [],
    active.some((fault) => fault.nodes.length > 0) ? reader.list<Pod>('Pod') : [],
    active.some(({ role }) => role?.startsWith('kube-')) ? reader.list<Lease>('Lease', 'kube-system') : [],
  ]);
  return clusterHealth({ processes, faults, instant, nodes, pods, leases });
}

const isOn = ({ kind, name, pods }: FaultSubject, node: string) =>
  kind === 'Node' ? name === node : pods.some(({ spec }) => spec.nodeName === node);

const isHealthy = (why: Explanation) => why.state === 'ok' && !why.warning && !hasFailed(why);

/** A fault that its target survives explains no other failure. */
const asWarning = (cause: Cause, { why }: FaultSubject): Cause => ({
  ...cause,
  relevance: isHealthy(why) ? 'decisive' : 'incidental',
});

/** For an object on a node. The node's own diagnosis has the effect on the node. */
function causeOnNode({ kind, pods, why }: FaultSubject, fault: Fault, node: string): Cause {
  const { name, role, how, since, evidence } = fault;
  const fields = { object: { kind: 'Node', name: node }, since, relevance: 'decisive' as const };
  const because = faultCauses.processesUnavailable({ ...fields, culprits: [{ name, role, how }], evidence });
  const own = causeIn(why);
  // Its advice has a second remedy, for a node that will not return.
  if (kind === 'Pod' && podCauses.podDeletionUnconfirmed.is(own))
    return { ...own, since, relevance: 'decisive', because: { ...because, isAdviceWithheld: true } };
  const isNodeNamed = kind === 'Pod' && why.about?.kind === 'Node';
  if (isNodeNamed) return because;
  const there = kind === 'Pod' ? [] : pods.filter(({ spec }) => spec.nodeName === node);
  return faultCauses.podsOnUnavailableNode({
    ...fields,
    because,
    node,
    pods: there.map(({ metadata }) => metadata.name),
  });
}

export const unavailableNode: Rule<FaultSubject> = (_, subject) =>
  subject.health.faults.flatMap((fault) =>
    fault.nodes
      .filter((node) => isOn(subject, node))
      .map((node) => (subject.kind === 'Node' ? fault : causeOnNode(subject, fault, node))),
  );

export const degradedNode: Rule<FaultSubject> = (_, subject) =>
  subject.health.faults.map((fault) => {
    const { name: node, role, how, nodes, object, since } = fault;
    if (role !== 'node' || nodes.includes(node) || !isOn(subject, node)) return undefined;
    if (subject.kind === 'Node') return asWarning(fault, subject);
    if (how !== 'slow' && how !== 'lossy') return undefined;
    return asWarning(faultCauses.podsOnDegradedNode({ node, object, since, because: fault }), subject);
  });

export const faultyStaticPod: Rule<FaultSubject> = ({ faults: { hosts } }, subject) => {
  const isItsProcess = ({ name, role, how }: Fault) => how !== 'failed' && subject.name === `${role}-${hosts[name]}`;
  const faults = subject.kind === 'Pod' ? subject.health.faults.filter(isItsProcess) : [];
  return faults.map((fault) => asWarning(fault, subject));
};

const awaitsScheduler = (pod: Pod) =>
  !pod.spec.nodeName && pod.spec.schedulerName === 'default-scheduler' && !conditionOf(pod, 'PodScheduled');

export const unavailableScheduler: Rule<FaultSubject> = (_, { pods, why, health }) =>
  pods.some(awaitsScheduler) && !causeIn(why)
    ? health.outages.find(({ role }) => role === 'kube-scheduler')
    : undefined;

/** The fault is in the requests of the component that the object is waiting for. */
export const failingRequests: Rule<FaultSubject> = ({ faults }, subject) => {
  const { kind, name, pods, why, health } = subject;
  const faultOf = (user: string, ...resources: string[]) => {
    const isAffected = faults.requests.some(
      (each) => each.user === user && (!each.rule.resource || resources.includes(each.rule.resource.split(/[./]/)[0]!)),
    );
    return isAffected ? health.faults.find((fault) => fault.how === 'requests' && fault.name === user) : undefined;
  };
  if (causeIn(why)) return undefined;
  if (kind === 'Node') return faultOf(`system:node:${name}`, 'nodes', 'leases');
  if (why.state === 'ok') return undefined;
  if (pods.some(awaitsScheduler)) return faultOf('system:kube-scheduler', 'pods');
  if (kind === 'Pod') return faultOf(`system:node:${pods[0]?.spec.nodeName}`, 'pods');
  if (kind === 'Service') return undefined;
  return faultOf('system:kube-controller-manager', 'pods', 'replicasets', `${kind.toLowerCase()}s`);
};

export const recoveringNode: Rule<FaultSubject> = (_, subject) =>
  subject.why.state === 'ok' ? undefined : subject.health.recoveries.filter(({ name }) => isOn(subject, name));

const workloadKinds = ['Deployment', 'ReplicaSet', 'ReplicationController', 'DaemonSet', 'Job', 'CronJob'];

/** Undefined for the kinds that no fault touches. */
async function podsBehind(reader: ClusterReader, kind: string, object: KubeObject): Promise<Pod[] | undefined> {
  if (kind === 'Node') return [];
  if (kind === 'Pod') return [object as Pod];
  if (workloadKinds.includes(kind)) return podsOf(reader, object, kind);
  if (kind !== 'StatefulSet' && kind !== 'Service') return undefined;
  const all = await reader.list<Pod>('Pod', object.metadata.namespace);
  // A StatefulSet does not replace a pod that is still Terminating.
  if (kind === 'StatefulSet') return ownedBy(all, object);
  const selector = Object.entries((object as Service).spec?.selector ?? {});
  const isSelected = ({ metadata }: Pod) => selector.every(([key, value]) => metadata.labels?.[key] === value);
  return selector.length > 0 ? all.filter((pod) => isSelected(pod) && !pod.metadata.deletionTimestamp) : [];
}

/** Whether a cause is a fault, or the recovery from one. The fault banner and the top bar report those. */
export const isOfFault = (cause: Cause): boolean =>
  chainOf(cause).some((step) =>
    [faultCauses.activeFault, faultCauses.processesUnavailable, faultCauses.nodeRecovering].some(({ is }) => is(step)),
  );

/** Adds the faults that touch an object to its diagnosis. */
export async function withFaults(
  reader: ClusterReader,
  kind: string,
  object: KubeObject,
  why: Explanation,
): Promise<Explanation> {
  const health = await healthOf(reader);
  if (health.faults.length + health.recoveries.length === 0) return why;
  const pods = (await podsBehind(reader, kind, object))?.filter((pod) => !hasEnded(pod));
  if (!pods) return why;
  const causes = await causesOf(reader, 'faultSubject', { kind, name: object.metadata.name, pods, why, health });
  const found = { ...why, findings: [...causes, ...(why.findings ?? [])] };

  const decisive = causes.find(({ relevance }) => relevance === 'decisive');
  if (decisive) {
    const isNodeDown = kind === 'Node' && faultCauses.activeFault.is(decisive) && decisive.nodes.length > 0;
    // What they last reported is out of date.
    if (isNodeDown || (kind === 'Pod' && faultCauses.podsOnUnavailableNode.is(decisive)))
      return { ...found, state: 'stuck', warning: false, sentence: '', fix: undefined };
    const state = kind === 'Pod' && why.state === 'waiting' ? 'stuck' : why.state;
    return { ...found, state, warning: state === 'ok', fix: undefined };
  }

  const awaited = causes.find((cause) => faultCauses.nodeRecovering.is(cause) && !cause.isReady);
  // Only a node has causes of its own meanwhile, such as a kubelet that was not started.
  if (awaited && (kind !== 'Node' || !causeIn(why)))
    return { state: 'waiting', sentence: '', findings: [awaited], observations: why.observations };
  return causes.length > 0 ? withFindings(why, ...causes) : why;
}
