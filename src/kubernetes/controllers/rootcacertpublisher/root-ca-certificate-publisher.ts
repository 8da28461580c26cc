// Publishes the cluster's CA certificate in every namespace as the ConfigMap kube-root-ca.crt. Upstream:
// pkg/controller/certificates/rootcacertpublisher.

import {
  causeOf,
  configMaps,
  hasStatusCause,
  isAlreadyExists,
  isNotFound,
  namespaces,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const configMapName = 'kube-root-ca.crt';
const description = 'The certificate authority of the API server, for clients inside the cluster.';

export const initRootCaCertPublisher: InitController = ({ env, client, informers, config, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const namespaceInformer = informers.of(namespaces);
  const published = informers.of(configMaps, { fieldSelector: `metadata.name=${configMapName}` });
  namespaceInformer.addHandler({ onAddOrUpdate: queue.addObject });
  published.addHandler({
    onUpdate: (_, map) => queue.add(map.metadata.namespace ?? '', causeOf(map)),
    onDelete: (map) => queue.add(map.metadata.namespace ?? '', causeOf(map)),
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const namespace = namespaceInformer.lister.getByKey(key);
    if (!namespace || namespace.metadata.deletionTimestamp || namespace.status?.phase === 'Terminating') return {};
    const current = published.lister.get(key, configMapName);
    const data = { 'ca.crt': config.rootCa };
    const annotations = { ...current?.metadata.annotations, 'kubernetes.io/description': description };
    const { trace } = context;
    if (current?.data?.['ca.crt'] === config.rootCa && Object.keys(current.data).length === 1) return {};
    await context.plan({
      subject: referenceTo(namespace),
      intent: { type: current ? 'update' : 'create', kind: 'ConfigMap', name: `${key}/${configMapName}` },
    });
    try {
      if (current) {
        await client.update(
          configMaps,
          { ...current, metadata: { ...current.metadata, annotations }, data },
          { trace },
        );
      } else {
        const metadata = { name: configMapName, namespace: key, annotations };
        await client.create(configMaps, { metadata, data }, { trace });
      }
    } catch (error) {
      if (!isAlreadyExists(error) && !isNotFound(error) && !hasStatusCause(error, 'NamespaceTerminating')) throw error;
    }
    return {};
  }

  const name = 'root-ca-certificate-publisher-controller';
  return controller(name, { queue, reconcile });
};
