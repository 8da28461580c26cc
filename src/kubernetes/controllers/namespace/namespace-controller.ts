// Deletes the contents of a terminating namespace, then finalizes it. Upstream: pkg/controller/namespace.
// Invariants: every listable and deletable resource is covered, including newly discovered ones; the "kubernetes"
// finalizer is removed only after a reconcile finds no content and no errors; while pods terminate the controller
// waits, and requeues when the last is deleted.

import { rfc3339 } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Namespace } from '../../api/generated/types.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  type DiscoveredResource,
  discoverResources,
  groupResource,
  ignoreNotFound,
  isNotFound,
  keyOf,
  namespaces,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { type DeletionReport, deletionConditions } from './namespace-conditions.ts';

const ownFinalizer = 'kubernetes';
// Gives other components time to observe that the namespace is terminating (namespaceDeletionGracePeriod).
const gracePeriodMs = 5000;
const minWaitMs = 1000;
const maxWaitMs = 15_000;

export const initNamespaceController: InitController = ({ env, client, informers, config, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const namespaceInformer = informers.of(namespaces);
  const enqueue = (namespace: Namespace) => {
    if (namespace.metadata.deletionTimestamp) queue.addAfter(keyOf(namespace), gracePeriodMs, causeOf(namespace));
  };
  namespaceInformer.addHandler({
    onAdd: enqueue,
    onUpdate(old, namespace) {
      // Ignore our own status updates; retries are scheduled explicitly.
      if (!old.metadata.deletionTimestamp || old.spec?.finalizers?.length !== namespace.spec?.finalizers?.length)
        enqueue(namespace);
    },
  });

  /** Namespaces whose pods are being deleted. */
  const emptying = new Set<string>();
  const podInformer = informers.of(pods);
  podInformer.addHandler({
    onDelete(pod) {
      const { namespace = '' } = pod.metadata;
      if (emptying.has(namespace) && podInformer.lister.list(namespace).length === 0)
        queue.add(namespace, causeOf(pod));
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const { trace } = context;
    if (!namespaceInformer.lister.getByKey(key)) return {};
    let namespace = await client.get(namespaces, { name: key }, { trace }).catch(ignoreNotFound);
    if (!namespace) return {};
    if (!namespace.metadata.deletionTimestamp) return {};
    const finalizers = namespace.spec?.finalizers ?? [];
    if (!finalizers.includes(ownFinalizer)) return {};
    if (namespace.status?.phase !== 'Terminating') {
      const status = { ...namespace.status, phase: 'Terminating' };
      namespace = await client.updateStatus(namespaces, { ...namespace, status }, { trace });
    }
    await context.plan({
      subject: referenceTo(namespace),
      saw: { finalizers },
      intent: { type: 'deleteContents' },
    });
    emptying.add(key);
    const { report, waitMs } = await deleteContent(key, context);
    const conditions = deletionConditions(namespace.status?.conditions, report, rfc3339(env.clock.now()));
    if (!semanticEqual(conditions, namespace.status?.conditions)) {
      const status = { ...namespace.status, conditions };
      namespace = await client.updateStatus(namespaces, { ...namespace, status }, { trace });
    }
    if (!report.remaining.has('pods.')) emptying.delete(key);
    const errors = [...report.discoveryErrors, ...report.contentErrors];
    if (errors.length > 0) throw new Error(`deleting content of namespace ${key}: ${errors.join('; ')}`);
    if (report.remaining.size > 0) return { requeueAfterMs: Math.min(maxWaitMs, waitMs) };
    const spec = { finalizers: finalizers.filter((each) => each !== ownFinalizer) };
    await client.updateSubresource(namespaces, { ...namespace, spec }, 'finalize', { trace }).catch(ignoreNotFound);
    return {};
  }

  /** Deletes the namespace's content. Returns what remains and how long to wait for it. */
  async function deleteContent(
    namespace: string,
    { trace }: ReconcileContext,
  ): Promise<{ report: DeletionReport; waitMs: number }> {
    const report: DeletionReport = {
      discoveryErrors: [],
      contentErrors: [],
      remaining: new Map(),
      finalizers: new Map(),
    };
    let waitMs = minWaitMs;
    const { resources, failed } = await discoverResources(client, { trace });
    report.discoveryErrors.push(...failed);
    // Pods are deleted first, so that the policies, ConfigMaps and Secrets they use outlive them (KEP-5080).
    const isPods = ({ group, resource }: DiscoveredResource) => group === '' && resource === 'pods';
    const ordered = [...resources.filter(isPods), ...resources.filter((resource) => !isPods(resource))];
    for (const resource of ordered) {
      if (report.remaining.has('pods.') && !isPods(resource)) break;
      if (!resource.namespaced || !resource.verbs.includes('delete') || !resource.verbs.includes('list')) continue;
      try {
        const left = await deleteAll(resource, namespace);
        if (left.length === 0) continue;
        report.remaining.set(`${resource.resource}.${resource.group}`, left.length);
        for (const { metadata } of left) {
          for (const finalizer of metadata.finalizers ?? []) {
            report.finalizers.set(finalizer, (report.finalizers.get(finalizer) ?? 0) + 1);
          }
          const podGraceMs = (metadata.deletionGracePeriodSeconds ?? 0) * 1000;
          if (resource.resource === 'pods') waitMs = Math.max(waitMs, podGraceMs / 2);
        }
      } catch (error) {
        if (!isNotFound(error)) report.contentErrors.push(`${groupResource(resource)}: ${messageOf(error)}`);
      }
    }
    return { report, waitMs };

    async function deleteAll(of: DiscoveredResource, name: string) {
      const options = { metadataOnly: true, trace };
      const before = await client.list(of, name, options);
      if (before.items.length === 0) return [];
      if (of.verbs.includes('deletecollection')) {
        await client.deleteCollection(of, name, { propagationPolicy: 'Background' }, { trace });
      } else {
        for (const { metadata } of before.items) {
          await client.delete(of, metadata, { propagationPolicy: 'Background' }, { trace }).catch(ignoreNotFound);
        }
      }
      return (await client.list(of, name, options)).items;
    }
  }

  const name = 'namespace-controller';
  return controller(name, { queue, reconcile, workers: config.workers });
};
