// Locates, orders and reads the objects that an add-on's manifests describe.

import { addonLabel } from '../../kubernetes/api/addon-state.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import { keyOf } from '../../kubernetes/client/cache/keys.ts';
import type { KubernetesObject, Resource } from '../../kubernetes/client/resources.ts';
import { ignoreNotFound } from '../../kubernetes/client/rest/errors.ts';
import type { RestClient } from '../../kubernetes/client/rest/rest-client.ts';
import type { Addon, Manifest } from '../addon.ts';
import { addons } from '../registry.ts';

/** Not a failure: the operation continues when what the message names has happened. */
export class Waiting extends Error {}

export function resourceOf({ apiVersion, kind, metadata }: Manifest): Resource<Manifest> {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  const resource =
    resources.find((each) => each.group === group && each.kind === kind)?.plural ??
    addons.flatMap(({ kinds }) => kinds?.[group] ?? []).find(([name]) => name === kind)?.[1];
  if (!resource) throw new Error(`no matches for kind "${kind}" in version "${apiVersion}"`);
  return { group, version, resource, kind, namespaced: metadata.namespace !== undefined };
}

export const getLive = (client: RestClient, manifest: Manifest): Promise<Manifest | undefined> =>
  client.get(resourceOf(manifest), manifest.metadata).catch(ignoreNotFound);

/** "Deployment kube-system/coredns". */
export const displayName = (object: KubernetesObject): string => `${object.kind} ${keyOf(object)}`;

export const belongsTo = ({ name }: Addon, { metadata }: KubernetesObject): boolean =>
  metadata.labels?.[addonLabel] === name;

/** Whether an add-on installed it. The label is not enough: a user's renamed copy of one of `manifests` has it too. */
export const isInstalled = (addon: Addon, manifests: readonly Manifest[], object: KubernetesObject): boolean =>
  belongsTo(addon, object)
    ? manifests.some((manifest) => displayName(manifest) === displayName(object))
    : object.metadata.labels?.[addonLabel] !== undefined;

export const isCrd = ({ kind }: Manifest): boolean => kind === 'CustomResourceDefinition';

/** Other kinds go where the `*` is. Webhooks are installed last and removed first, so that they block neither. */
const kindOrder = [
  'Namespace',
  'CustomResourceDefinition',
  'ServiceAccount',
  'ClusterRole',
  'Role',
  'ClusterRoleBinding',
  'RoleBinding',
  'Secret',
  'ConfigMap',
  'PersistentVolumeClaim',
  'Service',
  'Deployment',
  '*',
  'MutatingWebhookConfiguration',
  'ValidatingWebhookConfiguration',
];
const rank = ({ kind }: Manifest) => kindOrder.indexOf(kindOrder.includes(kind) ? kind : '*');

export const inInstallOrder = (manifests: readonly Manifest[]): Manifest[] =>
  manifests.toSorted((a, b) => rank(a) - rank(b));

/** Deletes the object if the add-on created it. */
export async function deleteOwn(client: RestClient, addon: Addon, manifest: Manifest): Promise<void> {
  const live = await getLive(client, manifest);
  if (live && belongsTo(addon, live) && !live.metadata.deletionTimestamp)
    await client.delete(resourceOf(manifest), manifest.metadata).catch(ignoreNotFound);
}
