// Computes the next step of a rolling update: which old pods to delete, or which nodes get a surge pod. No I/O.
// Upstream: pkg/controller/daemon/update.go rollingUpdate.
// Invariants: the update leaves at most maxUnavailable nodes without an available pod; at most maxSurge nodes run a new
// pod beside an available old one; an unavailable old pod is replaced immediately.

import type { DaemonSet, Pod } from '../../api/generated/types.ts';
import { scaledValue } from '../../api/util/int-or-string.ts';
import { isPodAvailable } from '../shared/pods.ts';
import { isUpdated } from './daemon-pod.ts';
import type { Changes, View } from './placement.ts';

/** maxSurge and maxUnavailable as node counts. Never both 0, which would block the update. */
function limitsOf({ spec }: DaemonSet, nodes: number): { surge: number; unavailable: number } {
  const { maxSurge = 0, maxUnavailable = 1 } = spec.updateStrategy?.rollingUpdate ?? {};
  const roundUp = true;
  const surge = scaledValue(maxSurge, nodes, roundUp);
  const unavailable = scaledValue(maxUnavailable, nodes, roundUp);
  return { surge, unavailable: nodes > 0 && surge === 0 && unavailable === 0 ? 1 : unavailable };
}

interface OnNode {
  node: string;
  fresh?: Pod;
  old?: Pod;
  /** The node has several old or several new pods; placement removes the excess first. */
  crowded: boolean;
}

export function nextUpdate(view: View): Changes {
  const { set, nodes, fits, podsByNode, hash, now } = view;
  const wanted = nodes.filter(({ metadata }) => fits.get(metadata.name)?.run).map(({ metadata }) => metadata.name);
  const { surge, unavailable } = limitsOf(set, wanted.length);
  const states = [...new Set([...podsByNode.keys(), ...wanted])].map((node): OnNode => {
    const left = (podsByNode.get(node) ?? []).filter((pod) => !pod.metadata.deletionTimestamp);
    const fresh = left.filter((pod) => isUpdated(set, pod, hash));
    const old = left.filter((pod) => !isUpdated(set, pod, hash));
    return { node, fresh: fresh[0], old: old[0], crowded: fresh.length > 1 || old.length > 1 };
  });
  const available = (pod: Pod) => isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now);
  if (surge === 0) return replace(states, unavailable, available);
  // Skip deleted and ineligible nodes: placement would delete the surge pod immediately, causing a hot loop.
  return surgeOnto(
    states.filter(({ node }) => fits.get(node)?.run),
    surge,
    available,
  );
}

function replace(states: OnNode[], maxUnavailable: number, available: (pod: Pod) => boolean): Changes {
  let missing = 0;
  const broken: Pod[] = [];
  const healthy: Pod[] = [];
  for (const { fresh, old, crowded } of states) {
    const pod = fresh ?? old;
    const hasSeveralPods = crowded || Boolean(fresh && old);
    if (!pod || hasSeveralPods) missing++;
    else if (fresh) missing += available(fresh) ? 0 : 1;
    else if (available(pod)) healthy.push(pod);
    else broken.push(pod);
  }
  return { create: [], remove: [...broken, ...healthy.slice(0, Math.max(0, maxUnavailable - missing))] };
}

function surgeOnto(states: OnNode[], maxSurge: number, available: (pod: Pod) => boolean): Changes {
  let surging = 0;
  const remove: Pod[] = [];
  const broken: string[] = [];
  const healthy: string[] = [];
  for (const { node, fresh, old, crowded } of states) {
    if (crowded) {
      surging++;
      continue;
    }
    if (!old) continue;
    if (fresh && available(fresh)) remove.push(old);
    else if (fresh) surging++;
    else if (available(old)) healthy.push(node);
    else broken.push(node);
  }
  return { create: [...broken, ...healthy.slice(0, Math.max(0, maxSurge - surging))], remove };
}
