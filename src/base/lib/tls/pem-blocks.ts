// Checks the types of the PEM blocks in a key pair, with the errors of Go's tls.X509KeyPair.

const block = /-----BEGIN ([A-Z0-9 ]+)-----[\s\S]*?-----END \1-----/g;
const typesOf = (pem: string): string[] => [...pem.matchAll(block)].map(([, type = '']) => type);
const isKey = (type = '') => type === 'PRIVATE KEY' || type.endsWith(' PRIVATE KEY');
const afterSkipping = (types: string[]) => `after skipping PEM blocks of the following types: [${types.join(' ')}]`;

export function pemBlockError(cert: string, key: string): string | undefined {
  const certificates = typesOf(cert);
  const keys = typesOf(key);
  if (certificates.length === 0) return 'tls: failed to find any PEM data in certificate input';
  if (!certificates.includes('CERTIFICATE'))
    return certificates.length === 1 && isKey(certificates[0])
      ? 'tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched'
      : `tls: failed to find "CERTIFICATE" PEM block in certificate input ${afterSkipping(certificates)}`;
  if (keys.some(isKey)) return undefined;
  if (keys.length === 0) return 'tls: failed to find any PEM data in key input';
  return keys.length === 1 && keys[0] === 'CERTIFICATE'
    ? 'tls: found a certificate rather than a key in the PEM for the private key'
    : `tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input ${afterSkipping(keys)}`;
}
