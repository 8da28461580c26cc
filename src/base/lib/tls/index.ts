// TLS 1.2 and 1.3 over any byte stream, by Mbed TLS compiled to WebAssembly. Load this module with import().

import type { ValidationDates } from '../async/date-steps.ts';
import { messageOf } from '../errors.ts';
import { type KeyPair, Session } from './session.ts';
import { startTls, type TlsConnection, type Transport } from './stream.ts';

export type { KeyPair, TlsConnection };

interface CommonOptions extends ValidationDates {
  /** Application protocols, in order of preference. */
  alpn?: readonly string[] | undefined;
  /** Aborts the handshake. */
  signal?: AbortSignal | undefined;
}

export interface AcceptOptions extends CommonOptions {
  /** A function selects by SNI, in lower case. If it returns undefined, the handshake fails. */
  keyPair: KeyPair | ((serverName: string | undefined) => KeyPair | undefined);
  /** Requires a client certificate that chains to one of these PEM certificates. */
  ca?: string | undefined;
}

export interface ConnectOptions extends CommonOptions {
  /** A host name, which is sent by SNI, or an IP address. */
  serverName?: string | undefined;
  /** The trusted PEM certificates. There are no built-in roots. */
  ca?: string | undefined;
  /** The default, 'full', verifies the chain and `serverName`. After 'chain', the caller checks the peer's identity. */
  verify?: 'full' | 'chain' | 'none';
  keyPair?: KeyPair | undefined;
}

/** Performs the server's handshake. Rejects with a TlsError or the transport's error, and closes the transport. */
export function acceptTls(transport: Transport, { keyPair, ...options }: AcceptOptions): Promise<TlsConnection> {
  const selectKeyPair = typeof keyPair === 'function' ? keyPair : () => keyPair;
  return startTls(transport, { ...options, selectKeyPair, verify: options.ca !== undefined });
}

const ipAddressOrEmpty = /^[\d.]*$|:/;

/** Performs the client's handshake. In TLS 1.3, a rejected client certificate fails only the first read. */
export async function connectTls(transport: Transport, options: ConnectOptions): Promise<TlsConnection> {
  const { serverName = '', verify = 'full' } = options;
  if (verify === 'full' && !serverName) throw new TypeError('full verification needs a server name');
  return startTls(transport, {
    ...options,
    verify: verify !== 'none',
    serverName: ipAddressOrEmpty.test(serverName) ? undefined : serverName,
    expectedName: verify === 'full' ? serverName : undefined,
  });
}

/** Why a certificate and a key cannot be used together; undefined if they can. */
export function keyPairError(keyPair: KeyPair): string | undefined {
  const session = new Session({ now: 0, verify: false });
  try {
    session.setKeyPair(keyPair);
    return session.keyMatchesCertificate() ? undefined : 'private key does not match public key';
  } catch (error) {
    return messageOf(error);
  } finally {
    session.destroy();
  }
}
