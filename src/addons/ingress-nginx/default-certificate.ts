// Generates the controller's default certificate. Web Crypto runs beside the container, so an emulated node does not
// have to compute the key. It is ECDSA P-256, which is far faster to generate and to sign with than upstream's RSA.

import '../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { withCrypto } from '../../base/env/crypto.ts';
import { fakeCertificate } from '../../kubernetes/api/support/ingress-certificate.ts';

const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const lifetimeMs = 365 * 86_400_000;
const extractable = true;

/** The certificate and its key, as one PEM file. */
export function createDefaultCertificate(now: number): Promise<string> {
  const { commonName, organization, dnsName } = fakeCertificate;
  return withCrypto(async (subtle) => {
    const keys = await subtle.generateKey(ecdsa, extractable, ['sign', 'verify']);
    const certificate = await x509.X509CertificateGenerator.createSelfSigned({
      name: [{ O: [organization] }, { CN: [commonName] }],
      notBefore: new Date(now),
      notAfter: new Date(now + lifetimeMs),
      signingAlgorithm: ecdsa,
      keys,
      extensions: [
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
        new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: dnsName }]),
      ],
    });
    const key = x509.PemConverter.encode(await subtle.exportKey('pkcs8', keys.privateKey), 'PRIVATE KEY');
    return `${certificate.toString('pem')}\n${key}\n`;
  });
}
