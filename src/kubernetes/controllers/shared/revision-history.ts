// ControllerRevisions: the template history of a DaemonSet or StatefulSet. Upstream: pkg/controller/history and the
// getPatch of both controllers.
// Invariants: a revision's data is a strategic merge patch that restores its template; its keys are sorted, because
// `kubectl rollout undo` compares it as text; revisions are equal if their data is, regardless of their numbers.

import type { TraceContext } from '../../../base/env/trace.ts';
import type { ControllerRevision, PodTemplateSpec } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { parseTime } from '../../api/time.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  claimObjects,
  controllerRevisions,
  type EventHandler,
  getControllerOf,
  type KubernetesObject,
  keyOf,
  type Lister,
  type Resource,
  type RestClient,
  type SharedInformer,
  type WorkQueue,
} from '../../client/index.ts';
import { resolveController } from './owned-pods.ts';

/** The pod label that identifies the revision it was created from. */
export const revisionHashLabel = 'controller-revision-hash';

interface Versioned extends KubernetesObject {
  spec: { selector: Parameters<typeof labelSelectorAsSelector>[0]; template: PodTemplateSpec };
}

type RevisionData = { spec: { template: PodTemplateSpec & { $patch?: 'replace' } } };

export function revisionData(template: PodTemplateSpec): RevisionData {
  return withSortedKeys({ spec: { template: { ...template, $patch: 'replace' } } }) as RevisionData;
}

export function templateOf(revision: ControllerRevision): PodTemplateSpec {
  const { $patch: _, ...template } = (revision.data as unknown as RevisionData).spec.template;
  return template;
}

export function isRevisionOf(revision: ControllerRevision, template: PodTemplateSpec): boolean {
  return semanticEqual(revision.data, revisionData(template));
}

/** The number after that of the newest revision. Above 2^53, where adding 1 has no effect, the step is larger. */
export const nextRevision = ({ revision }: Pick<ControllerRevision, 'revision'> = { revision: 0 }): number =>
  revision + Math.max(1, Math.floor(revision * Number.EPSILON));

/** Oldest first: by number, then by age and name. */
function byRevision(a: ControllerRevision, b: ControllerRevision): number {
  const createdAt = ({ metadata }: ControllerRevision) => parseTime(metadata.creationTimestamp ?? '') ?? 0;
  return a.revision - b.revision || createdAt(a) - createdAt(b) || (a.metadata.name < b.metadata.name ? -1 : 1);
}

/** The revisions of an owner in their order, after adopting and releasing. */
export async function claimRevisions<T extends Versioned>(
  client: RestClient,
  lister: Lister<ControllerRevision>,
  owner: T,
  ownerResource: Resource<T>,
  trace: TraceContext,
): Promise<ControllerRevision[]> {
  const selector = labelSelectorAsSelector(owner.spec.selector);
  const matches = ({ metadata }: ControllerRevision) => selectorMatches(selector, metadata.labels);
  const candidates = lister.list(owner.metadata.namespace).filter((revision) => {
    const controller = getControllerOf(revision.metadata);
    return controller ? controller.uid === owner.metadata.uid : matches(revision);
  });
  const options = { client, owner, ownerResource, dependentResource: controllerRevisions, matches, trace };
  return (await claimObjects(options, candidates)).sort(byRevision);
}

/** Queues the owner of a revision that is changed or deleted. */
export function ownedRevisionHandler<T extends Versioned>(
  owners: SharedInformer<T>,
  queue: WorkQueue,
): EventHandler<ControllerRevision> {
  const enqueueOwner = (revision: ControllerRevision) => {
    const owner = resolveController(owners, revision);
    if (owner) queue.add(keyOf(owner), causeOf(revision));
  };
  return { onUpdate: (_, revision) => enqueueOwner(revision), onDelete: enqueueOwner };
}

function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (typeof value !== 'object' || value === null) return value;
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  members.sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(members.map(([key, member]) => [key, withSortedKeys(member)]));
}
