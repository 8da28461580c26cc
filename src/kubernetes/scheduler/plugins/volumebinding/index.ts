// Filters nodes by volume topology, and binds WaitForFirstConsumer PVCs. Upstream: plugins/volumebinding.
//
// Invariants: bindings are assumed at Reserve and reverted at Unreserve. A pod is bound only after all its PVCs.

import type { Clock } from '../../../../base/env/clock.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../api/generated/types.ts';
import {
  hasAnnotation,
  keyOf,
  storageLocationOf,
  unassignedLocation,
  usesVolume,
  volumeAnnotations,
} from '../../../client/index.ts';
import type { NodeInfo } from '../../cache/node-info.ts';
import { type CycleState, type Plugin, type Status, skip, unresolvable } from '../../framework/types.ts';
import { podClaims, type VolumeView } from '../../framework/volumes.ts';
import { type Bindings, findVolumes, isNothing, keysOf, type SortedClaims, sortClaims } from './find.ts';

export interface VolumeWrites {
  updateVolume(volume: PersistentVolume, pod: Pod): Promise<PersistentVolume>;
  updateClaim(claim: PersistentVolumeClaim, pod: Pod): Promise<PersistentVolumeClaim>;
}

/** Upstream's VolumeBindingArgs. */
export interface VolumeBindingArgs {
  /** How long PreBind waits for the PVCs to be bound. Default 600. */
  bindTimeoutSeconds?: number;
  /** Requires the StorageCapacityScoring feature gate, which is disabled. */
  shape?: readonly unknown[];
}

export interface VolumeBindingOptions extends VolumeWrites {
  view: VolumeView;
  clock: Clock;
  nodeOf(name: string): Node | undefined;
  nodes(): readonly NodeInfo[];
  args?: VolumeBindingArgs;
}

const claimsKey = 'VolumeBinding/claims';
const bindingsKey = 'VolumeBinding/bindings';

export function volumeBinding(options: VolumeBindingOptions): Plugin {
  const { view } = options;
  const bindingsIn = (state: CycleState) => state.find<Bindings>(bindingsKey);
  return {
    name: 'VolumeBinding',
    events: ['storage', 'node add', 'node label'],
    preFilter(state, pod) {
      const claims = podClaims(view, pod);
      if (claims.length === 0) return { status: skip };
      const problem = claims.find((each) => 'problem' in each);
      if (problem && 'problem' in problem) return { status: unresolvable(problem.problem) };
      const sorted = sortClaims(
        view,
        claims.flatMap((each) => ('claim' in each ? [each.claim] : [])),
      );
      if (sorted.immediate.length > 0)
        return { status: unresolvable('pod has unbound immediate PersistentVolumeClaims') };
      state.write(claimsKey, { ...sorted, locations: expectedLocations(options, sorted.bound) });
      return undefined;
    },
    filter(state, _pod, { node }) {
      const found = node && findVolumes(view, state.read<SortedClaims>(claimsKey), node);
      return found && 'reasons' in found ? unresolvable(...found.reasons) : undefined;
    },
    reserve(state, _pod, nodeName) {
      const claims = state.find<SortedClaims>(claimsKey);
      const node = options.nodeOf(nodeName);
      if (!claims || !node) return undefined;
      const found = findVolumes(view, claims, node);
      if ('reasons' in found) return unresolvable(...found.reasons);
      state.write(bindingsKey, found);
      for (const { claim, volume } of found.matched) view.volumes.assume(withClaimRef(volume, claim));
      for (const claim of found.provisioned) view.claims.assume(withSelectedNode(claim, nodeName));
      return undefined;
    },
    unreserve(state) {
      const bindings = bindingsIn(state);
      if (!bindings) return;
      for (const { volume } of bindings.matched) view.volumes.restore(volume.metadata.name);
      for (const claim of bindings.provisioned) view.claims.restore(keyOf(claim));
    },
    async preBind(state, pod, nodeName) {
      const bindings = bindingsIn(state);
      if (!bindings || isNothing(bindings)) return undefined;
      try {
        for (const { claim, volume } of bindings.matched)
          view.volumes.assume(await options.updateVolume(withClaimRef(volume, claim), pod));
        for (const claim of bindings.provisioned) {
          if (claim.metadata.annotations?.[volumeAnnotations.selectedNode] === nodeName) continue;
          view.claims.assume(await options.updateClaim(withSelectedNode(claim, nodeName), pod));
        }
      } catch (error) {
        return failed(messageOf(error));
      }
      return allBound(options, keysOf(bindings));
    },
  };
}

/** Keeps the pods that share a new volume together until the driver has recorded its location. */
function expectedLocations({ view, nodes }: VolumeBindingOptions, bound: readonly PersistentVolumeClaim[]) {
  const locations = new Map<string, string>();
  for (const claim of bound) {
    const volume = view.volumes.get(claim.spec.volumeName ?? '');
    if (!volume || storageLocationOf(volume) !== unassignedLocation) continue;
    const consumer = nodes().find(({ pods }) => [...pods.values()].some(({ pod }) => usesVolume(pod, volume)));
    if (consumer?.node) locations.set(volume.metadata.name, storageLocationOf(consumer.node));
  }
  return locations;
}

const failed = (why: string): Status => unresolvable(`running PreBind plugin "VolumeBinding": binding volumes: ${why}`);

/** Resolves when all PVCs are bound, or with a failure on deletion or timeout. */
function allBound(
  { view, clock, args: { bindTimeoutSeconds = 600 } = {} }: VolumeBindingOptions,
  keys: readonly string[],
): Promise<Status | undefined> {
  return new Promise((resolve) => {
    const end = (status?: Status) => {
      cancel();
      unsubscribe();
      resolve(status);
    };
    const check = () => {
      const claims = keys.map((key) => view.claims.get(key));
      if (claims.includes(undefined)) end(failed('a claim was deleted meanwhile'));
      else if (claims.every((claim) => claim && hasAnnotation(claim, volumeAnnotations.bindCompleted))) end();
    };
    const cancel = clock.after(bindTimeoutSeconds * 1000, () => end(failed('context deadline exceeded')));
    const unsubscribe = view.onClaimChange(check);
    check();
  });
}

function withClaimRef(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume {
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion };
  const annotations = volume.spec.claimRef
    ? volume.metadata.annotations
    : { ...volume.metadata.annotations, [volumeAnnotations.boundByController]: 'yes' };
  return {
    ...volume,
    metadata: { ...volume.metadata, ...(annotations && { annotations }) },
    spec: { ...volume.spec, claimRef },
  };
}

function withSelectedNode(claim: PersistentVolumeClaim, nodeName: string): PersistentVolumeClaim {
  const annotations = { ...claim.metadata.annotations, [volumeAnnotations.selectedNode]: nodeName };
  return { ...claim, metadata: { ...claim.metadata, annotations } };
}
