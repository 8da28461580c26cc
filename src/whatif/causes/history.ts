// Records what happens to each pod during an experiment. The final state does not show why a replacement was late.

import type { Node, Pod } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { nodes, pods } from '../../client/index.ts';
import type { CycleRecord } from '../../env/trace-payloads/scheduling.ts';
import type { World } from '../simulation/world.ts';

/** Times are in ms since the recording began. They are 0 for what was already so, and omitted for what never was. */
export interface PodHistory {
  /** Its last version. */
  pod: Pod;
  /** It was there before the disruption. */
  existed: boolean;
  createdAt: number;
  scheduledAt?: number;
  runningAt?: number;
  servingAt?: number;
  readyAt?: number;
  /** When it stopped serving. */
  stoppedAt?: number;
  /** When its deletion was requested, and when the object was removed. */
  deletedAt?: number;
  goneAt?: number;
  /** The scheduler's last attempt in which no node fitted. */
  failedScheduling?: CycleRecord;
}

export interface History {
  /** Before the disruption. */
  nodes: readonly Node[];
  pods: readonly PodHistory[];
  durationMs: number;
}

type ObservedWorld = Pick<World, 'all' | 'isServing' | 'onChange' | 'failedScheduling'> & {
  simulation: { now(): number };
};

/** Call it just before the disruption, and `finish` once, at the end of the experiment. */
export function recordHistory(world: ObservedWorld): { finish(): History } {
  const start = world.simulation.now();
  const nodesBefore = [...world.all(nodes)];
  const all: PodHistory[] = [];
  const present = new Map<string, PodHistory>();

  function update(history: PodHistory, pod: Pod, now: number): void {
    const uid = pod.metadata.uid!;
    history.pod = pod;
    if (pod.spec.nodeName) history.scheduledAt ??= now;
    if (pod.status?.phase === 'Running') history.runningAt ??= now;
    if (history.readyAt === undefined && isReady(pod)) history.readyAt = now;
    if (pod.metadata.deletionTimestamp) history.deletedAt ??= now;
    if (world.isServing(uid)) history.servingAt ??= now;
    else if (history.servingAt !== undefined) history.stoppedAt ??= now;
    const failed = pod.spec.nodeName ? undefined : world.failedScheduling(uid);
    if (failed) history.failedScheduling = failed;
  }

  function observe(existed = false): void {
    const now = world.simulation.now() - start;
    const current = world.all(pods);
    for (const pod of current) {
      let history = present.get(pod.metadata.uid!);
      if (!history) {
        history = { pod, existed, createdAt: now };
        present.set(pod.metadata.uid!, history);
        all.push(history);
      }
      update(history, pod, now);
    }
    if (present.size > current.length) markRemoved(current, now);
  }

  function markRemoved(current: readonly Pod[], now: number): void {
    const uids = new Set(current.map(({ metadata }) => metadata.uid));
    for (const [uid, history] of present) {
      if (uids.has(uid)) continue;
      history.deletedAt ??= now;
      history.goneAt = now;
      if (history.servingAt !== undefined) history.stoppedAt ??= now;
      present.delete(uid);
    }
  }

  observe(/* existed */ true);
  const unsubscribe = world.onChange((change) => {
    if (change.type === 'serving' || change.kind === 'Pod') observe();
  });
  return {
    finish() {
      unsubscribe();
      observe();
      return { nodes: nodesBefore, pods: all, durationMs: world.simulation.now() - start };
    },
  };
}
