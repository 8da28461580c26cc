// One Mbed TLS session, without I/O: the caller feeds it ciphertext and sends its output.

import type { ValidationDates } from '../async/date-steps.ts';
import { concat } from '../encoding/bytes.ts';
import { alertError, TlsError, verificationError } from './errors.ts';
import { allocated, bytesAt, type Callbacks, call, mbedtls, type SessionFunction, stringAt } from './mbedtls/module.ts';

/** A certificate chain, leaf first, and its private key, in PEM. */
export interface KeyPair {
  cert: string;
  key: string;
}

export interface SessionOptions extends ValidationDates {
  verify: boolean;
  ca?: string | undefined;
  alpn?: readonly string[] | undefined;
  /** Makes the session a server. */
  selectKeyPair?: (serverName: string | undefined) => KeyPair | undefined;
  keyPair?: KeyPair | undefined;
  serverName?: string | undefined;
  expectedName?: string | undefined;
}

export interface SessionInfo {
  /** The name that the client sent by SNI. */
  serverName: string | undefined;
  alpn: string | undefined;
  /** "TLSv1.2" or "TLSv1.3". */
  version: string;
  /** The IANA name of the cipher suite. */
  cipher: string;
  /** The peer's certificate. It establishes an identity only if `verified`. */
  peer:
    | { verified: boolean; subject: string; issuer: string; uris: string[]; dnsNames: string[]; der: Uint8Array }
    | undefined;
}

const codes = { wantRead: -0x6900, eof: -0x7280, closeNotify: -0x7880, alert: -0x7780 };
/** The record types with which a peer can begin: alert and handshake. */
const firstRecordTypes = [21, 22];
/** The verification flags for a missing certificate and for skipped verification. */
const missingOrSkipped = 0xc0;
const recordSize = 16384;
const plaintext = allocated(mbedtls.malloc(recordSize));
/** Frees the sessions of connections that were dropped without being closed. */
const finalizer = new FinalizationRegistry<number>((pointer) => mbedtls.destroy(pointer));
const errorText = (code: number) => stringAt(mbedtls.errorText(code)).replace(/^\w+ - /, '');

export class Session {
  #pointer = allocated(mbedtls.create());
  readonly #options: SessionOptions;
  readonly #callbacks: Callbacks;
  /** Undefined after the end of the input. */
  #input: Uint8Array | undefined = new Uint8Array();
  #sawInput = false;
  readonly #output: Uint8Array[] = [];
  readonly #reported: [string, Uint8Array][] = [];
  #serverName: string | undefined;
  #selectionError: unknown;

  constructor(options: SessionOptions) {
    finalizer.register(this, this.#pointer, this);
    this.#options = options;
    this.#serverName = options.serverName;
    this.#callbacks = {
      now: options.now,
      realDate: options.realDate,
      send: (bytes) => this.#output.push(bytes),
      receive: (into) => {
        if (!this.#input) return 0;
        const part = this.#input.subarray(0, into.length);
        into.set(part);
        this.#input = this.#input.subarray(part.length);
        return part.length || codes.wantRead;
      },
      selectKeyPair: (name) => this.#selectKeyPair(name),
      report: (field, value) => this.#reported.push([field, value]),
    };
  }

  start(): void {
    const { ca, keyPair, alpn = [], serverName, expectedName, selectKeyPair, verify } = this.#options;
    if (ca !== undefined && this.#call('setCa', ca) < 0)
      throw new TlsError('invalid-ca', 'the CA bundle has no valid PEM certificate');
    if (keyPair) this.setKeyPair(keyPair);
    for (const protocol of alpn) this.#check(this.#call('addAlpn', protocol));
    this.#check(this.#call('start', selectKeyPair ? 1 : 0, verify ? 1 : 0));
    if (serverName) this.#check(this.#call('setServerName', serverName));
    if (expectedName) this.#check(this.#call('setExpectedName', expectedName));
  }

  setKeyPair({ cert, key }: KeyPair): void {
    const parse = (name: SessionFunction, pem: string, what: string) => {
      if (!pem.includes('-----BEGIN '))
        throw new TlsError('invalid-key-pair', `failed to find any PEM data in ${what} input`);
      const code = this.#call(name, pem);
      if (code < 0) throw new TlsError('invalid-key-pair', `failed to parse ${what}: ${errorText(code)}`);
    };
    parse('setCertificate', cert, 'certificate');
    parse('setKey', key, 'key');
  }

  keyMatchesCertificate(): boolean {
    return this.#call('checkKeyPair') === 0;
  }

  /** Supplies the ciphertext that `handshake` or `read` is waiting for; undefined is its end. */
  feed(bytes: Uint8Array | undefined): void {
    if (!this.#sawInput && bytes?.[0] !== undefined) {
      if (!firstRecordTypes.includes(bytes[0])) throw new TlsError('not-tls', 'wrong version number');
      this.#sawInput = true;
    }
    this.#input = bytes;
  }

  takeOutput(): Uint8Array {
    return concat(this.#output.splice(0));
  }

  /** Returns whether the handshake is complete. If not, it needs input. */
  handshake(): boolean {
    const code = this.#retry('handshake');
    if (code === codes.wantRead) return false;
    this.#check(code);
    return true;
  }

  /** As in node:tls, the input may end without close_notify. */
  read(): Uint8Array | 'needs-input' | 'end' {
    const length = this.#retry('read', plaintext, recordSize);
    if (length > 0) return bytesAt(plaintext, length).slice();
    if (length === codes.wantRead) return 'needs-input';
    if (length === 0 && this.#input) return this.read(); // an empty record; Mbed TLS limits their number
    if (length !== codes.closeNotify && length !== codes.eof) this.#check(length);
    return 'end';
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const part = bytes.subarray(at, at + recordSize);
      bytesAt(plaintext).set(part);
      at += this.#check(this.#call('write', plaintext, part.length));
    }
  }

  closeNotify(): void {
    this.#call('closeNotify');
  }

  info(): SessionInfo {
    this.#call('describe');
    const reported = this.#reported.splice(0);
    const values = (field: string) => reported.filter(([name]) => name === field).map(([, value]) => value);
    const texts = (field: string) => values(field).map((value) => new TextDecoder().decode(value));
    const text = (field: string) => texts(field)[0] ?? '';
    const [der] = values('der');
    return {
      serverName: this.#serverName,
      alpn: texts('alpn')[0],
      version: text('version'),
      cipher: text('cipher').replace('TLS1-3', 'TLS').replaceAll('-', '_'),
      peer: der && {
        verified: this.#options.verify && this.#call('verifyResult') === 0,
        subject: text('subject'),
        issuer: text('issuer'),
        uris: texts('uri'),
        dnsNames: texts('dns'),
        der,
      },
    };
  }

  /** Idempotent. */
  destroy(): void {
    if (finalizer.unregister(this)) mbedtls.destroy(this.#pointer);
    this.#pointer = 0;
  }

  #selectKeyPair(name: string): boolean {
    try {
      this.#serverName = name.toLowerCase() || undefined;
      const keyPair = this.#options.selectKeyPair?.(this.#serverName);
      if (!keyPair) throw new TlsError('protocol', `no certificate for server name ${JSON.stringify(name)}`);
      this.setKeyPair(keyPair);
      return true;
    } catch (error) {
      this.#selectionError = error;
      return false;
    }
  }

  #call(name: SessionFunction, ...args: (number | string)[]): number {
    if (this.#pointer === 0) throw new TlsError('closed', 'the connection is closed');
    return call(this.#callbacks, name, this.#pointer, ...args);
  }

  /** Mbed TLS also returns WANT_READ after it skips a message, when there may be input left. */
  #retry(name: SessionFunction, ...args: number[]): number {
    for (;;) {
      const code = this.#call(name, ...args);
      if (code !== codes.wantRead || !this.#input?.length) return code;
    }
  }

  #check(code: number): number {
    if (code >= 0) return code;
    if (this.#selectionError) throw this.#selectionError;
    if (code === codes.alert) throw alertError(this.#call('receivedAlert'));
    if (code === codes.eof || code === codes.closeNotify) throw new TlsError('closed', 'unexpected eof while reading');
    // The result is -1 if nothing has been verified yet.
    const flags = this.#call('verifyResult');
    const failedVerification = flags > 0 && (flags & ~missingOrSkipped) !== 0;
    throw failedVerification ? verificationError(flags) : new TlsError('protocol', errorText(code));
  }
}
