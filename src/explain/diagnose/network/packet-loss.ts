// Asks the network add-on what drops packets between the nodes of pods.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { addonDiagnoses } from '../../addons/registry.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';

/** `targets` are alternatives, such as a Service's pods. */
export async function packetLoss(
  reader: ClusterReader,
  { spec }: Pod,
  targets: readonly Pod[],
): Promise<PacketLoss | undefined> {
  if (!reader.underlay) return undefined;
  const addons = await addonDiagnoses(reader);
  const between = addons.find((addon) => addon.packetLoss)?.packetLoss;
  if (!between) return undefined;
  const losses = await Promise.all(
    targets.map(({ spec: target }) =>
      // A node's own address is reached without the overlay.
      target.hostNetwork ? undefined : between(reader, spec.nodeName ?? '', target.nodeName ?? ''),
    ),
  );
  const first = losses.find(Boolean);
  const affectsAllTargets = losses.every(Boolean);
  if (first?.affects === 'everything' && !affectsAllTargets) return { ...first, affects: 'some endpoints' };
  return first;
}

export interface PacketLoss extends Cause {
  affects: 'everything' | 'some endpoints' | 'large packets';
}
