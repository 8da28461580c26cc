// The start of apt's chain of trust: a release key signs InRelease, which has the SHA-256 of each index.

import { checksums, field } from './deb.ts';

/** The SHA-256 of an index, such as "main/binary-i386/Packages.xz". `keys` are trusted OpenPGP keys, ASCII-armored. */
export async function indexHash(inRelease: string, keys: string, suite: string, name: string): Promise<string> {
  const release = await signedText(inRelease, keys);
  if (field(release, 'Codename') !== suite) throw new Error('InRelease belongs to another suite');
  const listed = checksums(field(release, 'SHA256')).find((each) => each.name === name);
  if (!listed) throw new Error(`InRelease does not list ${name}`);
  return listed.hash;
}

async function signedText(cleartextMessage: string, armoredKeys: string): Promise<string> {
  const { readCleartextMessage, readKeys, verify } = await import('openpgp');
  const verificationKeys = await readKeys({ armoredKeys });
  try {
    const message = await readCleartextMessage({ cleartextMessage });
    // `date: null` skips the expiry checks, so that a wrong clock on this machine cannot fail the verification.
    const { data, signatures } = await verify({ message, verificationKeys, date: null });
    await Promise.any(signatures.map(({ verified }) => verified));
    return data;
  } catch {
    throw new Error('InRelease has no valid signature by a Debian release key');
  }
}
