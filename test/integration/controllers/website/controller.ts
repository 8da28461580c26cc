// The Website controller, written with @kubernetes/client-node: informers, server-side apply and a finalizer.

import {
  AppsV1Api,
  CoreV1Api,
  CustomObjectsApi,
  type Informer,
  KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
  makeInformer,
  PatchStrategy,
  setHeaderOptions,
  type V1Deployment,
} from '@kubernetes/client-node';

interface Website extends KubernetesObject {
  spec: { image: string; replicas: number };
}

const resource = { group: 'example.com', version: 'v1', plural: 'websites' };
const finalizer = 'example.com/directory';
const retryMs = 200;
const mergePatch = setHeaderOptions('Content-Type', PatchStrategy.MergePatch);

const config = new KubeConfig();
config.loadFromDefault();
const apps = config.makeApiClient(AppsV1Api);
const core = config.makeApiClient(CoreV1Api);
const custom = config.makeApiClient(CustomObjectsApi);
const objects = KubernetesObjectApi.makeApiClient(config);

const websites = makeInformer<Website>(config, '/apis/example.com/v1/websites', () =>
  custom.listClusterCustomObject(resource),
);
const deployments = makeInformer(
  config,
  '/apis/apps/v1/deployments',
  () => apps.listDeploymentForAllNamespaces({ labelSelector: 'website' }),
  'website',
);

function deploymentFor({ metadata, spec }: Website): V1Deployment {
  const { name = '', namespace, uid = '' } = metadata!;
  const labels = { website: name };
  const owner = { apiVersion: 'example.com/v1', kind: 'Website', name, uid, controller: true };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace, labels, ownerReferences: [owner] },
    spec: {
      replicas: spec.replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: spec.image }] } },
    },
  };
}

async function reconcile(namespace: string, name: string): Promise<void> {
  const website = websites.get(name, namespace);
  if (!website) return;
  const target = { ...resource, namespace, name };
  const { finalizers = [], deletionTimestamp } = website.metadata!;
  const setFinalizers = (finalizers: string[]) =>
    custom.replaceNamespacedCustomObject({
      ...target,
      body: { ...website, metadata: { ...website.metadata, finalizers } },
    });
  const setEntry = (image: string | null) =>
    core.patchNamespacedConfigMap(
      { namespace: 'kube-public', name: 'websites', body: { data: { [`${namespace}.${name}`]: image } } },
      mergePatch,
    );

  if (deletionTimestamp) {
    if (!finalizers.includes(finalizer)) return;
    await setEntry(null);
    await setFinalizers(finalizers.filter((each) => each !== finalizer));
    return;
  }
  if (!finalizers.includes(finalizer)) await setFinalizers([...finalizers, finalizer]);
  await setEntry(website.spec.image);
  const force = true;
  const { status } = await objects.patch(
    deploymentFor(website),
    undefined,
    undefined,
    'website-controller',
    force,
    PatchStrategy.ServerSideApply,
  );
  const body = { status: { readyReplicas: status?.readyReplicas ?? 0 } };
  await custom.patchNamespacedCustomObjectStatus({ ...target, body }, mergePatch);
}

let queue = Promise.resolve();

/** A Deployment has the name of its Website. */
function enqueue(object: KubernetesObject): void {
  const { namespace = '', name = '' } = object.metadata!;
  queue = queue
    .then(() => reconcile(namespace, name))
    .catch((error) => {
      console.error(`${namespace}/${name}: ${error.message}`);
      setTimeout(enqueue, retryMs, object);
    });
}

for (const informer of [websites, deployments] as Informer<KubernetesObject>[]) {
  informer.on('change', enqueue);
  informer.on('error', (error) => {
    console.error(`watch: ${error.message}`);
    setTimeout(() => informer.start(), retryMs);
  });
  await informer.start();
}
