// Deletes bootstrap tokens whose time is over. Upstream: pkg/controller/bootstrap/tokencleaner.go.

import { expirationOf, isBootstrapSecret } from '../../api/bootstrap-token.ts';
import type { Secret } from '../../api/generated/types.ts';
import {
  causeOf,
  isNotFound,
  keyOf,
  newController,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  secrets,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'token-cleaner-controller';

export const initTokenCleaner: InitController = ({ env, client, informers, onError }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(secrets, { namespace: 'kube-system' });
  const enqueue = (secret: Secret) => queue.add(keyOf(secret), causeOf(secret));
  informer.addHandler({ onAdd: enqueue, onUpdate: (_, secret) => enqueue(secret) });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const secret = informer.lister.getByKey(key);
    if (!secret || !isBootstrapSecret(secret) || secret.metadata.deletionTimestamp) return {};
    const left = expirationOf(secret) - env.clock.now();
    if (left > 0) return Number.isFinite(left) ? { requeueAfterMs: left } : {};
    await context.plan({ subject: referenceTo(secret), will: `delete Secret ${key}: its token has expired` });
    // its time may have been lengthened since
    const preconditions = { resourceVersion: secret.metadata.resourceVersion };
    await client.delete(secrets, secret.metadata, { preconditions }, { trace: context.trace }).catch((error) => {
      if (!isNotFound(error)) throw error;
    });
    return {};
  }

  return newController({ env, name, queue, reconcile, onError: onError(name) });
};
