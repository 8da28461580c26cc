// Mounts PVC volumes: waits for attachment, stages the disk, and unstages it when no pod on this node uses it.
// Upstream: pkg/kubelet/volumemanager for attachable volumes, and the plugins csi, hostpath and local.
// Invariants: a disk is used only once node.status lists it as both in use and attached; operations on a disk are
// serialized, so a mount never races with an unmount; a force-deleted pod stops before its replacement gets the disk.

import type { Env } from '../../../base/env/env.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, Volume } from '../../api/generated/types.ts';
import { quantityValue } from '../../api/quantity.ts';
import {
  attachableName,
  awaitsNodeExpansion,
  browserLocation,
  claimNameOf,
  diskNameOf,
  dockerVolumeAnnotation,
  fileDriver,
  foreignClaim,
  isBuiltInDriver,
  persistentVolumeClaims,
  persistentVolumes,
  resizePending,
  storageConflict,
  storageLocationOf,
} from '../../client/index.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import { isNotFound } from '../../client/rest/errors.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { DeviceNumber, NodeOs } from '../../cri/node-os.ts';
import { RuntimeError } from '../../cri/runtime.ts';
import { type MachineState, machineState } from '../machine-state.ts';

export interface ClaimVolumeParts {
  env: Env;
  client: RestClient;
  os: NodeOs;
  recorder: EventRecorder;
  nodeName: string;
  /** Where this node stores the data of volumes. */
  storageLocation: string;
  node(): Node | undefined;
  /** Called when node.status.volumesInUse needs an update. */
  onInUse(): void;
  /** Whether a pod was force-deleted and may still be running. */
  isLeftover(podUid: string): boolean;
}

export interface MountedClaim {
  path: string;
  readonly: boolean;
  device?: DeviceNumber;
}

/** The volume is not attached yet. This is an expected wait, not a failure. */
export class VolumeWait extends Error {
  /** Set if no change of the Node will announce the end of the wait. */
  readonly retryMs: number | undefined;

  constructor(volume: string, retryMs?: number) {
    super(`volume "${volume}" is not attached yet`);
    this.retryMs = retryMs;
    this.name = 'VolumeWait';
  }
}

/** An error with upstream's message, reported verbatim. */
export class VolumeError extends Error {}

/** How long a PVC is cached (cluster ms) before it is read again to detect expansion. */
const timeToLive = 30_000;
const locationRetryMs = 500;

function isReadOnly({ spec: { csi, mountOptions } }: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  if (csi?.readOnly || mountOptions?.includes('ro')) return true;
  const { accessModes = [] } = claim.spec;
  return csi?.driver === fileDriver && accessModes.every((mode) => mode === 'ReadOnlyMany');
}

export class ClaimVolumes {
  private readonly parts: ClaimVolumeParts;
  private readonly disks: MachineState['disks'];
  /** The mounted PVCs, by pod and volume. */
  private readonly mounted = new Map<string, Map<string, { at: number; claim: MountedClaim }>>();

  constructor(parts: ClaimVolumeParts) {
    this.parts = parts;
    this.disks = machineState(parts.os).disks;
  }

  /** The UIDs of the pods that use disks, including those of a previous kubelet. */
  users(): string[] {
    return [...this.disks.values()].flatMap(({ pods }) => [...pods]);
  }

  inUse(): string[] {
    return [...this.disks].flatMap(([uniqueName, { shared }]) => (shared ? [] : [uniqueName])).sort();
  }

  /** Mounts a pod's PVC, or returns the existing mount. Rejects with VolumeWait until it is attached. */
  async mount(pod: Pod, volume: Volume): Promise<MountedClaim> {
    const uid = pod.metadata.uid ?? '';
    const now = monotonic(this.parts.env.clock);
    const known = this.mounted.get(uid)?.get(volume.name);
    if (known && now - known.at < timeToLive) return known.claim;
    const { claim, source } = await this.fetchBoundClaim(pod, volume);
    const readonly = volume.persistentVolumeClaim?.readOnly || isReadOnly(source, claim);
    const location = known?.claim ?? (await this.setUp(pod, source, claim));
    if (awaitsNodeExpansion(claim)) await this.expand(pod, source, claim);
    const mounted = { ...location, readonly };
    const ofPod = this.mounted.get(uid) ?? new Map();
    this.mounted.set(uid, ofPod.set(volume.name, { at: now, claim: mounted }));
    return mounted;
  }

  /** Unmounts the disks that only this pod used, which allows them to be detached. */
  async release(podUid: string): Promise<void> {
    for (const [uniqueName, disk] of this.disks) {
      if (!disk.pods.has(podUid)) continue;
      await disk.work.run(async () => {
        if (disk.pods.size === 1) await this.parts.os.unstageDisk(disk.name);
        disk.pods.delete(podUid);
      });
      if (disk.pods.size > 0) continue;
      this.disks.delete(uniqueName);
      this.parts.onInUse();
    }
    this.mounted.delete(podUid);
  }

  private async fetchBoundClaim(
    pod: Pod,
    volume: Volume,
  ): Promise<{ claim: PersistentVolumeClaim; source: PersistentVolume }> {
    const { client } = this.parts;
    const { namespace } = pod.metadata;
    const name = claimNameOf(pod, volume) ?? '';
    const missing = (what: string) => (error: unknown) => {
      if (isNotFound(error)) throw new VolumeError(`error processing PVC ${namespace}/${name}: ${what}`);
      throw error;
    };
    const claim = await client
      .get(persistentVolumeClaims, { namespace, name })
      .catch(missing(`failed to fetch PVC from API server: persistentvolumeclaims "${name}" not found`));
    const foreign = foreignClaim(pod, volume, claim);
    if (foreign) throw new VolumeError(foreign);
    const { volumeName } = claim.spec;
    if (!volumeName || claim.status?.phase !== 'Bound')
      throw new VolumeError(`error processing PVC ${namespace}/${name}: PVC is not bound`);
    const source = await client
      .get(persistentVolumes, { name: volumeName })
      .catch(missing(`failed to find PV "${volumeName}" in the API server`));
    if (source.spec.claimRef?.uid !== claim.metadata.uid)
      throw new VolumeError(`error processing PVC ${namespace}/${name}: PV "${volumeName}" is bound to another claim`);
    return { claim, source };
  }

  private async setUp(
    pod: Pod,
    source: PersistentVolume,
    claim: PersistentVolumeClaim,
  ): Promise<Omit<MountedClaim, 'readonly'>> {
    const { os, nodeName, storageLocation } = this.parts;
    const { name } = source.metadata;
    const conflict = storageConflict(source, storageLocation);
    if (conflict) throw new VolumeError(`MountVolume.SetUp failed for volume "${name}" : ${nodeName} ${conflict}`);
    const { hostPath, local, csi } = source.spec;
    if (hostPath) return { path: await os.hostPath(hostPath.path, hostPath.type ?? '', pod.metadata.namespace) };
    if (local) {
      const resolved = await os.hostPath(local.path, 'Directory', pod.metadata.namespace).catch((error: unknown) => {
        if (error instanceof RuntimeError && error.reason === 'PermissionDenied') throw error;
      });
      if (resolved !== undefined) return { path: resolved };
      throw new VolumeError(
        `MountVolume.NewMounter initialization failed for volume "${name}" : path "${local.path}" does not exist`,
      );
    }
    if (!csi) throw new VolumeError('no volume plugin matched');
    if (!isBuiltInDriver(csi.driver))
      throw new VolumeError(
        `MountVolume.MountDevice failed for volume "${name}" : kubernetes.io/csi: attacher.MountDevice failed to create newCsiDriverClient: driver name ${csi.driver} not found in the list of registered CSI drivers`,
      );
    const hasStorage = storageLocation === browserLocation || source.metadata.annotations?.[dockerVolumeAnnotation];
    if (storageLocationOf(source) !== storageLocation || !hasStorage) throw new VolumeWait(name, locationRetryMs);
    return this.stage(pod, source, claim);
  }

  private async stage(
    pod: Pod,
    source: PersistentVolume,
    claim: PersistentVolumeClaim,
  ): Promise<Omit<MountedClaim, 'readonly'>> {
    const { os } = this.parts;
    const uid = pod.metadata.uid ?? '';
    const uniqueName = attachableName(source) ?? '';
    const shared = source.spec.csi?.driver === fileDriver;
    const block = source.spec.volumeMode === 'Block';
    if (shared && block)
      throw new VolumeError(
        `MapVolume.SetUpDevice failed for volume "${source.metadata.name}" : ${fileDriver} does not support volumeMode Block`,
      );
    const disk = getOrInsert(this.disks, uniqueName, () => ({
      name: diskNameOf(source),
      shared,
      pods: new Set<string>(),
      work: new Serial(),
    }));
    const hasOtherUsers = [...disk.pods].some((other) => other !== uid);
    if (hasOtherUsers && claim.spec.accessModes?.includes('ReadWriteOncePod'))
      throw new VolumeError(
        `MountVolume.SetUp failed for volume "${source.metadata.name}" : volume uses the ReadWriteOncePod access mode and is already in use by another pod`,
      );
    disk.pods.add(uid);
    // A force-deleted pod may still be writing to the same files.
    const hasLeftover = [...disk.pods].some((other) => other !== uid && this.parts.isLeftover(other));
    if (!shared && (hasLeftover || !this.checkAttached(uniqueName))) throw new VolumeWait(source.metadata.name);
    return disk.work.run(async () => {
      const bytes = quantityValue(source.spec.capacity?.['storage'] ?? '0');
      const { mountOptions = [] } = source.spec;
      const staged = await os.stageDisk({ name: disk.name, bytes, block, shared, mountOptions });
      const { fsGroup, fsGroupChangePolicy } = pod.spec.securityContext ?? {};
      if (fsGroup !== undefined && !block && !isReadOnly(source, claim))
        await os.setVolumeGroup(staged.path, fsGroup, fsGroupChangePolicy === 'OnRootMismatch');
      return staged;
    });
  }

  /** Whether node.status lists the disk as in use and attached. Requests a status update if it is not yet in use. */
  private checkAttached(uniqueName: string): boolean {
    const { volumesInUse = [], volumesAttached = [] } = this.parts.node()?.status ?? {};
    if (!volumesInUse.includes(uniqueName)) this.parts.onInUse();
    return volumesInUse.includes(uniqueName) && volumesAttached.some(({ name }) => name === uniqueName);
  }

  /** Resizes the file system after the disk was expanded, and reports the result. */
  private async expand(pod: Pod, source: PersistentVolume, claim: PersistentVolumeClaim): Promise<void> {
    const { client, os, recorder, nodeName } = this.parts;
    const storage = source.spec.capacity?.['storage'] ?? '0';
    await os.growDisk(diskNameOf(source), quantityValue(storage));
    const conditions = (claim.status?.conditions ?? []).filter(({ type }) => type !== resizePending);
    const status = { capacity: { storage }, conditions, allocatedResourceStatuses: null };
    const options = { subresource: 'status' };
    await client.patch(persistentVolumeClaims, claim.metadata, 'application/merge-patch+json', { status }, options);
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${source.metadata.name}" ${nodeName}`;
    for (const object of [pod, claim]) recorder.event(object, 'Normal', 'FileSystemResizeSuccessful', message);
  }
}
