// Creates ResourceClaims from templates and records them in each pod's status.resourceClaimStatuses. Also reserves
// allocated claims for pods that bypassed the scheduler.
// Invariant: one claim per entry of spec.resourceClaims; new claims are tracked until the informer observes them.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod, PodResourceClaim, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import {
  asConsumer,
  getControllerOf,
  isControlledBy,
  isNotFound,
  isReservedFor,
  keyOf,
  newControllerRef,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  resourceClaims,
  resourceClaimTemplates,
  usedClaim,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { isPodActive } from '../shared/pods.ts';

const name = 'resourceclaim-controller';
/** Which entry of spec.resourceClaims a claim was made for. */
const entryAnnotation = 'resource.kubernetes.io/pod-claim-name';
const maxPrefixLength = 57;
const byOwner = 'resource claims by owner';
const byClaim = 'pods by resource claim';
const byTemplate = 'pods by resource claim template';

/** The generateName prefix. If it is too long, both names are truncated proportionally. */
function prefixOf(pod: string, entry: string): string {
  const whole = `${pod}-${entry}-`;
  if (whole.length <= maxPrefixLength) return whole;
  const part = (text: string) => text.slice(0, Math.floor((text.length * maxPrefixLength) / whole.length));
  return `${part(pod)}-${part(entry)}`;
}

const namesIn = (pod: Pod, nameOf: (entry: PodResourceClaim) => string | undefined): string[] =>
  (pod.spec.resourceClaims ?? []).flatMap((entry) => {
    const claimName = nameOf(entry);
    return claimName === undefined ? [] : [`${pod.metadata.namespace}/${claimName}`];
  });

const claimKey = (uid = '', entry = '') => `${uid} ${entry}`;
const ownerAndEntry = ({ metadata }: ResourceV1ResourceClaim) =>
  claimKey(getControllerOf(metadata)?.uid, metadata.annotations?.[entryAnnotation]);

export const initClaimMaker: InitController = ({ env, client, informers, recorder, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const events = recorder('resource_claim');
  const podInformer = informers.of(pods);
  const claimInformer = informers.of(resourceClaims);
  const templateInformer = informers.of(resourceClaimTemplates);
  const claims = claimInformer.lister;
  /** Names of created claims that the informer has not observed yet, by pod and entry. */
  const unseen = new Map<string, string>();

  podInformer.addIndex(byClaim, (pod) => namesIn(pod, (entry) => usedClaim(pod, entry)?.name));
  podInformer.addIndex(byTemplate, (pod) => namesIn(pod, (entry) => entry.resourceClaimTemplateName));
  claimInformer.addIndex(byOwner, (claim) => [ownerAndEntry(claim)]);

  /** Resolves an entry of spec.resourceClaims to its ResourceClaim. */
  const claimOf = (pod: Pod, entry: PodResourceClaim): ResourceV1ResourceClaim | undefined => {
    const used = usedClaim(pod, entry);
    const claim = used?.name === undefined ? undefined : claims.get(pod.metadata.namespace, used.name);
    const isNotOwnedByPod = claim && used?.generated && !isControlledBy(claim.metadata, pod);
    return isNotOwnedByPod ? undefined : claim;
  };
  const lacksClaim = (pod: Pod, entry: PodResourceClaim) => {
    const used = usedClaim(pod, entry);
    const needsNoClaim = used && used.name === undefined;
    if (!entry.resourceClaimTemplateName || needsNoClaim) return false;
    return claimOf(pod, entry) === undefined;
  };
  /** Whether a scheduled pod is missing from an allocated claim's reservedFor. */
  const lacksReservation = (pod: Pod, claim: ResourceV1ResourceClaim | undefined) =>
    pod.spec.nodeName !== undefined && claim?.status?.allocation !== undefined && !isReservedFor(claim, pod);

  const enqueue = (pod: Pod) => {
    const entries = pod.spec.resourceClaims ?? [];
    if (
      isPodActive(pod) &&
      entries.some((entry) => lacksClaim(pod, entry) || lacksReservation(pod, claimOf(pod, entry)))
    )
      queue.addObject(pod);
  };
  const enqueueUsers = (claim: ResourceV1ResourceClaim) => {
    for (const pod of podInformer.lister.byIndex(byClaim, keyOf(claim))) enqueue(pod);
  };
  podInformer.addHandler({ onAddOrUpdate: enqueue });
  claimInformer.addHandler({
    onAdd(claim) {
      unseen.delete(ownerAndEntry(claim));
      enqueueUsers(claim);
    },
    onUpdate: (_, claim) => enqueueUsers(claim),
    onDelete: enqueueUsers,
  });
  templateInformer.addHandler({
    onAdd(template) {
      for (const pod of podInformer.lister.byIndex(byTemplate, keyOf(template))) enqueue(pod);
    },
  });

  /** Finds a claim that was created earlier but not recorded in the pod's status. */
  async function findCreated(pod: Pod, entry: PodResourceClaim): Promise<string | undefined> {
    const key = claimKey(pod.metadata.uid, entry.name);
    const [known] = claims.byIndex(byOwner, key);
    if (known) return known.metadata.name;
    const createdName = unseen.get(key);
    if (createdName === undefined) return undefined;
    try {
      return (await client.get(resourceClaims, { namespace: pod.metadata.namespace, name: createdName })).metadata.name;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      unseen.delete(key);
      return undefined;
    }
  }

  async function make(pod: Pod, entry: PodResourceClaim, context: ReconcileContext): Promise<string> {
    const { namespace } = pod.metadata;
    const templateName = entry.resourceClaimTemplateName ?? '';
    const template = templateInformer.lister.get(namespace, templateName);
    if (!template) {
      const quoted = JSON.stringify(templateName);
      throw new Error(`resource claim template ${quoted}: resourceclaimtemplate.resource.k8s.io ${quoted} not found`);
    }
    await context.plan({
      subject: referenceTo(pod),
      intent: { type: 'create', kind: 'ResourceClaim', purpose: `from ${templateName}` },
    });
    const { annotations, labels } = template.spec.metadata ?? {};
    const metadata = {
      generateName: prefixOf(pod.metadata.name, entry.name),
      namespace,
      annotations: { ...annotations, [entryAnnotation]: entry.name },
      ...(labels && { labels }),
      ownerReferences: [newControllerRef(pod, pods)],
    };
    const claim = await client.create(resourceClaims, { metadata, spec: template.spec.spec }, { trace: context.trace });
    const key = ownerAndEntry(claim);
    if (claims.byIndex(byOwner, key).length === 0) unseen.set(key, claim.metadata.name);
    return claim.metadata.name;
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const pod = podInformer.lister.getByKey(key);
    if (!pod || !isPodActive(pod)) return {};
    const { trace } = context;
    const resourceClaimStatuses: { name: string; resourceClaimName: string }[] = [];
    for (const entry of pod.spec.resourceClaims ?? []) {
      if (!lacksClaim(pod, entry)) continue;
      try {
        const resourceClaimName = (await findCreated(pod, entry)) ?? (await make(pod, entry, context));
        if (usedClaim(pod, entry)?.name !== resourceClaimName)
          resourceClaimStatuses.push({ name: entry.name, resourceClaimName });
      } catch (error) {
        const message = `PodResourceClaim ${entry.name}: ${messageOf(error)}`;
        events.event(pod, 'Warning', 'FailedResourceClaimCreation', message, { trace });
        throw error;
      }
    }
    if (resourceClaimStatuses.length > 0) {
      const patch = { metadata: { uid: pod.metadata.uid }, status: { resourceClaimStatuses } };
      const type = 'application/strategic-merge-patch+json';
      await client.patch(pods, pod.metadata, type, patch, { subresource: 'status', trace });
    }
    for (const entry of pod.spec.resourceClaims ?? []) {
      const claim = claimOf(pod, entry);
      if (!claim || !lacksReservation(pod, claim)) continue;
      const reservedFor = [...(claim.status?.reservedFor ?? []), asConsumer(pod)];
      await context.plan({ subject: referenceTo(claim), intent: { type: 'reserveClaim', pod: pod.metadata.name } });
      await client.updateStatus(resourceClaims, { ...claim, status: { ...claim.status, reservedFor } }, { trace });
    }
    return {};
  }

  return controller(name, { queue, reconcile });
};
