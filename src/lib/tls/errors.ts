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

/** `flags` are MBEDTLS_X509_BADCERT_*. The messages are OpenSSL's. */
export function verificationError(flags: number): TlsError {
  if (flags & 0x8) return new TlsError('untrusted', 'unable to get local issuer certificate');
  if (flags & 0x1) return new TlsError('expired', 'certificate has expired');
  if (flags & 0x200) return new TlsError('expired', 'certificate is not yet valid');
  if (flags & 0x4) return new TlsError('name-mismatch', 'hostname mismatch');
  if (flags & 0x1800) return new TlsError('bad-certificate', 'unsuitable certificate purpose');
  if (flags & 0x4000) return new TlsError('bad-certificate', 'CA signature digest algorithm too weak');
  if (flags & 0x10000) return new TlsError('bad-certificate', 'certificate key too weak');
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
