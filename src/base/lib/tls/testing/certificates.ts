// Issues certificates for tests.

import '../../reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import type { KeyPair } from '../index.ts';

export type TestCertificate = KeyPair & { name: string; privateKey: CryptoKey };

interface Options {
  /** By default the certificate is a self-signed CA. */
  issuer?: TestCertificate;
  isCa?: boolean;
  rsa?: boolean;
  notAfter?: number;
}

/** `name` is the common name and the SAN: a host name, an IPv4 address or a URI. Valid from 2000 to 2100 by default. */
export async function issueCertificate(name: string, options: Options = {}): Promise<TestCertificate> {
  const { issuer, isCa = !issuer, notAfter = Date.UTC(2100) } = options;
  const algorithm = options.rsa
    ? { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', modulusLength: 2048, publicExponent: Uint8Array.of(1, 0, 1) }
    : { name: 'ECDSA', namedCurve: 'P-256' };
  const { privateKey, publicKey } = (await crypto.subtle.generateKey(algorithm, true, [
    'sign',
    'verify',
  ])) as CryptoKeyPair;
  const signingKey = issuer?.privateKey ?? privateKey;
  const type = name.includes('://') ? 'url' : /^[\d.]+$/.test(name) ? 'ip' : 'dns';
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ CN: [name] }],
    issuer: [{ CN: [issuer?.name ?? name] }],
    notBefore: new Date(Date.UTC(2000)),
    notAfter: new Date(notAfter),
    publicKey,
    signingKey,
    signingAlgorithm: { name: signingKey.algorithm.name, hash: 'SHA-256' },
    extensions: [
      new x509.BasicConstraintsExtension(isCa, undefined, true),
      new x509.SubjectAlternativeNameExtension([{ type, value: name }]),
    ],
  });
  const key = x509.PemConverter.encode(await crypto.subtle.exportKey('pkcs8', privateKey), 'PRIVATE KEY');
  return { name, privateKey, cert: `${certificate.toString('pem')}\n`, key: `${key}\n` };
}
