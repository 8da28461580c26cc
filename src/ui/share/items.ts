// Lists what a copy holds, by reading its recipe as the recipient will, and what it could hold too.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { entriesOf } from '../../cluster/sandbox/sandbox-files.ts';
import type { SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import { familiarName } from '../../nodes/dockerd/api.ts';
import { idOf } from '../../tools/kubectl/export/changes.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { counted } from '../common/counted.ts';
import { objectsIn } from './contents.ts';
import type { Copy, Material } from './copy.ts';
import { isReleaseSecret, isSecret } from './helm-releases.ts';

export type Group = 'secrets' | 'files' | 'volumes' | 'images' | 'objects';

export interface Item {
  id: string;
  group: Group;
  name: string;
  note: string;
  isIncluded: boolean;
}

export const itemId = (kind: Exclude<Group, 'secrets'>, name: string): string => `${kind}/${name}`;

/** The versions that a recipe applies of each object, and whether it deletes it in the end. */
function objectsOf({ manifests, actions = [] }: SandboxRecipe) {
  const found = new Map<string, { object: KubeObject; versions: KubeObject[]; isDeleted: boolean }>();
  const record = (text: string, isDeleted: boolean) => {
    for (const object of objectsIn(text) as KubeObject[]) {
      const { versions = [], object: first = object } = found.get(idOf(object)) ?? {};
      found.set(idOf(object), { object: first, versions: isDeleted ? versions : [...versions, object], isDeleted });
    }
  };
  record(manifests, false);
  for (const { apply = '', remove = '' } of actions) {
    record(apply, false);
    record(remove, true);
  }
  return found;
}

function objectItem(object: KubeObject, notes: (string | false)[], isIncluded: boolean): Item {
  const { kind, metadata } = object;
  const name = [metadata.namespace, metadata.name].filter(Boolean).join('/');
  return {
    id: itemId('objects', idOf(object)),
    ...(isSecret(object) ? { group: 'secrets', name } : { group: 'objects', name: `${kind} ${name}` }),
    note: [...notes, isReleaseSecret(object) && 'Helm revision, with its chart, values and Secrets']
      .filter(Boolean)
      .join('; '),
    isIncluded,
  };
}

function objectItems(recipe: SandboxRecipe, { steps }: Material): Item[] {
  const included = [...objectsOf(recipe).values()].map(({ object, versions, isDeleted }) => {
    const hasChanged = versions.some((version) => !deepEqual(version, object));
    const earlier = isSecret(object) ? 'with earlier values' : 'with earlier versions';
    return objectItem(object, [isDeleted && 'deleted', hasChanged && earlier], true);
  });
  const deleted = new Set(steps.flatMap(({ remove }) => remove).map(idOf));
  const offered = steps
    .flatMap(({ apply, remove }) => [...remove, ...apply])
    .map((object) => objectItem(object, [deleted.has(idOf(object)) && 'deleted'], false));
  const items = new Map([...offered, ...included].map((item) => [item.id, item]));
  return [...items.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

function fileItems(recipe: SandboxRecipe, { files }: Material): Item[] {
  const packed = new Set(entriesOf(recipe).map(({ path }) => path));
  return files.map(({ name, entries, caution = '' }) => {
    const count = entries.filter(({ type }) => type !== 'directory').length;
    return {
      id: itemId('files', name),
      group: 'files',
      name,
      note: name.endsWith('/') && count > 0 ? `dot folder with ${counted(count, 'file')}` : caution,
      isIncluded: packed.has(entries.at(-1)?.path ?? ''),
    };
  });
}

export function itemsOf({ recipe, volumes, images }: Omit<Copy, 'items'>, material: Material): Item[] {
  const volumeItems = material.volumes.map((volume): Item => {
    const { disk, name, note } = volume;
    return { id: itemId('volumes', disk), group: 'volumes', name, note, isIncluded: volumes.includes(volume) };
  });
  const imageItems = material.images.map((image): Item => {
    const id = itemId('images', image.name);
    return { id, group: 'images', name: familiarName(image.name), note: '', isIncluded: images.includes(image) };
  });
  return [...objectItems(recipe, material), ...fileItems(recipe, material), ...volumeItems, ...imageItems];
}
