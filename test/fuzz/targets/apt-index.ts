// Debian's Packages index, with the dependency resolver and the check of sizes.

import assert from 'node:assert';
import { pick, type Random, randomInt } from '../../../src/base/env/random.ts';
import { checkSizes, totalSize } from '../../../src/package-managers/apt/archive.ts';
import { PackageIndex } from '../../../src/package-managers/apt/deb.ts';
import { resolve } from '../../../src/package-managers/apt/install.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const tokens = [
  '\n\n',
  '\n ',
  ', p1',
  ' | v0',
  '(',
  ':',
  '\nDepends: ',
  '\nProvides: v0',
  '\n\nPackage: p1\nProvides: v0',
];

/** Each package depends on the next, so that all of them are resolved. */
function generateStanza(random: Random, position: number, count: number): string {
  const relation = () => pick(random, [`p${randomInt(random, count)} (>= 1:2)`, 'v0', 'absent | v0', 'p0:any | v1']);
  return [
    `Package: p${position}`,
    'Version: 1.0-1',
    `Installed-Size: ${sometimesOdd(random)}`,
    `Size: ${sometimesOdd(random)}`,
    `Provides: v${position % 2} (= 1)`,
    `Pre-Depends: ${relation()}`,
    `Depends: p${(position + 1) % count},\n ${relation()}`,
  ].join('\n');
}

const sometimesOdd = (random: Random) => (random.next() < 0.1 ? pick(random, ['-1', '', '1e999', 'NaN']) : '4');

export default {
  generate(random) {
    const count = random.next() < 0.02 ? 30_000 : pick(random, [1, 3, 10, 200]);
    const stanzas = Array.from({ length: count }, (_, position) => generateStanza(random, position, count));
    return mutateText(random, stanzas.join('\n\n'), tokens);
  },

  run(text) {
    const index = new PackageIndex(text);
    const names = resolve(index, [{ name: 'p0' }], (name) => name === 'p2');
    assert.equal(names[0], index.candidates('p0')[0]);
    assert.equal(new Set(names).size, names.length);

    const stanzas = names.map((name) => index.get(name));
    for (const stanza of stanzas) assert(totalSize([stanza]) >= 0);
    checkSizes(stanzas);
  },
} satisfies FuzzTarget<string>;
