// Recognizes a controller whose pods are created and ended again and again, with no change from outside.
//
// A turn is over when a pod ends that was created after the previous turn, so replicas that fail together make one turn.
// A cycle lasts until something changes that could break it. It must then show itself again.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { getControllerOf, type KubernetesObject } from '../../../kubernetes/client/index.ts';
import { targetNode } from '../../../kubernetes/controllers/daemonset/daemon-pod.ts';

/** How a pod ceased to count for its controller. `released`: its labels do not match the controller's selector. */
export type PodEnd = 'taint' | 'preempted' | 'rejected' | 'failed' | 'released' | 'deleted';

export interface Cycle {
  /** What `slotOf` its pods is. */
  slot: string;
  /** The pod of the last turn, as it ended, but still with its owner. */
  pod: Pod;
  end: PodEnd;
  /** It was created with a nodeName. */
  bypassedScheduler: boolean;
  hasBeenReady: boolean;
}

/** Each of two disruptions may replace a pod, and a third time is no longer their doing. */
export const minTurns = 3;
/** The scheduler breaks ties at random, so it may make the same bad choice a few times in a row. */
const scheduledTurns = 12;
/** After a change that might have broken a known cycle. */
const confirmingTurns = 2;

interface Slot {
  controllerUid: string;
  /** Counts up for ever. */
  turns: number;
  /** The value of `turns` at the last change from outside. */
  countsFrom: number;
  /** Set once it has been recognized, even if it is not running now. */
  cycle?: Cycle;
  isRunning: boolean;
}

interface Life {
  pod: Pod;
  slot: Slot;
  /** The slot's `turns` at its creation. Above 0, it is a replacement. */
  turn: number;
  bypassedScheduler: boolean;
  hasBeenReady: boolean;
  end?: PodEnd | 'evicted';
}

/** The pods that replace each other have the same slot. Undefined if nothing replaces the pod, or it is meant to end. */
export function slotOf(pod: Pod): string | undefined {
  const controller = getControllerOf(pod.metadata);
  if (!controller || controller.kind === 'Job') return undefined;
  if (controller.kind === 'StatefulSet') return `${controller.uid}/${pod.metadata.name}`;
  return controller.kind === 'DaemonSet' ? `${controller.uid}/${targetNode(pod)}` : controller.uid;
}

function endOf(pod: Pod, isGone: boolean): Life['end'] {
  const { metadata, status } = pod;
  const disruption = status?.conditions?.find((each) => each.type === 'DisruptionTarget' && each.status === 'True');
  if (disruption?.reason === 'EvictionByEvictionAPI') return 'evicted';
  if (disruption?.reason === 'DeletionByTaintManager') return 'taint';
  if (disruption?.reason === 'PreemptionByScheduler') return 'preempted';
  if (isGone || metadata.deletionTimestamp) return 'deleted';
  if (!getControllerOf(metadata)) return 'released';
  if (status?.phase !== 'Failed') return undefined;
  return status.containerStatuses?.some(({ containerID }) => containerID) ? 'failed' : 'rejected';
}

export interface CycleOptions {
  /** Those that are running from the start. */
  known?: readonly Cycle[] | undefined;
  /** The most turns to wait for. */
  maxTurns?: number | undefined;
  /** A cycle may have been broken. */
  onInterrupted?(slot: string): void;
}

export class CycleDetector {
  readonly #options: CycleOptions;
  readonly #slots = new Map<string, Slot>();
  /** By pod UID. */
  readonly #lives = new Map<string, Life>();
  /** By UID: a Node's spec, or a controller's generation. */
  readonly #specs = new Map<string, string | number | undefined>();
  #turns = 0;

  constructor(options: CycleOptions = {}) {
    this.#options = options;
    for (const cycle of options.known ?? [])
      Object.assign(this.#slotFor(cycle.pod), { cycle, isRunning: true, turns: 1 });
  }

  /** The turns of all slots, whether or not they turned out to be cycles. */
  get turns(): number {
    return this.#turns;
  }

  running(): Cycle[] {
    return [...this.#slots.values()].flatMap(({ cycle, isRunning }) => (cycle && isRunning ? cycle : []));
  }

  isRunning(slot: string | undefined): boolean {
    return this.#slots.get(slot ?? '')?.isRunning ?? false;
  }

  /** Call it with every version of every object, beginning with those that exist. */
  observe(kind: string, object: KubernetesObject, isGone = false): void {
    if (kind === 'Pod') this.#observePod(object as Pod, isGone);
    else this.#observeSpec(kind, object);
  }

  #observeSpec(kind: string, object: KubernetesObject): void {
    const { uid = '', generation } = object.metadata;
    const spec = kind === 'Node' ? JSON.stringify((object as Node).spec) : generation;
    const previous = this.#specs.get(uid);
    this.#specs.set(uid, spec);
    if (previous === undefined || previous === spec) return;
    for (const slot of this.#slots.values()) {
      if (slot.controllerUid === uid || (kind === 'Node' && dependsOnNode(slot, object.metadata.name)))
        this.#interrupt(slot);
    }
  }

  #slotFor(pod: Pod): Slot {
    const controllerUid = getControllerOf(pod.metadata)!.uid;
    return getOrInsert(this.#slots, slotOf(pod)!, () => ({ controllerUid, turns: 0, countsFrom: 0, isRunning: false }));
  }

  #observePod(pod: Pod, isGone: boolean): void {
    const uid = pod.metadata.uid!;
    if (!this.#lives.has(uid) && slotOf(pod) === undefined) {
      if (isGone || pod.status?.phase === 'Succeeded') this.#madeRoom(pod);
      return;
    }
    const life = getOrInsert(this.#lives, uid, () => this.#begin(pod));
    life.hasBeenReady ||= isReady(pod);
    if (!life.end) {
      life.end = endOf(pod, isGone);
      if (life.end !== 'released') life.pod = pod;
      if (life.end) this.#end(life, life.end);
    }
    if (!isGone) return;
    this.#lives.delete(uid);
    // The pods of a known cycle do not count, or two cycles would interrupt each other for ever.
    const isOfCycle = life.slot.cycle !== undefined && life.turn > 0 && life.end === life.slot.cycle.end;
    if (!isOfCycle) this.#madeRoom(pod, life);
  }

  #begin(pod: Pod): Life {
    const slot = this.#slotFor(pod);
    // A pod that already has a status was there before, so how it got its node is not known.
    const isNew = !pod.status?.conditions?.length && pod.status?.phase !== 'Failed';
    return {
      pod,
      slot,
      turn: isNew ? slot.turns : 0,
      bypassedScheduler: isNew && Boolean(pod.spec.nodeName),
      hasBeenReady: false,
      // Its end has been counted by whoever saw it.
      ...(!isNew && { end: endOf(pod, false) }),
    };
  }

  #end({ pod, slot, turn, bypassedScheduler, hasBeenReady }: Life, end: PodEnd | 'evicted'): void {
    if (end === 'evicted') this.#interrupt(slot);
    if (end === 'evicted' || turn < slot.turns) return;
    slot.turns++;
    this.#turns++;
    const isChance = !bypassedScheduler && (end === 'taint' || end === 'preempted');
    const isKnown = slot.cycle?.end === end;
    const needed = isKnown ? confirmingTurns : isChance ? scheduledTurns : minTurns;
    if (slot.turns - slot.countsFrom < Math.min(needed, this.#options.maxTurns ?? needed)) return;
    slot.cycle = { slot: slotOf(pod)!, pod, end, bypassedScheduler, hasBeenReady };
    slot.isRunning = true;
  }

  #madeRoom({ spec: { nodeName = '' } }: Pod, life?: Life): void {
    for (const slot of this.#slots.values()) {
      const end = slot.cycle?.end;
      const needsRoom = (end === 'rejected' || end === 'preempted') && dependsOnNode(slot, nodeName);
      // A rollout of other pods may preempt each replacement in turn, and then end.
      const isOutside = !slot.cycle && slot !== life?.slot && life?.turn === 0;
      if (needsRoom || isOutside) this.#interrupt(slot);
    }
  }

  #interrupt(slot: Slot): void {
    slot.countsFrom = slot.turns;
    if (!slot.isRunning) return;
    slot.isRunning = false;
    this.#options.onInterrupted?.(slot.cycle!.slot);
  }
}

const dependsOnNode = ({ cycle }: Slot, node: string): boolean =>
  !cycle?.bypassedScheduler || cycle.pod.spec.nodeName === node;
