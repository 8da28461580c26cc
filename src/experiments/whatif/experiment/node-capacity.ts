// Excuses a workload whose maximum only exceeds the capacity of generated nodes, whose number and size are our guess.

import type { Disruption } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import type { World } from '../simulation/world.ts';
import { isHealthy } from './activity.ts';
import type { Meter } from './meter.ts';
import { scaleUpOf } from './scaling.ts';
import { objectKey, resourceOf } from './workloads.ts';

/** The keys of the scaled-up workloads whose missing pods all wait for a node with room. */
export function awaitingNodes(
  world: World,
  scenario: Scenario,
  disruptions: readonly Disruption[],
  meter: Meter,
): string[] {
  const lacksRoom = (uid = '') =>
    world.failedScheduling(uid)?.rejected?.some(({ plugin }) => plugin === 'NodeResourcesFit');
  return scenario.assumptions.flatMap(({ type, object }) => {
    const key = keyOf(object);
    if (type !== 'nodesAreAdded' || !scaleUpOf(disruptions, key)) return [];
    const pods = [...meter.pods.values()].filter(({ workload }) => workload === key);
    const waiting = pods.filter((each) => !isHealthy(each));
    const { spec } = world.all(resourceOf(object.kind)).find((each) => objectKey(object.kind, each) === key)!;
    // Otherwise admission has refused some. A StatefulSet may also wait for a pod before it creates the next.
    const areAllCreated =
      pods.length >= (spec?.replicas ?? 1) || (object.kind === 'StatefulSet' && waiting.length === 1);
    return areAllCreated && waiting.length > 0 && waiting.every(({ pod }) => lacksRoom(pod.metadata.uid)) ? [key] : [];
  });
}
