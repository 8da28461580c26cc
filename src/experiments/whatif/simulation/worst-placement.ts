// Puts as many pods of some workloads on some nodes as their required rules allow.
//
// Invariant: a pod gets a node that passed the scheduler's filters. Only the scores are overruled, because the pods
// and nodes that decide them in a real cluster are not in the manifests.

import type { Deployment } from '../../../kubernetes/api/generated/types.ts';
import { deployments, pods } from '../../../kubernetes/client/index.ts';
import { isPodReady } from '../../../kubernetes/controllers/shared/pods.ts';
import type { SelectNode } from '../../../kubernetes/scheduler/scheduling/algorithm.ts';
import { objectKey } from '../experiment/workloads.ts';
import type { Packing } from '../report.ts';
import { keyOf } from '../scenario.ts';
import { clientOf } from './create-objects.ts';
import { workloadOf } from './placement.ts';
import { settle } from './settle.ts';
import type { World } from './world.ts';

/** The other workloads keep off those nodes, to leave room. */
export function packOnto(world: World, packing: Packing): SelectNode {
  return (pod, { nodes, totals }) => {
    const isPacked = packing.workloads.includes(keyOf(workloadOf(world, pod)));
    const choices = nodes.map(({ name }, index) => ({ name, score: totals[index]! }));
    const wanted = choices.filter(({ name }) => packing.nodes.includes(name) === isPacked);
    return (wanted.length > 0 ? wanted : choices).reduce((best, each) => (each.score > best.score ? each : best)).name;
  };
}

/** Such a constraint counts the old pods of a rollout too, so the new ones can end up together. */
function countsOldPods({ spec }: Deployment): boolean {
  return (spec.template.spec?.topologySpreadConstraints ?? []).some(
    ({ whenUnsatisfiable, matchLabelKeys }) =>
      whenUnsatisfiable === 'DoNotSchedule' && !matchLabelKeys?.includes('pod-template-hash'),
  );
}

/** Restarts the Deployments whose pods only a rollout can bring together. True if it did, and no more pods are unready. */
export async function packByRollout(world: World, packing: Packing): Promise<boolean> {
  const elsewhere = world.all(pods).filter(({ spec }) => !packing.nodes.includes(spec.nodeName ?? ''));
  const apart = new Set(elsewhere.map((pod) => keyOf(workloadOf(world, pod)))).intersection(new Set(packing.workloads));
  const restarted = world
    .all(deployments)
    .filter((each) => apart.has(objectKey('Deployment', each)) && countsOldPods(each));
  if (restarted.length === 0) return false;

  const countUnready = () =>
    world.all(pods).filter((pod) => !isPodReady(pod) && pod.status?.phase !== 'Succeeded').length;
  const unreadyBefore = countUnready();
  const refusedBefore = world.refusals().length;
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date(world.simulation.now()).toISOString() };
  const patch = { spec: { template: { metadata: { annotations } } } };
  for (const { metadata } of restarted) {
    const request = clientOf(world).patch(deployments, metadata, 'application/merge-patch+json', patch);
    await world.simulation.finish(request).catch((error) => {
      if (world.refusals().length === 0) throw error;
    });
  }
  await settle(world);
  // Admission held the rollout up.
  if (world.refusals().length > refusedBefore) return false;
  return countUnready() <= unreadyBefore;
}
