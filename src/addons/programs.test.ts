import { expect, it } from 'vitest';
import hosted from '../../images/containers/hosted/recipe.json' with { type: 'json' };
import samples from '../../images/containers/samples/recipe.json' with { type: 'json' };
import { hostedPrograms } from './programs.ts';

it('runs the same program for an image on Linux nodes and on hollow nodes', () => {
  // The control plane's programs exist only on control-plane nodes.
  const images = [...hosted.images, ...samples.images].filter(
    ({ program }) => !/^(etcd$|kube-(?!state-))/.test(program),
  );
  const linux = images.flatMap(({ program, name, names = [] }) =>
    [name, ...names].map((image) => [image.split('@')[0], program]),
  );
  const hollow = Object.entries(hostedPrograms).flatMap(([program, { images }]) =>
    images.map((image) => [image, program]),
  );
  expect(Object.fromEntries(linux)).toEqual(Object.fromEntries(hollow));
});
