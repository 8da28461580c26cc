// Debian's InRelease, damaged before or after it is signed.

import assert from 'node:assert';
import { createCleartextMessage, generateKey, sign } from 'openpgp';
import { randomInt } from '../../../src/base/env/random.ts';
import { indexHash } from '../../../src/package-managers/apt/release.ts';
import { mutateText } from '../mutate.ts';
import type { FuzzTarget } from '../target.ts';

const name = 'main/binary-i386/Packages.xz';
const hash = '5'.repeat(64);
const release = `Codename: trixie\nMD5Sum:\n ${'0'.repeat(32)} 9 ${name}\nSHA256:\n ${hash} 9 ${name}\n`;
const tokens = [
  '\n ',
  '- ',
  '-----',
  '\nSHA256:',
  `\n 0 1 ${name}`,
  'Hash: SHA256\n',
  '-----BEGIN PGP SIGNATURE-----\n',
];

// The key differs between runs, but not the positions of the edits.
const { privateKey, publicKey } = await generateKey({ userIDs: { name: 'fuzz' }, format: 'object' });
const signed = async (text: string) =>
  sign({ message: await createCleartextMessage({ text }), signingKeys: privateKey });
const intact = await signed(release);

export default {
  async generate(random) {
    const isForged = randomInt(random, 2) === 0;
    const text = mutateText(random, isForged ? intact : release, tokens);
    return { isForged, inRelease: isForged ? text : await signed(text) };
  },

  async run({ isForged, inRelease }) {
    const found = await indexHash(inRelease, publicKey.armor(), 'trixie', name);
    if (isForged) assert.equal(found, hash);
  },
} satisfies FuzzTarget<{ isForged: boolean; inRelease: string }>;
