// The page's TLS certificate. Browsers on other machines provide Web Crypto and Web Locks only over HTTPS.
//
// Invariant: it is stored per user, so that a browser warns only once. It is replaced when the machine gains a name or
// IP address, or shortly before it expires.

import { createHmac, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../../base/lib/errors.ts';
import type { KeyPairPem } from '../../../kubernetes/controllers/certificates/authority.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { hostNamesFor } from '../gateway/serving-names.ts';

export interface PageCertificate extends KeyPairPem {
  /** Why it could not be saved. */
  saveError?: string;
}

const accessCodeLength = 12;
const day = 86_400_000;

/** The private file that stores the key and certificate. */
const fileOf = (env: NodeJS.ProcessEnv) =>
  join(env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'drydock', 'page.pem');

function saved(file: string): KeyPairPem | undefined {
  try {
    const [key, certificate] = readFileSync(file, 'utf8').split(/(?=-----BEGIN CERTIFICATE-----)/);
    return key && certificate ? { key, certificate } : undefined;
  } catch {
    return undefined;
  }
}

/** The certificate for a server on `host`, valid at `now`. `env` determines where it is stored. */
export async function pageCertificate(host: string, now: number, env = process.env): Promise<PageCertificate> {
  const file = fileOf(env);
  const requested = hostNamesFor(host);
  const old = saved(file);
  if (old && serves(old.certificate, requested, now)) return old;
  const all = hostNamesFor('0.0.0.0');
  const names = new Set([...requested.names, ...all.names, 'localhost']);
  const addresses = new Set([...requested.addresses, ...all.addresses]);
  const { selfSigned } = await import('../../../kubernetes/controllers/certificates/authority.ts');
  const fresh = await selfSigned(now, `Drydock on ${hostname()}`, [...names], [...addresses]);
  try {
    writePrivateFile(file, fresh.key + fresh.certificate);
    return fresh;
  } catch (error) {
    return { ...fresh, saveError: messageOf(error) };
  }
}

function serves(pem: string, { names, addresses }: ReturnType<typeof hostNamesFor>, now: number): boolean {
  try {
    const certificate = new X509Certificate(pem);
    return (
      Date.parse(certificate.validTo) > now + day &&
      names.every((name) => certificate.checkHost(name)) &&
      addresses.every((address) => certificate.checkIP(address))
    );
  } catch {
    return false;
  }
}

/** The code in the link for other machines. It is derived from the private key, so it lasts as long as that. */
export const accessCodeOf = ({ key }: KeyPairPem): string =>
  createHmac('sha256', key).update('access').digest('hex').slice(0, accessCodeLength);

/** The fingerprint, formatted as browsers show it. */
export const fingerprintOf = ({ certificate }: KeyPairPem): string => new X509Certificate(certificate).fingerprint256;
