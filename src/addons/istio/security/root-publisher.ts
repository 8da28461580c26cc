// Publishes the mesh's root certificate in every namespace. Proxies mount it to verify istiod.

import {
  configMaps,
  hasStatusCause,
  isAlreadyExists,
  isNotFound,
  namespaces,
  referenceTo,
} from '../../../kubernetes/client/index.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';

const name = 'istio-ca-root-cert';
const key = 'root-cert.pem';

export function publishRootCertificate({ client, informers, controller }: AddonContext, root: () => string): void {
  const namespaceInformer = informers.of(namespaces);
  const published = informers.of(configMaps, { fieldSelector: `metadata.name=${name}` });
  controller('root-certificate-controller', async (namespace, { plan, trace }) => {
    const subject = namespaceInformer.lister.getByKey(namespace);
    const current = published.lister.get(namespace, name);
    if (!subject || subject.metadata.deletionTimestamp || current?.data?.[key] === root()) return {};
    await plan({
      subject: referenceTo(subject),
      intent: { type: current ? 'update' : 'create', kind: 'ConfigMap', name },
    });
    const data = { ...current?.data, [key]: root() };
    const metadata = { namespace, name, labels: { 'istio.io/config': 'true' } };
    try {
      if (current) await client.update(configMaps, { ...current, data }, { trace });
      else await client.create(configMaps, { metadata, data }, { trace });
    } catch (error) {
      if (!isAlreadyExists(error) && !isNotFound(error) && !hasStatusCause(error, 'NamespaceTerminating')) throw error;
    }
    return {};
  })
    .watch(namespaceInformer)
    .watch(published, ({ metadata }) => [metadata.namespace ?? '']);
}
