// Restricts a ReadWriteOncePod PVC to one pod in the cluster. Upstream: plugins/volumerestrictions.

import type { Pod } from '../../../api/generated/types.ts';
import { claimKeysOf, keyOf } from '../../../client/index.ts';
import { type Handle, type Plugin, skip, unschedulable } from '../../framework/types.ts';
import { usableClaims, type VolumeView } from '../../framework/volumes.ts';

const stateKey = 'VolumeRestrictions';

/** Counts other pods' references to the pod's ReadWriteOncePod PVCs. Dry runs update it. */
class Conflicts {
  readonly claims: ReadonlySet<string>;
  count: number;

  constructor(claims: ReadonlySet<string>, count = 0) {
    this.claims = claims;
    this.count = count;
  }

  change(pod: Pod, by: 1 | -1): void {
    for (const key of claimKeysOf(pod)) if (this.claims.has(key)) this.count += by;
  }

  clone(): Conflicts {
    return new Conflicts(this.claims, this.count);
  }
}

export function volumeRestrictions(handle: Handle, view: VolumeView): Plugin {
  return {
    name: 'VolumeRestrictions',
    events: ['pod delete', 'storage'],
    preFilter(state, pod) {
      const exclusive = usableClaims(view, pod).filter(({ spec }) => spec.accessModes?.includes('ReadWriteOncePod'));
      if (exclusive.length === 0) return { status: skip };
      const conflicts = new Conflicts(new Set(exclusive.map(keyOf)));
      for (const node of handle.nodes()) for (const { pod: other } of node.pods.values()) conflicts.change(other, 1);
      state.write(stateKey, conflicts);
      return undefined;
    },
    addPod: (state, _pod, added) => state.read<Conflicts>(stateKey).change(added, 1),
    removePod: (state, _pod, removed) => state.read<Conflicts>(stateKey).change(removed, -1),
    filter: (state) =>
      state.read<Conflicts>(stateKey).count > 0
        ? unschedulable('node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode')
        : undefined,
  };
}
