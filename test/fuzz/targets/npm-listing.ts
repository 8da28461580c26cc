// A registry's listing of one package, from its text to the lock file that the shortcut writes.

import { pick } from '../../../src/base/env/random.ts';
import { installProject } from '../../../src/package-managers/npm/install-resolved.ts';
import { packumentOf, parsePackument } from '../../../src/package-managers/npm/registry.ts';
import { mutateJson } from '../mutate-json.ts';
import {
  assertConfined,
  invocationOf,
  keys,
  listingOf,
  names,
  type Release,
  randomReleases,
  ranges,
  resolverOf,
  tokens,
  unpackerOf,
} from '../npm-projects.ts';
import type { FuzzTarget } from '../target.ts';

interface Input {
  releases: Release[];
  name: string;
  range: string;
  listing: string;
}

export default {
  generate(random) {
    const releases = randomReleases(random);
    const name = pick(random, names);
    const listing = mutateJson(random, listingOf(releases, name), keys, tokens);
    return { releases, name, range: pick(random, [...ranges, 'latest']), listing };
  },

  async run({ releases, name, range, listing }) {
    const damaged = packumentOf(name, parsePackument(name, listing));
    const resolver = resolverOf((each) => (each === name ? damaged : listingOf(releases, each)));
    const invocation = invocationOf(['install', `${name}@${range}`], '{}');
    assertConfined(await installProject(invocation, resolver, unpackerOf(releases)));
  },
} satisfies FuzzTarget<Input>;
