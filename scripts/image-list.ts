// npm run docs:images: writes the list of bundled images into docs/reference/images.md.
// It needs only the recipes, not a build.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import committed from '../images/committed.json' with { type: 'json' };
import node from '../images/node/packages.json' with { type: 'json' };
import { root } from './build-node-image/context.mjs';
import { type ImageRecipe, isSlow, layersOf, type Recipes, readRecipes } from './build-node-image/recipes.ts';

export const imagesPage = join(root, 'docs', 'reference', 'images.md');

const code = (name: string) => `\`${name.replace(/^docker\.io\/(library\/)?|@.*/g, '')}\``;
const distinct = (texts: string[]) => [...new Set(texts)];

/** The original's versions as one range, such as "1.7–1.31", and the tags that it does not cover. */
function tagsOf(builds: ImageRecipe[]): string {
  const isDate = (bound: string) => /^\d{8}$/.test(bound);
  const bounds = builds.flatMap(({ versions = [] }) => versions.flatMap((range) => range.split('-')));
  const range = bounds.length > 0 ? [`${bounds[0]}–${bounds.findLast((bound) => !isDate(bound))}`] : [];
  const others = builds
    .flatMap(({ tags, version }) => tags ?? version ?? [])
    .filter((tag) => tag !== 'latest' && !(range.length > 0 && /\d/.test(tag)));
  return distinct([...range, ...others]).join(', ') || 'latest';
}

/** Each with its own range, if it has one. Names outside Docker Hub are omitted: most are mirrors or former locations. */
function otherNames(builds: ImageRecipe[]): string {
  const names = builds.flatMap(({ names = [] }) => names).filter((name) => name.startsWith('docker.io/'));
  const withRange = (name: string) => {
    const range = name.split('@')[1];
    return range ? `${code(name)} (${range.replace('-', '–')})` : code(name);
  };
  return distinct(names.map(withRange)).join(', ');
}

/** Marks an image that a fresh clone lacks until `npm start` has built it. */
function buildMark(recipes: Recipes, recipe: string, builds: ImageRecipe[]): string {
  const products = Object.keys(committed.binaries).map((directory) => directory.replace(/-[^-]*$/, ''));
  const isMissing = (name: string) => isSlow(recipes.get(name)!.layer) && !products.includes(`layer-${name}`);
  return builds.some((image) => layersOf(recipes, recipe, image).some(isMissing)) ? '†' : '';
}

/** Lists of the images that have a description, then one for each recipe that describes its images together. */
export function imageList(recipes: Recipes): string {
  const official: string[] = [];
  const unofficial: string[] = [];
  const lists: string[] = [];
  const list = (title: string, items: string[]) => `${title}:\n\n${items.sort().join('\n')}`;
  for (const [recipe, { description, internal, images = [] }] of recipes) {
    const item = (builds: ImageRecipe[]) => {
      const { name, description: contents } = builds[0]!;
      const title = `${code(name)}${buildMark(recipes, recipe, builds)} (${tagsOf(builds)})`;
      const others = otherNames(builds);
      return `- ${title}${contents ? `: ${contents}` : ''}${others && `. Also ${others}`}`;
    };
    for (const image of images.filter((each) => each.description))
      (code(image.name).includes('/') ? unofficial : official).push(item([image]));

    const rest = images.filter((each) => !each.description);
    if (internal || rest.length === 0) continue;
    if (!description) throw new Error(`images/containers/${recipe}/recipe.json: ${rest[0]!.name} needs a description`);
    const items = distinct(rest.map(({ name }) => name)).map((name) =>
      item(rest.filter((image) => image.name === name)),
    );
    lists.push(list(description, items));
  }
  return [
    `Every Linux node already has ${node.preload.map(code).join(', ')}. Other images are downloaded when a pod first uses them.`,
    list("Docker Hub's official images", official),
    list('Other tools and servers', unofficial),
    ...lists,
  ].join('\n\n');
}

/** The page as it should be. */
export function updatedImagesPage(): string {
  const page = readFileSync(imagesPage, 'utf8');
  const section = /(?<=<!-- images: from npm run docs:images -->).*(?=<!-- end of images -->)/s;
  if (!section.test(page)) throw new Error(`${imagesPage} lacks the markers around the list of images`);
  return page.replace(section, () => `\n\n${imageList(readRecipes())}\n\n`);
}

if (process.argv[1] === import.meta.filename) writeFileSync(imagesPage, updatedImagesPage());
