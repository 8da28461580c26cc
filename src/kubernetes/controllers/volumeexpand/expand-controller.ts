// Records an Event when a PVC's expansion awaits its CSI driver or is unsupported. Since the CSI migration, this is all
// that remains of upstream's pkg/controller/volume/expand.

import type { PersistentVolumeClaim } from '../../api/generated/types.ts';
import { compareQuantity } from '../../api/quantity.ts';
import {
  persistentVolumeClaims,
  persistentVolumes,
  type ReconcileContext,
  type ReconcileResult,
  requestedStorage,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'persistentvolume-expander-controller';

export const initExpandController: InitController = ({ env, informers, recorder, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const events = recorder('volume_expand');
  const claimInformer = informers.of(persistentVolumeClaims);
  const volumeInformer = informers.of(persistentVolumes);
  claimInformer.addHandler({
    onUpdate(old, claim) {
      if (compareQuantity(requestedStorage(old), requestedStorage(claim)) < 0) queue.addObject(claim);
    },
  });

  async function reconcile(key: string, { trace }: ReconcileContext): Promise<ReconcileResult> {
    const claim = claimInformer.lister.getByKey(key);
    if (!claim || !awaitsExpansion(claim) || !volumeInformer.lister.getByKey(claim.spec.volumeName ?? '')) return {};
    const message = 'waiting for an external controller to expand this PVC';
    events.event(claim, 'Normal', 'ExternalExpanding', message, { trace });
    return {};
  }

  return controller(name, { queue, reconcile });
};

const awaitsExpansion = (claim: PersistentVolumeClaim): boolean =>
  claim.status?.phase === 'Bound' &&
  compareQuantity(requestedStorage(claim), claim.status.capacity?.['storage'] ?? '0') > 0;
