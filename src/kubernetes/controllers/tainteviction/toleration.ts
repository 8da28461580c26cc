// Computes how long a pod tolerates NoExecute taints on its node or devices. Upstream: pkg/controller/tainteviction,
// pkg/controller/devicetainteviction.

import type { Taint, Toleration } from '../../api/generated/types.ts';
import { tolerates } from '../../client/index.ts';

const secondsOf = ({ tolerationSeconds }: Toleration): number =>
  tolerationSeconds === undefined ? Number.POSITIVE_INFINITY : Math.max(0, tolerationSeconds);

/** How long a pod tolerates a node taint, according to its first matching toleration. */
export function secondsOnNode(tolerations: readonly Toleration[] = [], taint: Taint): number {
  const first = tolerations.find((toleration) => tolerates(toleration, taint));
  return first ? secondsOf(first) : 0;
}

/** How long a claim tolerates a device taint: forever if any match is unlimited, otherwise the shortest limit. */
export function secondsWithDevice(tolerations: readonly Toleration[] = [], taint: Taint): number {
  const all = tolerations.filter((toleration) => tolerates(toleration, taint)).map(secondsOf);
  if (all.length === 0) return 0;
  return all.includes(Number.POSITIVE_INFINITY) ? Number.POSITIVE_INFINITY : Math.min(...all);
}

/** The ms until the eviction, or undefined for never. `elapsed` gives the ms for which a taint's timer has run. */
export function untilEviction<T extends Taint>(
  taints: readonly T[],
  seconds: (taint: T) => number,
  elapsed: (taint: T) => number,
): number | undefined {
  const wait = Math.min(
    ...taints.filter(({ effect }) => effect === 'NoExecute').map((taint) => seconds(taint) * 1000 - elapsed(taint)),
  );
  return Number.isFinite(wait) ? wait : undefined;
}
