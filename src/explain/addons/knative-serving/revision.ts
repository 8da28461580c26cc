// Diagnoses a Revision, and the Deployment and Services that Knative creates for it.

import { conditionOf, isFailed, isReady } from '../../../addons/knative-serving/api/conditions.ts';
import { labelKeys } from '../../../addons/knative-serving/api/names.ts';
import { revisions } from '../../../addons/knative-serving/api/resources.ts';
import type { Revision } from '../../../addons/knative-serving/api/types.ts';
import type { Deployment } from '../../../kubernetes/api/generated/types.ts';
import { causeIn, withFindings } from '../../causes/ranking.ts';
import { type ClusterReader, type KubeObject, keyOf, ownedBy, podsOf } from '../../cluster-reader.ts';
import { explainDeployment } from '../../diagnose/workloads/workload.ts';
import { code, type Explanation, joinSentences } from '../../explanation.ts';
import { viaDependency } from '../common.ts';
import { componentProblem } from './components.ts';
import { findSibling, notReady } from './objects.ts';
import { explainQueueProxy } from './pod.ts';
import { explainScale } from './scaling.ts';

const isUnrouted = ({ metadata }: Revision) => metadata.labels?.[labelKeys.routingState] === 'reserve';

export async function sidecarProblem(reader: ClusterReader, workload: KubeObject): Promise<Explanation | undefined> {
  if (!workload.metadata.labels?.[labelKeys.revision]) return undefined;
  for (const pod of await podsOf(reader, workload)) {
    const why = await explainQueueProxy(reader, pod);
    if (why) return viaDependency(`${pod.metadata.name}:`, pod, why);
  }
  return undefined;
}

async function explainZero(reader: ClusterReader, revision: Revision, who: string): Promise<Explanation> {
  if (isUnrouted(revision)) return { state: 'ok', sentence: `${who} is scaled to zero, and no Route refers to it.` };
  const down = await componentProblem(reader, ['activator', 'autoscaler']);
  if (down) return viaDependency(`${who} is scaled to zero and cannot start.`, revision, down);
  if (conditionOf(revision, 'Active')?.reason === 'TimedOut') {
    return { state: 'ok', warning: true, sentence: `${who} is scaled to zero because its last cold start timed out.` };
  }
  return {
    state: 'ok',
    sentence: `${who} is scaled to zero. The activator will hold the next request while a pod starts.`,
  };
}

/** `who` is the subject of the sentence. */
export async function explainRevision(reader: ClusterReader, revision: Revision, who = 'It'): Promise<Explanation> {
  const deployments = await reader.list<Deployment>('Deployment', revision.metadata.namespace);
  const [deployment] = ownedBy(deployments, revision);
  // The diagnosis of its pods, unless it is scaled to zero.
  let pods: Explanation | undefined;
  if (deployment?.spec?.replicas) {
    pods = (await sidecarProblem(reader, deployment)) ?? (await explainDeployment(reader, deployment));
  }

  if (isFailed(revision)) {
    // Once the pods are gone, only the condition records the cause.
    let why = notReady(revision, who);
    if (pods?.state === 'stuck') {
      const failed = viaDependency(`${who} failed (${conditionOf(revision)?.reason}).`, revision, pods);
      why = causeIn(pods) ? failed : withFindings(failed, ...(why.findings ?? []));
    }
    return {
      ...why,
      facts: [...(why.facts ?? []), 'A Revision is immutable. Changing the template creates a new one.'],
    };
  }
  if (pods && pods.state !== 'ok')
    return { ...pods, sentence: joinSentences(`${who} lacks ready pods.`, pods.sentence) };
  if (!isReady(revision)) return notReady(revision, who);
  if (!deployment) return { state: 'waiting', sentence: `${who} has no Deployment.` };
  return pods
    ? explainScale(reader, revision, deployment.status?.readyReplicas ?? 0, who)
    : explainZero(reader, revision, who);
}

/** The Revision's diagnosis, worded for another object's. */
export async function citeRevision(reader: ClusterReader, revision: Revision): Promise<Explanation> {
  const why = await explainRevision(reader, revision, `The Revision ${code(revision.metadata.name)}`);
  return { ...why, about: why.about ?? keyOf(revision) };
}

/** An object that Knative created for a Revision is as healthy as that Revision, even without pods or endpoints. */
export async function explainPart(reader: ClusterReader, part: KubeObject): Promise<Explanation | undefined> {
  const { labels, ownerReferences } = part.metadata;
  if (!ownerReferences?.some(({ apiVersion }) => apiVersion.includes('.knative.dev/'))) return undefined;
  const name = labels?.[labelKeys.revision];
  if (!name) return undefined;
  const revision = await findSibling(reader, revisions, part, name);
  if (!revision || revision.metadata.deletionTimestamp) {
    return { state: 'waiting', sentence: `Its Revision ${code(name)} was deleted.` };
  }
  const why = viaDependency('Knative manages it.', revision, await citeRevision(reader, revision));
  // A failed Revision remains after it has been replaced, and must not keep the banner up.
  return why.state === 'stuck' && isUnrouted(revision) ? { ...why, state: 'ok', warning: true } : why;
}
