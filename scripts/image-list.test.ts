import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Recipe } from './build-node-image/recipes.ts';
import { imageList, imagesPage, updatedImagesPage } from './image-list.ts';

const listOf = (recipes: Record<string, Recipe>) => imageList(new Map(Object.entries(recipes)));

test('docs/reference/images.md lists the images of the recipes', () => {
  expect(readFileSync(imagesPage, 'utf8'), 'run npm run docs:images').toBe(updatedImagesPage());
});

test('marks an image if any of its layers is neither committed nor made of our own files', () => {
  const list = listOf({
    debian: { layer: { packages: ['bash'] }, images: [{ name: 'committed', description: 'A' }] },
    tools: { layer: { packages: ['jq'] } },
    own: {
      layer: { on: 'debian' },
      description: 'Demos',
      images: [{ name: 'plain' }, { name: 'extended', with: ['tools'] }],
    },
  });
  expect(list.match(/`\w+`†/g)).toEqual(['`extended`†']);
});

test('gives another name its own range of tags', () => {
  const names = ['docker.io/library/ubuntu@12.04-26.10', 'docker.io/library/buildpack-deps'];
  const images = [{ name: 'docker.io/library/debian', description: 'A', versions: ['7-14'], names }];
  expect(listOf({ debian: { layer: {}, images } })).toContain(
    '- `debian` (7–14): A. Also `ubuntu` (12.04–26.10), `buildpack-deps`\n',
  );
});

test('refuses an image without a description, unless it is internal', () => {
  const recipe = { layer: {}, images: [{ name: 'docker.io/library/new' }] };
  expect(() => listOf({ new: recipe })).toThrow('images/containers/new/recipe.json: docker.io/library/new needs a');
  expect(listOf({ new: { ...recipe, internal: true } })).not.toContain('`new`');
});
