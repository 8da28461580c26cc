// Finds the most important problem in the cluster that has lasted long enough to report unprompted.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import type { Deployment, Node, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { explainAddonFailure } from '../addons/failure.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import { chainOf } from '../causes/cause.ts';
import { stuckOn } from '../causes/ranking.ts';
import { conclude } from '../causes/render.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../cluster-reader.ts';
import type { ObjectKey } from '../explanation.ts';
import { activeFaults } from '../faults/active-faults.ts';
import { isOfFault } from '../faults/fault-rules.ts';
import type { Health } from '../faults/health.ts';
import { outagesOf } from '../faults/outages.ts';
import { redact } from '../masking/redact.ts';
import { type Diagnosis, explain } from './diagnose.ts';
import { lacksPodNetwork } from './network/pod-network.ts';

/** How long something may take before it is called stuck, in ms of cluster time. */
const gracePeriodMs = 8000;
const maxCandidates = 30;
const maxCustomCandidates = 15;

export interface Stuck {
  key?: ObjectKey;
  why: Diagnosis;
  /** The object and its cause. Unlike the sentence, it stays the same while counts and durations change. */
  identity: string;
  /** Whether it can still be true in a later state of the cluster. */
  holdsIn(health: Health | undefined): boolean;
}

function stuckAs(why: Diagnosis, key: ObjectKey | undefined, holdsIn: Stuck['holdsIn']): Stuck {
  const causes = why.cause ? chainOf(why.cause) : [];
  // A workload's pods come and go with the same defect.
  const places = causes.map(({ type, object, field }) => [type, object?.kind === 'Pod' ? key : object, field]);
  return { ...(key && { key }), why, identity: JSON.stringify([key, places]), holdsIn };
}

/** The first stuck object in the visible namespaces, if any. What a fault explains is left to the fault banner. */
export async function findStuck(
  reader: ClusterReader,
  inView: (namespace: string | undefined) => boolean,
): Promise<Stuck | undefined> {
  const [outage] = outagesOf(reader);
  if (outage) {
    const isInjected = activeFaults(reader).some(({ how }) => how !== 'failed');
    // A kubeadm-style cluster has its own banner for this.
    if (isInjected || (await reader.hostOf?.('etcd-1'))) return undefined;
    return stuckAs(conclude(stuckOn(outage)), undefined, (health) => health?.outages[0]?.type === outage.type);
  }
  const addonFailure = await explainAddonFailure(reader);
  if (addonFailure) return stuckAs(await redact(reader, conclude(addonFailure)), undefined, () => true);
  for (const object of await candidates(reader, inView)) {
    const key = keyOf(object);
    const why = await explain(reader, key, { warnings: false });
    const isExplainedByFault = why?.findings.some((each) => each.relevance !== 'incidental' && isOfFault(each));
    if (why?.state === 'stuck' && !isExplainedByFault) return stuckAs(why, key, (health) => !health?.outages.length);
  }
  return undefined;
}

async function candidates(
  reader: ClusterReader,
  inView: (namespace: string | undefined) => boolean,
): Promise<KubeObject[]> {
  const isOld = ({ metadata }: KubeObject) =>
    elapsedSince(Date.parse(metadata.creationTimestamp ?? ''), reader.instant) > gracePeriodMs;
  const visibleAndOld = <T extends KubeObject>(objects: readonly T[]) =>
    objects.filter((each) => inView(each.metadata.namespace) && isOld(each));
  const nodes = (await reader.list<Node>('Node')).filter((node) => {
    const isUnreachable = node.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'Unknown';
    const hasNoNetwork = lacksPodNetwork(node) || (!isReady(node) && !node.spec?.podCIDR);
    return isUnreachable || (hasNoNetwork && isOld(node));
  });
  const deployments = visibleAndOld(await reader.list<Deployment>('Deployment')).filter(
    ({ spec, status }) =>
      (status?.readyReplicas ?? 0) < (spec?.replicas ?? 1) || (status?.updatedReplicas ?? 0) < (spec?.replicas ?? 1),
  );
  const pods = visibleAndOld(await reader.list<Pod>('Pod')).filter(
    ({ metadata, status }) =>
      !metadata.ownerReferences?.some(({ kind }) => kind === 'ReplicaSet') &&
      status?.phase !== 'Succeeded' &&
      !status?.conditions?.some(({ type, status: on }) => type === 'Ready' && on === 'True'),
  );
  const services = visibleAndOld(await reader.list<Service>('Service')).filter(({ spec }) => spec?.selector);
  const ingresses = visibleAndOld(await reader.list('Ingress'));
  const custom = await Promise.all((await addonDiagnoses(reader)).map((addon) => addon.candidates?.(reader) ?? []));
  // Custom resources come before the Deployments that they own, but must not crowd the others out.
  const customResources = visibleAndOld(custom.flat()).slice(0, maxCustomCandidates);
  return [...nodes, ...customResources, ...deployments, ...pods, ...services, ...ingresses].slice(0, maxCandidates);
}
