// TLS failures, classified so that each client can word them as its original does.

export type TlsFailure =
  /** Our own certificate, key or CA bundle cannot be used. */
  | 'invalid-key-pair'
  | 'invalid-ca'
  /** The peer's certificate failed verification. */
  | 'untrusted'
  | 'expired'
  | 'name-mismatch'
  | 'bad-certificate'
  /** The peer sent a fatal alert, sent something other than TLS, or closed the connection during the handshake. */
  | 'alert'
  | 'not-tls'
  | 'closed'
  | 'protocol';

export class TlsError extends Error {
  readonly reason: TlsFailure;

  constructor(reason: TlsFailure, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** The flags MBEDTLS_X509_BADCERT_*. */
const badCertificate = {
  expired: 0x1,
  nameMismatch: 0x4,
  notTrusted: 0x8,
  future: 0x200,
  keyUsage: 0x800,
  extendedKeyUsage: 0x1000,
  badDigest: 0x4000,
  badKey: 0x10000,
};

/** `flags` is a set of `badCertificate` flags. The messages are OpenSSL's. */
export function verificationError(flags: number): TlsError {
  if (flags & badCertificate.notTrusted) return new TlsError('untrusted', 'unable to get local issuer certificate');
  if (flags & badCertificate.expired) return new TlsError('expired', 'certificate has expired');
  if (flags & badCertificate.future) return new TlsError('expired', 'certificate is not yet valid');
  if (flags & badCertificate.nameMismatch) return new TlsError('name-mismatch', 'hostname mismatch');
  if (flags & (badCertificate.keyUsage | badCertificate.extendedKeyUsage))
    return new TlsError('bad-certificate', 'unsuitable certificate purpose');
  if (flags & badCertificate.badDigest)
    return new TlsError('bad-certificate', 'CA signature digest algorithm too weak');
  if (flags & badCertificate.badKey) return new TlsError('bad-certificate', 'certificate key too weak');
  return new TlsError('bad-certificate', 'certificate rejected');
}

const alertNames: Record<number, string> = {
  40: 'handshake failure',
  41: 'certificate required', // Mbed TLS sends this in place of 116
  42: 'bad certificate',
  43: 'unsupported certificate',
  45: 'certificate expired',
  46: 'certificate unknown',
  48: 'unknown ca',
  70: 'protocol version',
  80: 'internal error',
  112: 'unrecognized name',
  116: 'certificate required',
  120: 'no application protocol',
};

export const alertError = (code: number) => new TlsError('alert', `alert ${alertNames[code] ?? `number ${code}`}`);
