// Links between tabs over a BroadcastChannel. The tab that runs the cluster is the server.
//
// A BroadcastChannel cannot transfer ports, so each message names its link and side. Invariants: a link's messages stay
// in order; a tab closes its links with `bye` on pagehide.

import { BatchingLink } from '../../lib/http/batching-link.ts';
import type { Link, LinkMessage } from '../../lib/http/link.ts';

interface Envelope {
  link: string;
  /** Whether the client tab or the server tab sent it. */
  side: 'asking' | 'answering';
  messages?: LinkMessage[];
  bye?: true;
}

class BroadcastLink extends BatchingLink {
  readonly #channel: BroadcastChannel;
  readonly #link: string;
  readonly #side: Envelope['side'];
  readonly #forget: () => void;

  constructor(channel: BroadcastChannel, link: string, side: Envelope['side'], forget: () => void) {
    super();
    this.#channel = channel;
    this.#link = link;
    this.#side = side;
    this.#forget = forget;
  }

  protected transmit(messages: LinkMessage[]): void {
    this.#post({ messages });
  }

  close(): void {
    if (!this.isOpen) return;
    this.flush();
    this.#post({ bye: true });
    this.isOpen = false;
    this.#forget();
  }

  receive(envelope: Envelope): void {
    for (const message of envelope.messages ?? []) if (this.isOpen) this.onmessage?.(message);
    if (!envelope.bye || !this.isOpen) return;
    this.isOpen = false;
    this.#forget();
    this.onclose?.();
  }

  #post(content: { messages: LinkMessage[] } | { bye: true }): void {
    this.#channel.postMessage({ link: this.#link, side: this.#side, ...content } satisfies Envelope);
  }
}

/** Serves tabs that connect to `name`. Returns a function that closes all links. */
export function listenForTabs(name: string, accept: (link: Link) => void): () => void {
  const channel = new BroadcastChannel(name);
  const links = new Map<string, BroadcastLink>();
  channel.onmessage = (event: MessageEvent<Envelope>) => {
    const envelope = event.data;
    if (envelope.side !== 'asking') return;
    let link = links.get(envelope.link);
    if (!link) {
      if (envelope.bye) return;
      link = new BroadcastLink(channel, envelope.link, 'answering', () => links.delete(envelope.link));
      links.set(envelope.link, link);
      accept(link);
    }
    link.receive(envelope);
  };
  return () => {
    for (const link of [...links.values()]) link.close();
    channel.close();
  };
}

/** Connects to the tab that serves `name`. `id` must be unique among tabs. */
export function connectToTab(name: string, id: string): Link {
  const channel = new BroadcastChannel(name);
  const link = new BroadcastLink(channel, id, 'asking', () => channel.close());
  channel.onmessage = (event: MessageEvent<Envelope>) => {
    if (event.data.side === 'answering' && event.data.link === id) link.receive(event.data);
  };
  return link;
}
