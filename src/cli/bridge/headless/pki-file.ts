// pki.json in a data directory: the cluster's certificate authority and the administrator's token.

import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { quarantinePath } from '../../../base/env/node/file-disk.ts';
import { sealJson, unsealJson } from '../../../base/lib/encoding/checksum.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import {
  type Authority,
  type KeyPairPem,
  openAuthority,
} from '../../../kubernetes/controllers/certificates/authority.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { DamagedDataError, type RecoveryOptions } from './etcd-startup.ts';

export interface Pki {
  authority: Authority;
  adminToken: string;
}

const consequence =
  'a new certificate authority and admin token: objects are kept, but existing kubeconfigs stop working';

export async function generatePki(now: number): Promise<Pki> {
  return { authority: await openAuthority(now), adminToken: randomBytes(16).toString('hex') };
}

/** Reads or creates the file. `expected`: the directory has been used before. Rejects with DamagedDataError. */
export async function openPkiFile(
  file: string,
  now: number,
  { recover, warn = console.error, expected }: RecoveryOptions & { expected?: boolean },
): Promise<Pki> {
  if (existsSync(file)) {
    const text = readFileSync(file, 'utf8');
    try {
      return await parse(text, now);
    } catch (error) {
      const problem = `${file} is damaged: ${messageOf(error)}.`;
      if (!recover)
        throw new DamagedDataError(
          `${problem}\nRestore it from a backup, or run the same command with --recover to generate ${consequence}.`,
        );
      const quarantined = quarantinePath(file);
      renameSync(file, quarantined);
      warn(`${problem} It was moved to ${quarantined}. Generating ${consequence}.`);
    }
  } else if (expected) warn(`${file} is missing. Generating ${consequence}.`);
  const { authority, adminToken } = await generatePki(now);
  writePkiFile(file, authority, adminToken);
  return { authority, adminToken };
}

export function writePkiFile(file: string, { certificate, key }: KeyPairPem, adminToken: string): void {
  writePrivateFile(file, sealJson({ certificate, key, adminToken }));
}

/** Throws if the file's text is damaged. */
export const unsealPki = (text: string) =>
  unsealJson<KeyPairPem & { adminToken: string }>(text, ['certificate', 'key', 'adminToken']);

async function parse(text: string, now: number): Promise<Pki> {
  const { value } = unsealPki(text);
  // Older files have no checksum, so the certificate and the key are verified as well.
  const certificate = new X509Certificate(value.certificate);
  if (!certificate.verify(certificate.publicKey)) throw new Error("the certificate's signature is invalid");
  if (!certificate.checkPrivateKey(createPrivateKey(value.key)))
    throw new Error('the key does not match the certificate');
  return { authority: await openAuthority(now, value), adminToken: value.adminToken };
}
