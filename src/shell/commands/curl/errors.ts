// curl's errors, and their translation from the failures of connections.

import { messageOf } from '../../../base/lib/errors.ts';
import { TlsError } from '../../../base/lib/tls/errors.ts';
import type { Failure } from '../../../explain/request/model.ts';

type Details = Pick<Failure, 'reason'> & { advice?: string | undefined };

const exitCodes = {
  unsupportedProtocol: 1,
  unresolvedHost: 6,
  connectFailed: 7,
  partialBody: 18,
  handshakeFailed: 35,
  emptyReply: 52,
  receiveFailed: 56,
  untrustedPeer: 60,
  badCaFile: 77,
};

export class CurlError extends Error {
  /** curl's exit code. */
  readonly code: number;
  /** What the real curl cannot know. */
  readonly details: Details;

  constructor(code: number, message: string, details: Details = {}) {
    super(message);
    this.code = code;
    this.details = details;
  }

  /** The message, with any advice below it. */
  get text(): string {
    return this.details.advice ? `${this.message}\n${this.details.advice}` : this.message;
  }
}

export const curlErrorText = (error: unknown): string =>
  error instanceof CurlError ? `(${error.code}) ${error.text}` : messageOf(error);

/** How a port without a listener appears, directly or behind a proxy. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof CurlError &&
  [exitCodes.connectFailed, exitCodes.emptyReply, exitCodes.receiveFailed].includes(error.code);

const isReset = (error: unknown) => messageOf(error).includes('connection reset by peer');

export const resetFailure = (code = exitCodes.receiveFailed) =>
  new CurlError(code, 'Recv failure: Connection reset by peer');

export const emptyReply = () => new CurlError(exitCodes.emptyReply, 'Empty reply from server');

export const resolveFailure = (host: string, advice?: string) =>
  new CurlError(exitCodes.unresolvedHost, `Could not resolve host: ${host}`, { advice });

/** `target` is "HOST port PORT". */
export const connectFailure = (target: string, advice?: string) =>
  new CurlError(exitCodes.connectFailed, `Failed to connect to ${target} after 0 ms: Couldn't connect to server`, {
    advice,
  });

export function handshakeFailure(error: unknown, target: string, hostname: string): CurlError {
  if (error instanceof CurlError) return error;
  if (!(error instanceof TlsError))
    return isReset(error) ? resetFailure(exitCodes.handshakeFailed) : connectFailure(target);
  switch (error.reason) {
    case 'invalid-ca':
      return new CurlError(exitCodes.badCaFile, `error setting certificate file: ${error.message}`);
    case 'name-mismatch':
      return new CurlError(
        exitCodes.untrustedPeer,
        `SSL: no alternative certificate subject name matches target hostname '${hostname}'`,
      );
    case 'untrusted':
    case 'expired':
    case 'bad-certificate':
      return new CurlError(exitCodes.untrustedPeer, `SSL certificate problem: ${error.message}`);
    default:
      return new CurlError(exitCodes.handshakeFailed, `TLS connect error: ${error.message}`);
  }
}

/** For a failure before the response's headers. `error` may be the message of the API server's proxy. */
export function responseFailure(error: unknown, target: string): CurlError {
  if (error instanceof TlsError) return new CurlError(exitCodes.receiveFailed, `TLS read error: ${error.message}`);
  if (isReset(error)) return resetFailure();
  if (messageOf(error).endsWith('EOF')) return emptyReply();
  if (messageOf(error).includes('malformed HTTP'))
    return new CurlError(exitCodes.unsupportedProtocol, 'Received HTTP/0.9 when not allowed');
  return connectFailure(target);
}

export const bodyFailure = (error: unknown): CurlError =>
  isReset(error)
    ? resetFailure()
    : new CurlError(exitCodes.partialBody, 'transfer closed with outstanding read data remaining');
