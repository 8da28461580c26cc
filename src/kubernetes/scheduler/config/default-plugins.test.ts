import { expect, test } from 'vitest';
import { type ExtensionPoint, extensionPoints } from '../framework/types.ts';
import { newFixture, node } from '../testing/fixture.ts';
import { defaultPlugins } from './default-plugins.ts';

test('defaultPlugins lists the extension points that each plugin implements', () => {
  const { plugins } = newFixture({ nodes: [node('a')] }).framework;
  const points = Object.entries(extensionPoints) as [ExtensionPoint, (typeof extensionPoints)[ExtensionPoint]][];
  expect(Object.entries(defaultPlugins).map(([name, known]) => [name, [...known.points].sort()])).toEqual(
    plugins.map((plugin) => [
      plugin.name,
      points
        .filter(([, method]) => plugin[method])
        .map(([point]) => point)
        .sort(),
    ]),
  );
});
