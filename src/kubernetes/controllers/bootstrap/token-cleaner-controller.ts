// Deletes expired bootstrap tokens. Upstream: pkg/controller/bootstrap/tokencleaner.go.

import { expirationOf, isBootstrapSecret } from '../../api/helpers/bootstrap-token.ts';
import {
  ignoreNotFound,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  secrets,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'token-cleaner-controller';

export const initTokenCleaner: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(secrets, { namespace: 'kube-system' });
  informer.addHandler({ onAddOrUpdate: queue.addObject });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const secret = informer.lister.getByKey(key);
    if (!secret || !isBootstrapSecret(secret) || secret.metadata.deletionTimestamp) return {};
    const left = expirationOf(secret) - env.clock.now();
    if (left > 0) return Number.isFinite(left) ? { requeueAfterMs: left } : {};
    await context.plan({
      subject: referenceTo(secret),
      intent: { type: 'delete', kind: 'Secret', name: key, reason: 'TokenExpired' },
    });
    // The expiration may have been extended since the Secret was cached.
    const preconditions = { resourceVersion: secret.metadata.resourceVersion };
    await client.delete(secrets, secret.metadata, { preconditions }, { trace: context.trace }).catch(ignoreNotFound);
    return {};
  }

  return controller(name, { queue, reconcile });
};
