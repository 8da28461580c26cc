// Keys and certificates for genCA, genSignedCert and related functions.

import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { withCrypto } from '../../../base/env/crypto.ts';
import { show } from '../../../base/lib/go-template/format.ts';
import { Struct, typeOf, type Value } from '../../../base/lib/go-template/value.ts';

export interface CertificateRequest {
  name: string;
  days: number;
  isCa?: boolean;
  ip?: Value;
  dns?: Value;
  /** Undefined for a self-signed certificate. */
  ca?: Value;
  key?: string;
}

const algorithms = new Map([
  ['rsa', { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', publicExponent: Uint8Array.of(1, 0, 1) }],
  ['ecdsa', { name: 'ECDSA', hash: 'SHA-256', namedCurve: 'P-256' }],
  ['ed25519', { name: 'Ed25519' }],
]);

const msPerDay = 86_400_000;
const defaultRsaBits = 2048;
const extractable = true;
const critical = true;

/** PKCS #8 wraps a PKCS #1 key, the form that Sprig uses, in a DER header that depends only on its length. */
function rsaHeader(length: number): number[] {
  const sequenceTag = 48;
  const octetStringTag = 4;
  const twoByteLength = 0x82;
  const tagged = (tag: number, size: number) => [tag, twoByteLength, size >> 8, size & 255];
  // Version 0, and the identifier of rsaEncryption with no parameters.
  const versionAndAlgorithm = [2, 1, 0, 48, 13, 6, 9, 42, 134, 72, 134, 247, 13, 1, 1, 1, 5, 0];
  const beforeKey = [...versionAndAlgorithm, ...tagged(octetStringTag, length)];
  return [...tagged(sequenceTag, length + beforeKey.length), ...beforeKey];
}

export function generateKey(type: string, modulusLength: number): Promise<string> {
  const algorithm = algorithms.get(type);
  if (!algorithm) throw new Error(`key type "${type}" is not supported; use rsa, ecdsa or ed25519`);
  return withCrypto(async (subtle) => {
    const keys = await subtle.generateKey({ ...algorithm, modulusLength } as RsaHashedKeyGenParams, extractable, [
      'sign',
    ]);
    const der = await subtle.exportKey('pkcs8', keys.privateKey);
    if (type !== 'rsa') return `${x509.PemConverter.encode(der, 'PRIVATE KEY')}\n`;
    return `${x509.PemConverter.encode(der.slice(rsaHeader(0).length), 'RSA PRIVATE KEY')}\n`;
  });
}

async function importKeys(subtle: SubtleCrypto, pem: string) {
  let der = new Uint8Array(x509.PemConverter.decodeFirst(pem));
  if (pem.includes('BEGIN RSA')) der = Uint8Array.from([...rsaHeader(der.length), ...der]);
  for (const algorithm of algorithms.values()) {
    const privateKey = await subtle.importKey('pkcs8', der, algorithm, extractable, ['sign']).catch(() => undefined);
    if (!privateKey) continue;
    const { kty, n, e, crv, x, y } = await subtle.exportKey('jwk', privateKey);
    const publicKey = await subtle.importKey('jwk', { kty, n, e, crv, x, y }, algorithm, extractable, ['verify']);
    return { privateKey, publicKey, algorithm };
  }
  throw new Error('error parsing private key: expected PKCS #1 or PKCS #8');
}

export async function issue(request: CertificateRequest, now: number): Promise<[certificate: string, key: string]> {
  const { name, days, isCa = false, ca, key = await generateKey('rsa', defaultRsaBits) } = request;
  if (ca !== undefined && !(ca instanceof Struct)) throw new Error(`expected sprig.certificate; got ${typeOf(ca)}`);
  const names = (['dns', 'ip'] as const).flatMap((type) =>
    [request[type] ?? []].flat().map((value) => ({ type, value: show(value) })),
  );
  const { digitalSignature, keyEncipherment, keyCertSign } = x509.KeyUsageFlags;
  const subject = new x509.Name([{ CN: [name] }]);
  return withCrypto(async (subtle) => {
    const own = await importKeys(subtle, key);
    const signer = ca ? await importKeys(subtle, show(ca.fields.get('Key'))) : own;
    const certificate = await x509.X509CertificateGenerator.create({
      subject,
      issuer: ca ? new x509.X509Certificate(show(ca.fields.get('Cert'))).subjectName : subject,
      notBefore: new Date(now),
      notAfter: new Date(now + days * msPerDay),
      publicKey: own.publicKey,
      signingKey: signer.privateKey,
      signingAlgorithm: signer.algorithm,
      extensions: [
        new x509.BasicConstraintsExtension(isCa, undefined, critical),
        new x509.KeyUsagesExtension(digitalSignature | keyEncipherment | (isCa ? keyCertSign : 0), critical),
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
        ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
      ],
    });
    return [`${certificate.toString('pem')}\n`, key];
  });
}
