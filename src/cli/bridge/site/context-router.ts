// Routes requests among the open sandboxes: kubectl's to the one that its context is bound to, and a pod's to its own.
//
// Invariants: the binding is stored, and changes only through a claim; no request ever goes to another sandbox because
// its own is closed.

import type { WebSocket } from 'ws';
import type { Handler } from '../../../base/env/network.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { type BridgeWelcome, type ContextClaim, contextMoved } from '../../../cluster/config/bridge-protocol.ts';
import type { Keys, SandboxName } from './keys.ts';
import { TabProxy } from './tab-proxy.ts';

const socketPath = /\/bridge\/(?<browser>[^/]+)\/(?<id>[^/]+)(?:\/(?<channel>docker|etcd))?$/;
const maxTitleLength = 80;

/** Reads the URL of a page's WebSocket. */
export function readSocketUrl(text = '') {
  const { pathname, searchParams } = new URL(text, 'ws://localhost');
  const { browser, id, channel } = socketPath.exec(pathname)?.groups ?? {};
  if (!browser || !id) return undefined;
  // A title may be a stranger's, and kubectl prints it in a terminal.
  const title = (searchParams.get('title') ?? '').replace(/\p{C}/gu, ' ').slice(0, maxTitleLength);
  return { sandbox: { browser, id, title }, channel, claim: searchParams.get('claim') as ContextClaim | null };
}

/** A site's first sandbox has the same ID in every browser. */
const keyOf = ({ browser, id }: SandboxName) => `${browser}/${id}`;

export class ContextRouter {
  readonly #keys: Keys;
  readonly #site: string;
  readonly #proxies = new Map<string, TabProxy>();
  readonly #sockets = new Set<WebSocket>();

  /** `site`: the page's URL. */
  constructor(keys: Keys, site: string) {
    this.#keys = keys;
    this.#site = site;
  }

  /** Serves kubectl. */
  readonly forClients: Handler = (request) => this.#proxyOf(this.#keys.sandbox).forClients(request);

  /** Serves the pods on a sandbox's Docker hosts. */
  forPodsOf(sandbox: SandboxName): Handler {
    return this.#proxyOf(sandbox).forPods;
  }

  /**
   * Applies a page's claim, before it is attached. `isNewlyInvited`: the user has just opened an invitation in this
   * browser, which frees a context that another browser has.
   */
  claim(sandbox: SandboxName, claim: ContextClaim | null, isNewlyInvited: boolean): BridgeWelcome['context'] {
    const bound = this.#keys.sandbox;
    const isBound = bound !== undefined && keyOf(bound) === keyOf(sandbox);
    const isFree = !bound || (isNewlyInvited && bound.browser !== sandbox.browser);
    const moves = !isBound && (claim === 'now' || (claim === 'if-free' && isFree));
    if (!isBound && !moves) return bound && { title: bound.title, isHere: false };

    this.#keys.sandbox = sandbox;
    // This also ends the watches and sessions that kubectl has in the previous sandbox.
    if (moves) for (const socket of this.#sockets) socket.close(contextMoved);
    return { title: sandbox.title, isHere: true };
  }

  attach(sandbox: SandboxName, socket: WebSocket): void {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    this.#proxyOf(sandbox).attach(socket);
  }

  #proxyOf(sandbox: SandboxName | undefined): TabProxy {
    const create = () => new TabProxy(this.#keys, () => this.#whyUnavailable());
    return getOrInsert(this.#proxies, sandbox ? keyOf(sandbox) : '', create);
  }

  #whyUnavailable(): string {
    const bound = this.#keys.sandbox;
    const action = 'choose "Use my kubectl here"';
    if (!bound) return `this context has no sandbox yet. Open one at ${this.#site} and ${action}`;
    return `the sandbox "${bound.title}", which this context uses, is not open. Open ${this.#site}?cluster=${bound.id} or, in another sandbox, ${action}. If you chose "Disconnect", first open the new URL that drydock printed`;
  }
}
