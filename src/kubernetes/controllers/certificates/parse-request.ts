// Parses and verifies PKCS #10 certificate requests. The library is large, so this is loaded with the first request.

import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';
import type { RequestedCertificate } from './signer-policy.ts';

const subjectAltNameOid = '2.5.29.17';

export function readRequest(pem: string): RequestedCertificate {
  const csr = new x509.Pkcs10CertificateRequest(pem);
  const { subjectName } = csr;
  const extension = csr.getExtension(subjectAltNameOid);
  const names = extension ? new x509.SubjectAlternativeNameExtension(extension.rawData).names.items : [];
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

/** What a certificate copies from its request, in DER. Rejects unless the request is signed with its own key. */
export async function verifiedRequest(pem: string) {
  const csr = new x509.Pkcs10CertificateRequest(pem);
  if (!(await csr.verify())) throw new Error('the signature of the certificate request is invalid');
  const names = csr.getExtension(subjectAltNameOid);
  return {
    subject: new Uint8Array(csr.subjectName.toArrayBuffer()),
    publicKey: new Uint8Array(csr.publicKey.rawData),
    extensions: names ? [new Uint8Array(names.rawData)] : [],
  };
}
