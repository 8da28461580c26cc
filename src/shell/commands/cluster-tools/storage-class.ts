// Provides the default StorageClass of a kind or k3d cluster, whose claims bind once a pod uses them.

import type { StorageClass } from '../../../kubernetes/api/generated/types.ts';
import { localPathClass } from '../../../kubernetes/client/component-helpers/local-path-class.ts';
import {
  diskDriver,
  persistentVolumeClaims,
  RestClient,
  storageClasses,
  volumeAnnotations,
} from '../../../kubernetes/client/index.ts';
import type { CommandContext } from '../../command.ts';

/** `standard` keeps the built-in provisioner, so that expansion and snapshots still work after `kind create cluster`. */
const classes = {
  standard: { ...localPathClass, metadata: { name: 'standard' }, provisioner: diskDriver, allowVolumeExpansion: true },
  'local-path': localPathClass,
};

export type ClassName = keyof typeof classes;

const { defaultClass } = volumeAnnotations;
const isDefault = ({ metadata }: StorageClass) => metadata.annotations?.[defaultClass] === 'true';

/** Once there are claims, it only adds a missing class: a StatefulSet's next claim must behave like its first. */
export async function provideStorageClass({ io, signal }: CommandContext, name: ClassName): Promise<string> {
  const client = new RestClient({
    fetch: (path, init) => io.fetch(path, { ...init, signal }),
    server: '',
    userAgent: 'cluster-tools',
  });
  const hasClaims = (await client.list(persistentVolumeClaims)).items.length > 0;
  const { items } = await client.list(storageClasses);
  let provided = items.find(({ metadata }) => metadata.name === name);
  const isReplaced = !hasClaims && provided?.provisioner === diskDriver && provided.volumeBindingMode === 'Immediate';
  // The binding mode is immutable.
  if (isReplaced) await client.delete(storageClasses, { name });
  if (!provided || isReplaced) provided = await client.create(storageClasses, classes[name]);
  const binding = provided.volumeBindingMode === 'Immediate' ? 'at once' : 'when a pod uses them';
  const summary = `Claims of the StorageClass ${name} bind ${binding}.`;
  const others = items.filter(isDefault).flatMap(({ metadata }) => (metadata.name === name ? [] : metadata.name));
  if (others.length === 0 && isDefault(provided)) return `${summary} It is the default.`;
  if (hasClaims) return `${summary} The default is unchanged, because the cluster already has claims.`;
  if (others.some((other) => !Object.hasOwn(classes, other))) return `${summary} Your default class is unchanged.`;
  for (const each of [...others, name])
    await client.patch(storageClasses, { name: each }, 'application/merge-patch+json', {
      metadata: { annotations: { [defaultClass]: String(each === name) } },
    });
  return `${summary} It is the default${others.length > 0 ? `, instead of ${others.join(' and ')}` : ''}.`;
}
