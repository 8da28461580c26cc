// Creates each namespace's default ServiceAccount. Upstream: pkg/controller/serviceaccount ServiceAccountsController.

import {
  causeOf,
  hasStatusCause,
  isAlreadyExists,
  isNotFound,
  namespaces,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  serviceAccounts,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

export const initServiceAccountController: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const namespaceInformer = informers.of(namespaces);
  const accountInformer = informers.of(serviceAccounts);
  namespaceInformer.addHandler({ onAddOrUpdate: queue.addObject });
  accountInformer.addHandler({
    onDelete: (account) => queue.add(account.metadata.namespace ?? '', causeOf(account)),
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const namespace = namespaceInformer.lister.getByKey(key);
    // A terminating namespace rejects new objects.
    if (!namespace || namespace.metadata.deletionTimestamp || namespace.status?.phase === 'Terminating') return {};
    if (accountInformer.lister.get(key, 'default')) return {};
    await context.plan({
      subject: referenceTo(namespace),
      intent: { type: 'create', kind: 'ServiceAccount', name: `${key}/default` },
    });
    try {
      const metadata = { name: 'default', namespace: key };
      await client.create(serviceAccounts, { metadata }, { trace: context.trace });
    } catch (error) {
      if (!isAlreadyExists(error) && !isNotFound(error) && !hasStatusCause(error, 'NamespaceTerminating')) throw error;
    }
    return {};
  }

  const name = 'serviceaccount-controller';
  return controller(name, { queue, reconcile });
};
