// Deletes objects whose owners no longer exist. Upstream: pkg/controller/garbagecollector.
// Watch events maintain a graph of owners and dependents (graph.ts). Changes add UIDs to the delete and orphan queues,
// whose workers decide using live reads (collector.ts).
// Invariant: the graph has the objects of every known kind before an owner's finalizer is removed, unless a list times
// out.

import type { Cause } from '../../../base/env/trace.ts';
import {
  causeOf,
  customResourceDefinitions,
  type EventHandler,
  groupResource,
  isConflict,
  type KubernetesObject,
  newController,
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
  resourceForKind,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { Collector } from './collector.ts';
import { type Consequences, OwnershipGraph } from './graph.ts';
import { Monitors } from './monitors.ts';

const virtualNodeRetryMs = 5000;

export const initGarbageCollector: InitController = ({
  env,
  client,
  informers,
  discovery: sharedDiscovery,
  config,
  recorder: newRecorder,
  onError,
}) => {
  const name = 'garbage-collector-controller';
  const recorder = newRecorder(name);
  const deleteQueue = new WorkQueue({ clock: env.clock });
  const orphanQueue = new WorkQueue({ clock: env.clock });
  const graph = new OwnershipGraph();
  const discovery = sharedDiscovery();
  const monitors = new Monitors(env.clock, informers, handlerFor);
  const collector = new Collector(client, () => discovery.resources);
  const watchedResources = () => discovery.resources.filter(({ kind }) => config.gcKinds?.includes(kind) ?? true);

  // A CRD is removed after its objects, but their monitor may stop before it has delivered their deletions.
  informers.of(customResourceDefinitions).addHandler({
    onDelete(definition) {
      for (const { uid, resource } of graph.nodes()) {
        if (resource && groupResource(resource) === definition.metadata.name)
          enqueue(graph.remove(uid), causeOf(definition));
      }
    },
  });

  /** Cuts short the backoff of owners whose kind was unknown, and of their dependents. */
  function retryOwnersOf(added: readonly Resource[]): void {
    for (const node of graph.nodes()) {
      if (!node.virtual || !resourceForKind(added, node.apiVersion, node.kind)) continue;
      for (const { uid } of [node, ...node.dependents]) deleteQueue.add(uid);
    }
  }

  async function graphSynced(): Promise<void> {
    await discovery.refreshed();
    await monitors.synced();
  }

  function handlerFor(resource: Resource): EventHandler<KubernetesObject> {
    const observe = (object: KubernetesObject) => enqueue(graph.observe(resource, object), causeOf(object));
    return {
      onAdd: observe,
      onUpdate: (_, object) => observe(object),
      onDelete: (object) => enqueue(graph.remove(object.metadata.uid ?? ''), causeOf(object)),
    };
  }

  function enqueue({ attemptToDelete, attemptToOrphan, misplaced }: Consequences, cause: Cause): void {
    for (const [{ apiVersion, kind, ...node }, owner] of misplaced) {
      const { namespace, name: dependent, uid } = node;
      const named = `[${owner.apiVersion}/${owner.kind}, namespace: ${namespace}, name: ${owner.name}, uid: ${owner.uid}]`;
      const message = `ownerRef ${named} does not exist in namespace ${JSON.stringify(namespace)}`;
      const object = { apiVersion, kind, metadata: { namespace, name: dependent, uid } };
      recorder.event(object, 'Warning', 'OwnerRefInvalidNamespace', message);
    }
    for (const { uid } of attemptToDelete) deleteQueue.add(uid, cause);
    for (const { uid } of attemptToOrphan) orphanQueue.add(uid, cause);
  }

  async function attemptToDelete(uid: string, context: ReconcileContext): Promise<ReconcileResult> {
    if (graph.get(uid)?.deletingDependents) await graphSynced();
    const node = graph.get(uid);
    if (!node) return {};
    const outcome = await collector.attemptToDelete(node, context);
    if (outcome === 'absent') enqueue(graph.remove(uid), { spanId: context.trace.spanId });
    if (outcome === 'wait') {
      for (const dependent of node.dependents) {
        if (!dependent.deletingDependents) deleteQueue.add(dependent.uid, { spanId: context.trace.spanId });
      }
    }
    // A virtual node whose object exists will eventually be observed by its informer. Requeue until then.
    return outcome === 'done' && node.virtual ? { requeueAfterMs: virtualNodeRetryMs } : {};
  }

  async function attemptToOrphan(uid: string, context: ReconcileContext): Promise<ReconcileResult> {
    await graphSynced();
    const node = graph.get(uid);
    if (node && (await collector.orphan(node, context)) === 'absent') {
      enqueue(graph.remove(uid), { spanId: context.trace.spanId });
    }
    return {};
  }

  const report = onError(name);
  const onFailure = (key: string, error: unknown) => {
    if (!isConflict(error)) report(graph.get(key)?.name ?? key, error);
  };
  const common = { env, name, workers: config.workers, onError: onFailure };
  const deleter = newController({ ...common, queue: deleteQueue, reconcile: attemptToDelete });
  const orphaner = newController({ ...common, queue: orphanQueue, reconcile: attemptToOrphan });
  return {
    async run(signal) {
      await discovery.refreshed();
      monitors.follow(watchedResources(), signal);
      const unsubscribe = discovery.subscribe((added) => {
        monitors.follow(watchedResources(), signal);
        retryOwnersOf(added);
      });
      const stop = () => {
        unsubscribe();
        monitors.follow([], signal);
      };
      if (signal.aborted) return stop();
      signal.addEventListener('abort', stop, { once: true });
      await monitors.synced();
      await Promise.all([deleter.run(signal), orphaner.run(signal)]);
    },
  };
};
