// Measures pods' ephemeral storage and checks it against their limits. Upstream: localStorageEviction in
// pkg/kubelet/eviction/eviction_manager.go.
// Invariant: measuring runs `du` on the node, so it is done only for pods with a limit, or under disk pressure.

import type { Pod } from '../../api/generated/types.ts';
import { formatQuantity, quantityOf } from '../../api/quantity.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime, ContainerStats } from '../../cri/runtime.ts';
import { amountOf } from '../containers/resources.ts';

const duLine = /^(?<kibibytes>\d+)\s+(?<path>.*)$/gm;

const resource = 'ephemeral-storage';
const decoder = new TextDecoder();

export interface StorageInputs {
  os: Pick<NodeOs, 'run'>;
  runtime: Pick<ContainerRuntime, 'writableLayerBytes'>;
  /** The directory of a pod's volume, if it is there. */
  volumePath(podUid: string, volume: string): string | undefined;
}

/** Bytes. */
export interface PodStorage {
  total: number;
  volumes: ReadonlyMap<string, number>;
  containers: ReadonlyMap<string, number>;
}

/** A directory whose size counts toward the volume or container `name` of the pod with `uid`. */
interface StoragePart {
  uid: string;
  kind: 'volumes' | 'containers';
  name: string;
  path: string;
}

/** `stats` carries each container's name from the pod spec. */
export async function measureStorage(
  { os, runtime, volumePath }: StorageInputs,
  pods: readonly Pod[],
  stats: readonly (ContainerStats & { name: string })[],
): Promise<Map<string, PodStorage>> {
  const parts: StoragePart[] = [];
  for (const { metadata, spec } of pods) {
    const uid = metadata.uid ?? '';
    for (const { name, emptyDir } of spec.volumes ?? []) {
      if (!emptyDir || emptyDir.medium === 'Memory') continue;
      const path = volumePath(uid, name);
      if (path !== undefined) parts.push({ uid, kind: 'volumes', name, path });
    }
    for (const { podUid, name, directories = [] } of stats) {
      if (podUid !== uid) continue;
      for (const path of directories) parts.push({ uid, kind: 'containers', name, path });
    }
  }

  const sizes = await directorySizes(
    os,
    parts.map(({ path }) => path),
  );
  const out = new Map<string, PodStorage>();
  for (const { metadata } of pods) {
    const own = parts.filter(({ uid }) => uid === metadata.uid);
    const sums = { volumes: new Map<string, number>(), containers: new Map<string, number>() };
    let total = 0;
    for (const { kind, name, path } of own) {
      const size = sizes.get(path) ?? 0;
      sums[kind].set(name, (sums[kind].get(name) ?? 0) + size);
      total += size;
    }
    for (const { containerId, name } of stats.filter(({ podUid }) => podUid === metadata.uid)) {
      // One container that cannot be measured must not stop the eviction of others.
      const size = (await runtime.writableLayerBytes?.(containerId).catch(() => 0)) ?? 0;
      sums.containers.set(name, (sums.containers.get(name) ?? 0) + size);
      total += size;
    }
    out.set(metadata.uid ?? '', { total, ...sums });
  }
  return out;
}

async function directorySizes(os: Pick<NodeOs, 'run'>, paths: readonly string[]): Promise<Map<string, number>> {
  if (paths.length === 0) return new Map();
  // If a path has disappeared, du prints an error but still reports the others.
  const { stdout } = await os.run(['du', '-sk', ...paths]);
  const lines = decoder.decode(stdout).matchAll(duLine);
  const sizes = new Map<string, number>();
  for (const line of lines) {
    const { kibibytes, path = '' } = line.groups ?? {};
    sizes.set(path, Number(kibibytes) * 1024);
  }
  return sizes;
}

/** Whether the pod has a limit that storageExcess checks. */
export const hasStorageLimit = ({ spec }: Pod): boolean =>
  (spec.volumes ?? []).some(({ emptyDir }) => emptyDir?.sizeLimit !== undefined && emptyDir.medium !== 'Memory') ||
  spec.containers.some(({ resources }) => resources?.limits?.[resource] !== undefined);

/** The eviction message if the pod exceeds a storage limit. */
export function storageExcess({ spec }: Pod, used: PodStorage): string | undefined {
  for (const { name, emptyDir } of spec.volumes ?? []) {
    const limit = amountOf({ size: emptyDir?.sizeLimit ?? '0' }, 'size');
    if (limit > 0 && (used.volumes.get(name) ?? 0) > limit)
      return `Usage of EmptyDir volume "${name}" exceeds the limit "${emptyDir?.sizeLimit}". `;
  }
  const limits = spec.containers.map(({ name, resources }) => ({
    name,
    text: resources?.limits?.[resource],
    bytes: amountOf(resources?.limits, resource),
  }));
  const sum = limits.reduce((total, { bytes }) => total + bytes, 0);
  if (sum > 0 && used.total > sum)
    return `Pod ephemeral local storage usage exceeds the total limit of containers ${formatQuantity(quantityOf(sum, 'BinarySI'))}. `;
  const over = limits.find(({ name, bytes }) => bytes > 0 && (used.containers.get(name) ?? 0) > bytes);
  return over && `Container ${over.name} exceeded its local ephemeral storage limit "${over.text}". `;
}
