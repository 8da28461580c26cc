// Keys, signing requests and certificates, all in PEM. New keys are ECDSA P-256, which is far faster to generate than
// upstream's RSA. Each exported function is one `withCrypto` call, and those must not nest.

import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { withCrypto } from '../../../base/env/crypto.ts';
import type { KeyPair } from '../../../base/lib/tls/index.ts';

const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const day = 86_400_000;
const clockSkewMs = 120_000;
const rootLifetimeMs = 3650 * day;

// Names for the positional boolean arguments of WebCrypto and @peculiar/x509.
const extractable = true;
const critical = true;
const isCa = true;

const toPem = (der: ArrayBuffer, tag: string) => `${x509.PemConverter.encode(der, tag)}\n`;
const generateKeys = () => crypto.subtle.generateKey(ecdsa, extractable, ['sign', 'verify']);
const exportKey = async (key: CryptoKey) => toPem(await crypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY');

/** Describes the first certificate of a chain. Times are in milliseconds. */
export function inspectCertificate(pem: string) {
  const certificate = new x509.X509Certificate(pem);
  const names = certificate.getExtension(x509.SubjectAlternativeNameExtension)?.names.items ?? [];
  return {
    serialNumber: certificate.serialNumber,
    notBefore: certificate.notBefore.getTime(),
    notAfter: certificate.notAfter.getTime(),
    uris: names.flatMap(({ type, value }) => (type === 'url' ? value : [])),
  };
}

export const certificatePem = (der: Uint8Array): string => toPem(der.slice().buffer, 'CERTIFICATE');

export const createRoot = (organization: string, now: number): Promise<KeyPair> =>
  withCrypto(async () => {
    const keys = await generateKeys();
    const { rawData } = await x509.X509CertificateGenerator.createSelfSigned({
      name: [{ O: [organization] }],
      notBefore: new Date(now - clockSkewMs),
      notAfter: new Date(now + rootLifetimeMs),
      signingAlgorithm: ecdsa,
      keys,
      extensions: [
        new x509.BasicConstraintsExtension(isCa, undefined, critical),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, critical),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    });
    return { cert: toPem(rawData, 'CERTIFICATE'), key: await exportKey(keys.privateKey) };
  });

/** A new private key and its signing request. */
export const createCsr = (): Promise<{ csr: string; key: string }> =>
  withCrypto(async () => {
    const keys = await generateKeys();
    const request = await x509.Pkcs10CertificateRequestGenerator.create({ keys, signingAlgorithm: ecdsa });
    return { csr: request.toString('pem'), key: await exportKey(keys.privateKey) };
  });

/** Takes only the public key from the request: `names`, which are URIs or DNS names, replace any that it asks for. */
export const signCsr = (ca: KeyPair, csr: string, names: string[], now: number, lifetime: number): Promise<string> =>
  withCrypto(async (subtle) => {
    const request = new x509.Pkcs10CertificateRequest(csr);
    if (!(await request.verify())) throw new Error('the signature of the CSR is invalid');
    const issuer = new x509.X509Certificate(ca.cert);
    const algorithm = { ...issuer.publicKey.algorithm, hash: 'SHA-256' };
    const keyId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
    const { rawData } = await x509.X509CertificateGenerator.create({
      issuer: issuer.subjectName,
      notBefore: new Date(now - clockSkewMs),
      notAfter: new Date(now + lifetime),
      publicKey: request.publicKey,
      signingKey: await subtle.importKey('pkcs8', x509.PemConverter.decodeFirst(ca.key), algorithm, !extractable, [
        'sign',
      ]),
      signingAlgorithm: algorithm,
      extensions: [
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, critical),
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
        new x509.BasicConstraintsExtension(!isCa, undefined, critical),
        ...(keyId ? [new x509.AuthorityKeyIdentifierExtension(keyId)] : []),
        new x509.SubjectAlternativeNameExtension(
          names.map<x509.JsonGeneralName>((value) => ({ type: value.includes('://') ? 'url' : 'dns', value })),
          critical,
        ),
      ],
    });
    return toPem(rawData, 'CERTIFICATE');
  });
