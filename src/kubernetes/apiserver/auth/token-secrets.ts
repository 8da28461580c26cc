// Populates service account token Secrets and deletes orphaned ones
// (pkg/controller/serviceaccount/tokens_controller.go). Upstream does this in the controller manager; here only the API
// server has the signing key.
//
// Invariant: only differences are written, so API servers that share an etcd converge.

import type { Secret } from '../../api/generated/types.ts';
import { isConflict, isInvalid, isNotFound } from '../../api/status.ts';
import { ownContext, updateOwn } from '../bootstrap.ts';
import { keep } from '../registry/keeper.ts';
import type { Core } from '../server/core.ts';
import { tokenSecretType } from './legacy-tokens.ts';

type Dependencies = Pick<Core, 'env' | 'config' | 'store' | 'catalog' | 'tokens'>;

const annotation = {
  name: 'kubernetes.io/service-account.name',
  uid: 'kubernetes.io/service-account.uid',
};
const settleDelayMs = 100;
const prefixes = { secrets: '/registry/secrets/', accounts: '/registry/serviceaccounts/' };

/** Watches Secrets and service accounts until stopped. */
export function keepTokenSecrets(core: Dependencies): { stop(): void } {
  const { cache } = core.store;
  return keep(core, {
    stamp: () => `${cache.collection(prefixes.secrets).changes} ${cache.collection(prefixes.accounts).changes}`,
    settle: () => settle(core),
    delay: settleDelayMs,
  });
}

async function settle(core: Dependencies): Promise<void> {
  const secrets = core.store.cache
    .collection(prefixes.secrets)
    .list(prefixes.secrets)
    // Avoids parsing Secrets of other types.
    .filter(({ value }) => value.includes(tokenSecretType))
    .map(({ object }) => object as unknown as Secret)
    .filter(({ type, metadata }) => type === tokenSecretType && !metadata.deletionTimestamp);
  await Promise.all(
    secrets.map((secret) =>
      settleOne(core, secret).catch((error: unknown) => {
        // Another server won the race, or the Secret is immutable.
        if (!isConflict(error) && !isNotFound(error) && !isInvalid(error)) throw error;
      }),
    ),
  );
}

async function settleOne(core: Pick<Core, 'env' | 'config' | 'catalog' | 'tokens'>, secret: Secret): Promise<void> {
  const { namespace = '', name, annotations = {} } = secret.metadata;
  const accountName = annotations[annotation.name] ?? '';
  const account = await core.catalog.registry('', 'serviceaccounts').find(namespace, accountName);
  const uid = account?.object.metadata.uid;
  const annotatedUid = annotations[annotation.uid];
  if (!uid || (annotatedUid && annotatedUid !== uid)) {
    const context = ownContext(core, 'DELETE', `/api/v1/namespaces/${namespace}/secrets/${name}`);
    await core.catalog.registry('', 'secrets').delete(namespace, name, context, {});
    return;
  }
  const wanted: Record<string, string> = { namespace: btoa(namespace) };
  if (core.config.caBundle) wanted['ca.crt'] = btoa(core.config.caBundle);
  const data = secret.data ?? {};
  const complete = data['token'] && Object.entries(wanted).every(([key, value]) => data[key] === value);
  if (complete && annotatedUid) return;
  wanted['token'] =
    data['token'] || btoa(await core.tokens.issueLegacy({ namespace, secret: name, name: accountName, uid }));
  await updateOwn<Secret>(
    core,
    '',
    'secrets',
    name,
    '',
    (it) => {
      it.data = { ...it.data, ...wanted };
      it.metadata.annotations = { ...it.metadata.annotations, [annotation.uid]: uid };
    },
    namespace,
  );
}
