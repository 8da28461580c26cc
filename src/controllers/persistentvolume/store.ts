// What the binder reads and writes. Every write carries the revision it was decided on, and counts at once in the caches, so that the next decision knows of it.

import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../api/generated/types.ts';
import {
  type AssumeCache,
  type EventRecorder,
  isNotFound,
  type Lister,
  persistentVolumeClaims,
  persistentVolumes,
  type ReconcileContext,
  type RestClient,
  referenceTo,
} from '../../client/index.ts';
import type { Cause } from '../../env/trace.ts';

export interface BinderParts {
  client: RestClient;
  recorder: EventRecorder;
  claims: AssumeCache<PersistentVolumeClaim>;
  volumes: AssumeCache<PersistentVolume>;
  classes: Lister<StorageClass>;
  /** Pods that use a claim, by its key. */
  podsOf(claimKey: string): Pod[];
  lookAtClaim(key: string, cause: Cause): void;
}

/** The writes of one reconcile. */
export class BinderStore {
  readonly #parts: BinderParts;
  readonly #context: ReconcileContext;

  constructor(parts: BinderParts, context: ReconcileContext) {
    this.#parts = parts;
    this.#context = context;
  }

  event(
    object: PersistentVolume | PersistentVolumeClaim,
    type: 'Normal' | 'Warning',
    reason: string,
    message: string,
  ): void {
    this.#parts.recorder.event(object, type, reason, message, { trace: this.#context.trace });
  }

  async updateVolume(volume: PersistentVolume, will: string): Promise<PersistentVolume> {
    await this.#context.plan({ subject: referenceTo(volume), saw: { phase: volume.status?.phase ?? 'Pending' }, will });
    const written = await this.#parts.client.update(persistentVolumes, volume, { trace: this.#context.trace });
    this.#parts.volumes.assume(written);
    return written;
  }

  async updateClaim(claim: PersistentVolumeClaim, will: string): Promise<PersistentVolumeClaim> {
    await this.#context.plan({ subject: referenceTo(claim), saw: { phase: claim.status?.phase ?? 'Pending' }, will });
    const written = await this.#parts.client.update(persistentVolumeClaims, claim, { trace: this.#context.trace });
    this.#parts.claims.assume(written);
    return written;
  }

  async setVolumePhase(volume: PersistentVolume, phase: string, message = '', reason = ''): Promise<PersistentVolume> {
    const { status } = volume;
    if (status?.phase === phase && (status.message ?? '') === message) return volume;
    // the API server notes when the phase changed
    const lastPhaseTransitionTime = status?.lastPhaseTransitionTime;
    const next = { phase, lastPhaseTransitionTime, ...(message && { message }), ...(reason && { reason }) };
    const options = { trace: this.#context.trace };
    const written = await this.#parts.client.updateStatus(persistentVolumes, { ...volume, status: next }, options);
    this.#parts.volumes.assume(written);
    return written;
  }

  /** Sets the phase, and what the claim has of `volume`. */
  async setClaimPhase(
    claim: PersistentVolumeClaim,
    phase: string,
    volume?: PersistentVolume,
  ): Promise<PersistentVolumeClaim> {
    const { accessModes: _, capacity, phase: __, ...rest } = claim.status ?? {};
    // a volume that grew is the resizer's to announce
    const size = capacity?.['storage'] ?? volume?.spec.capacity?.['storage'];
    const attributes = volume?.spec.volumeAttributesClassName;
    const status = {
      ...rest,
      phase,
      ...(volume && {
        accessModes: volume.spec.accessModes,
        capacity: { ...capacity, ...(size && { storage: size }) },
      }),
      ...(attributes && { currentVolumeAttributesClassName: attributes }),
    };
    if (same(claim.status, status)) return claim;
    const options = { trace: this.#context.trace };
    const written = await this.#parts.client.updateStatus(persistentVolumeClaims, { ...claim, status }, options);
    this.#parts.claims.assume(written);
    return written;
  }

  async deleteVolume({ metadata }: PersistentVolume): Promise<void> {
    const { name, uid } = metadata;
    try {
      await this.#parts.client.delete(
        persistentVolumes,
        { name },
        { preconditions: { uid } },
        { trace: this.#context.trace },
      );
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}

function same(a: PersistentVolumeClaim['status'] = {}, b: PersistentVolumeClaim['status'] = {}): boolean {
  const text = ({
    phase,
    accessModes,
    capacity,
    currentVolumeAttributesClassName,
  }: NonNullable<PersistentVolumeClaim['status']>) =>
    JSON.stringify([phase, accessModes ?? [], capacity ?? {}, currentVolumeAttributesClassName ?? '']);
  return text(a) === text(b);
}
