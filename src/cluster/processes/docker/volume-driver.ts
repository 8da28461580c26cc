// The part of the built-in CSI drivers that runs on Docker nodes: it creates and removes the Docker volumes of the
// PersistentVolumes that are assigned to the node's engine. Every node of the engine runs it, and both steps are
// idempotent.
// Invariants: a Docker volume is created once, so that a lost one is reported instead of being replaced by an empty
// one; it is removed only if its PV is released, has the policy Delete, and is being deleted or gone.

import { sleep } from '../../../base/env/clock.ts';
import type { Env, Running } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { PersistentVolume } from '../../../kubernetes/api/generated/types.ts';
import {
  causeOf,
  diskNameOf,
  dockerVolumeAnnotation,
  InformerFactory,
  ignoreNotFound,
  isBuiltInDriver,
  newController,
  newEventRecorder,
  persistentVolumes,
  type ReconcileContext,
  storageLocationOf,
  WorkQueue,
} from '../../../kubernetes/client/index.ts';
import { isDisposable } from '../../../kubernetes/controllers/diskdriver/provision.ts';
import type { DockerControl } from '../../../kubernetes/cri/docker-control.ts';
import { VolumeHealth, type VolumeHealthParts } from './volume-health.ts';

const name = 'docker-volume-driver';
const healthPeriodMs = 10_000;

const isAt = (volume: PersistentVolume, location: string) =>
  isBuiltInDriver(volume.spec.csi?.driver) && storageLocationOf(volume) === location;

const hasDockerVolume = ({ metadata }: PersistentVolume) => Boolean(metadata.annotations?.[dockerVolumeAnnotation]);

function nextStep(volume: PersistentVolume, location: string): 'create' | 'remove' | undefined {
  const { metadata, status } = volume;
  if (!isAt(volume, location)) return undefined;
  if (!hasDockerVolume(volume)) return status?.phase === 'Bound' ? 'create' : undefined;
  return metadata.deletionTimestamp && isDisposable(volume) ? 'remove' : undefined;
}

export function startVolumeDriver(
  env: Env,
  clients: VolumeHealthParts['clients'],
  control: Pick<DockerControl, 'createDisk' | 'removeDisk' | 'listDataVolumes'>,
  { nodeName, location }: Pick<VolumeHealthParts, 'nodeName' | 'location'>,
): Running {
  const client = clients.driver;
  const stopping = new AbortController();
  const recorder = newEventRecorder(env, client, { component: name, host: env.name });
  const informer = new InformerFactory(env, client).of(persistentVolumes);
  const queue = new WorkQueue({ clock: env.clock });
  /** Disposable PVs that are gone. One that was deleted before it had the annotation may have left its Docker volume. */
  const abandoned = new Map<string, PersistentVolume>();

  async function reconcile(key: string, { trace }: ReconcileContext): Promise<void> {
    // The cache may be old, for example after a partition.
    const volume = await client.get(persistentVolumes, { name: key }).catch(ignoreNotFound);
    const deleted = abandoned.get(key);
    if (deleted && !volume) await control.removeDisk(diskNameOf(deleted));
    if (deleted) abandoned.delete(key);
    const step = volume && nextStep(volume, location);
    if (!volume || !step) return;
    let dockerVolume: string | null = null;
    try {
      if (step === 'create') dockerVolume = await control.createDisk(diskNameOf(volume));
      else await control.removeDisk(diskNameOf(volume));
    } catch (error) {
      const reason = step === 'create' ? 'ProvisioningFailed' : 'VolumeFailedDelete';
      recorder.event(volume, 'Warning', reason, `failed to ${step} the Docker volume: ${messageOf(error)}`, { trace });
      throw error;
    }
    const patch = { metadata: { uid: volume.metadata.uid, annotations: { [dockerVolumeAnnotation]: dockerVolume } } };
    await client
      .patch(persistentVolumes, volume.metadata, 'application/merge-patch+json', patch, { trace })
      .catch(ignoreNotFound);
  }

  async function monitorHealth(signal: AbortSignal): Promise<void> {
    const { clock } = env;
    const health = new VolumeHealth({
      clock,
      clients,
      recorder,
      control,
      volumes: informer.lister,
      nodeName,
      location,
    });
    for (;;) {
      await sleep(clock, healthPeriodMs, signal);
      // The kubelet reports an engine or an API server that is down.
      if (informer.hasSynced()) await health.check().catch(() => {});
    }
  }

  informer.addHandler({
    onAddOrUpdate(volume) {
      if (nextStep(volume, location)) queue.add(volume.metadata.name, causeOf(volume));
    },
    onDelete(volume) {
      if (!isAt(volume, location) || hasDockerVolume(volume) || !isDisposable(volume)) return;
      abandoned.set(volume.metadata.name, volume);
      queue.add(volume.metadata.name, causeOf(volume));
    },
  });
  void informer.run(stopping.signal);
  void newController({ env, name, queue, reconcile }).run(stopping.signal);
  monitorHealth(stopping.signal).catch(() => {}); // it was stopped
  return { stop: async () => stopping.abort() };
}
