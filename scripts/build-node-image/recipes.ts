// Reads images/containers/*/recipe.json. Each describes one layer, and the images whose top layer it is.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { images } from './context.mjs';

export interface ImageRecipe {
  name: string;
  /** What it contains, for its entry in docs/reference/images.md. */
  description?: string;
  /** Other repositories that it stands in for, each with an optional "@" and version range. */
  names?: string[];
  /** Absent if the build takes it from a Debian package. */
  version?: string;
  tags?: string[];
  /** The ranges that the original has: "1.7-1.31". */
  versions?: string[];
  /** Further layers, below the recipe's own. */
  with?: string[];
  /** As in an OCI image, with $VERSION for its version. */
  config?: object;
}

export interface Recipe {
  /** Introduces the list of those of its images that have no description of their own. */
  description?: string;
  /** Only Drydock itself uses the images without a description, so the manual omits them. */
  internal?: boolean;
  /** The layer follows the one below it in every image. Changing that one instead would break images built on it. */
  amends?: boolean;
  /** The other fields are in layers.mjs. */
  layer: { on?: string } & Record<string, unknown>;
  defaults?: Partial<ImageRecipe>;
  images?: ImageRecipe[];
}

/** By the layer's name. */
export type Recipes = Map<string, Recipe>;

export function readRecipes(): Recipes {
  const source = join(images, 'containers');
  const recipes: Recipes = new Map();
  for (const name of readdirSync(source).sort()) {
    const path = join(source, name, 'recipe.json');
    if (existsSync(path)) recipes.set(name, JSON.parse(readFileSync(path, 'utf8')));
  }
  return recipes;
}

/** The names of a layer and of all below it, lowest first. */
export function chain(recipes: Recipes, name: string): string[] {
  const recipe = recipes.get(name);
  if (!recipe) throw new Error(`images/containers: there is no layer ${name}`);
  return [...(recipe.layer.on ? chain(recipes, recipe.layer.on) : []), name];
}

/** The layers of an image in the recipe `name`, lowest first. */
export function layersOf(recipes: Recipes, name: string, image: ImageRecipe): string[] {
  const amendments = (below: string) =>
    [...recipes].flatMap(([each, { amends, layer }]) => (amends && layer.on === below ? each : []));
  const layers = [...(image.with ?? []), name].flatMap((each) => chain(recipes, each));
  return [...new Set(layers.flatMap((each) => [each, ...amendments(each)]))];
}

/** Whether building the layer takes more than copying files of ours. */
export const isSlow = (layer: Recipe['layer']): boolean =>
  ['packages', 'compile', 'busybox', 'prepared', 'npmPackage', 'npmLock'].some((step) => layer[step]);
