// The binder's reads and writes. Every write is conditional on resourceVersion and updates the caches immediately, so
// that the next reconcile sees it.

import type { ControllerIntent } from '../../../base/env/intent.ts';
import type { Cause } from '../../../base/env/trace.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../api/generated/types.ts';
import {
  type AssumeCache,
  type EventRecorder,
  ignoreNotFound,
  type Lister,
  persistentVolumeClaims,
  persistentVolumes,
  type ReconcileContext,
  type RestClient,
  referenceTo,
} from '../../client/index.ts';

export interface BinderParts {
  client: RestClient;
  recorder: EventRecorder;
  claims: AssumeCache<PersistentVolumeClaim>;
  volumes: AssumeCache<PersistentVolume>;
  classes: Lister<StorageClass>;
  /** The pods that use a PVC. */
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

  async updateVolume(volume: PersistentVolume, intent: ControllerIntent): Promise<PersistentVolume> {
    await this.#context.plan({
      subject: referenceTo(volume),
      saw: { phase: volume.status?.phase ?? 'Pending' },
      intent,
    });
    const written = await this.#parts.client.update(persistentVolumes, volume, { trace: this.#context.trace });
    this.#parts.volumes.assume(written);
    return written;
  }

  async updateClaim(claim: PersistentVolumeClaim, intent: ControllerIntent): Promise<PersistentVolumeClaim> {
    await this.#context.plan({ subject: referenceTo(claim), saw: { phase: claim.status?.phase ?? 'Pending' }, intent });
    const written = await this.#parts.client.update(persistentVolumeClaims, claim, { trace: this.#context.trace });
    this.#parts.claims.assume(written);
    return written;
  }

  async setVolumePhase(volume: PersistentVolume, phase: string, message = '', reason = ''): Promise<PersistentVolume> {
    const { status } = volume;
    if (status?.phase === phase && (status.message ?? '') === message) return volume;
    // The API server updates lastPhaseTransitionTime.
    const lastPhaseTransitionTime = status?.lastPhaseTransitionTime;
    const next = { phase, lastPhaseTransitionTime, ...(message && { message }), ...(reason && { reason }) };
    const options = { trace: this.#context.trace };
    const written = await this.#parts.client.updateStatus(persistentVolumes, { ...volume, status: next }, options);
    this.#parts.volumes.assume(written);
    return written;
  }

  /** Sets the PVC's phase and the status fields derived from `volume`. */
  async setClaimPhase(
    claim: PersistentVolumeClaim,
    phase: string,
    volume?: PersistentVolume,
  ): Promise<PersistentVolumeClaim> {
    const { accessModes: _, capacity, phase: __, ...rest } = claim.status ?? {};
    // After an expansion, the resizer is responsible for updating the capacity.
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
    await this.#parts.client
      .delete(persistentVolumes, { name }, { preconditions: { uid } }, { trace: this.#context.trace })
      .catch(ignoreNotFound);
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
