// The revisions of a workload: a deployment's replica sets, the ControllerRevisions of the others.

import { CliError } from '../../../base/command/errors.ts';
import { alignTabs, tableTabs } from '../../../base/command/tabwriter.ts';
import type { Json } from '../../../base/env/env.ts';
import type { Deployment, PodTemplateSpec } from '../../../kubernetes/api/generated/types.ts';
import { revisionAnnotation, revisionOf } from '../../../kubernetes/api/helpers/deployment-revision.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { formatLabelSelector } from '../../../kubernetes/api/selection/labels.ts';
import { writePodTemplate } from '../describe/pod.ts';
import { replicaSetsOf } from '../describe/workloads.ts';
import { DescribeWriter } from '../describe/writer.ts';
import type { Kube } from '../kube.ts';
import { at, clone, type KubeObject, type ListObject } from '../object.ts';
import type { Info } from './builder.ts';

export interface Revision {
  number: bigint;
  object: KubeObject;
}

const changeCause = 'kubernetes.io/change-cause';

/** All revisions, oldest first. */
export async function revisionsOf(kube: Kube, info: Info): Promise<Revision[]> {
  if (info.object.kind === 'Deployment') {
    const { all } = await replicaSetsOf({ kube }, info.object as unknown as Deployment);
    return all
      .map((set) => ({
        number: revisionOf(set),
        object: { ...set, apiVersion: 'apps/v1', kind: 'ReplicaSet' } as unknown as KubeObject,
      }))
      .filter((each) => each.number > 0)
      .sort((a, b) => Number(a.number - b.number));
  }
  if (info.object.kind === 'DaemonSet' || info.object.kind === 'StatefulSet') {
    const selector = formatLabelSelector(at(info.object, 'spec', 'selector') as never);
    const list = await kube.client.json<ListObject>(
      apiPath`/apis/apps/v1/namespaces/${info.namespace}/controllerrevisions`,
      {
        query: { labelSelector: selector },
      },
    );
    return list.items
      .filter((each) => each.metadata.ownerReferences?.some((owner) => owner.uid === info.object.metadata.uid))
      .map((object) => ({ number: BigInt(Number(object['revision'] ?? 0)), object }))
      .sort((a, b) => Number(a.number - b.number));
  }
  throw new CliError(`no history viewer has been implemented for ${JSON.stringify(info.resource.kind)}`);
}

/** The pod template of a revision (or of the workload), without what the controller put there. */
export function templateOf(object: KubeObject): Json {
  const template = clone(
    (at(object, 'data', 'spec', 'template') ?? at(object, 'spec', 'template') ?? {}) as { [key: string]: Json },
  );
  delete template['$patch'];
  const labels = at(template, 'metadata', 'labels') as { [key: string]: string } | undefined;
  if (labels) delete labels['pod-template-hash'];
  return template;
}

/** Annotations that describe the Deployment itself and not one of its revisions. */
const unversionedAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  revisionAnnotation,
  'deployment.kubernetes.io/revision-history',
  'deployment.kubernetes.io/desired-replicas',
  'deployment.kubernetes.io/max-replicas',
  'deprecated.deployment.rollback.to',
]);

/** A rollback also restores the annotations of the revision, including its change cause. */
export function annotationsAfterUndo(deployment: KubeObject, replicaSet: KubeObject): Json {
  return Object.fromEntries([
    ...Object.entries(deployment.metadata.annotations ?? {}).filter(([key]) => unversionedAnnotations.has(key)),
    ...Object.entries(replicaSet.metadata.annotations ?? {}).filter(([key]) => !unversionedAnnotations.has(key)),
  ]);
}

export function describeTemplate(template: unknown): string {
  const w = new DescribeWriter();
  writePodTemplate(w, template as PodTemplateSpec);
  return w.raw();
}

/** A Deployment's ReplicaSet, or any other workload with the template that it had at that revision. */
export const objectAtRevision = (workload: KubeObject, { object }: Revision): KubeObject =>
  workload.kind === 'Deployment' ? object : { ...workload, spec: { ...workload.spec, template: templateOf(object) } };

/** What `rollout history` prints: the table of revisions, or one revision's template. */
export function historyText(revisions: Revision[], wanted: bigint): string {
  if (revisions.length === 0) return 'No rollout history found.';
  if (wanted > 0) {
    const found = revisions.find((each) => each.number === wanted);
    if (!found) throw new CliError('unable to find the specified revision');

    const template = clone(
      (at(found.object, 'data', 'spec', 'template') ??
        at(found.object, 'spec', 'template')) as unknown as PodTemplateSpec & {
        metadata: { annotations?: { [key: string]: string } };
      },
    );
    const cause = found.object.metadata.annotations?.[changeCause];
    if (cause)
      template.metadata = {
        ...template.metadata,
        annotations: { ...template.metadata?.annotations, [changeCause]: cause },
      };
    return describeTemplate(template);
  }
  const causes = revisions.map(({ object }) => {
    // Upstream copies a ReplicaSet's cause over that of its pod template. A ControllerRevision has no such field.
    const inTemplate = at(object, 'spec', 'template', 'metadata', 'annotations', changeCause);
    return object.metadata.annotations?.[changeCause] || inTemplate || '<none>';
  });
  const lines = ['REVISION\tCHANGE-CAUSE', ...revisions.map((each, i) => `${each.number}\t${causes[i]}`)];
  return alignTabs(`${lines.join('\n')}\n`, { ...tableTabs, minWidth: 0, padding: 2 });
}
