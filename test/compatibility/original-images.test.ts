// Compares the bundled images' configuration with their originals'. Internal recipes hold Drydock's own components.

import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readRecipes } from '../../scripts/build-node-image/recipes.ts';
import { officialImage } from '../../src/kubernetes/cri/official-images.ts';
import { environmentOf } from '../../src/nodes/image-builder/metadata.ts';
import type { DockerConfig } from '../../src/nodes/image-store/oci-image.ts';

interface Original {
  images: string[];
  source: string;
  standIn?: boolean;
  env?: Record<string, string | null>;
  user?: string;
  workdir?: string;
  ports?: number[];
  signal?: string;
  volumes?: string[];
  entrypoint?: string[];
  cmd?: string[];
  differences?: Record<string, string>;
}

const { originals, uncompared }: { originals: Original[]; uncompared: string[] } = parse(
  readFileSync(new URL('original-images.yaml', import.meta.url), 'utf8'),
  { merge: true },
);

const bundled = [...readRecipes().values()].flatMap(({ internal, defaults, images = [] }) =>
  (internal ? [] : images).map(({ name, tags = [], config }) => {
    const short = name.replace(/^docker\.io\/(library\/)?/, '');
    return { short, tagged: `${short}:${tags[0] ?? ''}`, config: { ...defaults?.config, ...config } as DockerConfig };
  }),
);
const originalOf = ({ short, tagged }: (typeof bundled)[number]) =>
  originals.find(({ images }) => images.includes(short) || images.includes(tagged));

function differences(name: string, config: DockerConfig, original: Original): string[] {
  // Databases declare no VOLUME, because it depends on the tag. The kubelet checks their mounts by name.
  const volume = officialImage(`${name}:17`)?.volume;
  const fields = {
    user: config.User === '0' ? undefined : config.User,
    workdir: config.WorkingDir,
    ports: config.ExposedPorts && Object.keys(config.ExposedPorts).map((port) => Number(port.replace('/tcp', ''))),
    signal: config.StopSignal,
    volumes: volume ? [volume] : config.Volumes && Object.keys(config.Volumes),
    ...(!original.standIn && { entrypoint: config.Entrypoint, cmd: config.Cmd }),
  };
  const [ours, theirs] = [new Map(environmentOf(config)), original.env ?? {}];
  return [
    ...Object.entries(fields).flatMap(([key, value]) =>
      isDeepStrictEqual(value, original[key as keyof Original]) ? [] : key,
    ),
    ...[...new Set([...ours.keys(), ...Object.keys(theirs)])].filter((key) =>
      theirs[key] === null ? !ours.has(key) : theirs[key] !== ours.get(key),
    ),
  ];
}

test.each(bundled.filter(originalOf))('$tagged differs from its original only as listed', (image) => {
  const original = originalOf(image)!;
  const listed = Object.keys(original.differences ?? {}).flatMap((keys) => keys.split(' '));
  expect(differences(image.short, image.config, original).sort(), original.source).toEqual(listed.sort());
});

test('every image is compared or listed as uncompared, and every listed image is bundled', () => {
  const rest = bundled.filter((image) => !originalOf(image)).map(({ short }) => short);
  expect([...new Set(rest)].sort()).toEqual(uncompared);
  const names = bundled.flatMap(({ short, tagged }) => [short, tagged]);
  expect(originals.flatMap(({ images }) => images).filter((name) => !names.includes(name))).toEqual([]);
});
