// Translates failures into curl's errors, whose messages begin with the exit code.

import { messageOf } from '../../../lib/errors.ts';
import { TlsError } from '../../../lib/tls/errors.ts';

const reset = 'Recv failure: Connection reset by peer';
const isReset = (error: unknown) => messageOf(error).includes('connection reset by peer');

/** `target` is "HOST port PORT". */
export const connectFailure = (target: string): string =>
  `(7) Failed to connect to ${target} after 0 ms: Couldn't connect to server`;

export function handshakeFailure(error: unknown, target: string, hostname: string): string {
  if (!(error instanceof TlsError)) return isReset(error) ? `(35) ${reset}` : connectFailure(target);
  switch (error.reason) {
    case 'invalid-ca':
      return `(77) error setting certificate file: ${error.message}`;
    case 'name-mismatch':
      return `(60) SSL: no alternative certificate subject name matches target hostname '${hostname}'`;
    case 'untrusted':
    case 'expired':
    case 'bad-certificate':
      return `(60) SSL certificate problem: ${error.message}`;
    default:
      return `(35) TLS connect error: ${error.message}`;
  }
}

/** For a failure before the response's headers. `error` may be the message of the API server's proxy. */
export function responseFailure(error: unknown, target: string): string {
  if (error instanceof TlsError) return `(56) TLS read error: ${error.message}`;
  if (isReset(error)) return `(56) ${reset}`;
  if (messageOf(error).endsWith('EOF')) return '(52) Empty reply from server';
  if (messageOf(error).includes('malformed HTTP')) return '(1) Received HTTP/0.9 when not allowed';
  return connectFailure(target);
}

export const bodyFailure = (error: unknown): string =>
  isReset(error) ? `(56) ${reset}` : '(18) transfer closed with outstanding read data remaining';
