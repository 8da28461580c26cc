// Client certificate authentication without TLS, for use inside the page. The bearer token carries the certificate and
// a signature that proves possession of its key. Upstream: apiserver/pkg/authentication/request/x509.
// Invariant: authentication needs both proof of the key and a currently valid client certificate from the cluster CA.

import { isNotYetValid, type ValidationDates } from '../../../base/lib/async/date-steps.ts';
import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { withCrypto } from '../../../base/env/crypto.ts';
import { base64OfBytes, bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { hexOf } from '../../../base/lib/encoding/bytes.ts';

interface CertifiedUser {
  user: string;
  groups: string[];
  /** SHA-256 of the certificate, in hexadecimal. */
  fingerprint: string;
}

const signedMessage = new TextEncoder().encode('I have the key of this certificate');
const algorithmOf = ({ publicKey }: x509.X509Certificate) => ({ ...publicKey.algorithm, hash: 'SHA-256' });

async function isSignedBy(certificate: x509.X509Certificate, signature: BufferSource): Promise<boolean> {
  const algorithm = algorithmOf(certificate);
  return crypto.subtle.verify(
    algorithm,
    await certificate.publicKey.export(algorithm, ['verify']),
    signature,
    signedMessage,
  );
}

/** Builds the token from a PEM certificate and key. Rejects with the error messages of Go's crypto/tls. */
export const proofOf: typeof prove = (...args) => withCrypto(() => prove(...args));

async function prove(certificatePem: string, keyPem: string): Promise<string> {
  const blockOf = (pem: string, type: RegExp, what: string) => {
    const block = x509.PemConverter.decodeWithHeaders(pem).find((each) => type.test(each.type));
    if (!block) throw new Error(`tls: failed to find any PEM data in ${what} input`);
    return block;
  };
  const certificate = new x509.X509Certificate(blockOf(certificatePem, /^CERTIFICATE$/, 'certificate').rawData);
  const { type, rawData } = blockOf(keyPem, /PRIVATE KEY$/, 'key');
  if (type !== 'PRIVATE KEY')
    throw new Error(`tls: the key must be in PKCS #8 ("BEGIN PRIVATE KEY"), and this one is "BEGIN ${type}"`);
  const algorithm = algorithmOf(certificate);
  const key = await crypto.subtle.importKey('pkcs8', rawData, algorithm, false, ['sign']).catch(() => undefined);
  const signature = key && (await crypto.subtle.sign(algorithm, key, signedMessage));
  if (!signature || !(await isSignedBy(certificate, signature)))
    throw new Error('tls: private key does not match public key');
  return ['x509', ...[certificate.rawData, signature].map((part) => base64OfBytes(new Uint8Array(part)))].join('.');
}

/**
 * The user that a `proofOf` token authenticates, or undefined if it is invalid. With `hasKey`, a TLS handshake stands in
 * for the signature.
 */
export const userOfProof: typeof verify = (...args) => withCrypto(() => verify(...args));

async function verify(
  token: string,
  authorityPem: string,
  dates: ValidationDates,
  hasKey = false,
): Promise<CertifiedUser | undefined> {
  try {
    const [, encodedCertificate = '', signature = ''] = token.split('.');
    const certificate = new x509.X509Certificate(bytesOfBase64(encodedCertificate));
    const { publicKey } = new x509.X509Certificate(authorityPem);
    const usages = certificate.getExtension(x509.ExtendedKeyUsageExtension)?.usages;
    const user = certificate.subjectName.getField('CN').at(-1);
    const allowsClientAuth = !usages || usages.includes(x509.ExtendedKeyUsage.clientAuth);
    if (!user || !allowsClientAuth) return undefined;
    if (isNotYetValid(certificate.notBefore.getTime(), dates) || dates.now > certificate.notAfter.getTime())
      return undefined;
    if (!(await certificate.verify({ publicKey, signatureOnly: true }))) return undefined;
    if (!hasKey && !(await isSignedBy(certificate, bytesOfBase64(signature)))) return undefined;
    const fingerprint = hexOf(new Uint8Array(await certificate.getThumbprint('SHA-256')));
    return { user, groups: certificate.subjectName.getField('O'), fingerprint };
  } catch {
    return undefined; // Malformed certificate.
  }
}
