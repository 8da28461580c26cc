// Authenticates browsers to the local server. A browser exchanges a one-time invitation for a permanent key.
//
// Invariants: only digests of keys are stored; a connection must send its key first, within seconds.

import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { limitRequestBody } from 'srvx/body-limit';
import { type WebSocket, WebSocketServer } from 'ws';
import type { Clock } from '../../../base/env/clock.ts';

export const secret = () => randomBytes(24).toString('base64url');
const digest = (text: string) => createHash('sha256').update(text).digest('hex');
/** The oldest browsers are evicted beyond this. */
const maxBrowsers = 20;
const maxMessageBytes = 2 ** 28;
const maxInvitationBytes = 100;
/** Time allowed for a page to authenticate. */
const timeoutMs = 5000;
/** A WebSocket close code. Must match src/cluster/browser/local-server.ts. */
const unknownKey = 4403;
/** A separate close code for the remote-cluster proxy, so that a page keeps the key for its own cluster. */
export const unknownRemoteKey = 4404;

/** Compares two secrets in constant time. */
export function sameSecret(a: string, b: string): boolean {
  return timingSafeEqual(createHash('sha256').update(a).digest(), createHash('sha256').update(b).digest());
}

export interface BrowserAuthOptions {
  clock: Clock;
  /** Digests of previously issued keys. */
  browsers?: readonly string[];
  /** Called with the digests whenever they change. */
  remember?: (browsers: readonly string[]) => void;
  /** The WebSocket close code for unknown keys. */
  refusal?: number;
}

export class BrowserAuth {
  readonly #clock: Clock;
  readonly #persist: (browsers: readonly string[]) => void;
  readonly #refusal: number;
  readonly #sockets = new WebSocketServer({ noServer: true, maxPayload: maxMessageBytes });
  #browsers: readonly string[];
  #invitation = secret();

  constructor({ clock, browsers = [], remember = () => {}, refusal = unknownKey }: BrowserAuthOptions) {
    this.#clock = clock;
    this.#browsers = browsers;
    this.#persist = remember;
    this.#refusal = refusal;
  }

  /** Authorizes one browser. */
  get invitation(): string {
    return this.#invitation;
  }

  /** Exchanges an invitation for a key. Undefined if the invitation is invalid. */
  accept(invitation: string): string | undefined {
    if (!sameSecret(invitation, this.#invitation)) return undefined;
    this.#invitation = secret();
    const key = secret();
    this.#set([...this.#browsers, digest(key)].slice(-maxBrowsers));
    return key;
  }

  forget(key: string): void {
    this.#set(this.#browsers.filter((each) => each !== digest(key)));
  }

  #set(browsers: readonly string[]): void {
    this.#browsers = browsers;
    this.#persist(browsers);
  }

  /** POST bridge: exchanges an invitation for a key. */
  async route(request: Request): Promise<Response | undefined> {
    if (new URL(request.url).pathname !== '/bridge') return undefined;
    if (request.method !== 'POST') return new Response('POST an invitation\n', { status: 405 });
    const key = this.accept(
      await limitRequestBody(request, maxInvitationBytes)
        .text()
        .catch(() => ''),
    );
    return key === undefined
      ? new Response('this invitation is invalid or already used\n', { status: 403 })
      : new Response(key);
  }

  /** Upgrades a connection and passes it to `onAuthenticated` once it has authenticated. */
  upgrade(
    message: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    onAuthenticated: (socket: WebSocket, key: string) => void,
  ): void {
    this.#sockets.handleUpgrade(message, socket, head, (webSocket) => {
      const cancel = this.#clock.after(timeoutMs, () => webSocket.terminate());
      webSocket.on('error', () => webSocket.terminate());
      webSocket.on('close', cancel);
      webSocket.once('message', (data) => {
        cancel();
        const key = String(data);
        if (this.#browsers.includes(digest(key))) onAuthenticated(webSocket, key);
        else webSocket.close(this.#refusal, 'not authorized');
      });
    });
  }

  close(): void {
    for (const socket of this.#sockets.clients) socket.terminate();
  }
}
