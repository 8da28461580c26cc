// Records what happens to each pod during an experiment. The final state does not show why a replacement was late.

import type { CycleRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { nodes, pods } from '../../../kubernetes/client/index.ts';
import type { RefusedRequest } from '../simulation/refusals.ts';
import type { World } from '../simulation/world.ts';

/** Times are in ms since the recording began. They are 0 for what was already so, and omitted for what never was. */
export interface PodHistory {
  /** Its last version. */
  pod: Pod;
  /** It was there before the disruption. */
  existed: boolean;
  /** In one drain of an upgrade: it was created after an earlier one. */
  isReplacement?: boolean;
  createdAt: number;
  scheduledAt?: number;
  runningAt?: number;
  servingAt?: number;
  readyAt?: number;
  /** When it stopped serving. */
  stoppedAt?: number;
  /** When all its containers had completed. */
  finishedAt?: number;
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
  /** The nodes that were cordoned since, in order. */
  cordons: readonly { node: string; at: number }[];
  /** Their times are negative if they came before the disruption. */
  refusals: readonly RefusedRequest[];
  durationMs: number;
}

/** Call it just before the disruption, and `finish` once, at the end of the experiment. */
export function recordHistory(world: World): { finish(): History } {
  const start = world.simulation.now();
  const nodesBefore = [...world.all(nodes)];
  const byUid = new Map<string, PodHistory>();
  const cordoned = new Set(nodesBefore.filter(({ spec }) => spec?.unschedulable).map(({ metadata }) => metadata.name));
  const cordons: { node: string; at: number }[] = [];
  const elapsed = () => world.simulation.now() - start;

  function observeServing(history: PodHistory): void {
    if (history.goneAt === undefined && world.isServing(history.pod.metadata.uid!)) history.servingAt ??= elapsed();
    else if (history.servingAt !== undefined) history.stoppedAt ??= elapsed();
  }

  function observe(pod: Pod, { existed = false, deleted = false } = {}): void {
    const uid = pod.metadata.uid!;
    const now = elapsed();
    const history = getOrInsert(byUid, uid, () => ({ pod, existed, createdAt: now }));
    history.pod = pod;
    if (pod.spec.nodeName) history.scheduledAt ??= now;
    else history.failedScheduling = world.failedScheduling(uid) ?? history.failedScheduling;
    if (pod.status?.phase === 'Running') history.runningAt ??= now;
    if (pod.status?.phase === 'Succeeded') history.finishedAt ??= now;
    if (isReady(pod)) history.readyAt ??= now;
    if (deleted || pod.metadata.deletionTimestamp) history.deletedAt ??= now;
    if (deleted) history.goneAt = now;
    observeServing(history);
  }

  function observeNode({ metadata, spec }: Node): void {
    if (spec?.unschedulable && !cordoned.has(metadata.name)) cordons.push({ node: metadata.name, at: elapsed() });
    if (spec?.unschedulable) cordoned.add(metadata.name);
  }

  for (const pod of world.all(pods)) observe(pod, { existed: true });
  const unsubscribe = world.onChange((change) => {
    if (change.type === 'object') {
      if (change.kind === 'Pod') observe(change.object as Pod, { deleted: change.deleted });
      if (change.kind === 'Node') observeNode(change.object as Node);
      return;
    }
    const history = byUid.get(change.podUid);
    if (history) observeServing(history);
  });
  return {
    finish() {
      unsubscribe();
      // The scheduler may have tried a pod again without writing to it.
      for (const pod of world.all(pods)) if (!pod.spec.nodeName) observe(pod);
      const refusals = world
        .refusals()
        .map((each) => ({ ...each, firstAt: each.firstAt - start, lastAt: each.lastAt - start }));
      return { nodes: nodesBefore, pods: [...byUid.values()], refusals, cordons, durationMs: elapsed() };
    },
  };
}
