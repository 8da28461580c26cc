// Finds the custom resources of an add-on's kinds.

import type { Resource } from '../../kubernetes/client/resources.ts';
import { customResourceDefinitions } from '../../kubernetes/client/resources.ts';
import { ignoreNotFound } from '../../kubernetes/client/rest/errors.ts';
import type { RestClient } from '../../kubernetes/client/rest/rest-client.ts';
import type { Addon, Manifest } from '../addon.ts';
import { displayName, isCrd, isInstalled } from './objects.ts';

export async function customResources(
  client: RestClient,
  manifests: readonly Manifest[],
): Promise<[Resource, Manifest][]> {
  const lists = manifests.filter(isCrd).map(async ({ metadata: { name } }) => {
    const { spec } = (await client.get(customResourceDefinitions, { name }).catch(ignoreNotFound)) ?? {};
    const version = spec?.versions.find(({ served }) => served)?.name;
    if (!spec || !version) return [];
    const { group, names, scope } = spec;
    const of: Resource<Manifest> = {
      group,
      version,
      resource: names.plural,
      kind: names.kind,
      namespaced: scope === 'Namespaced',
    };
    const list = await client.list(of, '', { metadataOnly: true }).catch(ignoreNotFound);
    return list?.items.map((item): [Resource, Manifest] => [of, item]) ?? [];
  });
  return (await Promise.all(lists)).flat();
}

const maxListedObjects = 5;

/** Disabling an add-on would delete custom resources that the user created. */
export class ResourcesInUse extends Error {
  readonly objects: readonly string[];
  /** The message up to the command that deletes them anyway. */
  readonly intro: string;

  constructor({ name }: Addon, objects: readonly string[]) {
    const more = objects.length > maxListedObjects ? ` and ${objects.length - maxListedObjects} more` : '';
    const intro = `disabling ${name} would delete ${objects.slice(0, maxListedObjects).join(', ')}${more}. To do that, run:`;
    super(`${intro} addons disable ${name} --delete-resources`);
    this.intro = intro;
    this.objects = objects;
  }
}

/** Throws ResourcesInUse unless every custom resource was created by an add-on or its controllers. */
export async function requireUnused(client: RestClient, addon: Addon, manifests: readonly Manifest[]): Promise<void> {
  const isDerived = ({ metadata }: Manifest) =>
    metadata.ownerReferences?.some(({ apiVersion }) => addon.kinds?.[apiVersion.split('/')[0] ?? '']);
  const userObjects = (await customResources(client, manifests))
    .map(([, object]) => object)
    .filter(
      (object) => !isInstalled(addon, manifests, object) && !isDerived(object) && !object.metadata.deletionTimestamp,
    );
  if (userObjects.length > 0) throw new ResourcesInUse(addon, userObjects.map(displayName));
}
