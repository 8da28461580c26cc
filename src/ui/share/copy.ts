// Assembles a copy for others from what the sandbox offers and what the user has chosen.
//
// Invariant: `items` is read from the finished copy, so an item is included exactly if the copy holds it.

import { withEntries } from '../../cluster/sandbox/sandbox-files.ts';
import type { SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import type { LoadedImage } from '../../nodes/image-store/blob-cache.ts';
import { changeCause } from '../../tools/kubectl/cli/record.ts';
import { idOf } from '../../tools/kubectl/export/changes.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import type { OfferedFile } from './files.ts';
import { holdsOnly, isReleaseSecret, isSecret, type LatestReleases } from './helm-releases.ts';
import { type Item, itemId, itemsOf } from './items.ts';
import { emptyStep, hasEffect, recipeStepsOf, type Step } from './steps.ts';
import { type OfferedVolume, withVolumes } from './volumes.ts';

/** Everything that a copy can hold. */
export interface Material extends Pick<SandboxRecipe, 'config' | 'seed'> {
  steps: Step[];
  /** The user has asked for their past actions. */
  isReplay: boolean;
  releases: LatestReleases;
  files: OfferedFile[];
  volumes: OfferedVolume[];
  images: LoadedImage[];
}

/** Whether to include an item, by its ID. Others keep their default. */
export type Choices = ReadonlyMap<string, boolean>;

export interface Copy {
  recipe: SandboxRecipe;
  volumes: OfferedVolume[];
  images: LoadedImage[];
  items: Item[];
}

/** Returns a test for the objects that stay in the copy. */
function objectFilter({ steps, isReplay, releases }: Material, choices: Choices): (object: KubeObject) => boolean {
  const choiceOf = (object: KubeObject) => choices.get(itemId('objects', idOf(object)));
  const deleted = new Set(steps.flatMap(({ remove }) => remove).map(idOf));
  const isChosen = (object: KubeObject) => {
    const { namespace: name } = object.metadata;
    if (name && choiceOf({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }) === false) return false;
    return choiceOf(object) ?? (isReplay || !isSecret(object) || !deleted.has(idOf(object)));
  };
  const chosen = steps.flatMap(({ apply }) => apply).filter(isChosen);
  const shared = new Map(chosen.map((object) => [idOf(object), object]));
  const revealsMore = (object: KubeObject) => isReleaseSecret(object) && !holdsOnly(object, releases, shared);
  return (object) => isChosen(object) && (choiceOf(object) ?? (isReplay || !revealsMore(object)));
}

/** `--record` stores the command, which may have had an earlier value. */
function withoutRecordedCommand(object: KubeObject): KubeObject {
  const { [changeCause]: command, ...annotations } = object.metadata.annotations ?? {};
  return command && isSecret(object) ? { ...object, metadata: { ...object.metadata, annotations } } : object;
}

function filterSteps(steps: readonly Step[], isKept: (object: KubeObject) => boolean, withFaults: boolean): Step[] {
  return steps.flatMap((step, i) => {
    const { after, ready, apply, remove, faults } = step;
    const filtered = {
      after,
      ready,
      apply: apply.filter(isKept).map(withoutRecordedCommand),
      remove: remove.filter(isKept),
      ...(withFaults && faults && { faults }),
    };
    const isWait = !hasEffect(step) && step.after > 0;
    return i === 0 || isWait || hasEffect(filtered) ? filtered : [];
  });
}

export function assembleCopy(material: Material, choices: Choices, withFaults: boolean): Copy {
  const { config, seed } = material;
  const isKept = objectFilter(material, choices);
  const tickedVolumes = material.volumes.filter(
    ({ disk, isDefault }) => choices.get(itemId('volumes', disk)) ?? isDefault,
  );
  const volumes = tickedVolumes.filter(({ objects }) => objects.every(isKept));
  const images = material.images.filter(({ name }) => choices.get(itemId('images', name)) ?? true);
  const files = material.files.filter(({ name, caution }) => choices.get(itemId('files', name)) ?? !caution);
  const steps = filterSteps(withVolumes(material.steps, volumes), isKept, withFaults);
  const cluster: SandboxRecipe = {
    note: '',
    config,
    files: {},
    ...recipeStepsOf(steps),
    // With the same seed, a new claim could get the UID after which a shared volume is named.
    ...(seed !== undefined && volumes.length === 0 && { seed }),
  };
  const recipe = withEntries(cluster, [...new Set(files.flatMap(({ entries }) => entries))]);
  // A volume's unticked objects stay in the list, so that they can be ticked again.
  const unticked = tickedVolumes.flatMap(({ objects }) => objects).filter((object) => !isKept(object));
  const offered = { ...material, steps: [...material.steps, { ...emptyStep, apply: unticked }] };
  return { recipe, volumes, images, items: itemsOf({ recipe, volumes, images }, offered) };
}
