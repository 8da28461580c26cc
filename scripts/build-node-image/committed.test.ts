// Git keeps every version of a binary for good.
// These tests enforce "Committed binaries" in docs/contributing/image-builds.md.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import committed from '../../images/committed.json' with { type: 'json' };
import { madeFrom, programs } from '../../src/nodes/docker/agent/program.ts';
import { filesBelow, images, recipeHash, root } from './context.mjs';

const records: Record<string, { content: string; builtUsing?: string }> = committed.binaries;
const directories = readdirSync(join(images, 'built')).filter((name) => !name.startsWith('.'));
const productOf = (directory: string) => directory.replace(/-[^-]*$/, '');

/** Committed so that a clone works offline. This list may only shrink. */
const offlineLayers = `alpine apk artifact bootcamp certgen coredns courses debian httpd ingress-nginx memcached nginx
  nginx-1.22 nginx-unprivileged proxies redis`.split(/\s+/);

function needsCompiler(product: string): boolean {
  if (!product.startsWith('layer-')) return ['agent', 'docker-agent', 'node-base', 'node-launcher'].includes(product);
  const recipe = join(images, 'containers', product.slice('layer-'.length), 'recipe.json');
  const { layer } = JSON.parse(readFileSync(recipe, 'utf8'));
  return Boolean(layer.compile || layer.busybox);
}

it('commits no new layer that can be built on demand, and one version of each product', () => {
  const products = directories.map(productOf);
  expect(products.filter((name) => !needsCompiler(name)).sort()).toEqual(offlineLayers.map((name) => `layer-${name}`));
  expect(products).toEqual([...new Set(products)]);
});

it('has no binary but the kernel elsewhere in images/', () => {
  const others = filesBelow(['images']).filter((path) => !path.startsWith('images/built/'));
  expect(others.filter((path) => readFileSync(join(root, path)).includes(0))).toEqual(['images/kernel/bzImage']);
});

// built.test.ts checks that the hash in each name is that of the current recipe
it('changes a committed binary only together with its recipe', () => {
  const contents: Record<string, string> = {
    ...Object.fromEntries(directories.map((name) => [name, recipeHash([`images/built/${name}`])])),
    [`docker-agent-${madeFrom}`]: recipeHash([], ...Object.values(programs)),
  };
  const recorded = Object.fromEntries(Object.entries(records).map(([name, { content }]) => [name, content]));
  const rebuilt = Object.keys(contents).filter((name) => name in recorded && recorded[name] !== contents[name]);
  expect(rebuilt, 'rebuilt from an unchanged recipe: restore the committed files').toEqual([]);
  expect(recorded, 'a recipe changed: update images/committed.json, including builtUsing').toEqual(contents);
});

it('records the C library that is linked into each compiled product', () => {
  for (const [name, { builtUsing }] of Object.entries(records))
    if (needsCompiler(productOf(name))) expect(builtUsing, name).toMatch(/\b(glibc|musl) \(= \S+\)/);
});
