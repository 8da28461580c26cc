// Publishes the ConfigMap from which extension API servers learn how to authenticate their clients, and the aggregator
// among them (pkg/controlplane/controller/clusterauthenticationtrust).
//
// Invariant: the front proxy's CA changes only with the cluster's, so a ConfigMap that has the cluster's is up to date.

import type { ConfigMap } from '../../api/generated/types.ts';
import { ensure, updateOwn } from '../bootstrap.ts';
import { keep } from '../registry/keeper.ts';
import type { Core } from '../server/core.ts';

const namespace = 'kube-system';
const name = 'extension-apiserver-authentication';

/** The common name of the aggregator's client certificate, as with kubeadm. */
export const frontProxyClientName = 'front-proxy-client';

/** Watches the ConfigMap until stopped. Undefined in a cluster without certificates. */
export function keepAuthenticationTrust(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>,
): { stop(): void } | undefined {
  const { caBundle, frontProxy } = core.config;
  if (!caBundle || !frontProxy) return undefined;
  const registry = core.catalog.registry('', 'configmaps');
  const configMaps = () => core.store.cache.collection(registry.resource.storagePrefix);

  const settle = async () => {
    const published = (await registry.find(namespace, name))?.object as ConfigMap | undefined;
    if (published?.data?.['client-ca-file'] === caBundle) return;
    const data = {
      'client-ca-file': caBundle,
      'requestheader-allowed-names': JSON.stringify([frontProxyClientName]),
      'requestheader-client-ca-file': (await frontProxy()).ca,
      'requestheader-extra-headers-prefix': '["X-Remote-Extra-"]',
      'requestheader-group-headers': '["X-Remote-Group"]',
      'requestheader-uid-headers': '["X-Remote-Uid"]',
      'requestheader-username-headers': '["X-Remote-User"]',
    };
    if (published)
      await updateOwn<ConfigMap>(core, '', 'configmaps', name, '', (it) => void Object.assign(it, { data }), namespace);
    else
      await ensure(core, '', 'configmaps', {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { namespace, name },
        data,
      });
  };
  return keep(core, { stamp: () => String(configMaps().entries.get(registry.key(namespace, name))?.revision), settle });
}
