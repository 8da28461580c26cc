// Enforces each CSI driver's volume attach limit, from CSINode. Upstream: plugins/nodevolumelimits CSILimits.

import type { Pod } from '../../../api/generated/types.ts';
import { classOf, keyOf } from '../../../client/index.ts';
import { type Plugin, skip, unschedulable } from '../../framework/types.ts';
import { usableClaims, type VolumeView } from '../../framework/volumes.ts';

export function nodeVolumeLimits(view: VolumeView): Plugin {
  /** The pod's volumes, each with its driver. An unbound PVC counts towards its StorageClass's provisioner. */
  const volumesOf = (pod: Pod): [volume: string, driver: string][] =>
    usableClaims(view, pod).flatMap((claim) => {
      const csi = view.volumes.get(claim.spec.volumeName ?? '')?.spec.csi;
      if (csi) return [[`${csi.driver}^${csi.volumeHandle}`, csi.driver]];
      const provisioner = claim.spec.volumeName ? undefined : view.storageClass(classOf(claim))?.provisioner;
      return provisioner ? [[keyOf(claim), provisioner]] : [];
    });
  return {
    name: 'NodeVolumeLimits',
    events: ['pod delete', 'storage'],
    preFilter: (_state, pod) => (volumesOf(pod).length === 0 ? { status: skip } : undefined),
    filter(_state, pod, node) {
      const drivers = view.csiNode(node.name)?.spec.drivers ?? [];
      if (!drivers.some(({ allocatable }) => allocatable?.count !== undefined)) return undefined;
      const wanted = new Map(volumesOf(pod));
      const attached = new Map([...node.pods.values()].flatMap((other) => volumesOf(other.pod)));
      for (const { name, allocatable } of drivers) {
        if (allocatable?.count === undefined) continue;
        const fresh = [...wanted].filter(([volume, driver]) => driver === name && !attached.has(volume)).length;
        const used = [...attached.values()].filter((driver) => driver === name).length;
        if (fresh > 0 && used + fresh > allocatable.count) return unschedulable('node(s) exceed max volume count');
      }
      return undefined;
    },
  };
}
