// Removes an add-on: its webhooks, its controllers and their permissions, its custom resources, and then its CRDs and
// namespaces. Throws Waiting until everything is gone, and can be repeated.

import { discoverResources, type KubernetesObject, type RestClient } from '../../kubernetes/client/index.ts';
import { ignoreNotFound } from '../../kubernetes/client/rest/errors.ts';
import type { Addon, Manifest } from '../addon.ts';
import { rootCertificateConfigMaps } from '../system-namespaces.ts';
import { customResources, requireUnused } from './custom-resources.ts';
import { isReplaced } from './install.ts';
import { belongsTo, deleteOwn, displayName, getLive, inInstallOrder, isCrd, isInstalled, Waiting } from './objects.ts';

export async function uninstall(
  client: RestClient,
  addon: Addon,
  manifests: readonly Manifest[],
  deleteResources = false,
): Promise<void> {
  if (!deleteResources) await requireUnused(client, addon, manifests);
  // PVCs stay for when the add-on is enabled again. Like the user's objects, they keep their namespace.
  const ordered = inInstallOrder(manifests)
    .filter(({ kind }) => deleteResources || kind !== 'PersistentVolumeClaim')
    .reverse();
  const deletedLast = ordered.filter((manifest) => isCrd(manifest) || manifest.kind === 'Namespace');
  for (const manifest of ordered) if (!deletedLast.includes(manifest)) await deleteOwn(client, addon, manifest);
  await deleteCustomResources(client, addon, manifests);
  let terminating: Manifest | undefined;
  for (const manifest of deletedLast) {
    const live = await getLive(client, manifest);
    if (!live || !belongsTo(addon, live)) continue;
    if (!live.metadata.deletionTimestamp) {
      const userNeedsIt = isCrd(live)
        ? isReplaced(live)
        : await hasUserObjects(client, addon, ordered, live.metadata.name);
      if (userNeedsIt) continue;
      await deleteOwn(client, addon, manifest);
    }
    terminating = manifest;
  }
  if (terminating) throw new Waiting(`${displayName(terminating)} to be deleted`);
}

async function deleteCustomResources(client: RestClient, addon: Addon, manifests: readonly Manifest[]): Promise<void> {
  const found = await customResources(client, manifests);
  let waiting = 'its custom resources and their pods to be deleted';
  for (const [of, object] of found) {
    const { finalizers = [], resourceVersion, deletionTimestamp } = object.metadata;
    // The controllers have lost their permissions, so they can neither remove nor restore their finalizers.
    const others = finalizers.filter((name) => !addon.finalizers?.includes(name));
    const patch = { metadata: { finalizers: others, resourceVersion } };
    if (others.length < finalizers.length)
      await client.patch(of, object.metadata, 'application/merge-patch+json', patch).catch(ignoreNotFound);
    // Once a CRD is gone, the garbage collector can no longer look up the owners of that kind.
    if (!deletionTimestamp)
      await client.delete(of, object.metadata, { propagationPolicy: 'Foreground' }).catch(ignoreNotFound);
    const foreign = others.find((name) => name !== 'foregroundDeletion');
    if (foreign) waiting = `the finalizer ${foreign} to be removed from ${displayName(object)}`;
  }
  if (found.length > 0) throw new Waiting(waiting);
}

const inEveryNamespace = ['ServiceAccount default', ...rootCertificateConfigMaps.map((name) => `ConfigMap ${name}`)];

async function hasUserObjects(
  client: RestClient,
  addon: Addon,
  manifests: readonly Manifest[],
  namespace: string,
): Promise<boolean> {
  const belongsToUser = (object: KubernetesObject) =>
    !isInstalled(addon, manifests, object) &&
    !object.metadata.ownerReferences?.length &&
    !inEveryNamespace.includes(`${object.kind} ${object.metadata.name}`);
  for (const type of (await discoverResources(client)).resources) {
    if (!type.namespaced || !type.verbs.includes('delete') || ['events', 'leases', 'endpoints'].includes(type.resource))
      continue;
    const list = await client.list(type, namespace, { metadataOnly: true }).catch(ignoreNotFound);
    if (list?.items.some(belongsToUser)) return true;
  }
  return false;
}
