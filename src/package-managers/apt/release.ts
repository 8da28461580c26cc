// The start of apt's chain of trust: a release key signs InRelease, which has the SHA-256 of each index.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { checksums, field } from './deb.ts';
import { debianLimits } from './limits.ts';

/** The SHA-256 of an index, such as "main/binary-i386/Packages.xz". `keys` are trusted OpenPGP keys, ASCII-armored. */
export async function indexHash(inRelease: string, keys: string, suite: string, name: string): Promise<string> {
  if (inRelease.length > debianLimits.releaseBytes) {
    throw new Error(`InRelease exceeds the limit of ${formatMegabytes(debianLimits.releaseBytes)}`);
  }
  const release = await signedText(inRelease, keys);
  if (field(release, 'Codename') !== suite) throw new Error('InRelease belongs to another suite');
  const listed = checksums(field(release, 'SHA256')).find((each) => each.name === name);
  if (!listed) throw new Error(`InRelease does not list ${name}`);
  return listed.hash;
}

async function signedText(cleartextMessage: string, armoredKeys: string): Promise<string> {
  const { readCleartextMessage, readKeys, verify } = await import('openpgp');
  const verificationKeys = await readKeys({ armoredKeys });
  const unsigned = new Error('InRelease has no valid signature by a Debian release key');
  const message = await readCleartextMessage({ cleartextMessage }).catch(() => Promise.reject(unsigned));
  // The text is hashed again for each signature.
  if (message.getSigningKeyIDs().length > debianLimits.releaseSignatures) {
    throw new Error(`InRelease exceeds the limit of ${debianLimits.releaseSignatures} signatures`);
  }
  try {
    // `date: null` skips the expiry checks, so that a wrong clock on this machine cannot fail the verification.
    const { data, signatures } = await verify({ message, verificationKeys, date: null });
    await Promise.any(signatures.map(({ verified }) => verified));
    return data;
  } catch {
    throw unsigned;
  }
}
