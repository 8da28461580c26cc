// The cluster's certificate authority (CA): issues server and client certificates and signs CSRs.
// Keys are ECDSA P-256, which are fast to generate. Callers supply the time; this module never reads a clock.

import { withCrypto } from '../../../base/env/crypto.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { randomInt } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { pemBytes } from '../../api/util/der.ts';
import { identityOf } from './decode.ts';
import * as der from './encode.ts';
import type { CertificateSigner } from './signer-policy.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const extractable = true;
const hourMs = 3_600_000;
const yearMs = 365 * 24 * hourMs;
const caLifetimeMs = 10 * yearMs;
/** Issued certificates are backdated to tolerate clock skew, as upstream does. */
const backdateMs = 5 * 60_000;
const serialBytes = 9;
const pemLine = /.{1,64}/g;
const purposesByUsage: Record<string, der.Purpose> = { 'client auth': 'clientAuth', 'server auth': 'serverAuth' };

export interface KeyPairPem {
  certificate: string;
  key: string;
}

export interface CertificateProfile {
  commonName: string;
  organizations?: string[];
  usages: der.Purpose[];
  dnsNames?: string[];
  ipAddresses?: string[];
}

export interface Authority extends KeyPairPem {
  /** A new key and its certificate, by default valid for one year. */
  issue(profile: CertificateProfile, years?: number): Promise<KeyPairPem>;
  /** Issues a server certificate for these DNS names and IP addresses. `years` defaults to 1. */
  issueServer(names: string[], addresses: string[], years?: number): Promise<KeyPairPem>;
  /** Issues a client certificate for a user and groups. */
  issueClient(user: string, groups: string[]): Promise<KeyPairPem>;
  /** Signs CSRs for the controller manager. */
  signer: CertificateSigner;
}

const loadParser = () => loadModule(() => import('./parse-request.ts'));

function pem(label: string, bytes: Uint8Array): string {
  const lines = base64OfBytes(bytes).match(pemLine) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}

/** `publicKey` is a SubjectPublicKeyInfo, and `key` the private key in PEM. */
async function generateKeys() {
  const { privateKey, publicKey } = await crypto.subtle.generateKey(algorithm, extractable, ['sign', 'verify']);
  const [spki, pkcs8] = await Promise.all([
    crypto.subtle.exportKey('spki', publicKey),
    crypto.subtle.exportKey('pkcs8', privateKey),
  ]);
  return { privateKey, publicKey: new Uint8Array(spki), key: pem('PRIVATE KEY', new Uint8Array(pkcs8)) };
}

/** The length of an uncompressed P-256 point, with which a SubjectPublicKeyInfo ends. */
const pointBytes = 65;

/** RFC 5280, 4.2.1.2, method 1. */
async function keyIdentifier(publicKey: Uint8Array): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.digest('SHA-1', publicKey.slice(-pointBytes)));
}

/** Returns the certificate in PEM. */
async function sign(signingKey: CryptoKey, fields: Omit<der.CertificateFields, 'serialNumber'>): Promise<string> {
  // The first byte gives the number a constant length.
  const serialNumber = Uint8Array.from({ length: serialBytes }, (_, i) => (i === 0 ? 1 : randomInt(systemRandom, 256)));
  const body = der.toBeSigned({ ...fields, serialNumber });
  const signature = new Uint8Array(await crypto.subtle.sign(algorithm, signingKey, body));
  return pem('CERTIFICATE', der.signedCertificate(body, signature));
}

/** A self-signed server certificate, valid for a year. Trusting it extends no trust to other certificates. */
export async function selfSigned(now: number, name: string, names: string[], addresses: string[]): Promise<KeyPairPem> {
  const { privateKey, publicKey, key } = await generateKeys();
  const subject = der.distinguishedName(name);
  const certificate = await sign(privateKey, {
    subject,
    issuer: subject,
    notBefore: now - hourMs,
    notAfter: now + yearMs,
    publicKey,
    extensions: [
      der.basicConstraints({ isCa: false }),
      der.keyUsage('digitalSignature'),
      der.extendedKeyUsage(['serverAuth']),
      der.subjectAltName(names, addresses),
    ],
  });
  return { certificate, key };
}

interface Issuer extends KeyPairPem {
  privateKey: CryptoKey;
  publicKey: Uint8Array;
  subject: Uint8Array;
  keyId: Uint8Array;
}

type Keys = Pick<Issuer, 'key' | 'privateKey' | 'publicKey'>;

async function createIssuer(now: number, name: string, keys?: Keys): Promise<Issuer> {
  const { privateKey, publicKey, key } = keys ?? (await generateKeys());
  const subject = der.distinguishedName(name);
  const keyId = await keyIdentifier(publicKey);
  const certificate = await sign(privateKey, {
    subject,
    issuer: subject,
    notBefore: now - hourMs,
    notAfter: now + caLifetimeMs,
    publicKey,
    extensions: [
      der.basicConstraints({ isCa: true }),
      der.keyUsage('digitalSignature', 'keyCertSign'),
      der.subjectKeyIdentifier(keyId),
    ],
  });
  return { certificate, key, privateKey, publicKey, subject, keyId };
}

async function loadIssuer({ certificate, key }: KeyPairPem): Promise<Issuer> {
  const { subject, publicKey } = identityOf(certificate);
  const pkcs8 = pemBytes(key, 'PRIVATE KEY');
  if (!pkcs8) throw new Error('the key of a CA must be in PKCS #8 ("BEGIN PRIVATE KEY")');
  const privateKey = await crypto.subtle.importKey('pkcs8', pkcs8, algorithm, !extractable, ['sign']);
  return { certificate, key, privateKey, publicKey, subject, keyId: await keyIdentifier(publicKey) };
}

/**
 * A CA with the same key and another name. A chain is verified by name too, so neither vouches for the other's
 * certificates. It need not be stored: the result of one call verifies what the result of another has issued.
 */
export async function siblingAuthority(now: number, saved: KeyPairPem, name: string): Promise<KeyPairPem> {
  const { certificate, key } = await createIssuer(now, name, await loadIssuer(saved));
  return { certificate, key };
}

/** Creates a CA, or loads a saved one. `now` is in milliseconds since the epoch. */
export async function openAuthority(now: number, saved?: KeyPairPem, name = 'kubernetes'): Promise<Authority> {
  const ca = await (saved ? loadIssuer(saved) : createIssuer(now, name));
  const issueFor = (
    { subject, publicKey, extensions }: Pick<der.CertificateFields, 'subject' | 'publicKey' | 'extensions'>,
    purposes: der.Purpose[],
    from: number,
    lifetimeMs: number,
  ) =>
    sign(ca.privateKey, {
      subject,
      issuer: ca.subject,
      notBefore: from - backdateMs,
      notAfter: from + lifetimeMs,
      publicKey,
      extensions: [
        der.basicConstraints({ isCa: false }),
        der.keyUsage('digitalSignature', 'keyEncipherment'),
        ...(purposes.length > 0 ? [der.extendedKeyUsage(purposes)] : []),
        der.authorityKeyIdentifier(ca.keyId),
        ...extensions,
      ],
    });
  const issue: Authority['issue'] = async (profile, years = 1) => {
    const { commonName, organizations, usages, dnsNames = [], ipAddresses = [] } = profile;
    const { publicKey, key } = await generateKeys();
    const subject = der.distinguishedName(commonName, organizations);
    const extensions = dnsNames.length + ipAddresses.length > 0 ? [der.subjectAltName(dnsNames, ipAddresses)] : [];
    return { certificate: await issueFor({ subject, publicKey, extensions }, usages, now, years * yearMs), key };
  };
  return {
    certificate: ca.certificate,
    key: ca.key,
    issue,
    issueServer: (dnsNames, ipAddresses, years) =>
      issue({ commonName: 'kube-apiserver', usages: ['serverAuth'], dnsNames, ipAddresses }, years),
    issueClient: (commonName, organizations) => issue({ commonName, organizations, usages: ['clientAuth'] }),
    signer: {
      read: async (request) => (await loadParser()).readRequest(request),
      async sign(request, usages, from, seconds) {
        const { verifiedRequest } = await loadParser();
        const purposes = usages.flatMap((usage) => purposesByUsage[usage] ?? []);
        return withCrypto(async () => issueFor(await verifiedRequest(request), purposes, from, seconds * 1000));
      },
    },
  };
}
