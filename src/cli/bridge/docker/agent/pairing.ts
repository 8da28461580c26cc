// Pairing of `drydock agent` with the local server, by a code that one prints and the user types into the other.
//
// Each side has its own certificate. The code is never transmitted: both sides send a proof that is bound to both
// certificates, which defeats a man in the middle. Invariant: a code is as hard to guess as a key, and is valid once.

import { createHmac, randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type KeyPairPem, openAuthority } from '../../../../kubernetes/controllers/certificates/authority.ts';
import { writePrivateFile } from '../../files/private-file.ts';

/** No ambiguous characters. */
const letters = 'abcdefghjkmnpqrstuvwxyz23456789';

/** 79 bits, in groups: "h4kd-92xm-...". */
export function newCode(): string {
  const group = () => Array.from({ length: 4 }, () => letters[randomInt(letters.length)]).join('');
  return Array.from({ length: 4 }, group).join('-');
}

/** The proof that `who` knows the code, bound to these two certificates. */
export function proofOf(
  who: 'agent' | 'server',
  code: string,
  certificates: { agent: string; server: string },
): string {
  const normalizedCode = code.toLowerCase().replace(/[^a-z0-9]/g, '');
  return createHmac('sha256', normalizedCode)
    .update(`${who} ${certificates.agent} ${certificates.server}`)
    .digest('base64url');
}

/** One side's certificate and paired peers, stored in a private file. */
export interface KnownPeers<T> extends KeyPairPem {
  known: T;
}

/** Reads the file, or returns new contents to be written at the first pairing. Throws if the file is unreadable. */
export async function readKnownPeers<T>(file: string, none: T, now: number): Promise<KnownPeers<T>> {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as KnownPeers<T>;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    const { certificate, key } = await openAuthority(now);
    return { certificate, key, known: none };
  }
}

export const writeKnownPeers = (file: string, all: KnownPeers<unknown>): void =>
  writePrivateFile(file, JSON.stringify(all));
