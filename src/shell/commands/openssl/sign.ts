// Signs the certificates of `openssl req -x509` and `openssl x509 -req`.

import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import { withCrypto } from '../../../base/env/crypto.ts';
import { sameBytes } from '../../../base/lib/encoding/bytes.ts';

const dayMs = 86_400_000;

export interface Template {
  subject: string | x509.Name;
  publicKey: CryptoKey | x509.PublicKey;
  /** The certificate's extensions. If several have the same type, the last is used. */
  extensions: x509.Extension[];
}

interface Signer {
  keys: CryptoKeyPair;
  /** Undefined for a self-signed certificate. */
  issuer: x509.X509Certificate | undefined;
}

/** Reads -days and -set_serial from `options`. Resolves with PEM. */
export async function signCertificate(
  template: Template,
  { keys, issuer }: Signer,
  options: Map<string, string>,
  now: number,
): Promise<string> {
  const days = options.get('-days') ?? '30';
  const serial = options.get('-set_serial');
  if (!/^-?\d{1,6}$/.test(days)) throw new Error(`Can't parse "${days}" as a number of days`);
  if (serial !== undefined && !/^(\d+|0x[\da-f]+)$/i.test(serial)) throw new Error(`invalid serial number: ${serial}`);
  const serialNumber = serial && BigInt(serial).toString(16);
  return withCrypto(async (subtle) => {
    const signerKey = new Uint8Array(await subtle.exportKey('spki', keys.publicKey));
    if (issuer && !sameBytes(signerKey, new Uint8Array(issuer.publicKey.rawData)))
      throw new Error('CA certificate and CA private key do not match');
    const issuerId = issuer?.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
    const extensions = [
      ...template.extensions,
      await x509.SubjectKeyIdentifierExtension.create(template.publicKey),
      ...(issuerId ? [new x509.AuthorityKeyIdentifierExtension(issuerId)] : []),
    ];
    // The library replaces the serial number 0, which guides use, with random bytes.
    const provider = serialNumber === '0' ? ({ subtle, getRandomValues: (zeros) => zeros } as Crypto) : crypto;
    const lastOfEachType = new Map(extensions.map((each) => [each.type, each]));
    const fields = {
      ...template,
      ...(serialNumber && { serialNumber }),
      issuer: issuer?.subjectName ?? template.subject,
      notBefore: new Date(now),
      notAfter: new Date(now + Number(days) * dayMs),
      signingKey: keys.privateKey,
      extensions: [...lastOfEachType.values()],
    };
    return `${(await x509.X509CertificateGenerator.create(fields, provider)).toString('pem')}\n`;
  });
}
