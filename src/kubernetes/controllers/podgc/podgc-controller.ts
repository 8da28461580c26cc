// The pod garbage collector. Upstream: pkg/controller/podgc.
// Every 20 s it deletes: terminated pods beyond a threshold, oldest first; pods whose node has been missing for 40 s
// (confirmed by a live read); and terminating pods that are unscheduled or on an out-of-service node.

import { rfc3339 } from '../../../base/env/clock.ts';
import { type Poll, pollEvery } from '../../../base/env/heartbeat.ts';
import type { DeleteReason } from '../../../base/env/intent.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Node, Pod, PodCondition } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { findCondition, setCondition } from '../../client/conditions.ts';
import { ignoreNotFound, isConflict, isNotFound, keyOf, nodes, pods, referenceTo } from '../../client/index.ts';
import { nodeNameIndex, podsByNode } from '../nodelifecycle/nodelifecycle-controller.ts';
import type { InitController } from '../shared/context.ts';

const checkPeriodMs = 20_000;
const quarantineMs = 40_000;
const orphaned: PodCondition = {
  type: 'DisruptionTarget',
  status: 'True',
  reason: 'DeletionByPodGC',
  message: 'PodGC: node no longer exists',
};

/** Whether the node has the out-of-service taint and is not Ready. */
const isOutOfService = (node: Node | undefined): boolean =>
  findCondition(node?.status?.conditions, 'Ready')?.status !== 'True' &&
  !!node?.spec?.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service');

function evictedThenOldest(a: Pod, b: Pod): number {
  const isEvicted = (pod: Pod) => pod.status?.reason === 'Evicted';
  if (isEvicted(a) !== isEvicted(b)) return isEvicted(a) ? -1 : 1;
  return (a.metadata.creationTimestamp ?? '') < (b.metadata.creationTimestamp ?? '') ? -1 : 1;
}

export const initPodGcController: InitController = ({ env, client, informers, config, onError }) => {
  const podInformer = informers.of(pods);
  const nodeInformer = informers.of(nodes);
  podInformer.addIndex(podsByNode, nodeNameIndex);
  const report = onError('pod-garbage-collector-controller');
  /** When each missing node was first noticed, by name. */
  const missing = new Map<string, number>();
  let poll: Poll | undefined;

  /** Whether a check would delete the pod, now or after the quarantine. */
  function isGarbage({ metadata, spec: { nodeName } }: Pod): boolean {
    if (!nodeName) return metadata.deletionTimestamp !== undefined;
    const node = nodeInformer.lister.getByKey(nodeName);
    return !node || (metadata.deletionTimestamp !== undefined && isOutOfService(node));
  }

  function hasGarbage(): boolean {
    const all = podInformer.lister.list();
    return all.some(isGarbage) || excessOf(all).length > 0;
  }

  /** The terminated pods beyond the threshold. */
  function excessOf(all: readonly Pod[]): Pod[] {
    const threshold = config.terminatedPodGcThreshold;
    const ended = all.filter((pod) => isPodTerminal(pod) && !pod.metadata.deletionTimestamp);
    return threshold > 0 && ended.length > threshold ? ended.sort(evictedThenOldest).slice(0, -threshold) : [];
  }

  podInformer.addHandler({
    onAddOrUpdate(pod) {
      if (isGarbage(pod)) poll?.setPending(true);
    },
  });
  nodeInformer.addHandler({
    onAnyEvent({ metadata }) {
      if (podInformer.lister.byIndex(podsByNode, metadata.name).some(isGarbage)) poll?.setPending(true);
    },
  });

  async function collect(): Promise<void> {
    const all = podInformer.lister.list();
    for (const pod of excessOf(all)) await attempt(pod, remove(pod, 'TooManyTerminatedPods'));
    for (const pod of all) {
      if (pod.metadata.deletionTimestamp && isOutOfService(nodeInformer.lister.getByKey(pod.spec.nodeName ?? '')))
        await attempt(pod, failAndRemove(pod, 'NodeOutOfService'));
    }
    for (const name of await nodesGone(all)) {
      for (const pod of podInformer.lister.byIndex(podsByNode, name))
        await attempt(pod, failAndRemove(pod, 'NodeDeleted', orphaned));
    }
    for (const pod of all) {
      if (pod.metadata.deletionTimestamp && !pod.spec.nodeName) await attempt(pod, failAndRemove(pod, 'Unscheduled'));
    }
  }

  /** An error or conflict on one pod must not block the others. */
  const attempt = (pod: Pod, work: Promise<void>): Promise<void> =>
    work.catch((error) => {
      if (!isConflict(error)) report(keyOf(pod), error);
    });

  async function nodesGone(all: readonly Pod[]): Promise<string[]> {
    const now = monotonic(env.clock);
    const nodesInUse = new Set(all.flatMap((pod) => (pod.spec.nodeName ? [pod.spec.nodeName] : [])));
    for (const name of missing.keys())
      if (!nodesInUse.has(name) || nodeInformer.lister.getByKey(name)) missing.delete(name);
    const gone: string[] = [];
    for (const name of nodesInUse) {
      if (nodeInformer.lister.getByKey(name)) continue;
      const since = missing.get(name) ?? now;
      missing.set(name, since);
      if (now - since < quarantineMs) continue;
      const exists = await client.get(nodes, { name }).then(
        () => true,
        (error) => !isNotFound(error),
      );
      if (!exists) gone.push(name);
    }
    return gone;
  }

  /** Marks the pod Failed first: no kubelet will, and finalizer owners such as Jobs wait for a terminal phase. */
  async function failAndRemove(pod: Pod, reason: DeleteReason, condition?: PodCondition): Promise<void> {
    if (!isPodTerminal(pod)) {
      const { conditions } = pod.status ?? {};
      const status = {
        ...pod.status,
        phase: 'Failed',
        ...(condition && {
          conditions: setCondition(
            conditions,
            { ...condition, observedGeneration: pod.metadata.generation },
            rfc3339(env.clock.now()),
          ),
        }),
      };
      await client.updateStatus(pods, { ...pod, status }).catch(ignoreNotFound);
    }
    await remove(pod, reason);
  }

  async function remove(pod: Pod, reason: DeleteReason): Promise<void> {
    const trace = env.trace.span();
    const paused = env.trace.gate({
      gate: 'reconcile',
      context: trace,
      subject: referenceTo(pod),
      causes: [{ reason: 'timer' }],
      intents: [{ type: 'delete', kind: 'Pod', name: keyOf(pod), reason }],
    });
    if (paused) await paused;
    const options = { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } };
    await client.delete(pods, pod.metadata, options, { trace }).catch(ignoreNotFound);
  }

  return {
    run: (signal) =>
      new Promise((resolve) => {
        let busy = false;
        poll = pollEvery(env.clock, checkPeriodMs, signal, () => {
          if (busy) return;
          busy = true;
          void collect()
            .catch((error) => report('pods', error))
            .finally(() => {
              busy = false;
              poll?.setPending(hasGarbage());
            });
        });
        poll.setPending(hasGarbage());
        if (signal.aborted) resolve();
        signal.addEventListener('abort', () => resolve(), { once: true });
      }),
  };
};
