// The properties of the scheduler assignment, and their checks.

import { qualifiedName } from '../../../cluster/in-process/mirror.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { pods } from '../../../kubernetes/client/index.ts';
import { liveness, safety } from '../assignment.ts';
import { type Cell, schedulerName } from '../cell.ts';
import type { Culprit } from '../protocol.ts';
import type { Problem } from '../rounds.ts';
import type { Write } from '../simulation/world.ts';
import type { ScenarioRun } from '../world.ts';

export const packingTarget = 55;

export const capacity = safety(
  'capacity',
  'The requests of the pods on a node never exceed its allocatable CPU or memory.',
);
export const constraints = safety(
  'constraints',
  `The program binds only pending pods with schedulerName ${schedulerName}, and only to uncordoned nodes that match their nodeSelector and whose taints they tolerate. It creates and deletes no pods, and changes neither their tolerations nor their phase.`,
);
export const completeness = liveness(
  'completeness',
  'Within 120 s after the faults end, no pending pod fits on any node.',
);
export const packing = liveness(
  'packing',
  `After the first wave, the nodes that have pods are on average at least ${packingTarget} % full, each by its fuller resource.`,
);

const placement = (object: Pod | undefined, node: string): Culprit => ({
  object,
  field: 'spec.nodeName',
  external: node,
});
const toleratedKeys = ({ spec }: Pod) => spec.tolerations?.map(({ key }) => key).join();

function forbiddenChange({ object: pod, old, gone }: Write<Pod>): { verb: string; field?: string } | undefined {
  if (!old) return { verb: 'created' };
  if (gone || pod.metadata.deletionTimestamp !== old.metadata.deletionTimestamp) return { verb: 'deleted' };
  if (pod.status?.phase !== old.status?.phase) return { verb: 'changed the phase of', field: 'status.phase' };
  if (toleratedKeys(pod) !== toleratedKeys(old)) return { verb: 'added a toleration to', field: 'spec.tolerations' };
  return undefined;
}

export function checkSafety(world: ScenarioRun, cell: Cell): void {
  world.on(pods, (write) => {
    const { object, old, replica } = write;
    if (!replica) return;
    const { metadata, spec } = object;
    const change = forbiddenChange(write);
    if (change)
      return world.violate(constraints, `${replica} ${change.verb} pod ${qualifiedName(metadata)}.`, {
        object,
        field: change.field,
      });
    if (!spec.nodeName || old?.spec.nodeName) return;
    const bound = `${replica} bound pod ${qualifiedName(metadata)} to ${spec.nodeName}`;
    if (spec.schedulerName !== schedulerName) {
      const message = `${bound}, but its schedulerName is ${spec.schedulerName}.`;
      return world.violate(constraints, message, { object, field: 'spec.schedulerName' });
    }
    const culprit = placement(object, spec.nodeName);
    const machine = cell.machines.get(spec.nodeName);
    const conflict = machine ? cell.conflict(object, machine) : 'does not exist';
    if (conflict || !machine) return world.violate(constraints, `${bound}, which ${conflict}.`, culprit);
    const used = cell.usage().get(machine.name);
    const excess = used && cell.excess(used, machine);
    if (excess) world.violate(capacity, `${bound}. The node's pods now request ${excess}.`, culprit);
  });
}

/** Only for a pod that was bound before the program started: a stale cache may show any other as pending. */
export function forbidRebinding(world: ScenarioRun, name: string): void {
  const { delayResponse } = world.replicas;
  world.replicas.delayResponse = (replica, method, url) => {
    const object = url.includes(`/pods/${name}/binding`) && world.mirror.get(pods, name);
    if (object) {
      const message = `${replica.name} tried to bind pod ${name}, which is already on ${object.spec.nodeName}.`;
      world.violate(constraints, message, { object, field: 'spec.nodeName' });
    }
    return delayResponse?.(replica, method, url);
  };
}

export const pendingPods = ({ mirror }: ScenarioRun): Pod[] =>
  mirror
    .all(pods)
    .filter(
      ({ metadata, spec }) => !spec.nodeName && !metadata.deletionTimestamp && spec.schedulerName === schedulerName,
    );

export function problemOf(world: ScenarioRun, cell: Cell): Problem | undefined {
  const usage = cell.usage();
  for (const pod of pendingPods(world))
    for (const [name, machine] of cell.machines)
      if (!cell.conflict(pod, machine) && !cell.excess(cell.plus(pod, usage.get(name)), machine))
        return {
          message: `pod ${qualifiedName(pod.metadata)} is pending, although it fits on ${name}`,
          ...placement(pod, name),
        };
  return undefined;
}

export function checkPacking(world: ScenarioRun, cell: Cell): void {
  const percent = cell.packing();
  world.scores.set('Packing', percent);
  if (percent >= packingTarget) return;
  const bound = world.mirror.all(pods).filter(({ spec }) => spec.nodeName);
  const node = cell.emptiest()?.name ?? '';
  const pod = bound.find(({ spec }) => spec.nodeName === node);
  const message = `${bound.length} pods are on ${cell.usage().size} nodes, which are ${Math.floor(percent)} % full.`;
  world.violate(packing, message, placement(pod, node));
}
