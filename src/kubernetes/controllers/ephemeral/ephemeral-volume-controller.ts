// Creates a pod-owned PVC for each generic ephemeral volume. Upstream: pkg/controller/volume/ephemeral.

import type { Pod, Volume } from '../../api/generated/types.ts';
import {
  claimNameOf,
  foreignClaim,
  isAlreadyExists,
  newControllerRef,
  persistentVolumeClaims,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'ephemeral-volume-controller';
const ephemeralVolumes = (pod: Pod): Volume[] => (pod.spec.volumes ?? []).filter(({ ephemeral }) => ephemeral);

export const initEphemeralVolumeController: InitController = ({ env, client, informers, recorder, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const events = recorder('ephemeral_volume');
  const podInformer = informers.of(pods);
  const claimInformer = informers.of(persistentVolumeClaims);
  const enqueue = (pod: Pod) => {
    if (!pod.metadata.deletionTimestamp && ephemeralVolumes(pod).length > 0) queue.addObject(pod);
  };
  podInformer.addHandler({ onAdd: enqueue });
  claimInformer.addHandler({
    // Recreate a PVC that was deleted while its pod still exists.
    onDelete(claim) {
      const owner = claim.metadata.ownerReferences?.find(({ controller, kind }) => controller && kind === 'Pod');
      const pod = owner && podInformer.lister.get(claim.metadata.namespace, owner.name);
      if (pod) enqueue(pod);
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const pod = podInformer.lister.getByKey(key);
    if (!pod || pod.metadata.deletionTimestamp) return {};
    for (const volume of ephemeralVolumes(pod)) await provide(pod, volume, context);
    return {};
  }

  async function provide(pod: Pod, volume: Volume, context: ReconcileContext): Promise<void> {
    const claimName = claimNameOf(pod, volume) ?? '';
    const { namespace } = pod.metadata;
    const { trace } = context;
    const known = claimInformer.lister.get(namespace, claimName);
    if (known) {
      const why = foreignClaim(pod, volume, known);
      if (!why) return;
      events.event(pod, 'Warning', 'FailedBinding', `ephemeral volume ${volume.name}: ${why}`, { trace });
      throw new Error(why);
    }
    await context.plan({
      subject: referenceTo(pod),
      intent: { type: 'create', kind: 'PersistentVolumeClaim', name: claimName },
    });
    const template = volume.ephemeral?.volumeClaimTemplate;
    const { annotations, labels } = template?.metadata ?? {};
    const metadata = {
      name: claimName,
      namespace,
      ...(annotations && { annotations }),
      ...(labels && { labels }),
      ownerReferences: [newControllerRef(pod, pods)],
    };
    try {
      await client.create(persistentVolumeClaims, { metadata, spec: template?.spec ?? {} }, { trace });
    } catch (error) {
      // The retry finds the existing PVC and checks its owner.
      if (isAlreadyExists(error)) throw error;
      events.event(
        pod,
        'Warning',
        'FailedBinding',
        `ephemeral volume ${volume.name}: create PVC ${claimName}: ${error instanceof Error ? error.message : error}`,
        { trace },
      );
      throw error;
    }
  }

  return controller(name, { queue, reconcile });
};
