// Recognizes add-ons that were installed by releases without an add-on manager, which recorded no manifests.

import { managerName } from '../../kubernetes/api/addon-state.ts';
import type { ClusterRole, Deployment } from '../../kubernetes/api/generated/types.ts';
import { containsFields } from '../../kubernetes/client/equality.ts';
import { clusterRoles, type RestClient } from '../../kubernetes/client/index.ts';
import { ignoreNotFound } from '../../kubernetes/client/rest/errors.ts';
import type { Addon, Manifest } from '../addon.ts';
import { emulatedNodeSelector } from '../shared/manifests.ts';
import { belongsTo, getLive } from './objects.ts';

/** Who installed the add-on. Undefined if it is not installed, or if the add-on manager installed it. */
export async function otherInstaller(
  client: RestClient,
  addon: Addon,
): Promise<'earlier release' | 'user' | undefined> {
  const role = addon.markerRole && (await client.get(clusterRoles, { name: addon.markerRole }).catch(ignoreNotFound));
  if (!role || belongsTo(addon, role)) return undefined;
  // A user who edits the rules becomes their field manager, so a role without labels also counts as ours: upstream's
  // manifests and charts label the role.
  const isOurs = !role.metadata.labels || role.metadata.managedFields?.some(({ manager }) => manager === managerName);
  return isOurs ? 'earlier release' : 'user';
}

/** A program does not start without the permissions that it has gained since. */
async function legacyRole(client: RestClient, manifest: Manifest): Promise<Manifest> {
  const live = (await getLive(client, manifest)) as ClusterRole | undefined;
  const isUnedited = live?.metadata.managedFields?.some(
    ({ manager, fieldsV1 }) => manager === managerName && Object.hasOwn(fieldsV1 ?? {}, 'f:rules'),
  );
  return isUnedited ? ({ ...manifest, rules: live?.rules } as Manifest) : manifest;
}

/**
 * The manifests to upgrade from. Any difference from the current ones is kept as if it were the user's edit, except
 * for the node selector that kept pods off Docker nodes, and the rules of a role that the user has not edited.
 */
export function legacyManifests(client: RestClient, manifests: readonly Manifest[]): Promise<Manifest[]> {
  return Promise.all(
    manifests.map(async (manifest) => {
      if (manifest.kind === 'ClusterRole') return legacyRole(client, manifest);
      if (manifest.kind !== 'Deployment') return manifest;
      const live = (await getLive(client, manifest)) as Deployment | undefined;
      const base = structuredClone(manifest) as Deployment & Manifest;
      const pod = base.spec.template.spec;
      if (pod && containsFields(live?.spec.template.spec?.nodeSelector, emulatedNodeSelector))
        pod.nodeSelector = emulatedNodeSelector;
      return base;
    }),
  );
}
