import { expect, it } from 'vitest';
import hosted from '../../images/containers/hosted/recipe.json' with { type: 'json' };
import samples from '../../images/containers/samples/recipe.json' with { type: 'json' };
import { hostedPrograms } from './programs.ts';

it('runs the same program for an image on Linux nodes and on hollow nodes', () => {
  const linux = [...hosted.images, ...samples.images].flatMap(({ program, name, names = [] }) =>
    [name, ...names].map((image) => [image.split('@')[0], program]),
  );
  const hollow = Object.entries(hostedPrograms).flatMap(([program, { images }]) =>
    images.map((image) => [image, program]),
  );
  expect(Object.fromEntries(linux)).toEqual(Object.fromEntries(hollow));
});
