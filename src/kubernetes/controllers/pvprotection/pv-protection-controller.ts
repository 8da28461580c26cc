// Removes a terminating PV's protection finalizer once it is unbound. Upstream: pkg/controller/volume/pvprotection.

import type { PersistentVolume } from '../../api/generated/types.ts';
import { persistentVolumes, type ReconcileContext, type ReconcileResult, WorkQueue } from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { awaitsRelease, keepProtection, lacksProtection } from '../shared/finalizers.ts';

const pvFinalizer = 'kubernetes.io/pv-protection';
const name = 'persistentvolume-protection-controller';

export const initPvProtectionController: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const volumeInformer = informers.of(persistentVolumes);
  const enqueue = (volume: PersistentVolume) => {
    const free = awaitsRelease(volume, pvFinalizer) && !isBound(volume);
    if (free || lacksProtection(volume, pvFinalizer)) queue.addObject(volume);
  };
  volumeInformer.addHandler({ onAddOrUpdate: enqueue });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const volume = volumeInformer.lister.getByKey(key);
    if (volume) await keepProtection(client, persistentVolumes, volume, pvFinalizer, () => isBound(volume), context);
    return {};
  }

  return controller(name, { queue, reconcile });
};

const isBound = ({ status }: PersistentVolume): boolean => status?.phase === 'Bound';
