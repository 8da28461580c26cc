// The cluster's certificate authority (CA): issues server and client certificates and signs CSRs.
// Keys are ECDSA P-256, which are fast to generate. Callers supply the time; this module never reads a clock.

import '../../lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { randomHex } from '../../env/random.ts';
import { systemRandom } from '../../env/system-random.ts';
import { base64OfBytes, bytesOfBase64 } from '../../lib/encoding/base64.ts';
import type { CertificateSigner, RequestedCertificate } from './signer-policy.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const hourMs = 3_600_000;
const yearMs = 365 * 24 * hourMs;
const caLifetimeMs = 10 * yearMs;
/** Issued certificates are backdated to tolerate clock skew, as upstream does. */
const backdateMs = 5 * 60_000;
const subjectAltNameOid = '2.5.29.17';
const pemLine = /.{1,64}/g;
const pemArmorOrSpace = /-----[^-]+-----|\s/g;
/** The characters that must be escaped in a distinguished name. */
const specialInName = /[\\,+"<>;=#]/g;

// The boolean arguments of Web Crypto and of the extensions' constructors.
const extractable = true;
const critical = true;

const basicConstraints = ({ isCa }: { isCa: boolean }) => new x509.BasicConstraintsExtension(isCa, undefined, critical);

export interface KeyPairPem {
  certificate: string;
  key: string;
}

export interface CertificateProfile {
  commonName: string;
  organizations?: string[];
  usages: ('serverAuth' | 'clientAuth')[];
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

async function keyPem(keys: CryptoKeyPair): Promise<string> {
  const base64 = base64OfBytes(new Uint8Array(await crypto.subtle.exportKey('pkcs8', keys.privateKey)));
  return `-----BEGIN PRIVATE KEY-----\n${(base64.match(pemLine) ?? []).join('\n')}\n-----END PRIVATE KEY-----\n`;
}

const makeKeys = () => crypto.subtle.generateKey(algorithm, extractable, ['sign', 'verify']);
const serial = () => `1${randomHex(systemRandom, 15)}`;
const escapeName = (text: string) => text.replace(specialInName, '\\$&');

function alternativeNames(csr: x509.Pkcs10CertificateRequest): x509.SubjectAlternativeNameExtension | undefined {
  const found = csr.getExtension(subjectAltNameOid);
  return found ? new x509.SubjectAlternativeNameExtension(found.rawData) : undefined;
}

function requested(csr: x509.Pkcs10CertificateRequest): RequestedCertificate {
  const { subjectName } = csr;
  const names = alternativeNames(csr)?.names.items ?? [];
  const of = (type: string) => names.filter((name) => name.type === type).map(({ value }) => String(value));
  return {
    commonName: subjectName.getField('CN')[0] ?? '',
    organizations: subjectName.getField('O'),
    dnsNames: of('dns'),
    ipAddresses: of('ip'),
    emailAddresses: of('email'),
    uris: of('url'),
  };
}

const altNamesExtension = (names: string[], addresses: string[]) =>
  new x509.SubjectAlternativeNameExtension([
    ...names.map((value) => ({ type: 'dns' as const, value })),
    ...addresses.map((value) => ({ type: 'ip' as const, value })),
  ]);

/** A self-signed server certificate, valid for a year. Trusting it extends no trust to other certificates. */
export async function selfSigned(now: number, name: string, names: string[], addresses: string[]): Promise<KeyPairPem> {
  const keys = await makeKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serial(),
    name: `CN=${escapeName(name)}`,
    notBefore: new Date(now - hourMs),
    notAfter: new Date(now + yearMs),
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      basicConstraints({ isCa: false }),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, critical),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      altNamesExtension(names, addresses),
    ],
  });
  return { certificate: `${certificate.toString('pem')}\n`, key: await keyPem(keys) };
}

/** Creates a CA, or loads a saved one. `now` is in milliseconds since the epoch. */
export async function openAuthority(now: number, saved?: KeyPairPem, name = 'kubernetes'): Promise<Authority> {
  let keys: CryptoKeyPair;
  let ca: x509.X509Certificate;
  if (saved) {
    ca = new x509.X509Certificate(saved.certificate);
    const der = bytesOfBase64(saved.key.replace(pemArmorOrSpace, ''));
    const privateKey = await crypto.subtle.importKey('pkcs8', der, algorithm, extractable, ['sign']);
    keys = { privateKey, publicKey: await ca.publicKey.export(algorithm, ['verify']) };
  } else {
    keys = await makeKeys();
    ca = await x509.X509CertificateGenerator.createSelfSigned({
      serialNumber: serial(),
      name: `CN=${name}`,
      notBefore: new Date(now - hourMs),
      notAfter: new Date(now + caLifetimeMs),
      signingAlgorithm: algorithm,
      keys,
      extensions: [
        basicConstraints({ isCa: true }),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.digitalSignature, critical),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    });
  }
  const issue = async (
    subject: string,
    publicKey: CryptoKey | x509.PublicKey,
    usages: string[],
    until: number,
    extra: x509.Extension[] = [],
    from = now,
  ) => {
    const certificate = await x509.X509CertificateGenerator.create({
      serialNumber: serial(),
      subject,
      issuer: ca.subject,
      notBefore: new Date(from - backdateMs),
      notAfter: new Date(until),
      signingKey: keys.privateKey,
      signingAlgorithm: algorithm,
      publicKey,
      extensions: [
        basicConstraints({ isCa: false }),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment, critical),
        new x509.ExtendedKeyUsageExtension(usages),
        await x509.AuthorityKeyIdentifierExtension.create(keys.publicKey),
        ...extra,
      ],
    });
    return `${certificate.toString('pem')}\n`;
  };
  const issuePair: Authority['issue'] = async (profile, years = 1) => {
    const { commonName, organizations = [], dnsNames = [], ipAddresses = [] } = profile;
    const own = await makeKeys();
    const subject = [...organizations.map((each) => `O=${escapeName(each)}`), `CN=${escapeName(commonName)}`].join(',');
    const usages = profile.usages.map((usage) => x509.ExtendedKeyUsage[usage]);
    const extra = dnsNames.length + ipAddresses.length > 0 ? [altNamesExtension(dnsNames, ipAddresses)] : [];
    return {
      certificate: await issue(subject, own.publicKey, usages, now + years * yearMs, extra),
      key: await keyPem(own),
    };
  };
  return {
    certificate: `${ca.toString('pem')}\n`,
    key: await keyPem(keys),
    issue: issuePair,
    issueServer: (dnsNames, ipAddresses, years) =>
      issuePair({ commonName: 'kube-apiserver', usages: ['serverAuth'], dnsNames, ipAddresses }, years),
    issueClient: (commonName, organizations) => issuePair({ commonName, organizations, usages: ['clientAuth'] }),
    signer: {
      read: async (request) => requested(new x509.Pkcs10CertificateRequest(request)),
      async sign(request, usages, from, seconds) {
        const csr = new x509.Pkcs10CertificateRequest(request);
        if (!(await csr.verify())) throw new Error('the signature of the certificate request is invalid');
        const extended: string[] = [];
        for (const usage of usages) {
          if (usage === 'client auth') extended.push(x509.ExtendedKeyUsage.clientAuth);
          if (usage === 'server auth') extended.push(x509.ExtendedKeyUsage.serverAuth);
        }
        const names = alternativeNames(csr);
        return issue(csr.subject, csr.publicKey, extended, from + seconds * 1000, names ? [names] : [], from);
      },
    },
  };
}
