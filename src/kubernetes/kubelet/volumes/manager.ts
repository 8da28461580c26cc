// Sets up pod volumes before containers start, updates them while they run, and tears them down afterwards. PVCs are in
// claims.ts. Upstream: pkg/kubelet/volumemanager and the emptyDir, configMap, secret, projected, downwardAPI, hostPath
// and image plugins.
// Invariant: a volume's files are rewritten together, and only when their content changes.

import { sameBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf, wrapError } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Container, Pod, Volume } from '../../api/generated/types.ts';
import { quantityValue, tryParseQuantity } from '../../api/quantity.ts';
import type { DeviceNumber, NodeOs, VolumeFile } from '../../cri/node-os.ts';
import type { Mount } from '../../cri/runtime.ts';
import { expand } from '../containers/expansion.ts';
import { memoryLimitOf } from '../containers/resources.ts';
import { type ClaimVolumes, VolumeError, VolumeWait } from './claims.ts';
import { type PayloadInputs, volumePayload } from './payload.ts';

interface Mounted {
  path: string;
  /** The last written files, for change detection. */
  files?: readonly VolumeFile[];
  /** Forces read-only, regardless of the volumeMount. */
  readonly?: boolean;
  /** Set for a raw block volume. */
  device?: DeviceNumber;
  /** Set for an image volume, which the runtime mounts and which has no host path. */
  image?: string;
}

const maxEnvFileBytes = 1 << 20;
const ownerAndGroupRead = 0o440;

/** A volume that cannot be set up; `message` is that of upstream's FailedMount event. */
class MountError extends Error {
  constructor(volume: string, reason: string) {
    super(`MountVolume.SetUp failed for volume "${volume}" : ${reason}`);
    this.name = 'MountError';
  }
}

export class VolumeManager {
  private readonly os: NodeOs;
  private readonly claims: ClaimVolumes;
  private readonly pods = new Map<string, Map<string, Mounted>>();

  constructor(os: NodeOs, claims: ClaimVolumes) {
    this.os = os;
    this.claims = claims;
  }

  /** Sets up or updates volumes. Resolves with any refresh time (cluster ms); throws MountError or VolumeWait. */
  async ensure(pod: Pod, inputs: PayloadInputs): Promise<number | undefined> {
    const uid = pod.metadata.uid ?? '';
    const mounted = getOrInsert(this.pods, uid, () => new Map());
    let refreshAt: number | undefined;
    for (const volume of pod.spec?.volumes ?? []) {
      try {
        const due = await this.ensureOne(uid, mounted, volume, inputs);
        if (due !== undefined) refreshAt = Math.min(refreshAt ?? due, due);
      } catch (error) {
        if (error instanceof VolumeWait || error instanceof VolumeError) throw error;
        throw new MountError(volume.name, messageOf(error));
      }
    }
    return refreshAt;
  }

  /** Makes the next `ensure` set up the pod's volumes again. Their files are kept, unless they were in memory and lost. */
  invalidate(podUid: string): void {
    this.pods.delete(podUid);
  }

  async remove(podUid: string): Promise<void> {
    await this.claims.release(podUid);
    await this.os.removeVolumes(podUid);
    this.pods.delete(podUid);
  }

  /** The mounts of a container. Throws with the text of CreateContainerConfigError. */
  async mountsFor(pod: Pod, container: Container, envs: { key: string; value: string }[]): Promise<Mount[]> {
    const mounted = this.pods.get(pod.metadata.uid ?? '');
    const mounts: Mount[] = [];
    for (const { name, devicePath } of container.volumeDevices ?? []) {
      const volume = mounted?.get(name);
      if (!volume) throw new Error(`cannot find volume "${name}" to pass into container "${container.name}"`);
      if (!volume.device)
        throw new Error(`volume ${name} has volumeMode Filesystem, but is specified in volumeDevices`);
      const readonly = volume.readonly ?? false;
      mounts.push({ containerPath: devicePath, hostPath: volume.path, readonly, device: volume.device });
    }
    /** The directory mounts whose files the kubelet writes, such as those of ConfigMaps. */
    const projections: Mount[] = [];
    /** The container paths of all directory mounts. */
    const directories: string[] = [];
    for (const mount of container.volumeMounts ?? []) {
      const volume = mounted?.get(mount.name);
      if (!volume) throw new Error(`cannot find volume "${mount.name}" to mount into container "${container.name}"`);
      if (volume.device) throw new Error(`volume ${mount.name} has volumeMode Block, but is specified in volumeMounts`);
      const subPath = mount.subPathExpr
        ? expand(mount.subPathExpr, (name) => envs.find((env) => env.key === name)?.value)
        : (mount.subPath ?? '');
      if (subPath.startsWith('/')) throw new Error(`error SubPath \`${subPath}\` must not be an absolute path`);
      if (subPath.split('/').includes('..'))
        throw new Error(`unable to provision SubPath \`${subPath}\`: must not contain '..'`);
      const subject = `volumeMount "${mount.name}" of container "${container.name}"`;
      const hostPath = subPath === '' || volume.image ? volume.path : await this.subPath(pod, volume, subPath, subject);
      const containerPath = mount.mountPath.startsWith('/') ? mount.mountPath : `/${mount.mountPath}`;
      const readonly = (mount.readOnly ?? false) || (volume.readonly ?? false);
      const { mountPropagation = 'None' } = mount;
      const propagation = mountPropagation === 'None' ? {} : { propagation: mountPropagation as 'Bidirectional' };
      const image = volume.image === undefined ? {} : { image: { reference: volume.image, subPath } };
      const within = hostPath === volume.path ? {} : { volumePath: volume.path };
      mounts.push({ containerPath, hostPath, readonly, ...within, ...propagation, ...image });
      const hostPathType = pod.spec.volumes?.find(({ name }) => name === mount.name)?.hostPath?.type ?? 'Directory';
      const mountsSingleFile = volume.files?.some(({ path }) => path === subPath);
      if (mountsSingleFile || !hostPathType.startsWith('Directory')) continue;
      directories.push(containerPath);
      if (volume.files) projections.push({ containerPath, hostPath, readonly });
    }
    for (const projection of projections) await this.makeNestedMountpoints(projection, directories);
    return mounts;
  }

  /** A runtime may be unable to create mount points inside a read-only mount. */
  private async makeNestedMountpoints({ containerPath, hostPath }: Mount, directories: string[]): Promise<void> {
    const prefix = containerPath.replace(/\/*$/, '/');
    for (const path of directories)
      if (path.startsWith(prefix) && path !== prefix && !path.split('/').includes('..'))
        await this.os.prepareSubPath(hostPath, path.slice(prefix.length));
  }

  /** The host path of a pod's volume, once it is set up. */
  pathOf(podUid: string, volume: string): string | undefined {
    return this.pods.get(podUid)?.get(volume)?.path || undefined;
  }

  /** A file of an emptyDir volume (env files). */
  async readVolumeFile(podUid: string, volume: string, path: string): Promise<string | undefined> {
    const directory = this.pathOf(podUid, volume);
    const bytes = directory === undefined ? undefined : await this.os.readFile(`${directory}/${path}`, maxEnvFileBytes);
    return bytes && new TextDecoder().decode(bytes);
  }

  /** `subject` names the mount and its container in error messages. */
  private async subPath(pod: Pod, { path, files }: Mounted, subPath: string, subject: string): Promise<string> {
    if (!files?.some((file) => file.path === subPath))
      await this.os
        .prepareSubPath(path, subPath, pod.metadata.namespace)
        .catch(wrapError(`failed to prepare subPath for ${subject}`));
    return `${path}/${subPath}`;
  }

  private async ensureOne(
    uid: string,
    mounted: Map<string, Mounted>,
    volume: Volume,
    inputs: PayloadInputs,
  ): Promise<number | undefined> {
    const known = mounted.get(volume.name);
    const gid = inputs.pod.spec.securityContext?.fsGroup;
    const group = gid === undefined ? {} : { gid };
    if (volume.emptyDir) {
      if (known) return undefined;
      const { medium, sizeLimit } = volume.emptyDir;
      const declaredBytes =
        sizeLimit !== undefined && tryParseQuantity(sizeLimit) ? quantityValue(sizeLimit) : Infinity;
      const bytes = Math.min(declaredBytes, medium === 'Memory' ? memoryLimitOf(inputs.pod) : Infinity);
      const path = await this.os.volumePath(uid, volume.name, {
        ...(medium === 'Memory' ? { medium } : {}),
        ...(bytes === Infinity ? {} : { sizeLimit: bytes }),
        ...group,
      });
      mounted.set(volume.name, { path });
      return undefined;
    }
    if (volume.hostPath) {
      const path = await this.os.hostPath(
        volume.hostPath.path,
        volume.hostPath.type ?? '',
        inputs.pod.metadata.namespace,
      );
      mounted.set(volume.name, { path });
      return undefined;
    }
    if (volume.image) {
      mounted.set(volume.name, { path: '', image: volume.image.reference ?? '', readonly: true });
      return undefined;
    }
    if (volume.persistentVolumeClaim || volume.ephemeral) {
      mounted.set(volume.name, await this.claims.mount(inputs.pod, volume));
      return undefined;
    }
    const payload = await volumePayload(inputs, volume);
    if (!payload)
      throw new Error(
        'no volume plugin matched (this node has emptyDir, configMap, secret, projected, downwardAPI, hostPath, image and persistentVolumeClaim)',
      );
    // With fsGroup, the files must be group-readable.
    const files =
      gid === undefined
        ? payload.files
        : payload.files.map((file) => ({ ...file, mode: file.mode | ownerAndGroupRead, gid }));
    if (!known?.files || !sameFiles(known.files, files)) {
      // As upstream, only a ConfigMap's files are written to the node's disk.
      const directory = volume.configMap ? group : { ...group, medium: 'Memory' as const };
      const path = known?.path ?? (await this.os.volumePath(uid, volume.name, directory));
      await this.os.writeVolume(path, files);
      mounted.set(volume.name, { path, files, readonly: true });
    }
    return payload.refreshAt;
  }
}

function sameFiles(before: readonly VolumeFile[], after: readonly VolumeFile[]): boolean {
  const byPath = new Map(before.map((file) => [file.path, file]));
  return (
    before.length === after.length &&
    after.every(({ path, mode, content }) => {
      const old = byPath.get(path);
      return old?.mode === mode && sameBytes(old.content, content);
    })
  );
}
