// What it means for an experiment that a policy or webhook refused a disruption's own request.

import { pods, replicaSets } from '../../../kubernetes/client/index.ts';
import type { Disruption } from '../report.ts';
import { keyOf } from '../scenario.ts';
import { refusedKey } from '../simulation/refusals.ts';
import type { World } from '../simulation/world.ts';
import { Owners } from './owners.ts';
import { rolledOutBy } from './releases.ts';

const refusedCommands = (world: World) => world.refusals().filter(({ isFromAdmin }) => isFromAdmin);

/** If so, a command that failed is a result, not an error. */
export const wasCommandRefused = (world: World): boolean => refusedCommands(world).length > 0;

/** The workloads whose rollout was refused, or that run on a node which could not be cordoned. */
export function heldUpByAdmission(world: World, disruptions: readonly Disruption[]): string[] {
  const refused = new Set(refusedCommands(world).map(refusedKey));
  if (refused.size === 0) return [];
  const owners = new Owners(world.all(replicaSets));
  const undrained = world
    .all(pods)
    .filter(({ spec }) => refused.has(keyOf({ kind: 'Node', name: spec.nodeName ?? '' })));
  // A refused bad rollout or deletion has done no harm.
  const rollouts = rolledOutBy(disruptions).map(keyOf);
  const releases = disruptions.flatMap((each) =>
    each.type === 'release' && each.services.some((service) => refused.has(keyOf(service))) ? keyOf(each.workload) : [],
  );
  return [
    ...undrained.map((pod) => owners.workloadOf(pod)),
    ...rollouts.filter((key) => refused.has(key)),
    ...releases,
  ];
}
