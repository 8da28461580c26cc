// Finds the earlier pod templates that an unfinished rollout still runs. They come from live ReplicaSets and
// ControllerRevisions, so a template that no pod needs any more is never among them.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { ControllerRevision } from '../../kubernetes/api/generated/types.ts';
import { idOf, type State } from '../../tools/kubectl/export/changes.ts';
import { withoutServerFields } from '../../tools/kubectl/export/objects.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';

export interface Rollout {
  workload: KubeObject;
  /** The workload with each earlier template, oldest first. */
  versions: KubeObject[];
  /** The UIDs of the pods that have its current template. */
  updatedPods: string[];
}

interface Revision {
  number: number;
  template: { metadata?: { labels?: Record<string, string> } };
  pods: KubeObject[];
}

const ownedBy = (owner: KubeObject) => (object: KubeObject) =>
  object.metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid);

const podsOf = (owner: KubeObject, all: readonly KubeObject[]) =>
  all.filter(({ kind, metadata }) => kind === 'Pod' && !metadata.deletionTimestamp).filter(ownedBy(owner));

function deploymentRevisions(deployment: KubeObject, all: readonly KubeObject[]): Revision[] {
  const active = all.filter(({ kind, spec }) => kind === 'ReplicaSet' && spec?.['replicas']);
  return active.filter(ownedBy(deployment)).map((replicaSet) => {
    const template = structuredClone(replicaSet.spec?.['template']) as Revision['template'];
    delete template.metadata?.labels?.['pod-template-hash'];
    const number = Number(replicaSet.metadata.annotations?.['deployment.kubernetes.io/revision']);
    return { number, template, pods: podsOf(replicaSet, all) };
  });
}

const hashLabel = 'controller-revision-hash';

/** A StatefulSet's pods are labelled with the revision's name, and a DaemonSet's with its hash. */
function controllerRevisions(owner: KubeObject, all: readonly KubeObject[], stored: ControllerRevision[]): Revision[] {
  const owned = stored.filter(({ metadata }) =>
    metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid),
  );
  const revisions = owned.map(({ metadata, revision, data }) => {
    const { $patch: _, ...template } = (data as { spec: { template: Record<string, unknown> } }).spec.template;
    const hash = owner.kind === 'StatefulSet' ? metadata.name : metadata.labels?.[hashLabel];
    const pods = podsOf(owner, all).filter((pod) => pod.metadata.labels?.[hashLabel] === hash);
    return { number: revision, template, pods };
  });
  return revisions.filter(({ pods }) => pods.length > 0);
}

function rolloutOf(workload: KubeObject, revisions: Revision[]): Rollout {
  const { paused, ...spec } = workload.spec ?? {};
  const versions: KubeObject[] = [];
  const updatedPods: string[] = [];
  for (const { template, pods } of revisions.toSorted((a, b) => a.number - b.number)) {
    const version = withoutServerFields({ ...workload, spec: { ...spec, template } } as KubeObject);
    const isCurrent = deepEqual(version.spec?.['template'], spec['template']);
    // A paused Deployment creates no ReplicaSet, so even its current template must first be applied unpaused.
    if (!isCurrent || paused) versions.push(version);
    if (isCurrent) updatedPods.push(...pods.map(({ metadata }) => metadata.uid ?? ''));
  }
  return { workload, versions, updatedPods };
}

export const isWorkload = ({ apiVersion, kind }: KubeObject): boolean =>
  apiVersion === 'apps/v1' && ['Deployment', 'StatefulSet', 'DaemonSet'].includes(kind);

export async function unfinishedRollouts({ objects, all }: State, fetch: KubectlIo['fetch']): Promise<Rollout[]> {
  const { items, message } = await (await fetch('/apis/apps/v1/controllerrevisions')).json();
  if (!items) throw new Error(message);
  const live = new Map(all.map((object) => [idOf(object), object]));
  const rollouts = objects.filter(isWorkload).map((workload) => {
    const owner = live.get(idOf(workload)) ?? workload;
    const isDeployment = workload.kind === 'Deployment';
    return rolloutOf(workload, isDeployment ? deploymentRevisions(owner, all) : controllerRevisions(owner, all, items));
  });
  return rollouts.filter(({ versions }) => versions.length > 0);
}
