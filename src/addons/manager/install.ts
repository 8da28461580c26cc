// Installs or upgrades an add-on's objects.
//
// Invariants: an object that someone else created is never changed; an upgrade keeps the user's edits and deletions;
// an interrupted installation can be repeated.

import { addonLabel, managerName } from '../../kubernetes/api/addon-state.ts';
import type { CustomResourceDefinition, Deployment, ManagedFieldsEntry } from '../../kubernetes/api/generated/types.ts';
import { containsFields, hashOf, semanticEqual } from '../../kubernetes/client/equality.ts';
import { customResourceDefinitions, deployments, type RestClient } from '../../kubernetes/client/index.ts';
import type { Addon, Manifest } from '../addon.ts';
import { mergeUpgrade } from './merge.ts';
import { belongsTo, deleteOwn, displayName, getLive, inInstallOrder, isCrd, resourceOf, Waiting } from './objects.ts';

const mergePatch = 'application/merge-patch+json';

const withLabel = ({ name }: Addon, manifest: Manifest): Manifest => ({
  ...manifest,
  metadata: { ...manifest.metadata, labels: { ...manifest.metadata.labels, [addonLabel]: name } },
});

/** What the status stores of a manifest. Schemas are too large for it. */
const recordOf = (manifest: Manifest & { spec?: unknown }) =>
  isCrd(manifest) ? { ...manifest, spec: hashOf(manifest.spec) } : manifest;

/**
 * Resolves with the manifests to record, which the next call takes as `previous`.
 * @param repair also recreate deleted objects, and scale Deployments up from zero
 * @param overwrite with `repair`, also revert edits, except those of CRDs
 */
export async function install(
  client: RestClient,
  addon: Addon,
  manifests: readonly Manifest[],
  previous: readonly Manifest[],
  repair: boolean,
  overwrite = false,
): Promise<Manifest[]> {
  const desired = inInstallOrder(manifests).map((manifest) => withLabel(addon, manifest));
  if ((addon.kinds || addon.podNetwork || addon.needsLinux) && previous.length === 0)
    await requireNoOtherInstallation(client, addon, desired);
  const remaining = new Map(previous.map((manifest) => [displayName(manifest), manifest]));
  let pendingCrds: Manifest[] = [];
  for (const manifest of desired) {
    const base = remaining.get(displayName(manifest));
    remaining.delete(displayName(manifest));
    const isOutdated = base !== undefined && !semanticEqual(base, recordOf(manifest));
    if (base && !isOutdated && !repair) continue;
    // Controllers and custom resources need their CRDs.
    if (!isCrd(manifest) && pendingCrds.length > 0) {
      for (const crd of pendingCrds) await requireEstablished(client, crd);
      pendingCrds = [];
    }
    let live = await getLive(client, manifest);
    if (base && !repair && (!live || live.metadata.deletionTimestamp)) continue;
    if (live?.metadata.deletionTimestamp) throw new Waiting(`${displayName(manifest)} to finish terminating`);
    // Releases before the add-on manager did not label their objects.
    if (live && isOutdated && (belongsTo(addon, live) || !belongsTo(addon, base)))
      live = await upgrade(client, base, manifest, live);
    if (overwrite && live && !isCrd(manifest) && belongsTo(addon, live) && !containsFields(live, manifest))
      live = await client.patch(resourceOf(manifest), manifest.metadata, mergePatch, manifest);
    live ??= await client.create(resourceOf(manifest), manifest);
    if (isCrd(manifest)) {
      await releaseOwnership(client, live);
      pendingCrds.push(manifest);
    }
    if (repair && manifest.kind === 'Deployment' && belongsTo(addon, live) && (live as Deployment).spec.replicas === 0)
      await client.patch(deployments, live.metadata, mergePatch, {
        spec: { replicas: (manifest as Deployment).spec.replicas ?? 1 },
      });
  }
  // A CRD or namespace that is no longer part of the add-on may still hold the user's objects.
  for (const manifest of [...remaining.values()].reverse())
    if (!isCrd(manifest) && manifest.kind !== 'Namespace') await deleteOwn(client, addon, manifest);
  return desired.map(recordOf);
}

/** Upstream's workloads have the same names, and their ports and probes do not match our programs. */
async function requireNoOtherInstallation(client: RestClient, addon: Addon, desired: Manifest[]): Promise<void> {
  for (const manifest of desired.filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet')) {
    const live = await getLive(client, manifest);
    if (live && !belongsTo(addon, live) && !live.metadata.deletionTimestamp)
      throw new Error(
        `${displayName(manifest)} belongs to another installation: remove that with kubectl delete -f or helm uninstall`,
      );
  }
}

const ownsSpec = ({ fieldsV1 }: ManagedFieldsEntry) => Object.hasOwn(fieldsV1 ?? {}, 'f:spec');

/** Whether the user has edited an object's spec, or applied upstream's over it. */
export const isReplaced = ({ metadata }: Manifest): boolean =>
  metadata.managedFields?.some((entry) => entry.manager !== managerName && ownsSpec(entry)) ?? false;

async function upgrade(client: RestClient, base: Manifest, manifest: Manifest, live: Manifest): Promise<Manifest> {
  if (isCrd(manifest) && isReplaced(live)) return live;
  const next = isCrd(manifest)
    ? { ...manifest, metadata: mergeUpgrade(base.metadata, manifest.metadata, live.metadata) }
    : mergeUpgrade(base, manifest, live);
  return client.update(resourceOf(manifest), next as Manifest);
}

/** Keeps only the label, so that a server-side apply of upstream's CRD has no conflicts. */
async function releaseOwnership(client: RestClient, { metadata }: Manifest): Promise<void> {
  const own = metadata.managedFields?.find((entry) => entry.manager === managerName && ownsSpec(entry));
  if (!own) return;
  const fieldsV1 = { 'f:metadata': { 'f:labels': { [`f:${addonLabel}`]: {} } } };
  const managedFields = metadata.managedFields?.map((entry) => (entry === own ? { ...own, fieldsV1 } : entry));
  await client.patch(customResourceDefinitions, metadata, mergePatch, { metadata: { managedFields } });
}

async function requireEstablished(client: RestClient, manifest: Manifest): Promise<void> {
  const { spec, status } = await client.get(customResourceDefinitions, manifest.metadata);
  const needed = (manifest as CustomResourceDefinition).spec.versions.map(({ name }) => name);
  if (!spec.versions.some(({ name, served }) => served && needed.includes(name)))
    throw new Error(
      `the existing ${displayName(manifest)} does not serve ${needed.join(' or ')}: upgrade or delete it`,
    );
  const condition = (type: string) => status?.conditions?.find((each) => each.type === type);
  if (condition('Established')?.status === 'True') return;
  const names = condition('NamesAccepted');
  if (names?.status === 'False') throw new Error(`${displayName(manifest)}: ${names.message}`);
  throw new Waiting('the CRDs to be established');
}
