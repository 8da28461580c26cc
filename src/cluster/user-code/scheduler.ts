// Runs a user's scheduler: filters and scores nodes for its pods, then binds them. Failures use upstream's messages.
//
// Invariant: a pod that was just bound counts on its node before the informer sees the binding.

import { rfc3339 } from '../../base/env/clock.ts';
import type { TraceContext } from '../../base/env/trace.ts';
import { type CycleRecord, listRejections, listScores } from '../../base/env/trace-payloads/scheduling.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import {
  InformerFactory,
  keyOf,
  newController,
  newEventRecorder,
  nodes,
  pods,
  referenceTo,
  WorkQueue,
} from '../../kubernetes/client/index.ts';
import { type ControllerDependencies, errorPrinter } from './controller.ts';
import type { KubeObject, SchedulerOptions } from './drydock.ts';

const asKube = (object: Pod | Node) => object as unknown as KubeObject;
const isSchedulable = ({ spec, status }: KubeObject) => !spec?.unschedulable && isReady({ status });
const isTerminated = ({ status }: Pod) => /Succeeded|Failed/.test(status?.phase ?? '');
const defaultFilter = (_pod: KubeObject, node: KubeObject) => (isSchedulable(node) ? true : 'node(s) were not ready');

/** Why no node fits: "0/2 nodes are available: 2 it is full." */
function unschedulableMessage(reasons: readonly string[], nodeCount: number): string {
  const counts = new Map<string, number>();
  for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  const parts = [...counts].map(([reason, count]) => `${count} ${reason}`).sort();
  const detail = parts.length > 0 ? `: ${parts.join(', ')}` : '';
  return `0/${nodeCount} nodes are available${detail}.`;
}

/** Runs until the signal aborts. */
export async function runScheduler(
  options: SchedulerOptions,
  parts: ControllerDependencies,
  signal: AbortSignal,
): Promise<void> {
  const { env, client, print } = parts;
  const { name, filter = defaultFilter, score = () => 0 } = options;
  const informers = new InformerFactory(env, client, {
    onError: (of, error) => print(`${name}: cannot watch ${of.resource}: ${messageOf(error)}`),
  });
  const podInformer = informers.of(pods);
  const nodeInformer = informers.of(nodes);
  const recorder = newEventRecorder(env, client, { component: name });
  const queue = new WorkQueue({ clock: env.clock });

  /** The node of each pod whose binding the informer has not seen yet. */
  const assumed = new Map<string, string>();
  const needsScheduling = (pod: Pod) =>
    pod.spec.schedulerName === name &&
    !pod.spec.nodeName &&
    !pod.metadata.deletionTimestamp &&
    !assumed.has(keyOf(pod));
  const onPod = (pod: Pod) => {
    if (pod.spec.nodeName) assumed.delete(keyOf(pod));
    if (needsScheduling(pod)) queue.addObject(pod);
  };
  const requeuePods = () => podInformer.lister.list().forEach(onPod);
  podInformer.addHandler({
    onAddOrUpdate: onPod,
    onDelete(pod) {
      assumed.delete(keyOf(pod));
      requeuePods();
    },
  });
  // Leaves out what a heartbeat changes.
  const fingerprint = ({ spec, status, metadata }: Node) =>
    JSON.stringify([spec, metadata.labels, status?.allocatable, status?.conditions?.map(({ status: is }) => is)]);
  nodeInformer.addHandler({
    onAdd: requeuePods,
    onUpdate: (old, node) => {
      if (fingerprint(old) !== fingerprint(node)) requeuePods();
    },
  });
  informers.start(signal);
  if (!(await informers.waitForCacheSync(signal))) return;
  print(`${name}: schedules the pods with schedulerName: ${name}`);

  const podsOn = (node: string) =>
    podInformer.lister
      .list()
      .filter((pod) => (pod.spec.nodeName ?? assumed.get(keyOf(pod))) === node && !isTerminated(pod))
      .map(asKube);

  async function failed(pod: Pod, reason: string, message: string, trace: TraceContext): Promise<void> {
    recorder.event(pod, 'Warning', 'FailedScheduling', message, { trace });
    const known = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
    if (known?.message === message) return;
    const lastTransitionTime = rfc3339(env.clock.now());
    const status = { conditions: [{ type: 'PodScheduled', status: 'False', reason, message, lastTransitionTime }] };
    const type = 'application/strategic-merge-patch+json';
    await client.patch(pods, pod.metadata, type, { status }, { subresource: 'status', trace });
  }

  await newController({
    env,
    name,
    queue,
    onError: errorPrinter(name, queue, print),
    async reconcile(key, { plan, trace }) {
      const pod = podInformer.lister.getByKey(key);
      if (!pod || !needsScheduling(pod)) return;
      const all = nodeInformer.lister.list();
      const rejections: CycleRecord['rejected'] = [];
      const scores: Record<string, number> = {};
      try {
        for (const node of all) {
          const nodePods = podsOn(node.metadata.name);
          const verdict = filter(asKube(pod), asKube(node), nodePods);
          if (verdict === true) {
            const points = score(asKube(pod), asKube(node), nodePods);
            scores[node.metadata.name] = Number(points) || 0;
          } else {
            const reason = typeof verdict === 'string' ? verdict : `node(s) did not pass the filter of ${name}`;
            rejections.push({ node: node.metadata.name, plugin: 'filter()', reasons: [reason] });
          }
        }
      } catch (error) {
        await failed(pod, 'SchedulerError', `${name} failed: ${messageOf(error)}`, trace);
        throw error;
      }

      const ranked = Object.entries(scores)
        .sort(([, a], [, b]) => b - a)
        .map(([node, total]) => ({ node, total, parts: { 'score()': total } }));
      const [best] = ranked;
      const bestIndex = 0;
      const totals = ranked.map(({ total }) => total);
      const cycle: CycleRecord = {
        profile: name,
        nodes: all.length,
        filters: ['filter()'],
        skipped: [],
        weights: {},
        ...listRejections(rejections),
        ...(best && {
          chosen: best.node,
          ...listScores(totals, bestIndex, (i) => ranked[i]!),
        }),
      };
      const subject = referenceTo(pod);
      if (!best) {
        const message = unschedulableMessage(
          rejections.flatMap(({ reasons }) => reasons),
          all.length,
        );
        await plan({ subject, intent: { type: 'findNoNode' }, saw: message, detail: { cycle } });
        return failed(pod, 'Unschedulable', message, trace);
      }

      const { node } = best;
      await plan({ subject, intent: { type: 'assignNode', node }, saw: scores, detail: { cycle } });
      const { namespace, name: podName, uid } = pod.metadata;
      const body = {
        apiVersion: 'v1',
        kind: 'Binding',
        metadata: { name: podName, namespace, uid },
        target: { kind: 'Node', name: node },
      };
      assumed.set(key, node);
      try {
        await client.request('POST', client.path(pods, namespace, podName, 'binding'), { body, trace });
      } catch (error) {
        assumed.delete(key);
        throw error;
      }
      recorder.event(pod, 'Normal', 'Scheduled', `Successfully assigned ${key} to ${node}`, { trace });
    },
  }).run(signal);
}
